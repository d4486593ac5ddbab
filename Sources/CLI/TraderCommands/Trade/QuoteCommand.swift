// `novation quote set|protect` and `novation lease`: what market makers use.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives

struct QuoteCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "quote", abstract: "Set two-sided quotes and market-maker protection.",
    discussion: """
      To mass-quote many instruments in one transaction, use `novation submit` with {"type": "quote", "quotes": \
      [...]}. To cancel all quotes, use `novation cancel --quotes`.
      """,
    subcommands: [Set.self, Protect.self])

  struct Set: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "set", abstract: "Replace the account's quote in one instrument.",
      discussion: "Quotes are post-only. Omitting a side cancels the quote on that side.")
    @Option(help: "Instrument, such as BTC-27MAR26-100000-C.") var instrument: String
    @Option(help: "Bid price in USD per contract.") var bid: MoneyArgument?
    @Option(help: "Bid size in contracts.") var bidQuantity: QuantityArgument?
    @Option(help: "Ask price in USD per contract.") var ask: MoneyArgument?
    @Option(help: "Ask size in contracts.") var askQuantity: QuantityArgument?
    @OptionGroup var signing: SigningOptions

    func validate() throws {
      if (bid == nil) != (bidQuantity == nil) || (ask == nil) != (askQuantity == nil) {
        throw ValidationError("Give --bid together with --bid-quantity, and --ask together with --ask-quantity.")
      }
      if let bid, let ask, bid.value >= ask.value {
        throw ValidationError("--bid is \(bid), but must be below --ask, which is \(ask).")
      }
    }

    func run() async throws {
      try await signing.send { terms in
        [
          .quote([
            Quote(
              instrument: try terms.instrument(instrument), bidPrice: bid?.value ?? 0,
              bidQuantity: bidQuantity?.value ?? 0, askPrice: ask?.value ?? 0, askQuantity: askQuantity?.value ?? 0)
          ])
        ]
      }
    }
  }

  struct Protect: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "protect", abstract: "Set market-maker protection (MMP) for one underlying.",
      discussion: """
        When fills within the window reach a limit, all of the account's quotes on the underlying are cancelled \
        before anything else trades. What you omit keeps its present value, so --underlying alone ends a freeze. \
        `novation query account` shows the limits and their usage.
        """)
    @Option(help: "Underlying, such as BTC.") var underlying: String
    @Option(help: "Time window for the limits, such as 5s. (default: unchanged, or 5s)") var window: String?
    @Option(help: "Limit on the contracts traded.") var quantity: QuantityArgument?
    @Option(help: "Limit on net delta, in contracts.") var delta: QuantityArgument?
    @Option(help: "Limit on net vega, in USD per volatility point.") var vega: MoneyArgument?
    @Option(help: "Limit on the number of fills.") var trades: UInt32?
    @Option(
      help: """
        How long to reject quotes after a limit is reached, such as 10s; 0 rejects them until the protection is set \
        again. (default: unchanged, or 0)
        """)
    var freeze: String?
    @Flag(help: "Remove the protection, with all its limits.") var off: Bool = false
    @OptionGroup var signing: SigningOptions

    private static let defaultWindow: Timestamp = 5 * Duration64.second

    func validate() throws {
      let limits = [
        ("quantity", quantity?.value), ("delta", delta?.value), ("vega", vega?.value),
        ("trades", trades.map(Int64.init)),
      ]
      if off, window != nil || freeze != nil || limits.contains(where: { $0.1 != nil }) {
        throw ValidationError("--off removes the protection, so it takes no limit, --window or --freeze.")
      }
      if let window, TimeSpan.parse(window).map({ (1...Limits.maxProtectionTime).contains($0) }) != true {
        throw ValidationError("--window is \"\(window)\", but must be a positive duration of at most 1h, such as 5s.")
      }
      for (name, limit) in limits {
        if let limit, limit <= 0 { throw ValidationError("--\(name) must be above zero; --off removes the limits.") }
      }
      if let freeze, freeze != "0", TimeSpan.parse(freeze).map({ $0 <= Limits.maxProtectionTime }) != true {
        throw ValidationError("--freeze is \"\(freeze)\", but must be a duration of at most 1h, such as 10s.")
      }
    }

    func run() async throws {
      let present =
        off ? [] : try await signing.submit.api().account(signing.account(), timeout: signing.duration).protections
      try await signing.send { terms in
        let id = try terms.underlying(underlying)
        guard !off else { return [.protect(Protection(underlying: id, window: Self.defaultWindow))] }
        return [.protect(try protection(of: id, keeping: KeptProtections(present, terms: terms)))]
      }
    }

    private func protection(of underlying: UnderlyingID, keeping kept: KeptProtections) throws -> Protection {
      let given = Protection(
        underlying: underlying, window: window.flatMap(TimeSpan.parse) ?? 0, quantity: quantity?.value ?? 0,
        delta: delta?.value ?? 0, vega: vega?.value ?? 0, trades: trades ?? 0,
        freeze: freeze.flatMap(TimeSpan.parse) ?? 0)
      var protection = kept.completing(given, omitsFreeze: freeze == nil)
      if protection.window == 0 { protection.window = Self.defaultWindow }
      guard protection.quantity > 0 || protection.delta > 0 || protection.vega > 0 || protection.trades > 0 else {
        throw CommandFailure(
          .failed, "the account has no limits in \(self.underlying) to keep",
          hint: "give --quantity, --delta, --vega or --trades")
      }
      return protection
    }
  }
}

struct LeaseCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "lease", abstract: "Set a dead man's switch that cancels a key's orders after inactivity.",
    discussion: """
      The switch belongs to the key that signs it. Only that key's transactions reset the timer, and it cancels only the \
      orders that this key placed or last amended. A stop or take-profit that closes a position stays. \
      `novation query account` shows each key's switch. Before protocol version 7, all keys of an account share one.
      """)
  @Option(help: "Inactivity timeout, such as 30s.") var span: String?
  @Flag(help: "Turn this key's switch off. The orders stay.") var off: Bool = false
  @OptionGroup var signing: SigningOptions

  func validate() throws {
    if off == (span != nil) { throw ValidationError("Give either --span or --off.") }
    if let span, TimeSpan.parse(span).map({ (1...Limits.maxLease).contains($0) }) != true {
      throw ValidationError(
        "--span is \"\(span)\", but must be a positive duration of at most 24h, such as 30s; --off ends the lease.")
    }
  }

  func run() async throws {
    try await signing.send { _ in [.lease(span: span.flatMap { TimeSpan.parse($0) } ?? 0)] }
  }
}
