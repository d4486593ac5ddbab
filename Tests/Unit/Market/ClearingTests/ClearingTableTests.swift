import Clearing
import Ledger
import Testing

@Suite struct ClearingTableTests {
  @Test func theModelNamesTheTablesThatTheEngineWrites() {
    let tables = ClearingTables()
    #expect(ClearingTable.totals == tables.totals.id)
    #expect(ClearingTable.accounts == tables.accounts.id)
    #expect(ClearingTable.positions == tables.positions.id)
    #expect(ClearingTable.instruments == tables.instruments.id)
    #expect(ClearingTable.orders == tables.orders.id)
    #expect(ClearingTable.withdrawals == tables.withdrawals.id)
    #expect(ClearingTable.feeds == tables.feeds.id)
    #expect(ClearingTable.triggers == tables.triggers.id)
    #expect(ClearingTable.links == tables.links.id)
    #expect(ClearingTable.icebergs == tables.icebergs.id)
    #expect(ClearingTable.solvency == tables.solvency.id)
  }
}
