// An excerpt is a small copy of the state with a single trader in it. A query can trade and move prices there without
// touching the house, and gets its margins from the same code.

import Ledger
public import Primitives

extension Portfolios {
  /// Copies the records of the house's accounts and of one other, which becomes its own owner. The result has only
  /// tables, and nothing of them is in its memory yet.
  public func excerpt(of account: AccountIndex) -> Portfolios {
    var excerpt = Portfolios()
    for (number, account) in (SystemAccount.allCases.map { AccountIndex($0) } + [account]).enumerated() {
      var copy = record(account)
      // A sub-account pays the fees of its owner's tier.
      let owner = record(self[account].owner)
      copy.tradingDay = owner.tradingDay
      copy.turnover = owner.turnover
      copy.feeTier = owner.feeTier
      copy.number = UInt32(number)
      copy.cash = cash(account)
      excerpt.tables.accounts.load(copy, for: self[account].key)
    }
    for held in positions(of: account) {
      excerpt.tables.positions.load(tables.positions[slot: held.slot], for: tables.positions.key(at: held.slot))
    }
    return excerpt
  }

  /// Gives an excerpt that is not in memory yet the house's open steps, from which its account's open gain follows
  /// (CHARGE-1). The two share the tables until one of them writes.
  public mutating func shareOpenSteps(of house: borrowing Portfolios) { tables.steps = house.tables.steps }

  /// Adds an account's records to tables that are not in memory yet.
  public mutating func load(_ record: AccountRecord, of id: AccountID, positions: [(InstrumentID, PositionRecord)]) {
    tables.accounts.load(record, for: AccountKey(id))
    for (instrument, position) in positions { tables.positions.load(position, for: PositionKey(id, instrument)) }
  }
}
