// Trades of before this node's start. The engine keeps the latest ones of each instrument for reading; they are no state, so it
// begins without any. These come from the events in the ledger, so that all nodes tell the same.

import APIModel
import Clearing
import Ledger
import NIOConcurrencyHelpers
import Primitives
import Storage
import Wire

final class PastTrades: Sendable {
  /// Events that are gone through, newest first; once, when somebody asks.
  private static let bytesMax = 64 << 20

  private let store: LMDBStore
  private let last: Height
  private let underlyings: [UnderlyingTerms]
  /// Begun by the first who asks, on no event loop; the others wait for it or find it done.
  private let gathering = NIOLockedValueBox<Task<[InstrumentID: [TradeDocument]], Never>?>(nil)

  /// - Parameter last: the height of the state that the engine began with.
  init(_ store: LMDBStore, through last: Height, underlyings: [UnderlyingTerms]) {
    self.store = store
    self.last = last
    self.underlyings = underlyings
  }

  /// The latest of an instrument, newest first.
  func trades(of instrument: InstrumentID, limit: Int) async -> [TradeDocument] {
    let gathering = gathering.withLockedValue { known in
      let task = known ?? Task { gather() }
      known = task
      return task
    }
    return Array((await gathering.value[instrument] ?? []).prefix(limit))
  }

  private func gather() -> [InstrumentID: [TradeDocument]] {
    var trades: [InstrumentID: [TradeDocument]] = [:]
    var (height, left) = (last, Self.bytesMax)
    // None are below the genesis, nor where the ledger was pruned.
    while left > 0, let bytes = try? store.events(at: height) {
      left -= bytes.count + 1
      guard let block = try? WireReader.decode(BlockEvents.self, from: bytes) else { break }
      for event in block.events.reversed() {
        let (found, combo): ([TradeEvent], InstrumentID?) = Self.trades(of: event)
        for trade in found.reversed()
        where trades[trade.instrument, default: []].count < Limits.maxTradesKept {
          trades[trade.instrument, default: []].append(
            TradeDocument(trade, of: combo, height: height, time: block.timestamp, underlyings: underlyings))
        }
      }
      guard height > 0 else { break }
      height -= 1
    }
    return trades
  }

  private static func trades(of event: Event) -> (trades: [TradeEvent], combo: InstrumentID?) {
    switch event.kind {
    case .trade(let trade): ([trade], nil)
    case .comboTrade(let trade): (trade.legs, trade.combo)
    case .negotiatedTrade(let trade): (trade.trades, nil)
    default: ([], nil)
    }
  }
}
