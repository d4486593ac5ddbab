// Trades of before this node's start. The engine keeps the latest ones of each instrument for reading; they are no state, so it
// begins without any. These come from the events in the ledger, so that all nodes tell the same.

import Clearing
import History
import Ledger
import NIOConcurrencyHelpers
import Primitives
import Storage
import Wire

final class PastTrades: Sendable {
  private typealias Found = (trades: [InstrumentID: [TradeView]], reachesGenesis: Bool)

  /// Events that are gone through, newest first; once, when somebody asks.
  private static let bytesMax = 64 << 20

  private let store: LMDBStore
  private let last: Height
  /// Begun by the first who asks, on no event loop; the others wait for it or find it done.
  private let gathering = NIOLockedValueBox<Task<Found, Never>?>(nil)

  /// - Parameter last: the height of the state that the engine began with.
  init(_ store: LMDBStore, through last: Height) {
    self.store = store
    self.last = last
  }

  /// The latest of an instrument, newest first, and whether it is certain that there are no others.
  func trades(of instrument: InstrumentID) async -> (trades: [TradeView], isAll: Bool) {
    let gathering = gathering.withLockedValue { known in
      let task = known ?? Task { gather() }
      known = task
      return task
    }
    let found = await gathering.value
    let trades = found.trades[instrument] ?? []
    return (trades, found.reachesGenesis && trades.count < Limits.maxTradesKept)
  }

  private func gather() -> Found {
    var trades: [InstrumentID: [TradeView]] = [:]
    var (height, left) = (last, Self.bytesMax)
    // None are below the genesis, nor where the ledger was pruned.
    while height > 0, left > 0, let bytes = try? store.events(at: height) {
      left -= bytes.count + 1
      guard let block = try? WireReader.decode(BlockEvents.self, from: bytes) else { break }
      for event in block.events.reversed() {
        for trade in event.kind.trades(height: height, time: block.timestamp).reversed()
        where trades[trade.instrument, default: []].count < Limits.maxTradesKept {
          trades[trade.instrument, default: []].append(trade)
        }
      }
      height -= 1
    }
    return (trades, height == 0)
  }
}
