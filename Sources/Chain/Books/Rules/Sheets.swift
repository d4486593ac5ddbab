// ZK-5 and ZK-12: a book's prices, the sheets that record them, and the expiry that ends them.

import Clearing
import Ledger
import Primitives
import ZeroKnowledge

extension PrivateBooks {
  mutating func takeSheet(of book: inout BookRecord, nextSeries: [InstrumentID], house: inout HousePort)
    throws(Rejection)
  {
    try requireNoPendingBatch(of: book)
    let beginsTerm: Bool = book.payoffs != nil
    guard beginsTerm ? nextSeries.formsTerm : nextSeries.isEmpty else { throw Rejection(.badTerms) }
    let prices: TermPrices = try house.tradingPrices(of: beginsTerm ? nextSeries : book.series)
    guard let coefficients = SheetCoefficients(prices) else { throw Rejection(.tooLarge) }
    try house.payFee(BookLimits.fee, from: book.member)
    removeParts(of: book.number)
    book.sheets += 1
    let sheet: SheetRecord = SheetRecord(
      number: book.sheets, time: house.time, term: beginsTerm ? book.term + 1 : book.term, forward: prices.forward,
      priceRange: prices.priceRange, coefficients: coefficients,
      deposits: storedSeats(of: book).filter(\.isActive).map(\.deposited))
    sheets.put(sheet, for: PrivateBookKey(book.number))
    house.emit(.sheetTaken, in: book, number: sheet.number)
  }

  /// Removes the sheet with any parts that were proven against it, and voids a pending batch.
  mutating func discardSheet(of book: inout BookRecord, house: inout HousePort) {
    guard sheets.remove(PrivateBookKey(book.number)) != nil else { return }
    removeParts(of: book.number)
    voidBatch(of: &book, house: &house)
  }

  /// The same where an expiry or a resumption is the cause, and not the member.
  mutating func overtakeSheet(of book: inout BookRecord, house: inout HousePort) {
    if let batch = pending.first(where: { $0.book == book.number && !$0.isVoid }) {
      book.forgiveWait(of: batch, house: house)
    }
    discardSheet(of: &book, house: &house)
  }

  /// Runs in every block and for closed books too, because the house may forget a settlement price after the block that fixes it.
  mutating func followExpiry(of book: inout BookRecord, house: inout HousePort) {
    if let priced = sheet(of: book.number)?.coefficients.series.first,
      InstrumentID(raw: priced.instrument).expiry <= house.marketTime
    {
      overtakeSheet(of: &book, house: &house)
    }
    guard book.payoffs == nil, let first = book.series.first, first.expiry <= house.marketTime,
      let payoffs = house.payoffs(of: book.series)
    else { return }
    book.payoffs = payoffs
    house.emit(.termSettled, in: book, number: book.term)
  }
}

extension HousePort {
  /// Fresh and undegraded, with the rows of a sheet. DOUBT-2: a hedge is a repair, so it need not wait out a grace.
  func usablePrices(of series: [InstrumentID], forHedge: Bool = false) throws(Rejection) -> TermPrices {
    let prices: TermPrices = try prices(of: series)
    let isPermitted = (forHedge ? prices.allowsTrading : prices.isFresh) && prices.mayChangeHands
    guard isPermitted || Mutant.has(.bookStalePricesAccepted) else { throw Rejection(.stalePrice) }
    guard !prices.isDegraded else { throw Rejection(.degradedSurface) }
    return prices.forSheet
  }

  /// HALT-10: for a sheet or a commit. The house cannot see which series a batch trades, so all must be open to it.
  func tradingPrices(of series: [InstrumentID]) throws(Rejection) -> TermPrices {
    let prices = try usablePrices(of: series)
    guard !prices.isSuspended else { throw Rejection(.instrumentNotOpen) }
    return prices
  }

  /// Of the book's series at present. Those of a settled term are worth their payoffs in every scenario.
  func risks(of book: BookRecord, forHedge: Bool = false) throws(Rejection) -> [SeriesRisk] {
    guard let payoffs = book.payoffs else { return try usablePrices(of: book.series, forHedge: forHedge).series }
    return zip(book.series, payoffs).map { series, payoff in
      SeriesRisk(
        instrument: series, mark: payoff, values: Array(repeating: payoff, count: SeriesRisk.scenarios), longCharge: 0,
        shortCharge: 0)
    }
  }
}

extension SheetCoefficients {
  /// Nil if a coefficient is too large for the statement to hold over the integers.
  fileprivate init?(_ prices: TermPrices) {
    let series: [SeriesCoefficients] = prices.series.compactMap {
      SeriesCoefficients(
        instrument: $0.instrument.raw, values: $0.values, longCharge: $0.longCharge, shortCharge: $0.shortCharge)
    }
    guard series.count == prices.series.count else { return nil }
    self.init(series)
  }
}
