// Equity and margin at a past block, by the engine itself, from a copy of that block's prices and terms.

import Governance
public import Ledger
import Outage
public import Primitives
import SealQueue

/// It knows no orders, so its margins are those of the positions alone.
public struct Valuer {
  public struct Position: Sendable {
    public let instrument: InstrumentID
    public var lots: Quantity = 0
    /// What a future was opened at. Zero for an option, whose premium is paid.
    public var entry: Amount = 0

    public init(_ instrument: InstrumentID) { self.instrument = instrument }
  }

  public typealias Account = (id: AccountID, cash: Amount, isCollateralised: Bool, positions: [Position])

  /// Every table that marks and margin rates derive from. None grows with the number of accounts.
  public static let tables: Set<TableID> = {
    let all = ClearingTables()
    return [
      all.totals.id, all.amendments.id, all.controls.id, all.marginNotice.id, all.stopNotice.id, all.feeds.id,
      all.surfaces.id,
      all.smiles.id, all.ranges.id, all.history.id, all.anchorHistories.id, OutageTable.addOns, SealQueueTable.status,
      GovernanceTable.versions, GovernanceTable.activations, GovernanceTable.parameters,
    ]
  }()

  private var market: ClearingHouse
  /// Valued, and without accounts.
  private var priced: ClearingHouse

  /// Nil if a record does not decode. `instruments` has all that are held, with the settlement price of those that have one.
  public init?(
    genesis: MarketGenesis, records: [RecordChange], instruments: [(id: InstrumentID, settledAt: Price?)]
  ) {
    market = ClearingHouse(checked: genesis, chain: .zero)
    for record in records {
      var loader = LoadRecord(table: record.table, key: record.key, value: record.value ?? [])
      market.visitTables(&loader)
      guard loader.isTaken, loader.error == nil else { return nil }
    }
    for (id, price) in instruments {
      var record = InstrumentRecord(tick: 1, lot: 1)
      if let price { (record.state, record.settlementPrice) = (.settled, price) }
      market.tables.instruments.load(record, for: id)
    }
    market.tables.totals.update(SingletonKey()) { $0.nextAccount = 0 }
    priced = market
    priced.rebuildIndices()
  }

  public var underlyings: [UnderlyingTerms] { priced.terms.underlyings }

  /// The payoff once it is settled, and nil without a price.
  public func mark(of id: InstrumentID) -> Price? {
    guard let number = priced.marks.numbers[id] else { return nil }
    let record = priced.record(of: number)
    guard record.state == .settled else { return priced.marks[number].price }
    return priced.payoff(of: number, at: record.settlementPrice) &* Limits.pricePerLot
  }

  /// Of traders and pools. It takes the engine's memory for each, so pass a large house in parts.
  public func requirements(of accounts: [Account]) -> [Requirement] {
    var house = market
    let all: [Account] = SystemAccount.allCases.map { ($0.id, 0, false, []) } + accounts
    for (number, account) in all.enumerated() {
      var record = AccountRecord(number: UInt32(number))
      (record.cash, record.isCollateralised) = (account.cash, account.isCollateralised)
      house.portfolios.load(record, of: account.id, positions: account.positions.map(Self.record))
    }
    house.tables.totals.update(SingletonKey()) { $0.nextAccount = UInt32(all.count) }
    house.rebuildIndices(reusing: priced.marks)
    var found: [Requirement] = []
    for number in all.indices.suffix(accounts.count) { found.append(house.portfolios.statement(AccountIndex(number))) }
    return found
  }

  private static func record(of position: Position) -> (InstrumentID, PositionRecord) {
    (position.instrument, PositionRecord(quantity: position.lots, entry: position.entry))
  }
}
