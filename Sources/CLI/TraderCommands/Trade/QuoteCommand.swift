// `novation quote set|protect` and `novation lease`: what market makers use.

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
        before anything else trades. Giving no limits turns the protection off. `novation query account` shows \
        the limits and their usage.
        """)
    @Option(help: "Underlying, such as BTC.") var underlying: String
    @Option(help: "Time window for the limits, such as 5s.") var window = "5s"
    @Option(help: "Limit on the contracts traded.") var quantity: QuantityArgument?
    @Option(help: "Limit on net delta, in contracts.") var delta: QuantityArgument?
    @Option(help: "Limit on net vega, in USD per volatility point.") var vega: MoneyArgument?
    @Option(help: "Limit on the number of fills.") var trades: UInt32 = 0
    @Option(
      help:
        "How long to reject quotes after a limit is reached, such as 10s. (default: until the protection is set again)")
    var freeze: String?
    @OptionGroup var signing: SigningOptions

    func validate() throws {
      guard let span = TimeSpan.parse(window), (1...Limits.maxProtectionTime).contains(span) else {
        throw ValidationError("--window is \"\(window)\", but must be a positive duration of at most 1h, such as 5s.")
      }
      for (name, limit) in [("quantity", quantity?.value), ("delta", delta?.value), ("vega", vega?.value)] {
        if let limit, limit < 0 { throw ValidationError("--\(name) must not be negative; use 0 for no limit.") }
      }
      if let freeze, freeze != "0", TimeSpan.parse(freeze).map({ $0 <= Limits.maxProtectionTime }) != true {
        throw ValidationError("--freeze is \"\(freeze)\", but must be a duration of at most 1h, such as 10s.")
      }
    }

    func run() async throws {
      try await signing.send { terms in
        [
          .protect(
            Protection(
              underlying: try terms.underlying(underlying), window: TimeSpan.parse(window) ?? 0,
              quantity: quantity?.value ?? 0, delta: delta?.value ?? 0, vega: vega?.value ?? 0,
              trades: trades, freeze: freeze.flatMap { TimeSpan.parse($0) } ?? 0))
        ]
      }
    }
  }
}

struct LeaseCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "lease", abstract: "Set a dead man's switch that cancels all orders after inactivity.",
    discussion: "Every transaction from the account resets the timer. `novation query account` shows when it expires.")
  @Option(help: "Inactivity timeout, such as 30s; 0 turns the switch off.") var span: String
  @OptionGroup var signing: SigningOptions

  func validate() throws {
    if span != "0", TimeSpan.parse(span).map({ $0 <= Limits.maxLease }) != true {
      throw ValidationError("--span is \"\(span)\", but must be 0 or a duration of at most 24h, such as 30s.")
    }
  }

  func run() async throws {
    try await signing.send { _ in [.lease(span: TimeSpan.parse(span) ?? 0)] }
  }
}
