// `novation trades`: the last trades of an instrument, or all trades as they become final.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives
import Server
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
      let api = options.socket.api
      let timeout = Duration.ofLook(isLive: false)
      return try await options.run({ try await api.readHistory(TradesDocument.self, at: path, timeout: timeout) }) {
        MarketView.trades($0.document.trades, $1)
          + PageOptions.footer(next: $0.document.next, $0.document.coverage, of: "trades", $1)
      }
    }
    let tape = TradeTape()
    guard options.isLive else { return try await read(into: tape, from: nil) }
    // A screen begins with the latest trades.
    let ledger = try await options.read(EventsDocument.self, at: RequestPath("events").with("to", "0")).document
    let head = ledger.head
    let first = max(ledger.first, head - min(head, Self.blocksBefore))
    let reader = Task { [self] in try await read(into: tape, from: String(first)) }
    defer { reader.cancel() }
    try await options.refresh.drawRepeatedly({
      for _ in 0..<50 where tape.height < head && tape.failure == nil { try await Task.sleep(for: .milliseconds(20)) }
      if let failure = tape.failure { throw failure }
      return tape.newest
    }) { rows, style, _ in
      style(.bold, instruments.isEmpty ? "all trades" : printable(instruments.joined(separator: ", "))) + "\n"
        + TapeRow.table(rows, style)
    }
  }

  private static let blocksBefore: UInt64 = 1000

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
    let rows = TapeRow.rows(of: event)
    guard !rows.isEmpty, tape.add(rows, id: event.id ?? ""), !options.isLive else { return false }
    if options.json {
      Terminal.output.line(JSONText.render(event.document(JSONValue.self), pretty: false))
    } else {
      for row in rows { Terminal.output.line(row.line) }
    }
    return tape.count >= options.count ?? .max || Terminal.isOutputOver
  }
}

/// The newest trades, shared by who reads the stream and who draws.
private final class TradeTape: Sendable {
  private static let kept = 200
  private struct Content {
    var trades: [[TapeRow]] = []
    var ids: [String] = []
    var count: UInt64 = 0
    var height: UInt64 = 0
    var failure: CommandFailure?
  }

  private let content = Mutex(Content())

  /// False for one that came before.
  func add(_ trade: [TapeRow], id: String) -> Bool {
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

  func reached(_ height: UInt64) { content.withLock { $0.height = height } }
  /// Of the last block that was read whole.
  var height: UInt64 { content.withLock { $0.height } }
  func failed(_ failure: CommandFailure?) { content.withLock { $0.failure = failure } }
  var failure: CommandFailure? { content.withLock { $0.failure } }
  var newest: [TapeRow] { content.withLock { Array($0.trades.joined()) } }
  var count: UInt64 { content.withLock { $0.count } }
}
