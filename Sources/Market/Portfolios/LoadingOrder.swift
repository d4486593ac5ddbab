// The order in which a start puts positions into memory. It decides speed only.
//
// A ledger gives its positions by account ID, but a price round, an expiry and Cover 2 go through the accounts by number. With
// the holdings in that order, those passes read memory from front to back instead of missing the cache for every account.

import Ledger
import Primitives

extension Portfolios {
  /// Fewer positions stay in the processor's cache in any order.
  private static var orderedPositionsMin: Int { 1_024 }

  /// The same slots of positions, ordered by account number if there are many. Slots that are free or have no account may be
  /// left out. Each account gets room for its holdings, so that its list is allocated once.
  mutating func prepareHoldings(forPositionsAt slots: [Int32]) -> [Int32] {
    guard slots.count >= Self.orderedPositionsMin else { return slots }
    let live = slots.filter { tables.positions.isLive(slot: $0) }
    // A run is a stretch of neighbouring slots that belong to one account.
    var runs: [(account: AccountIndex, places: Range<Int>)] = []
    var start = 0
    while start < live.count {
      let id = tables.positions.key(at: live[start]).account
      var end = start + 1
      while end < live.count, tables.positions.key(at: live[end]).account == id { end += 1 }
      if let account = find(id) { runs.append((account, start..<end)) }
      start = end
    }
    runs.sort { $0.account.offset < $1.account.offset }
    var ordered: [Int32] = []
    ordered.reserveCapacity(live.count)
    for (account, places) in runs {
      accounts[account.offset].holdings.reserveCapacity(places.count)
      ordered += live[places]
    }
    return ordered
  }
}
