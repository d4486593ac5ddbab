// `novation trades`: the last trades of an instrument, or all trades as they become final.

import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives
import Synchronization

struct TradesCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "trades", abstract: "Show past trades, or stream them as they become final.",
    discussion: "With --watch and no instrument, streams all trades. An interrupted stream resumes without gaps.")
  @Argument(help: "Instrument, such as BTC-27MAR26-100000-C; any number with --watch.") var instruments: [String] = []
  @OptionGroup var page: PageOptions
  @OptionGroup var options: WatchOptions

  func validate() throws {
    if !options.watch, instruments.count != 1 {
      throw ValidationError("Give exactly one instrument, or add --watch to follow several or all of them.")
    }
    if options.watch, !page.isEmpty { throw ValidationError("--watch takes no --from, --to, --limit or --cursor.") }
  }

  func run() async throws {
    guard options.watch else {
      let path = page.narrow(RequestPath("trades", instruments[0])).with("consistency", "local")
      return try await options.run(
        { try await options.socket.api.readHistory(path, timeout: .seconds(5)) }, page.trades)
    }
    let tape = TradeTape()
    guard options.isLive else { return try await read(into: tape, from: nil) }
    // A screen begins with the latest trades.
    let ledger = try await options.read(RequestPath("events").with("to", "0"))
    let head = ledger["head"]?.integer ?? 0
    let first = max(ledger["first"]?.integer ?? 1, head.saturatingAdding(-Self.blocksBefore))
    let reader = Task { [self] in try await read(into: tape, from: String(first)) }
    defer { reader.cancel() }
    try await options.run({
      for _ in 0..<50 where tape.height < head && tape.failure == nil { try await Task.sleep(for: .milliseconds(20)) }
      if let failure = tape.failure { throw failure }
      return ["trades": .array(tape.newest)]
    }) { document, style in
      style(.bold, instruments.isEmpty ? "all trades" : printable(instruments.joined(separator: ", "))) + "\n"
        + MarketView.tape(document, style)
    }
  }

  private static let blocksBefore: Int64 = 1000

  /// Follows the stream for ever, or until enough trades were printed; from the next block on, or from an earlier one.
  private func read(into tape: TradeTape, from height: String?) async throws {
    var subscription: EventSubscription = EventSubscription(target: target(from: height))
    do {
      try await subscription.follow(options.socket.api.client, isPatient: options.isLive, trouble: tape.failed) {
        !take($0, into: tape)
      }
    } catch let failure as CommandFailure {
      tape.failed(failure)
      throw failure
    }
  }

  private func target(from height: String?) -> String {
    RequestPath("stream").with("topics", "trades,blocks")
      .with("instruments", instruments.isEmpty ? nil : instruments.joined(separator: ",")).with("from", height)
      .description
  }

  /// True when that was the last one to print.
  private func take(_ event: ServerSentEvent, into tape: TradeTape) -> Bool {
    if event.event == "block" {
      if let height = event.id.flatMap({ UInt64($0) }) { tape.reached(height) }
      return false
    }
    guard let trade = JSONText.parse(JSONValue.self, Array(event.data.utf8)), tape.add(trade, id: event.id ?? "") else {
      return false
    }
    guard !options.isLive else { return false }
    if options.json {
      Terminal.output.line(JSONText.render(trade, pretty: false))
    } else {
      for row in trade.withLegs {
        let words: [String] = [
          HumanText.time(row.tradeTime), row.tradedName, row.text("takerSide"), row.amount("quantity"),
          row.amount("price"), row.isLeg ? "leg" : "",
        ]
        Terminal.output.line(words.filter { !$0.isEmpty }.map(printable).joined(separator: "  "))
      }
    }
    return tape.count >= options.count ?? .max || Terminal.isOutputOver
  }
}

/// The newest trades, shared by who reads the stream and who draws.
private final class TradeTape: Sendable {
  private static let kept = 200
  private struct Content {
    var trades: [JSONValue] = []
    var ids: [String] = []
    var count: UInt64 = 0
    var height: Int64 = 0
    var failure: CommandFailure?
  }

  private let content = Mutex(Content())

  /// False for one that came before.
  func add(_ trade: JSONValue, id: String) -> Bool {
    content.withLock { content in
      guard !content.ids.contains(id) else { return false }
      content.trades.insert(trade, at: 0)
      content.ids.insert(id, at: 0)
      content.count += 1
      if content.trades.count > Self.kept {
        content.trades.removeLast()
        content.ids.removeLast()
      }
      return true
    }
  }

  func reached(_ height: UInt64) { content.withLock { $0.height = Int64(clamping: height) } }
  /// Of the last block that was read whole.
  var height: Int64 { content.withLock { $0.height } }
  func failed(_ failure: CommandFailure?) { content.withLock { $0.failure = failure } }
  var failure: CommandFailure? { content.withLock { $0.failure } }
  var newest: [JSONValue] { content.withLock { $0.trades } }
  var count: UInt64 { content.withLock { $0.count } }
}

extension PageOptions {
  func trades(_ document: JSONValue, _ style: Style) -> String {
    MarketView.trades(document, style) + Self.footer(document, of: "trades", style)
  }
}

extension MarketView {
  /// Trades of several instruments.
  static func tape(_ document: JSONValue, _ style: Style) -> String {
    let trades = document["trades"]?.array ?? []
    guard !trades.isEmpty else { return "no trades yet\n" }
    var table = TextTable([
      .init("TIME"), .init("INSTRUMENT"), .init("TAKER"), .init("PRICE", .exactMoney), .init("QUANTITY", .decimal),
      .init(""),
    ])
    for trade in trades.flatMap(\.withLegs) {
      let side = trade.text("takerSide")
      table.add([
        .init(HumanText.time(trade.tradeTime)), .init(trade.tradedName),
        .init(side, side == "buy" ? .green : .red), .init(HumanText.decimal(trade.text("price"))),
        .init(HumanText.decimal(trade.text("quantity"))), .init(trade.isLeg ? "leg" : ""),
      ])
    }
    return table.render(style: style)
  }
}

extension JSONValue {
  /// The trade of a whole combo has no instrument or time of its own.
  fileprivate var tradedName: String { self["instrument"]?.string ?? text("combo") }
  fileprivate var tradeTime: String { self["time"]?.string ?? legs.first?.text("time") ?? "" }
  fileprivate var isLeg: Bool { self["instrument"] != nil && self["combo"] != nil }
  fileprivate var withLegs: [JSONValue] { [self] + legs.filter(\.isLeg) }
  private var legs: [JSONValue] { self["legs"]?.array ?? [] }
}
