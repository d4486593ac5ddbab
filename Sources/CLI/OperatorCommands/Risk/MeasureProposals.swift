// `novation validator propose risk-manager|confirm|lift`: a quorum's part in the controls.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Governance
import Platform
import Primitives

extension ValidatorCommand.Propose {
  struct RiskManager: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "risk-manager", abstract: "Appoint, replace or remove the risk manager.",
      discussion: "`novation risk --help` lists what that key can do.")
    @Argument(help: "The new public key, or none.") var publicKey: String
    @OptionGroup var options: ProposalOptions

    func run() async throws {
      let key =
        publicKey == "none"
        ? PublicKey.zero : try PublicKey(argument: publicKey, socket: options.signing.submit.socket.socket)
      _ = try await options.signing.measuresInForce()
      try await options.propose(.market(.role(.riskManager, key)), try await options.validators())
    }
  }

  struct MeasureChoice: ParsableArguments {
    enum Kind: String, WordArgument { case halt, reduceOnly, margin, doubtPrice }

    @Argument(help: "Underlying, such as BTC.") var underlying: String
    @Argument(help: "Which measure. (default: the only one in force)") var kind: Kind?
    @OptionGroup var options: ProposalOptions

    /// The chosen measure, with its document if such a one is in force from this source, or for nil from any.
    func resolve(source: String?) async throws -> (
      underlying: UnderlyingID, kind: Measure.Kind, inForce: MeasureDocument?
    ) {
      let symbol = underlying.uppercased()
      let found = try await options.signing.measuresInForce().documents.filter {
        $0.underlying == symbol && (source == nil || $0.source == source) && (kind == nil || $0.kind == kind?.rawValue)
      }
      let id = try await options.signing.terms().underlying(underlying)
      let names = kind.map { [$0.rawValue] } ?? found.map(\.kind)
      let kinds = Measure.Kind.allCases.filter { names.contains("\($0)") }
      guard kinds.count == 1 else {
        throw CommandFailure(
          .failed,
          "\(printable(symbol)) has \(kinds.isEmpty ? "no" : "more than one") \(source == nil ? "" : "unconfirmed ")measure",
          hint: "nothing was sent; see `novation status`, and name one: halt, reduce-only, margin or doubt-price")
      }
      return (id, kinds[0], found.first)
    }

    func propose(_ change: MeasureChange) async throws {
      try await options.propose(.market(.measure(change)), try await options.validators())
    }
  }

  struct Confirm: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "confirm", abstract: "Confirm a measure of the risk manager, or impose a new one.",
      discussion: "The reason and the raise are the risk manager's, unless you give others.\n\n" + MeasureHelp.roles)
    @OptionGroup var choice: MeasureChoice
    @Option(help: "What to add to the initial margin, such as 50%.") var raise: RaiseArgument?
    @OptionGroup var trust: TrustPriceFlag
    @OptionGroup var measure: MeasureOptions

    func run() async throws {
      let (underlying, kind, inForce) = try await choice.resolve(source: "riskManager")
      if kind == .doubtPrice {
        try measure.span?.require(in: Duration64.second...RiskControls.quorumsDoubtMax, "--for")
        try await choice.options.signing.requirePriceDoubts()
      }
      guard inForce != nil || measure.reason != nil else {
        throw CommandFailure(
          .failed, "the risk manager has no such measure in force",
          hint: "nothing was sent; give --reason to impose a new one")
      }
      try requireChoiceOfPrice(for: kind, isNew: inForce == nil)
      let percent = raise?.percent ?? UInt16(clamping: inForce?.raisePercent ?? 0)
      guard (percent > 0) == (kind == .margin) else {
        throw CommandFailure(
          .failed, kind == .margin ? "a new margin measure needs --raise" : "only a margin measure takes --raise",
          hint: "nothing was sent")
      }
      try await choice.propose(
        measure.imposing(kind, on: underlying, raisePercent: percent, defaultReason: inForce?.reason ?? ""))
    }

    /// For a halt that is only confirmed, the risk manager has made the choice.
    private func requireChoiceOfPrice(for kind: Measure.Kind, isNew: Bool) throws(CommandFailure) {
      if trust.trustPrice, kind != .halt {
        throw CommandFailure(.failed, "only a halt takes --trust-price", hint: "nothing was sent")
      }
      guard kind == .halt, isNew, !trust.trustPrice else { return }
      throw CommandFailure(
        .failed, "a halt does not stop positions from being closed at the index",
        hint: "nothing was sent; propose doubt-price if the index may be wrong, or add \(TrustPriceFlag.choice)")
    }
  }

  struct Lift: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "lift", abstract: "Lift a measure, whoever imposed it.", discussion: MeasureHelp.roles)
    @OptionGroup var choice: MeasureChoice

    func run() async throws {
      let (underlying, kind, _) = try await choice.resolve(source: nil)
      try await choice.propose(.lift(underlying: underlying, kind: kind))
    }
  }
}
