// `novation risk halt|reduce-only|margin`: the risk manager's commands, and what other commands for measures share with them.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Governance
import Platform
import Primitives

extension RiskCommand {
  struct Target: ParsableArguments {
    @Argument(help: "Underlying, such as BTC.") var underlying: String
    @OptionGroup var measure: MeasureOptions
    @OptionGroup var signing: RoleSigningOptions

    func validate() throws {
      if measure.reason?.isEmpty != false { throw ValidationError("Give a --reason, which all traders will see.") }
      try measure.span?.require(in: Duration64.second...RiskControls.lifetime, "--for")
    }

    func impose(_ kind: Measure.Kind, raise: RaiseArgument? = nil) async throws {
      _ = try await signing.measuresInForce()
      try await signing.send(for: underlying) { measure.imposing(kind, on: $0, raisePercent: raise?.percent ?? 0) }
    }
  }

  struct Halt: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "halt", abstract: "Halt an underlying, as the risk manager; orders stay, and can be cancelled.",
      discussion: """
        An account that the index puts below its stop level has its positions closed at the mark. If the index is wrong, \
        that makes a false loss final. If it is right, waiting leaves debts. So choose --doubt-price or --trust-price. A \
        doubt can also join a halt that is already in force.

        \(MeasureHelp.roles)
        """)
    @OptionGroup var target: Target
    @Flag(help: "The index may be wrong: close no position, and hold stops and withdrawals, for at most 5 minutes.")
    var doubtPrice: Bool = false
    @OptionGroup var trust: TrustPriceFlag

    func validate() throws {
      guard doubtPrice != trust.trustPrice else {
        throw ValidationError("Give either --doubt-price, if the index may be wrong, or \(TrustPriceFlag.choice).")
      }
      if doubtPrice { try target.measure.span?.require(in: Duration64.second...RiskControls.managersDoubtMax, "--for") }
    }

    func run() async throws {
      if doubtPrice { try await target.signing.requirePriceDoubts() }
      try await target.impose(doubtPrice ? .doubtPrice : .halt)
      guard doubtPrice, !target.signing.submit.json.json else { return }
      let advice =
        "Cures wait until the doubt ends. A quorum can prolong it: `novation validator propose confirm UNDERLYING doubt-price`."
      Terminal.output.write(TextLayout.fit(advice + "\n", width: Terminal.output.style.width))
    }
  }

  struct ReduceOnly: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "reduce-only", abstract: "Accept only reducing orders in an underlying, as the risk manager.",
      discussion: MeasureHelp.roles)
    @OptionGroup var target: Target

    func run() async throws { try await target.impose(.reduceOnly) }
  }

  struct Margin: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "margin", abstract: "Raise an underlying's initial margin, as the risk manager.",
      discussion: "The raise binds new risk and withdrawals at once. It liquidates nobody.\n\n" + MeasureHelp.roles)
    @OptionGroup var target: Target
    @Argument(help: "What to add to the initial margin, such as 50%.") var raise: RaiseArgument

    func run() async throws { try await target.impose(.margin, raise: raise) }
  }
}

/// A plain halt leaves cures running (HALT-8). Whoever could doubt the price instead has to choose, because neither is always safe.
struct TrustPriceFlag: ParsableArguments {
  static let choice: String = "--trust-price, to go on closing the positions of accounts below their stop level"

  @Flag(help: "The index is right: during the halt, go on closing positions of accounts below their stop level.")
  var trustPrice: Bool = false
}

struct RaiseArgument: TypedArgument {
  let percent: UInt16

  init(typed text: String) throws(TypedValueError) {
    let ppm = try PercentArgument(typed: text).value
    guard ppm.isMultiple(of: 10_000), let percent = UInt16(exactly: ppm / 10_000),
      (1...Measure.raisePercentMax).contains(percent)
    else { throw TypedValueError(text, "is not a whole percentage from 1% to \(Measure.raisePercentMax)%") }
    self.percent = percent
  }
}

struct MeasureOptions: ParsableArguments {
  @Option(help: "Why, in one line that all traders will see.") var reason: String?
  @Option(
    name: .customLong("for"),
    help: ArgumentHelp(
      "How long it lasts, such as 15m. (default: 1h for the risk manager, otherwise until it is lifted; a doubt of the price: 5m, or 1h for a quorum)",
      valueName: "duration"), transform: SpanArgument.read)
  var span: SpanArgument?

  var isEmpty: Bool { reason == nil && span == nil }

  func validate() throws {
    if let fault = Measure(.halt, of: 0, reason: reason ?? "").fault {
      throw ValidationError("--reason is invalid: \(fault).")
    }
    try span?.require(in: Duration64.second...365 * Duration64.day, "--for")
  }

  func imposing(
    _ kind: Measure.Kind, on underlying: UnderlyingID, raisePercent: UInt16 = 0, defaultReason: String = ""
  ) -> MeasureChange {
    .impose(
      Measure(kind, of: underlying, raisePercent: raisePercent, reason: reason ?? defaultReason),
      seconds: UInt32(clamping: (span?.value ?? 0) / Duration64.second))
  }
}

extension Signing {
  /// Nil if the network's protocol version has no measures.
  func measuresIfSupported() async throws -> MeasuresInForce? {
    let status = try await status()
    return status.protocolVersion < ActionTag.measure.since ? nil : MeasuresInForce(status: status)
  }

  func requirePriceDoubts() async throws {
    let version = try await protocolVersion()
    let needed = Measure.Kind.doubtPrice.since
    guard version < needed else { return }
    throw CommandFailure(
      .failed, "a doubt of the price needs protocol version \(needed), but the network runs version \(version)",
      hint: "nothing was sent; a halt with --trust-price stops trading, but cures go on")
  }

  func measuresInForce() async throws -> MeasuresInForce {
    if let measures = try await measuresIfSupported() { return measures }
    throw CommandFailure(
      .failed, "the risk manager and measures with a reason or an end need protocol version \(ActionTag.measure.since)",
      hint: "nothing was sent; until the upgrade, the listing authority can run `novation instrument halt UNDERLYING`")
  }

  /// Sends a change, and then shows what is in force for its underlying.
  func send(for symbol: String, _ change: (UnderlyingID) -> MeasureChange) async throws {
    try await send { terms in [.measure(change(try terms.underlying(symbol)))] }
    guard !submit.json.json, !submit.noWait else { return }
    let measures = await MeasuresInForce(asking: submit.socket.api).filter { $0.underlying == symbol.uppercased() }
    Terminal.output.write(measures.render(Terminal.output.style))
  }
}
