// ZK-4: the part of a pool that is not its clients', and what the member may do with it.

public import Clearing
public import Primitives

/// The pool less the seats' totals, their net deposits and unpaid exits. Everything in it is public.
public struct MemberShare: Hashable, Sendable {
  /// Less the entry values of futures.
  public let cash: Int128
  /// Signed, for each series of the term.
  public let lots: [Quantity]

  public init(of book: BookRecord, pool: PoolState) {
    cash = Int128(pool.portfolio.netCash) - book.cash - book.netDeposits - book.unpaid
    lots = zip(book.series, book.lots).map { series, clients in
      (pool.portfolio.positions.first { $0.instrument == series }?.quantity ?? 0) - clients
    }
  }

  /// `marks` are per lot, in the order of the term's series.
  public func equity(at marks: [Amount]) -> Int128 {
    zip(lots, marks).reduce(cash) { $0 + Int128($1.0) * Int128($1.1) }
  }

  /// The smallest of the forty values of inequality 2 of ZK-6.
  public func worstMargin(at risks: [SeriesRisk]) -> Int128 {
    let margins: [Int128] = (0..<SeriesRisk.scenarios).map { scenario in
      zip(lots, risks).reduce(cash) { sum, held in
        let (lots, risk): (Quantity, SeriesRisk) = held
        return sum + Int128(lots) * Int128(risk.values[scenario] + (lots > 0 ? -risk.longCharge : risk.shortCharge))
      }
    }
    return margins.min() ?? cash
  }

  /// What the share has beyond its cover; negative if it is not covered.
  public func spare(at risks: [SeriesRisk], poolMargin: Amount) -> Int128 {
    min(worstMargin(at: risks), equity(at: risks.map(\.mark)) - Int128(poolMargin))
  }
}

extension PrivateBooks {
  /// More cash never harms the clients, so the share need not be covered afterwards.
  func fund(_ book: BookRecord, with amount: Amount, house: inout HousePort) throws(Rejection) {
    try house.pay(amount, from: book.member, toPool: book.pool)
    house.emit(.funded, in: book, account: book.member, amount: amount)
  }

  func hedge(_ book: BookRecord, with transfer: PoolTransfer, house: inout HousePort) throws(Rejection) {
    try transfer.checkOutsideBatch(for: book)
    let risks: [SeriesRisk] = try house.risks(of: book, forHedge: true)
    try house.execute(transfer, in: book)
    try house.requireCover(of: book, at: risks)
    house.emit(.hedged, in: book, account: book.member, amount: transfer.cash)
  }
}

extension PoolTransfer {
  /// ZK-1: the statement sees only the term's series, so the pool holds no others.
  func requireOnly(_ series: [InstrumentID]) throws(Rejection) {
    guard positions.allSatisfy({ series.contains($0.instrument) }) || Mutant.has(.bookForeignSeriesAccepted) else {
      throw Rejection(.foreignSeries)
    }
  }

  /// Money leaves a pool only after all its seats are proven again.
  func checkOutsideBatch(for book: BookRecord) throws(Rejection) {
    guard isWellFormed, cash >= 0 else { throw Rejection(.badTerms) }
    try requireOnly(book.series)
  }
}

extension HousePort {
  mutating func execute(_ transfer: PoolTransfer, in book: BookRecord) throws(Rejection) {
    try self.transfer(transfer.positions, cash: transfer.cash, from: book.member, toPool: book.pool)
  }

  mutating func requireCover(of book: BookRecord, at risks: [SeriesRisk], sparing reserve: Amount = 0) throws(Rejection)
  {
    let pool: PoolState = state(ofPool: book.pool)
    let spare: Int128 = MemberShare(of: book, pool: pool).spare(at: risks, poolMargin: pool.initialMargin)
    guard spare >= Int128(reserve) || Mutant.has(.bookShareUncovered) else { throw Rejection(.shareUncovered) }
  }
}
