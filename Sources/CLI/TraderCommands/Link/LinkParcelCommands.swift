// `novation link accept`, `collect` and `concede`.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Interchain
import Platform
import Primitives

extension LinkCommand {
  struct Accept: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "accept", abstract: "Authorise one arrival of positions over a link.",
      discussion: """
        Run it on the receiving network, before the sender's `novation link send`. Cash alone needs no \
        authorisation. Without --position, this cancels the authorisation for that link and sender.

          novation link accept 3fa9 --position BTC-27MAR26:0.1 --amount 2900 --key alice
        """)
    @OptionGroup var link: LinkArgument
    @Option(help: "Sender on the other network: a key name, alice/1 or an account ID. (default: the same account)")
    var from: String?
    @Option(
      help: "Position to receive, as INSTRUMENT:CONTRACTS, negative for a short; repeatable.",
      transform: PositionArgument.read)
    var position: [PositionArgument] = []
    @Option(
      help: """
        The least USD that must come with them. A future's gain or loss between its mark now and its mark at \
        sending counts too.
        """)
    var amount: MoneyArgument?
    @Option(help: "How long the authorisation is valid, such as 60s or 2h, at most 24h.") var within: String = "10m"
    @OptionGroup var signing: OwnerSigningOptions

    private func span() throws -> Int64 {
      guard let span: Int64 = TimeSpan.parse(within), span > 0, span <= Limits.maxAcceptanceTime else {
        throw ValidationError("--within is \"\(within)\", but must be a positive duration of at most 24h, such as 60s.")
      }
      return span
    }

    func validate() throws {
      if position.isEmpty, amount != nil {
        throw ValidationError("Cash alone needs no authorisation; give --position.")
      }
      if !position.isEmpty, amount == nil {
        throw ValidationError(
          "Give --amount, the least cash that must come with the positions; 0 takes them without any.")
      }
      _ = try span()
    }

    func run() async throws {
      let signer: LinkSigner = try await LinkSigner(signing)
      let positions: [MovedPosition] = try position.moved(on: signer.terms)
      let sender: AccountID = try from.map(signer.account(named:)) ?? signer.account
      let (id, _, time): (LinkID, Link, Timestamp) = try await signer.read(link)
      var netCash: Amount = amount?.value ?? 0
      for position in positions {
        let name: String = InstrumentName.format(position.instrument, underlyings: signer.terms.underlyings)
        // An option is read too, so that one which this network does not list is found now.
        let listed = try await signer.api.read(
          InstrumentReadDocument.self, at: RequestPath("instruments", name), timeout: signer.timeout)
        guard position.instrument.kind == .future else { continue }
        guard let entry: Amount = position.worth(atPrice: listed.instrument.markPrice),
          let rest: Amount = netCash.subtracting(entry)
        else { throw CommandFailure(.failed, "\(name) has no mark, or the quantity is too large") }
        netCash = rest
      }
      let acceptance: LinkAcceptance = LinkAcceptance(
        link: id, sender: sender, positions: positions, netCashMin: netCash, until: time.saturatingAdding(try span()))
      try await signer.report(try await signer.submit(.accept(acceptance)), members: ["link": id.hex]) {
        $0 == .notAccepted ? "there is no authorisation to cancel; give --position to make one" : nil
      }
    }
  }

  struct Collect: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "collect", abstract: "Empty a settled packet's parcel into your account.",
      discussion: """
        That happens by itself at settlement, unless your account lacks the margin or prices are stale. \
        `novation link show` lists the parcels that wait. With --subaccount, any of your accounts can take one.
        """)
    @OptionGroup var link: LinkArgument
    @Argument(help: "Packet number.") var packet: UInt64
    @OptionGroup var signing: OwnerSigningOptions

    func run() async throws {
      let signer: LinkSigner = try await LinkSigner(signing)
      let (id, record, _): (LinkID, Link, Timestamp) = try await signer.read(link)
      let all = try await NodeAnswer.joining(["parcels"], at: RequestPath("links", id.hex), next: \.next) {
        try await signer.api.answer(LinkDocument.self, at: $0, timeout: signer.timeout)
      }
      if let found = all.document.parcels.first(where: { $0.packet == packet }),
        let parcel = AccountID(hex: found.account)
      {
        return try await signer.report(
          try await signer.submit(.collect(parcel: parcel)),
          members: ["link": id.hex, "parcel": parcel.hex]
        ) { $0 == .notAuthorized ? "the parcel belongs to account \(printable(found.owner))" : nil }
      }
      throw CommandFailure(
        .failed, "packet \(packet) has no parcel to collect",
        hint: (record.settled..<record.sent).contains(packet)
          ? "it is not settled yet" : "`novation link show \(id.hex.prefix(16))` lists those that wait")
    }
  }

  struct Concede: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "concede", abstract: "Give up an unsettled packet's cash or positions, for good.",
      discussion: """
        For a link whose peer will never answer. The sponsor concedes a packet that did not arrive, which returns \
        it to its sender. The sender concedes one that did, which gives it to the sponsor. A later answer changes \
        nothing. The new owner of conceded positions takes them with `novation link collect`.
        """)
    @OptionGroup var link: LinkArgument
    @Argument(help: "Packet number.") var packet: UInt64
    @OptionGroup var signing: OwnerSigningOptions

    func validate() throws {
      if packet >= ordinalLimit { throw ValidationError("The packet number must be below \(ordinalLimit).") }
    }

    func run() async throws {
      let signer: LinkSigner = try await LinkSigner(signing)
      let id: LinkID = try await link.resolve(at: signer.api, timeout: signer.timeout)
      try await signer.report(try await signer.submit(.concede(id, number: packet)), members: ["link": id.hex]) {
        $0 == .notAuthorized ? "only the packet's sender and the link's sponsor can concede it" : nil
      }
    }
  }
}
