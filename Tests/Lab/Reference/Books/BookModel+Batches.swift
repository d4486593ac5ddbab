// Sheets, batches and expiry in plain text: ZK-5, ZK-6, ZK-8, ZK-9 and ZK-12.

import Clearing
import Primitives

extension BookModel {
  /// ZK-5
  mutating func takeSheet(_ number: Int, nextSeries: [InstrumentID]) throws(Rejection) {
    let book: PlainBook = books[number]
    try require(!isPending(number), .batchPending)
    try require(nextSeries.isEmpty == (book.payoffs == nil), .badTerms)
    let prices: TermPrices = try market.usablePrices(of: nextSeries.isEmpty ? book.series : nextSeries)
    try payFee(from: book.member)
    discardSheet(number)
    books[number].sheets += 1
    books[number].sheet = PlainSheet(
      number: book.sheets + 1, time: market.time, prices: prices,
      deposits: Dictionary(uniqueKeysWithValues: book.active.map { ($0.number, $0.deposited) }))
  }

  /// A voided batch keeps its place in the queue.
  mutating func discardSheet(_ number: Int) {
    (books[number].sheet, books[number].parts) = (nil, nil)
    for place in queue.indices where queue[place].book == number && queue[place].batch != nil {
      queue[place].batch = nil
      books[number].lastRefusal = .batchVoided
    }
  }

  /// ZK-15
  mutating func overtakeSheet(_ number: Int) {
    for pending in queue where pending.book == number && pending.batch != nil { forgiveWait(of: pending) }
    discardSheet(number)
  }

  private mutating func forgiveWait(of pending: Pending) {
    if market.rules.pausesBlockedBooks { books[Int(pending.book)].clock -= pending.due - pending.admitted }
  }

  /// ZK-8
  mutating func receive(_ batch: PlainBatch, _ number: Int, sheet: UInt64, index: Int, count: Int) throws(Rejection) {
    let book: PlainBook = books[number]
    try require(!isPending(number), .batchPending)
    guard let taken = book.sheet, taken.number == sheet else { throw Rejection(.noSheet) }
    try require(market.time - taken.time <= book.terms.sheetAge, .sheetTooOld)
    try require(count <= 10, .batchTooLarge)
    try require(index == 0 || book.parts?.received == index && book.parts?.count == count, .outOfSequence)
    try payFee(from: book.member)
    books[number].parts = index + 1 < count ? (index + 1, count) : nil
    guard index + 1 == count else { return }
    lastDue = max(market.time, lastDue) + max(book.terms.spacing, Int64(book.active.count) * 12_500_000)
    queue.append(Pending(book: book.number, admitted: market.time, due: lastDue, batch: batch))
  }

  /// ZK-12
  mutating func expire(_ number: Int) {
    if let sheet = books[number].sheet, market.prices(of: sheet.series) == nil { overtakeSheet(number) }
    if books[number].payoffs == nil { books[number].payoffs = market.payoffs(of: books[number].series) }
  }

  mutating func decide(_ pending: Pending) {
    guard let batch = pending.batch else { return }
    let number: Int = Int(pending.book)
    let refusal: RejectionCode? = attempt { model throws(Rejection) in
      try model.commit(batch, number, admitted: pending.admitted)
    }
    books[number].lastRefusal = refusal
    let lacksPrices = books[number].sheet.map { market.prices(of: $0.series)?.isUsable != true } ?? false
    if refusal == .forwardMoved || lacksPrices && [.stalePrice, .degradedSurface].contains(refusal) {
      forgiveWait(of: pending)
    }
  }

  /// ZK-9
  private mutating func commit(_ batch: PlainBatch, _ number: Int, admitted: Timestamp) throws(Rejection) {
    let before: PlainBook = books[number]
    guard let sheet = before.sheet else { throw Rejection(.noSheet) }
    try require(batch.isDecodable, .malformedBatch)
    for state in batch.states { try check(state, number, admitted: admitted) }
    let forward: Price = try market.usablePrices(of: sheet.series).forward
    try require(4 * abs(forward - sheet.prices.forward) <= sheet.prices.priceRange, .forwardMoved)
    try require(batch.transfer.positions.allSatisfy { sheet.series.contains($0.instrument) }, .foreignSeries)
    for state in batch.states {
      try require(state.signer == before.seats[try place(of: state.seat, number)].client, .badSeatSignature)
    }
    try adopt(batch.states, number)
    try prove(batch, books[number], sheet)

    // `adopt` has raised w already, so each seat's increase is still in the pool.
    try market.transfer(batch.transfer, from: before.member, to: before.pool)
    for (old, new) in zip(before.seats, books[number].seats) where new.withdrawn > old.withdrawn {
      try market.pay(Int128(new.withdrawn - old.withdrawn), from: before.pool, to: new.client)
    }
    for seat in before.seats { if let owed = seat.owed { try market.pay(owed, from: before.pool, to: seat.client) } }
    books[number].seats = books[number].active
    try market.requireFree(0, of: before.pool)
    try require(try cover(number) >= before.terms.reserve, .shareUncovered)
    books[number].batches += 1
    books[number].lastCommit = before.clock
    discardSheet(number)
  }

  /// ZK-6: what is checked in the clear.
  private func check(_ state: PlainState, _ number: Int, admitted: Timestamp) throws(Rejection) {
    try require(state.isForThisChain, .wrongChain)
    try require(state.book == number, .unknownSeat)
    let seat: PlainSeat = books[number].seats[try place(of: state.seat, number)]
    try require(state.term == books[number].term, .wrongTerm)
    try require(state.sequence > seat.sequence, .staleSeatState)
    try require(state.deadline >= admitted, .seatStateExpired)
    try require(state.withdrawn >= seat.withdrawn, .withdrawalReduced)
  }

  /// ZK-6: what the proofs say.
  private func prove(_ batch: PlainBatch, _ book: PlainBook, _ sheet: PlainSheet) throws(Rejection) {
    try require(batch.countsEverySeat && batch.cash == book.totals.cash && batch.lots == book.totals.net, .wrongTotals)
    try require(batch.isProofIntact, .badRangeProof)
    for seat in book.active {
      try require((seat.position.long + seat.position.short).allSatisfy { (0..<1 << 32).contains($0) }, .badRangeProof)
      let funds: Int128 = Int128((sheet.deposits[seat.number] ?? 0) - seat.withdrawn)
      try require(funds + seat.position.worstValue(sheet.prices.series) >= 0, .badRangeProof)
    }
  }

  /// Takes the states as they are, and then begins a new term if the old one has settled (ZK-12). It pays nothing.
  mutating func adopt(_ states: [PlainState], _ number: Int) throws(Rejection) {
    for state in states {
      let place: Int = try place(of: state.seat, number)
      books[number].seats[place].position = state.position
      books[number].seats[place].sequence = state.sequence
      books[number].seats[place].withdrawn = state.withdrawn
    }
    guard let payoffs = books[number].payoffs, let series = books[number].sheet?.series else { return }
    for (place, seat) in books[number].seats.enumerated() where seat.owed == nil {
      books[number].seats[place].position = PlainPosition(cash: seat.position.value(at: payoffs), flatIn: series.count)
    }
    (books[number].series, books[number].payoffs) = (series, nil)
    books[number].term += 1
  }
}
