// A start of a house with so many positions that they are put into memory by account number.

import Clearing
import LargeHouses
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct LargeStartTests {
  /// Loads the records as a node does, without those that are `lost`.
  private func started(from house: inout ClearingHouse, lost: (RecordChange) -> Bool = { _ in false }) -> ClearingHouse
  {
    var dump = Dump()
    house.visitTables(&dump)
    var fresh = ClearingHouse(restoring: house.genesis, chain: house.chain)
    for (table, records) in Dictionary(grouping: dump.pairs.filter { !lost($0) }, by: \.table) {
      var run = RecordRun(of: table)
      for record in records { record.withBytes { run.add(key: $0, value: $1 ?? $0) } }
      run.isLast = true
      fresh.load(&run)
      #expect(run.isEmpty && run.error == nil)
    }
    fresh.rebuildIndices()
    return fresh
  }

  @Test func `a restarted house goes through a crash as the running one does`() {
    let market = LargeHouse(accounts: 200)
    var restarted = started(from: &market.house)
    #expect(restarted.stressLoss() == market.house.stressLoss() && restarted.checkSums().isEmpty)
    var result = BlockResult()
    market.didApply = { [unowned market] block in
      restarted.apply(block, into: &result)
      restarted.releaseBlock()
      #expect(result.events == market.result.events && result.changes == market.result.changes)
    }
    market.round()
    market.prices[0] = usd(84_000)
    for _ in 0..<5 { market.round() }
    #expect(market.house.statistics.marginCalls > 0)
  }

  /// A node computes Cover 2 while it waits for the state tree. It has to survive until the root refuses such a ledger.
  @Test func `the first pass of Cover 2 survives missing records`() {
    let market = LargeHouse(accounts: 200)
    let whole = market.house.stressLoss()
    let trader = AccountID(market.traders[1]).bytes
    #expect(started(from: &market.house) { $0.table == ClearingTable.accounts && $0.key == trader }.stressLoss() > 0)
    for table in [ClearingTable.accounts, ClearingTable.positions, ClearingTable.instruments, ClearingTable.totals] {
      #expect(started(from: &market.house) { $0.table == table }.stressLoss() != whole)
    }
  }
}
