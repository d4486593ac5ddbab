// What replaying a block costs, counted so that every signer gets the same number (SEG-2 of docs/spec/networks/shards.md).
//
// `novation-lab bench shard` measures the time that a unit takes under each kind of load.

import Clearing
import Execution
import Ledger

/// In the units of `BlockResult.work`, of which an event or an action has 32.
enum SegmentWork {
  private static let event: Int = 32
  private static let block: Int = 256
  private static let signature: Int = 256
  private static let entry: Int = 16
  /// Key generation messages and decryption shares consist of curve points, each of which is multiplied.
  private static let curveByte: Int = 32
  /// Requests hold paths and endorsements.
  private static let requestByte: Int = 4

  /// Of checking one entry of a batch.
  static func of(_ bytes: [UInt8], checked input: TransactionInput) -> Int {
    guard let transaction = input.transaction else {
      let hasPoints: Bool = KeyMessageEnvelope.isOne(bytes) || BundleEntry.isOne(bytes, under: input.rules)
      return entry + (hasPoints ? curveByte * bytes.count : 0)
    }
    let work: Int = entry + signature * (TransactionCheck.cost(of: bytes) + transaction.firmQuotes.count)
    switch transaction.actions[0] {
    case .port: return work + signature + requestByte * bytes.count
    case .reportEvidence: return work + 4 * signature
    default: return work
    }
  }

  /// Of executing a block that left this house, and had `actionsBefore` as its parent's count of actions.
  static func of(_ result: BlockResult, actionsBefore: UInt64, leaving house: borrowing ClearingHouse) -> Int {
    // The rest of the engine's count is mostly work that was rolled back, whose units take twice as long.
    let actions: Int = Int(UInt32(truncatingIfNeeded: house.statistics.actions &- actionsBefore))
    let rest: Int = max(0, result.work - event * (result.events.count + actions))
    // The engine does not count its passes over whole tables.
    let everyBlock: Int =
      block + 4 * house.market.oracle.tables.feeds.count + house.trading.tables.instruments.count / 16
      + house.trading.tables.combos.count + 2
      * house.defaults.liquidations.count
    let isRepriced: Bool = result.events.contains {
      switch $0.kind {
      case .price, .expirySettled: true
      default: false
      }
    }
    let held: Int =
      house.market.portfolios.tables.accounts.count + house.market.portfolios.tables.positions.count
      + house.trading.tables.orders.count
    // MARGIN-1 may need every node of every instrument and holding.
    let (perInstrument, perHeld) = house.market.rulebook.tables.marginNotice.count > 0 ? (128, 8) : (64, 2)
    return result.work + rest + everyBlock
      + (isRepriced ? perInstrument * house.trading.tables.instruments.count + perHeld * held : 0)
  }
}
