// `novation link send` and `novation link wait`.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Interchain
import InterchainServices
import Platform
import Primitives
import Verifier

extension LinkCommand {
  struct Send: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "send", abstract: "Send cash or positions over a link, and wait for the peer's answer.",
      discussion: """
        Everything arrives, or everything returns. Positions travel in a parcel, whose equity must be 125 % of its \
        initial margin, and their recipient must first run `novation link accept` on the other network. Exits with 1 \
        if the peer refuses the packet, and with 4 if it is still in transit after --timeout.

          novation link send 3fa9 --peer CHAIN:KEY --amount 500 --key alice
          novation link send 3fa9 --peer CHAIN:KEY --amount 3000 --position BTC-27MAR26:0.1 ...
        """)
    @OptionGroup var link: LinkArgument
    @Option(help: ArgumentHelp("The network that you mean; see `novation link identity`.", valueName: "chain:key"))
    var peer: NetworkIdentity
    @Option(help: "USD that the recipient gets, at most 6 decimals. Fees are paid on top.") var amount: MoneyArgument?
    @Option(
      help: "Position as INSTRUMENT:CONTRACTS, negative for a short; repeatable.", transform: PositionArgument.read)
    var position: [PositionArgument] = []
    @Option(help: "Recipient on the other network: a key name, alice/1 or an account ID. (default: the sender)")
    var to: String?
    @Option(
      help: "The most to pay in fees, in USD. (default: about the present fees, unless they exceed 1 USD plus 1 %)")
    var maxFee: MoneyArgument?
    @Option(help: "How long the peer may still accept the packet: at most 24h, or 60s with positions.")
    var within: String = "60s"
    @Option(clientID: "Idempotency key of your choice, which makes a retry safe.") var clientId: UInt64?
    @OptionGroup var signing: OwnerSigningOptions

    private static let successionPatience: Duration = .seconds(5)

    private var cash: Amount { amount?.value ?? 0 }

    private func lifetime() throws -> Int64 {
      let longest: Int64 = position.isEmpty ? LinkLimits.cashLifetimeMax : LinkLimits.positionsLifetimeMax
      guard let span: Int64 = TimeSpan.parse(within), span > 0, span <= longest else {
        throw ValidationError(
          "--within is \"\(within)\", but must be a positive duration of at most \(position.isEmpty ? "24h" : "60s").")
      }
      return span
    }

    func validate() throws {
      guard amount != nil || !position.isEmpty else { throw ValidationError("Give --amount or --position.") }
      if let amount, amount.value < (position.isEmpty ? 1 : 0) {
        throw ValidationError(
          "--amount is \(amount), but must \(position.isEmpty ? "be above zero" : "not be negative").")
      }
      if let maxFee, maxFee.value <= 0 { throw ValidationError("--max-fee is \(maxFee), but must be above zero.") }
      _ = try lifetime()
    }

    func run() async throws {
      let signer: LinkSigner = try await LinkSigner(signing)
      let deadline: ContinuousClock.Instant = .now + signer.timeout
      let positions: [MovedPosition] = try position.moved(on: signer.terms)
      let recipient: AccountID = try to.map(signer.account(named:)) ?? signer.account
      let (id, record, time): (LinkID, Link, Timestamp) = try await signer.read(link)
      let peerKey = try await newestPeerKey(over: id, record, signer: signer)
      let parcel: ParcelEstimate? =
        positions.isEmpty
        ? nil
        : await ParcelEstimate(
          positions, via: [record.local.account, signer.account], api: signer.api, terms: signer.terms)
      let charge: Amount = parcel?.charge(withCash: cash) ?? cash
      let transfer: LinkTransfer = LinkTransfer(
        link: id, peerChain: peer.chain, peerKey: peerKey, recipient: recipient, amount: cash,
        positions: positions,
        lifetime: try lifetime(), feeMax: try feeMax(over: record, charge: charge))
      var submission: NodeAPI.Submission = try await signer.submit(.send(transfer), clientID: clientId)
      if let first = submission.receipt.duplicateOf {
        submission.failure = CommandFailure(
          .unknown, "an earlier transaction has used this client ID",
          hint: "do not send it again; see `novation link wait \(printable(first))`")
      }
      guard submission.failure == nil, !signing.submit.noWait else {
        return try await signer.report(submission) {
          advice(on: $0, record, time: time, charge: charge, parcel: parcel)
        }
      }
      try await follow(submission, signer: signer, until: deadline)
    }

    /// The holders of a retired key can open a link that descends from it, so the transfer names the newest successor that this user's
    /// programs have verified. The link gets a moment to learn of that key too.
    private func newestPeerKey(over id: LinkID, _ record: Link, signer: LinkSigner) async throws -> PublicKey {
      let newest: PublicKey
      do {
        newest = try TrustedKey(peer.groupKey, memory: .standard).current()
      } catch {
        throw CommandFailure(.failed, "\(error)", hint: "nothing was sent")
      }
      let deadline = ContinuousClock.now + min(Self.successionPatience, signer.timeout)
      var link = record
      func isBehind() -> Bool { newest != peer.groupKey && newest != link.peer.groupKey && !link.pin.hasHad(newest) }
      while isBehind() || (link.pin.hasHad(newest) && !link.isProven(to: newest)), .now < deadline {
        try await Task.sleep(for: .milliseconds(250))
        link = try await signer.api.link(id, timeout: signer.timeout).record
      }
      return newest
    }

    private func follow(_ sent: NodeAPI.Submission, signer: LinkSigner, until deadline: ContinuousClock.Instant)
      async throws
    {
      var watch: PacketWatch
      do {
        watch = try await PacketWatch(sent.receipt, sender: signer.account, api: signer.api, timeout: signer.timeout)
      } catch {
        try await signer.report(sent)
        throw CommandFailure(
          .unknown, "the packet was sent, but cannot be followed: \(error.message)",
          hint: "do not send it again; see `novation link wait \(printable(sent.receipt.transaction))`")
      }
      await watch.wait(at: signer.api, until: deadline)
      let fee: Amount = watch.escrowed &- (position.isEmpty ? cash : 0)
      try await signer.report(sent, members: ["packet": watch.document(fee: fee)], facts: watch.facts(fee: fee))
      if let failure: CommandFailure = watch.failure { throw failure }
    }

    private func fees(over link: Link, charge: Amount) -> Amount {
      link.packetFee.saturatingAdding(link.sponsorFee(on: charge))
    }

    /// By default the packet fee may double once, and a parcel's charge may grow by a twentieth.
    private func feeMax(over link: Link, charge: Amount) throws(CommandFailure) -> Amount {
      if let maxFee { return maxFee.value }
      let quoted: Amount = fees(over: link, charge: charge)
      guard quoted <= charge / 100 + 1_000_000 else {
        throw CommandFailure(
          .failed, "the fees would be \(LinkView.usd(quoted)), which is more than 1 USD plus 1 %",
          hint: "allow them with --max-fee")
      }
      return fees(over: link, charge: charge.saturatingAdding(position.isEmpty ? 0 : charge / 20))
        .saturatingAdding(link.packetFee)
    }

    private func advice(on code: RejectionCode, _ link: Link, time: Timestamp, charge: Amount, parcel: ParcelEstimate?)
      -> String?
    {
      switch code {
      case .wrongPeer:
        return peer.chain == link.peer.chain
          ? """
          this link trusts another group key of that network: \(link.pin.groupKey.hex). If the network has just \
          replaced that key, a relayer must first prove it
          """
          : "this link leads to chain \(link.peer.chain.hex); see `novation link list`"
      case .linkNotReady where link.pin.awaitsCommittee:
        return "no relayer has proven that the peer has this link under its new key; run `novation link relay`"
      case .linkNotReady where link.state == .open:
        return "earlier packets have had no answer for two minutes; run `novation link relay`, which says why"
      case .overAllowance:
        let left: Amount = link.allowances(at: time).outbound.available(at: time)
        return "the packet counts as \(LinkView.usd(charge)), and \(LinkView.usd(left)) is left"
      case .badTerms:
        return "the fees are about \(LinkView.usd(fees(over: link, charge: charge))); allow more with --max-fee"
      case .insufficientMargin:
        guard let parcel, cash < parcel.cashAdvised else { return nil }
        return """
          the parcel needs about \(LinkView.usd(parcel.cashMin / 10_000 * 10_000)) of cash for 125 % of its initial margin; try --amount \
          \(parcel.cashAdvised / 1_000_000)
          """
      case .badAmount:
        return "the amount and fees of about \(LinkView.usd(fees(over: link, charge: charge))) must be free cash"
      case .badQuantity: return "send whole lots of positions that you hold, with a minus sign for a short"
      case .badTime: return "positions cannot leave in the last hour before their expiry"
      default: return nil
      }
    }
  }

  struct Wait: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "wait", abstract: "Show or wait for the outcome of an earlier `link send`.",
      discussion: "Exits with 0 if the peer accepted the packet, 1 if it refused it, and 4 if it is still in transit.")
    @Argument(help: "Hash of the transaction that sent the packet.", transform: IDArgument.read) var transaction: String
    @OptionGroup var socket: SocketOption
    @OptionGroup var timeout: TimeoutOption
    @OptionGroup var json: JSONFlag

    func validate() throws {
      if Digest(hex: transaction) == nil { throw ValidationError("A transaction's hash has 64 hexadecimal digits.") }
    }

    func run() async throws {
      let (api, patience): (NodeAPI, Duration) = (socket.api, timeout.timeout.duration)
      let deadline: ContinuousClock.Instant = .now + patience
      let receipt = try await PacketWatch.read(
        ReceiptDocument.self, at: RequestPath("transactions", transaction), from: api, timeout: patience)
      if let first = receipt.duplicateOf {
        throw CommandFailure(
          .unknown, "this transaction repeated the client ID of an earlier one",
          hint: "see `novation link wait \(printable(first))`")
      }
      if let reason: String = receipt.error?.message {
        throw CommandFailure(.failed, "nothing was sent, because the transaction was rejected: \(printable(reason))")
      }
      var watch: PacketWatch = try await PacketWatch(receipt, sender: nil, api: api, timeout: patience)
      await watch.wait(at: api, until: deadline)
      if json.json {
        Terminal.output.line(JSONText.render(["packet": watch.document()]))
      } else {
        Terminal.output.show(watch.facts().render(style: Terminal.output.style))
      }
      if let failure: CommandFailure = watch.failure { throw failure }
    }
  }
}
