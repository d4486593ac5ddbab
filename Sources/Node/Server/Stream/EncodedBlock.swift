// A block's stream events, each encoded at most once however many streams want it.

import APIModel
import Clearing
import DequeModule
import Node
import Platform
import Primitives
import Synchronization

/// One of the events of a block.
struct StreamEvent: Sendable {
  let id: String
  let name: String
  /// JSON.
  let data: [UInt8]

  /// Without an ID for an event that nobody can resume from.
  static func append(id: String? = nil, name: String, data: some Sequence<UInt8>, to text: inout [UInt8]) {
    if let id {
      text += "id: ".utf8
      text += id.utf8
      text.append(UInt8(ascii: "\n"))
    }
    text += "event: ".utf8
    text += name.utf8
    text += "\ndata: ".utf8
    text += data
    text += "\n\n".utf8
  }
}

/// Shared by all streams of a node. The replica's loop never uses it.
final class StreamEncoder: Sendable {
  private static let blocksMax: Int = 64
  private static let eventsMax: Int = 50_000

  private let known: @Sendable () -> [UnderlyingTerms]
  private let writer: Mutex<MarketDataWriter> = Mutex(MarketDataWriter(underlyings: []))
  /// Oldest first.
  private let recent: Mutex<Deque<EncodedBlock>> = Mutex([])

  /// A stream can outlast the addition of an underlying.
  init(underlyings: @escaping @Sendable () -> [UnderlyingTerms]) { known = underlyings }

  var underlyings: [UnderlyingTerms] { known() }

  /// The same object for all who ask at about the same time, whether the block is final yet or not.
  func shared(_ block: StreamBlock) -> EncodedBlock {
    recent.withLock { recent in
      if let known = recent.last(where: { $0.block.hash == block.hash }) { return known }
      var events = recent.reduce(block.events.count) { $0 + $1.block.events.count }
      while !recent.isEmpty, recent.count >= Self.blocksMax || events > Self.eventsMax {
        events -= recent.removeFirst().block.events.count
      }
      let new = EncodedBlock(block)
      recent.append(new)
      return new
    }
  }

  func write<Result: Sendable>(_ body: (inout MarketDataWriter) -> Result) -> Result {
    let underlyings = underlyings
    return writer.withLock { writer in
      writer.underlyings = underlyings
      return body(&writer)
    }
  }
}

final class EncodedBlock: Sendable {
  private struct Parts {
    var books: [(instrument: InstrumentID, event: StreamEvent)]?
    var orders: [(instrument: InstrumentID, json: [UInt8])]?
    /// By ID.
    var others: [String: StreamEvent] = [:]
  }

  let block: StreamBlock
  /// Its events without those of the books, which are most.
  let others: [Event]
  private let parts: Mutex<Parts> = Mutex(Parts())

  init(_ block: StreamBlock) {
    self.block = block
    others = block.events.filter {
      switch $0.kind {
      case .book, .orderCancelled: false
      default: true
      }
    }
  }

  func event(_ name: String, _ id: String, _ value: () -> some Encodable) -> StreamEvent {
    if let known = parts.withLock({ $0.others[id] }) { return known }
    let event = StreamEvent(id: id, name: name, data: Array(JSONText.render(value(), pretty: false).utf8))
    parts.withLock { $0.others[id] = event }
    return event
  }

  /// What the levels of each book are after the block that changed them in it: one event a book.
  func books(_ encoder: StreamEncoder) -> [(instrument: InstrumentID, event: StreamEvent)] {
    parts.withLock { parts in
      if let known = parts.books { return known }
      let height = block.height
      let books = encoder.write { writer in
        changes().map { instrument, changes, sequence in
          let data = writer.book(
            instrument, height: height, sequence: sequence, bids: Self.levels(.buy, after: changes),
            asks: Self.levels(.sell, after: changes))
          return (
            instrument: instrument, event: StreamEvent(id: "\(height).\(sequence).book", name: "book", data: data)
          )
        }
      }
      parts.books = books
      return books
    }
  }

  /// OB3: what the block left of each order that it touched, as an `OrderBookDocument` for each book.
  func orders(_ encoder: StreamEncoder) -> [(instrument: InstrumentID, json: [UInt8])] {
    parts.withLock { parts in
      if let known = parts.orders { return known }
      let orders = encoder.write { writer in
        changes().map { instrument, changes, _ in
          var latest = Dictionary(changes.map { ($0.order, $0) }) { _, last in last }
          return (
            instrument: instrument,
            json: writer.orders(instrument, changes.compactMap { latest.removeValue(forKey: $0.order) })
          )
        }
      }
      parts.orders = orders
      return orders
    }
  }

  /// By book, in the order in which the block first touched them, with the sequence number of the last.
  private func changes() -> [(instrument: InstrumentID, changes: [BookEvent], sequence: UInt64)] {
    var books: [(instrument: InstrumentID, changes: [BookEvent], sequence: UInt64)] = []
    var indices: [InstrumentID: Int] = [:]
    for event in block.events {
      guard case .book(let change) = event.kind else { continue }
      let index = indices[change.instrument] ?? books.count
      if index == books.count {
        indices[change.instrument] = index
        books.append((change.instrument, [], 0))
      }
      books[index].changes.append(change)
      books[index].sequence = event.sequence
    }
    return books
  }

  /// Best first.
  private static func levels(_ side: Side, after changes: [BookEvent]) -> [MarketDataWriter.Level] {
    var levels: [MarketDataWriter.Level] = []
    // The sort is stable, so the last change of a price comes last.
    for change in changes.filter({ $0.side == side }).sorted(by: {
      side == .buy ? $0.price > $1.price : $0.price < $1.price
    }) {
      if levels.last?.price == change.price { levels.removeLast() }
      levels.append((change.price, change.level))
    }
    return levels
  }
}
