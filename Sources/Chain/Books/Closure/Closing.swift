// ZK-13: a book closes when its member fails it. Its seats are then fixed, and the house sells its pool.

import Clearing
import Interchain
import Ledger
import Primitives
public import ZeroKnowledge

extension PrivateBooks {
  /// Nil until the book has closed and its seats are fixed.
  public func closure(of book: BookID) -> ClosureRecord? { closures[PrivateBookKey(book)] }

  /// Runs for every book at the end of every block, after the due batch.
  ///
  /// The house moves positions only at fresh marks. So the seats are fixed, and their equity reserved, before any liquidation
  /// of the pool can spend it.
  mutating func watch(_ book: inout BookRecord, in context: InterchainContext, house: inout HousePort) {
    if book.closure == nil { closeIfFailed(&book, in: context, house: &house) }
    guard book.closure != nil, let closure = closure(of: book.number) ?? fixSeats(of: book, in: context, house: &house)
    else { return }
    guard house.state(ofPool: book.pool).isFlat else {
      return house.sell(pool: book.pool, reserving: Amount(clamping: book.unpaid + closure.unopenedEquity(of: book)))
    }
    guard closure.unopened == 0 || context.runningTime - closure.fixedAt >= book.terms.claimPeriod else { return }
    distribute(&book, closure, house: &house)
  }

  private mutating func closeIfFailed(_ book: inout BookRecord, in context: InterchainContext, house: inout HousePort) {
    let prices: TermPrices? = try? house.prices(of: book.series)
    let pool = house.state(ofPool: book.pool)
    book.pauseIfBlocked(pool, at: prices, isQueued: hasLiveBatch(book.number), house: house)
    guard let reason = failure(of: book, pool, at: prices, in: context, house: house) else { return }
    book.closure = BookClosure(reason: reason, time: context.runningTime)
    discardSheet(of: &book, house: &house)
    house.emit(.closed, in: book, number: UInt64(reason.rawValue), account: book.member)
  }

  private func failure(
    of book: BookRecord, _ pool: PoolState, at prices: TermPrices?, in context: InterchainContext,
    house: borrowing HousePort
  )
    -> ClosureReason?
  {
    if pool.isInLiquidation, !Mutant.has(.bookLiquidationIgnored) { return .liquidation }
    if house.hasNewPrices, MemberShare(of: book, pool: pool).isThin(at: prices, payoffs: book.payoffs),
      !Mutant.has(.bookThinShareIgnored)
    {
      return .thinShare
    }
    // Other members decide how long a batch waits. If it is refused, the book closes before another can be queued.
    guard !hasLiveBatch(book.number) else { return nil }
    let now: Timestamp = book.time(at: context.runningTime)
    if let notice = book.oldestNotice, now - notice >= book.terms.notice, !Mutant.has(.bookNoticeIgnored) {
      return .notice
    }
    return now - book.lastCommit >= book.terms.silence && !Mutant.has(.bookSilenceIgnored) ? .silence : nil
  }

  /// Nil while there are neither payoffs nor fresh marks. A degraded surface does not delay this, since it does not delay
  /// liquidation.
  private mutating func fixSeats(of book: BookRecord, in context: InterchainContext, house: inout HousePort)
    -> ClosureRecord?
  {
    // A pool below its stop level is cured during a grace, so its seats cannot wait for the end of that (STOP-10).
    let pool = house.state(ofPool: book.pool)
    let isCureDue = house.rules.protectsBystanders && pool.isInLiquidation && !pool.isFlat
    let fresh: TermPrices? = (try? house.prices(of: book.series)).flatMap {
      $0.isFresh || (isCureDue && $0.allowsTrading) ? $0 : nil
    }
    guard let marks = book.payoffs ?? fresh?.series.map(\.mark) else { return nil }
    invariant(marks.count == book.series.count, "the seats are fixed at one mark for each series")
    invariant(!hasLiveBatch(book.number), "no batch can change the seats once they are fixed")
    let closure: ClosureRecord = ClosureRecord(
      marks: marks, fixedAt: context.runningTime, unopened: UInt32(storedSeats(of: book).count(where: \.isActive)))
    closures.put(closure, for: PrivateBookKey(book.number))
    house.emit(.seatsFixed, in: book, number: book.term)
    return closure
  }
}

extension MemberShare {
  /// Whether its equity is below half its worst scenario loss. Stale prices decide nothing.
  fileprivate func isThin(at prices: TermPrices?, payoffs: [Amount]?) -> Bool {
    if let payoffs { return equity(at: payoffs) < 0 }
    guard let prices, prices.isFresh else { return false }
    let rows = prices.forSheet.series
    let present: Int128 = equity(at: prices.series.map(\.mark))
    let worst: Int128 = (0..<SeriesRisk.scenarios).reduce(present) { worst, scenario in
      min(worst, equity(at: prices.series.map { $0.values[scenario] }), equity(at: rows.map { $0.values[scenario] }))
    }
    return 2 * present < present - worst
  }
}
