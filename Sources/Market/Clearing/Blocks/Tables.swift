// The tables of all parts as one set: how a block is sealed, released or rolled back, and how memory follows.
//
// Only the tables keep an undo log. Order books and other indices are derived from them, so a start-up and a rollback
// are the same three steps: each part unloads the records in a scope, the tables go back, and each part loads what
// those records hold then.

public import Ledger
import Primitives

extension ClearingHouse: StateTables {
  public mutating func list(_ visitor: inout some TableVisitor) {
    market.list(&visitor)
    trading.list(&visitor)
    defaults.list(&visitor)
    custody.list(&visitor)
    settlement.list(&visitor)
  }

  /// Visits every table, in ascending order of number.
  public mutating func visitTables(_ visitor: inout some TableVisitor) { visit(&visitor) }

  /// Offers stored records to the tables. Call `rebuildIndices` after the last.
  public mutating func load(_ run: inout RecordRun) { list(&run) }

  /// Appends the records of genesis, for the state tree and the store. They cannot be rolled back.
  public mutating func sealGenesis(into changes: inout [RecordChange]) {
    seal(into: &changes)
    releaseBlock()
  }

  /// Writes the records that sum up a block, and appends all of the block's changes.
  mutating func seal(into changes: inout [RecordChange]) {
    market.log.storeTotals()
    market.portfolios.recordGapDebts()
    defaults.endBlock(in: &market)
    custody.recordSolvency(in: &market)
    sealBlock(into: &changes)
  }

  /// The oldest applied block is final: what it would take to roll it back is forgotten.
  public mutating func releaseBlock() {
    invariant(!market.block.isOpen, "a block released while another is open")
    releaseTables()
  }

  /// Takes the newest applied block back and reports the changes that undo it. The work follows what the block changed.
  public mutating func rollbackBlock(into changes: inout [RecordChange]) {
    invariant(!market.block.isOpen, "a block rolled back while another is open")
    SealedOrders.forgetClientIDs(in: &market)
    let unloaded = unload(.newestBlock)
    rollBackTables(into: &changes)
    load(unloaded)
    SealedOrders.rememberClientIDs(in: &market)
    market.refreshMarks()
  }

  /// Derives everything from the tables. The recent trades are no state, and are lost.
  public mutating func rebuildIndices() { rebuildIndices(reusing: nil) }

  /// `other` are the marks of another engine, which are taken where the prices are the same.
  mutating func rebuildIndices(reusing other: Marks?) {
    // The audit of caches rebuilds in the middle of a block, whose commands and touches have to survive that.
    let touchCount = market.portfolios.touched.count
    load(unload(.everything))
    market.commands.rememberUnstored()
    SealedOrders.rememberClientIDs(in: &market)
    market.portfolios.forgetTouches(after: touchCount)
    market.refreshMarks(reusing: other)
  }

  /// The records that each part has dropped from memory, between `unload` and `load`.
  private struct Unloaded {
    let trading: Trading.Unloaded
    let oracle: Oracle.Unloaded
    let custody: Custody.Unloaded
    let commands: [Int32]
    let delegations: [Int32]
    let portfolios: Portfolios.Unloaded
    let defaults: DefaultManagement.Unloaded
  }

  /// Orders and commands refer to accounts, so the portfolios come last.
  private mutating func unload(_ scope: TableScope) -> Unloaded {
    Unloaded(
      trading: trading.unload(scope, in: &market), oracle: market.oracle.unload(scope), custody: custody.unload(scope),
      commands: market.commands.unload(scope, accounts: market.portfolios),
      delegations: market.delegations.unload(scope), portfolios: market.portfolios.unload(scope),
      defaults: defaults.unload(scope))
  }

  /// Each step needs those before it: positions are in instruments, and orders belong to accounts.
  private mutating func load(_ unloaded: Unloaded) {
    if !market.block.isOpen { market.log.loadTotals() }
    market.rulebook.load()
    market.oracle.load(unloaded.oracle)
    market.refreshRates()
    trading.loadInstruments(unloaded.trading, in: &market)
    let payoffs = settlement.settledPayoffs(trading: trading, in: market)
    let accountCount = Int(market.totals.nextAccount)
    market.portfolios.load(unloaded.portfolios, accounts: accountCount, settled: payoffs)
    market.commands.load(unloaded.commands, accounts: market.portfolios)
    market.delegations.load(unloaded.delegations)
    trading.loadOrders(unloaded.trading, in: &market)
    defaults.load(unloaded.defaults, in: &market)
    custody.load(unloaded.custody, at: market.now)
  }
}

/// The house's own methods hide those of the same name that every set of tables has. These reach them.
extension StateTables {
  fileprivate mutating func releaseTables() { releaseBlock() }
  fileprivate mutating func rollBackTables(into changes: inout [RecordChange]) { rollbackBlock(into: &changes) }
}
