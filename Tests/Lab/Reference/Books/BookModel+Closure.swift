// Closure and claims in plain text: ZK-13 and ZK-14. The sale of the pool is the engine's, and arrives with the market.

import Clearing
import Primitives

extension BookModel {
  /// ZK-14: the part of a fixed book's pool that belongs to its clients.
  public func reserved(_ number: Int) -> Int128? {
    books[number].fixed.map { books[number].unpaid + unopenedEquity(books[number], at: $0.marks) }
  }

  mutating func watch(_ number: Int, elapsed: Timestamp) {
    let prices: TermPrices? = market.prices(of: books[number].series)
    if books[number].closure == nil {
      let awaitsTerm =
        market.rules.pausesBlockedBooks && !market.hasFreshTerm && books[number].seats.allSatisfy { $0.notice == nil }
      let isBlocked = books[number].payoffs == nil ? prices?.isUsable != true || lacksNewMargin(number) : awaitsTerm
      let isQueued = market.rules.pausesBlockedBooks && queue.contains { $0.book == number && $0.batch != nil }
      if isBlocked, !isQueued { books[number].clock -= elapsed }
      guard let reason = reasonToClose(number, prices) else { return }
      books[number].closure = reason
      discardSheet(number)
    }
    if books[number].fixed == nil {
      // STOP-10: a pool that the house is about to cure does not wait for the end of a grace.
      let pool = market[books[number].pool]
      let isCureDue = market.rules.protectsBystanders && pool.isInLiquidation && pool.isShortfallCertain
      let isPriced = prices?.isFresh == true || isCureDue && !pool.lots.isEmpty && prices?.allowsTrading == true
      guard let marks = books[number].payoffs ?? (isPriced ? prices?.series.map(\.mark) : nil) else { return }
      books[number].fixed = (marks, runningTime)
    }
    distribute(number)
  }

  /// MARGIN-5: whether only the announced margin leaves the share short of its reserve, while no client waits to leave.
  private func lacksNewMargin(_ number: Int) -> Bool {
    guard market.announcedInitial != nil, books[number].seats.allSatisfy({ $0.notice == nil }) else { return false }
    var before = self
    before.market.announcedInitial = nil
    guard let new = try? cover(number), let old = try? before.cover(number) else { return false }
    return new < books[number].terms.reserve && old >= books[number].terms.reserve
  }

  /// ZK-13
  private func reasonToClose(_ number: Int, _ prices: TermPrices?) -> PlainClosure? {
    let (book, share): (PlainBook, PlainPosition) = (books[number], share(number))
    if market[book.pool].isInLiquidation, market[book.pool].isShortfallCertain { return .liquidation }
    if market.completedRound, let payoffs = book.payoffs, share.value(at: payoffs) < 0 { return .thinShare }
    if market.completedRound, let prices, prices.isFresh {
      let equity: Int128 = share.value(at: prices.series.map(\.mark))
      var worst = equity
      for rows in [prices.series, prices.forSheet.series] {
        for k in 0..<40 { worst = min(worst, share.value(at: rows.map { $0.values[k] })) }
      }
      if 2 * equity < equity - worst { return .thinShare }
    }
    guard !queue.contains(where: { $0.book == number && $0.batch != nil }) else { return nil }
    if book.seats.compactMap(\.notice).contains(where: { book.clock - $0 >= book.terms.notice }) { return .notice }
    return book.clock - book.lastCommit >= book.terms.silence ? .silence : nil
  }

  private func unopenedEquity(_ book: PlainBook, at marks: [Amount]) -> Int128 {
    max(0, book.active.reduce(0) { $0 + $1.position.value(at: marks) + $1.funds })
  }

  /// ZK-14: brings every opened seat to the same proportion of its equity. A seat that has had more keeps it.
  private mutating func distribute(_ number: Int) {
    let book: PlainBook = books[number]
    let cash: Int128 = market[book.pool].netCash
    guard let fixed = book.fixed, market[book.pool].lots.isEmpty, cash > 0,
      book.active.isEmpty || runningTime - fixed.time >= book.terms.claimPeriod
    else { return }
    var sharing: [PlainSeat] = book.seats.filter { $0.owed != nil }
    var payments: [Int128] = []
    repeat {
      if !payments.isEmpty { sharing = zip(sharing, payments).filter { $1 >= 0 }.map(\.0) }
      let pot: Int128 = sharing.reduce(cash) { $0 + $1.paid }
      let total: Int128 = sharing.reduce(unopenedEquity(book, at: fixed.marks)) { $0 + ($1.owed ?? 0) + $1.paid }
      payments = sharing.map { (($0.owed ?? 0) + $0.paid) * min(pot, total) / total - $0.paid }
    } while payments.contains { $0 < 0 }
    var residue: Int128 = book.active.isEmpty ? payments.reduce(cash, -) : 0
    for (seat, share) in zip(sharing, payments) {
      guard let place = books[number].seats.firstIndex(where: { $0.number == seat.number }), let owed = seat.owed else {
        continue
      }
      let amount: Int128 = min(owed, share + min(1, residue))
      residue -= amount - share
      market.move(amount, from: book.pool, to: seat.client)
      books[number].seats[place].paid += amount
      books[number].seats[place].owed = owed - amount
    }
    books[number].seats.removeAll { $0.owed == 0 }
    if books[number].seats.isEmpty { market.move(market[book.pool].netCash, from: book.pool, to: book.member) }
  }
}
