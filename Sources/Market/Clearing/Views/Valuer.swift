// Equity and margin at a past block, computed by the engine itself from a copy of that block's prices and terms.

import Governance
public import Ledger
public import MarketState
import Oracle
import Outage
public import Primitives
import SealQueue
import Trading

/// Values any accounts at one block's prices. It knows no orders, so its margins are those of the positions alone.
public struct Valuer {
  public struct Position: Sendable {
    public let instrument: InstrumentID
    public var lots: Quantity = 0
    /// What a future was opened at, in booked prices (PERP-3). Zero for an option, whose premium is paid.
    public var entry: Amount = 0

    public init(_ instrument: InstrumentID) { self.instrument = instrument }
  }

  public typealias Account = (id: AccountID, cash: Amount, isCollateralised: Bool, positions: [Position])

  /// Every table that marks and margin rates derive from. None grows with the number of accounts.
  public static let tables: Set<TableID> = {
    let rulebook = Rulebook.Tables()
    let oracle = Oracle().tables
    return [
      EventLog().table.id, rulebook.amendments.id, rulebook.controls.id, rulebook.marginNotice.id,
      rulebook.stopNotice.id, rulebook.bystanderRules.id, rulebook.smileNotice.id, rulebook.exitRules.id,
      oracle.feeds.id, oracle.surfaces.id,
      oracle.smiles.id, oracle.ranges.id,
      oracle.history.id, oracle.anchorHistories.id, OutageTable.addOns, SealQueueTable.status, GovernanceTable.versions,
      GovernanceTable.activations, GovernanceTable.parameters, ClearingTable.funding,
    ]
  }()

  /// The block's records, with nothing derived from them yet, so that accounts can still be added to a copy.
  private var stored: ClearingHouse
  /// The same with its marks, which every valuation reuses. It has no accounts.
  private var priced: ClearingHouse

  /// Nil if a record does not decode.
  ///
  /// - Parameters:
  ///   - records: The block's records in `Valuer.tables`.
  ///   - instruments: All that are held, with the settlement price of those that have one.
  public init?(
    genesis: MarketGenesis, records: [RecordChange], instruments: [(id: InstrumentID, settledAt: Price?)]
  ) {
    stored = ClearingHouse(checked: genesis, chain: .zero)
    for record in records {
      var loader = LoadRecord(table: record.table, key: record.key, value: record.value ?? [])
      stored.visitTables(&loader)
      guard loader.isTaken, loader.error == nil else { return nil }
    }
    for (id, price) in instruments { stored.trading.supposeInstrument(id, settledAt: price) }
    stored.market.log.setStoredAccountCount(0)
    priced = stored
    priced.rebuildIndices()
  }

  public var underlyings: [UnderlyingTerms] { priced.market.terms.underlyings }

  /// The mark price, or the payoff once the instrument has settled. Nil without a price.
  public func mark(of id: InstrumentID) -> Price? {
    guard let number = priced.market.marks.numbers[id] else { return nil }
    let record = priced.trading.record(of: number, in: priced.market)
    guard record.state == .settled else { return priced.market.marks[number].price }
    return priced.market.payoff(of: number, at: record.settlementPrice) &* Limits.pricePerLot
  }

  /// What lies between an instrument's mark and the entry values of its positions. Zero unless it is a perpetual (PERP-3).
  public func fundingTotal(of id: InstrumentID) -> FundingTotal { priced.market.funding.total(of: id) }

  /// The equity and margins of traders and pools, in their order. Each takes as much memory as in a running engine, so pass a
  /// large market in parts.
  public func requirements(of accounts: [Account]) -> [Requirement] {
    var house = stored
    // The engine expects its own accounts at the first indices.
    let all: [Account] = SystemAccount.allCases.map { ($0.id, 0, false, []) } + accounts
    for (number, account) in all.enumerated() {
      var record = AccountRecord(number: UInt32(number))
      record.cash = account.cash
      record.isCollateralised = account.isCollateralised
      house.market.portfolios.load(record, of: account.id, positions: account.positions.map(Self.record))
    }
    house.market.log.setStoredAccountCount(all.count)
    house.rebuildIndices(reusing: priced.market.marks)
    var requirements: [Requirement] = []
    for number in all.indices.suffix(accounts.count) {
      requirements.append(house.market.portfolios.statement(AccountIndex(number)))
    }
    return requirements
  }

  private static func record(of position: Position) -> (InstrumentID, PositionRecord) {
    (position.instrument, PositionRecord(quantity: position.lots, entry: position.entry))
  }
}
