// Commands that show something once, or again and again with --watch.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives

extension Duration {
  /// How long one read may take. A live screen soon says that the node is away, and tries again. Anything else would end
  /// with an error, so it waits as long as a query.
  static func ofLook(isLive: Bool) -> Duration { .seconds(isLive ? 5 : 30) }
}

struct WatchOptions: ParsableArguments {
  @OptionGroup var socket: SocketOption
  @OptionGroup var refresh: RefreshOptions
  @Flag(help: "Print JSON: one document, or one per line with --watch.") var json = false

  var watch: Bool { refresh.watch }
  var count: UInt64? { refresh.count }
  var isLive: Bool { refresh.isLive(json: json) }

  /// Shows what `look` finds, once or until the end.
  func run<Look: Encodable>(_ look: () async throws -> Look, _ render: (Look, Style) -> String) async throws {
    guard isLive else {
      guard watch else { return show(try await look(), render, pretty: true) }
      return try await refresh.printRepeatedly(isPatient: false) { show(try await look(), render, pretty: false) }
    }
    try await refresh.drawRepeatedly(look) { document, style, _ in render(document, style) }
  }

  private func show<Look: Encodable>(_ document: Look, _ render: (Look, Style) -> String, pretty: Bool) {
    if json {
      Terminal.output.line(JSONText.render(document, pretty: pretty))
    } else {
      Terminal.output.show(render(document, Terminal.output.style))
    }
  }

  /// State of this node, which is what market data is.
  func read<Document: Decodable>(_ type: Document.Type, at path: RequestPath) async throws -> NodeAnswer<Document> {
    try await socket.api.answer(type, at: path.with("consistency", "local"), timeout: .ofLook(isLive: isLive))
  }
}

/// Which book, and how much of it.
struct BookArguments: ParsableArguments {
  @Argument(help: "Instrument, such as BTC-27MAR26-100000-C.") var instrument: String
  @Option(help: "Price levels per side, from 1 to 1000.") var depth = 15
  @Flag(help: "List individual orders in time priority.") var orders = false

  func validate() throws {
    if !(1...1000).contains(depth) { throw ValidationError("--depth is \(depth), but must be from 1 to 1000.") }
  }

  var path: RequestPath {
    (orders ? RequestPath("books", instrument, "orders") : RequestPath("books", instrument))
      .with("depth", String(depth))
  }
}

struct BookCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "book", abstract: "Show an instrument's order book, once or live.")
  @OptionGroup var book: BookArguments
  @OptionGroup var options: WatchOptions

  func run() async throws {
    if book.orders {
      try await options.run({ try await options.read(OrderBookReadDocument.self, at: book.path) }) {
        BookView(orders: $0.document).render($1)
      }
    } else {
      try await options.run({ try await options.read(BookDocument.self, at: book.path) }) {
        BookView(levels: $0.document).render($1)
      }
    }
  }
}

struct ChainCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "chain",
    abstract: "Show the option chain: bids, asks, marks, implied volatility, open interest and Greeks.",
    discussion: """
      The forward, the marks' implied volatility (IV) and the Greeks are those of `novation query greeks`. Greeks \
      are those of one long contract, with vega per volatility point and theta per day. Open interest (OI) is in contracts. Calls and \
      puts are side by side if the terminal is wide enough.
      """)
  @Argument(help: "Underlying, such as BTC.") var underlying: String
  @Option(help: "An expiry such as 27MAR26 or 2026-03-27, or all. (default: the nearest)")
  var expiry: String?
  @OptionGroup var options: WatchOptions

  func run() async throws {
    let feed = ValuationFeed()
    let reader = Task { [self] in
      await feed.follow(underlying, from: options.socket.api.client, isPatient: options.isLive)
    }
    defer { reader.cancel() }
    try await options.run({
      let listing = RequestPath("instruments").with("underlying", underlying)
      let instruments = try await options.read(InstrumentsDocument.self, at: listing).document.instruments
      let oracle = try await options.read(OracleDocument.self, at: RequestPath("oracle")).document
      let market = await MarketWarnings(asking: options.socket.api, underlying: underlying.uppercased())
      let valuations = try await feed.valuations(awaiting: OptionChain.pricedExpiries(of: instruments))
      let chain = OptionChain(
        instruments: instruments, oracle: oracle, warnings: market.sentences, valuations: valuations)
      return try chain.document(underlying.uppercased(), expiry: expiry?.uppercased())
    }) { OptionChainView.render($0, $1) }
  }
}
