// ZK-9 and ZK-12: a proven batch replaces the seats' states, may begin a new term, and lets money out of the pool.

import Clearing
import Interchain
import Primitives
import Sodium
import ZeroKnowledge

extension PrivateBooks {
  /// If this throws, the caller rolls back both these tables and the house.
  mutating func commit(
    _ judged: BatchCase, queued: PendingBatch, in context: InterchainContext, judge: BatchJudge, house: inout HousePort
  ) throws(Rejection) {
    guard var book = book(queued.book), let sheet = sheet(of: queued.book) else { throw Rejection(.noSheet) }
    invariant(book.closure == nil && sheet.number == queued.sheet, "a live batch has its sheet and an open book")
    // Deadlines count until the batch is queued: its wait depends on other members.
    let batch: BookBatch = try judged.checkedBatch(admitted: queued.admitted)
    let prices: TermPrices = try house.tradingPrices(of: sheet.series)
    guard abs(prices.forward - sheet.forward) <= sheet.priceRange / 4 || Mutant.has(.bookForwardUnchecked) else {
      throw Rejection(.forwardMoved)
    }
    try batch.transfer.requireOnly(sheet.series)
    let rolledCash: [RistrettoEncoding] = try judge.verdict(on: judged, scheme: context.scheme).rolledCash()

    try house.execute(batch.transfer, in: book)
    if batch.transfer.cash != 0 { house.emit(.funded, in: book, account: book.member, amount: batch.transfer.cash) }
    for signed in batch.states { try apply(signed.state, to: &book, house: &house) }
    try payExits(of: &book, house: &house)
    invariant(book.unpaid == 0, "a commit pays every exit")
    try beginTerm(of: &book, with: sheet, rolledCash: rolledCash)
    book.cash = Int128(batch.totals.cash)
    book.lots = batch.totals.lots

    try house.requireMargin(ofPool: book.pool)
    try house.requireCover(of: book, at: prices.series, sparing: book.terms.reserve)
    book.batches += 1
    book.lastCommit = book.time(at: context.runningTime)
    discardSheet(of: &book, house: &house)
    store(book)
  }

  /// Stores a checked state, and pays its client the increase of its withdrawals.
  private mutating func apply(_ state: SeatState, to book: inout BookRecord, house: inout HousePort) throws(Rejection) {
    var seat: SeatRecord = try activeSeat(state.seat, of: book)
    let increase: Amount = state.withdrawn - seat.withdrawn
    invariant(increase >= 0 && state.sequence > seat.sequence, "a seat's withdrawals and sequence never go back")
    seat.sequence = state.sequence
    seat.withdrawn = state.withdrawn
    seat.commitments = state.commitments
    seat.settlement = nil
    store(seat, in: book)
    book.netDeposits -= Int128(increase)
    guard increase > 0 else { return }
    try house.pay(increase, fromPool: book.pool, to: seat.account)
    house.emit(.paid, in: book, seat: seat.number, account: seat.account, amount: increase)
  }

  private mutating func payExits(of book: inout BookRecord, house: inout HousePort) throws(Rejection) {
    for seat in storedSeats(of: book) {
      guard let owed = seat.owed else { continue }
      guard let amount = Amount(exactly: owed) else { throw Rejection(.badAmount) }
      try house.pay(amount, fromPool: book.pool, to: seat.account)
      book.unpaid -= owed
      remove(seat, from: &book)
      house.emit(.paid, in: book, seat: seat.number, account: seat.account, amount: amount)
    }
  }

  /// Does nothing unless the book's term has settled. Only active seats are left when this runs.
  private mutating func beginTerm(
    of book: inout BookRecord, with sheet: SheetRecord, rolledCash: [RistrettoEncoding]
  ) throws(Rejection) {
    guard let payoffs = book.payoffs else { return }
    guard rolledCash.count == book.seats.count else { throw Rejection(.malformedBatch) }
    for (var seat, cash) in zip(storedSeats(of: book), rolledCash) {
      seat.commitments = .flat(cash: cash, series: sheet.coefficients.series.count)
      seat.settlement = seat.settlement ?? SeatSettlement(term: book.term, payoffs: payoffs)
      store(seat, in: book)
    }
    book.term = sheet.term
    book.series = sheet.series
    book.payoffs = nil
  }
}

extension BatchRuling {
  fileprivate func rolledCash() throws(Rejection) -> [RistrettoEncoding] {
    switch self {
    case .proven(let cash): return cash
    case .refused(let code):
      guard Mutant.has(.bookVerdictIgnored) else { throw Rejection(code) }
      return []
    }
  }
}
