// `novation shard exit`: claims from a shard's vault what it owes an owner (SHARD-3, SHARD-11).

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import InterchainServices
import Platform
import Primitives
import Shards

extension ShardCommand {
  struct Exit: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "exit", abstract: "Claim what a shard owes you on the anchor.",
      discussion: """
        From an open shard that is what you have withdrawn under accepted checkpoints, up to the shard's allowance. \
        From a closed one it is the value of all your accounts, once the payouts are fixed. The command succeeds \
        if nothing is due, for example because a watcher has claimed it for you.
        """)
    @OptionGroup var shard: ShardOption
    @Option(
      help: ArgumentHelp(
        "Archive of an anchor validator, which need not be trusted; repeatable.", valueName: "url"))
    var from: [String]
    @Option(help: "Claim for another owner, who gets the money: a key name or an account ID.")
    var owner: String?
    @OptionGroup var signing: KeySigningOptions<SocketOption>

    private struct Document: Encodable {
      var shard: String
      var state: String
      var owner: String
      /// Null if nothing was claimed.
      @Nullable var transaction: String?
      /// While this command ran, by whichever claim.
      var paidNow: String
      var paid: String
      /// What the allowance holds back.
      var waiting: String
    }

    func validate() throws {
      _ = try endpoints()
      if signing.submit.noWait {
        throw ValidationError("--no-wait does not apply to this command.")
      }
    }

    private func endpoints() throws -> [Endpoint] {
      do { return try from.map(Endpoint.init(url:)) } catch {
        throw ValidationError("--from: \(error).")
      }
    }

    func run() async throws {
      let socket: String? = signing.submit.socket.socket
      let payee: AccountID =
        try owner.map { try KeyLocator(socket: socket).account($0) } ?? signing.account()
      let (api, id): (NodeAPI, Digest) = (
        try signing.submit.api(), try await shard.id(signing.submit)
      )
      let before: ShardDocument = try await api.shard(
        id.hex, owner: payee, timeout: signing.duration)
      let claim: OwnerClaim? = try await newestClaim(for: payee, of: id, accepted: before.shard.accepted, anchor: api)
      var transaction: String?
      if let claim, claim.unpaid > 0 { transaction = try await submit(claim.action) }
      let after: ShardDocument
      do throws(CommandFailure) {
        after = try await api.shard(id.hex, owner: payee, timeout: signing.duration)
      } catch {
        guard let transaction else { throw error }
        throw CommandFailure(.unknown, "claim \(transaction) was sent, but its result cannot be read: \(error.message)")
      }
      let (earlier, paid): (Amount, Amount) = (Self.paid(before), Self.paid(after))
      let document: Document = Document(
        shard: id.hex, state: after.shard.state, owner: payee.hex, transaction: transaction,
        paidNow: money(max(0, paid - earlier)), paid: money(paid),
        waiting: money(max(0, (claim?.total ?? 0) - paid)))
      guard !signing.submit.json.json else {
        return Terminal.output.line(JSONText.render(document))
      }
      Terminal.output.show(Self.render(document, after.shard, style: Terminal.output.style))
    }

    /// An archive learns of an accepted checkpoint, or of the payouts, a moment after the anchor's nodes do.
    private func newestClaim(
      for owner: AccountID, of id: Digest, accepted: UInt64, anchor: NodeAPI
    ) async throws -> OwnerClaim? {
      let sources: ArchiveSources = ArchiveSources(try endpoints())
      let deadline: ContinuousClock.Instant = .now + .seconds(3)
      let progress: Progress = Progress("claiming")
      defer { progress.finish() }
      while true {
        let isLast: Bool = .now >= deadline
        do {
          let claim: OwnerClaim? = try await OwnerClaim.fetch(
            for: owner, shard: id, from: sources, anchor: anchor, timeout: signing.duration)
          switch claim?.action {
          case .claim(let home) where home.checkpoint < accepted && !isLast: break
          case nil where !isLast: break
          default: return claim
          }
        } catch {
          if isLast { throw error }
        }
        progress.update("waiting for an archive with the newest state")
        try await Task.sleep(for: .milliseconds(250))
      }
    }

    /// Nil if another claim came first, or no allowance is left.
    private func submit(_ action: ShardAction) async throws -> String? {
      let result: NodeAPI.Submission = try await signing.submit.submit(
        [.port(action.request)], key: signing.key.open(socket: signing.submit.socket.socket),
        account: nil,
        mode: .allOrNothing, clientID: nil, terms: signing.terms(), seal: nil)
      guard let failure: CommandFailure = result.failure else {
        return result.receipt.transaction
      }
      guard result.rejection == .nothingToClaim || result.rejection == .overAllowance else {
        throw failure
      }
      return nil
    }

    private static func paid(_ document: ShardDocument) -> Amount {
      max(0, document.paid.flatMap { Decimal.parse($0, scale: Decimal.moneyScale) } ?? 0)
    }

    private static func render(_ document: Document, _ shard: ShardSummary, style: Style) -> String {
      let (now, waiting): (String, String) = (
        HumanText.decimal(document.paidNow), HumanText.decimal(document.waiting)
      )
      var facts: Facts = Facts()
      facts.add("shard", "\(shard.name), \(ShardView.state(shard))")
      facts.add("paid now", now == "0" ? "nothing is due" : .init(now + " USD", .green))
      facts.add("paid in all", HumanText.decimal(document.paid) + " USD")
      facts.add(
        "waiting", waiting == "0" ? nil : waiting + " USD, until the shard's allowance refills")
      facts.add("transaction", document.transaction)
      if shard.closure != nil, shard.state != "finished" {
        facts.add(
          "note", "the payouts are not fixed yet; see `novation shard wait --until finished`")
      } else if shard.closure == nil, document.transaction == nil {
        facts.add("note", "later withdrawals are due once their checkpoints are accepted")
      }
      return facts.render(style: style)
    }
  }
}
