// REPORT-2: the part of a past state that later events cannot give back (docs/spec/operations/reports.md).

public import Clearing
import Ledger
public import Primitives
public import Wire

public struct CutOffState: WireCodable, Equatable, Sendable {
  let solvency: SolvencyRecord
  /// Of all instruments that are not settled.
  let openInterest: Quantity
  /// A bit for each account number.
  let collateralised: [UInt8]
  /// Those of `Valuer.tables`, the payout debts, and one instrument of each settled expiry, ascending.
  let records: [RecordChange]

  func isCollateralised(_ number: Int) -> Bool {
    number / 8 < collateralised.count && collateralised[number / 8] & (1 << (number % 8)) != 0
  }

  /// What accounts owe for the dropped blocks of a resumed chain (RESUME-7), or for a corrected deposit (CORRECT-4).
  /// Nil in a state that release 0.4.0 has stored.
  public var payoutDebts: [AccountID: Amount]? {
    var debts: [AccountID: Amount] = [:]
    for record in records where record.table == PayoutDebts.tableID {
      guard let key = try? WireReader.decode(AccountKey.self, from: record.key) else { return nil }
      var reader = WireReader(record.value ?? [])
      debts[key.id] = try? reader.read() as Amount
    }
    return debts.removeValue(forKey: Self.debtsMarker.id) == nil ? nil : debts
  }

  /// Tells a state without debtors from one that was stored without its debts. No house account can have a real debt.
  static var debtsMarker: AccountKey { AccountKey(SystemAccount.external.id) }

  /// A state without perpetuals, such as one that release 0.6.0 has stored, has none.
  public var fundingTotals: FundingTotals {
    var totals = FundingTotals()
    for record in records where record.table == ClearingTable.funding {
      guard let id = try? WireReader.decode(InstrumentID.self, from: record.key),
        let funding = try? WireReader.decode(FundingRecord.self, from: record.value ?? [])
      else { continue }
      totals[id] = funding.total
    }
    return totals
  }

  var settlementPrices: [FeedKey: Price] {
    var prices: [FeedKey: Price] = [:]
    for record in records where record.table == ClearingTable.instruments {
      guard let id = try? WireReader.decode(InstrumentID.self, from: record.key) else { continue }
      prices[FeedKey(id.underlying, id.expiry)] =
        try? WireReader.decode(InstrumentRecord.self, from: record.value ?? []).settlementPrice
    }
    return prices
  }

  /// The marks and margin rates of these instruments at the cut-off. Nil if a record does not decode.
  public func valuer(of instruments: [InstrumentID], genesis: MarketGenesis) -> Valuer? {
    let prices = settlementPrices
    let market = records.filter { $0.table != ClearingTable.instruments && $0.table != PayoutDebts.tableID }
    let held = instruments.map { (id: $0, settledAt: prices[FeedKey($0.underlying, $0.expiry)]) }
    return Valuer(genesis: genesis, records: market, instruments: held)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(solvency)
    writer.write(openInterest)
    writer.write(bytes: collateralised)
    for record in records { RecordCoding.write(record, to: &writer) }
  }
}

extension CutOffState {
  public init(from reader: inout WireReader) throws(WireError) {
    solvency = try SolvencyRecord(from: &reader)
    openInterest = try reader.read()
    collateralised = try reader.readBytes(limit: reader.remaining)
    var records: [RecordChange] = []
    while reader.remaining > 0 { records.append(try RecordCoding.read(after: records.last, from: &reader)) }
    self.records = records
  }
}
