// ZK-10: a seat leaves the statement when its openings are published.

import Clearing
import Ledger
import Primitives
import ZeroKnowledge

extension PrivateBooks {
  mutating func open(
    _ number: SeatNumber, of book: BookRecord, _ opening: PublishedOpening, _ transfer: PoolTransfer,
    from sender: PortSender, house: inout HousePort
  ) throws(Rejection) {
    let seat: SeatRecord = try activeSeat(number, of: book)
    try withOpening(opening, of: seat, in: book.number, from: sender, house: &house) { books, house throws(Rejection) in
      var book: BookRecord = book
      try transfer.checkOutsideBatch(for: book)
      let risks: [SeriesRisk] = try house.risks(of: book)
      let equity: Int128 = try books.detach(seat, opening.position, marks: risks.map(\.mark), from: &book)
      try house.execute(transfer, in: book)
      // Without this, opening an accomplice's seat would pay out its margin and leave its risk in the pool.
      if !Mutant.has(.openingLeavesShareUncovered) { try house.requireCover(of: book, at: risks) }
      if !Mutant.has(.openingKeepsBatch) { books.discardSheet(of: &book, house: &house) }
      books.store(book)
      house.emit(.seatOpened, in: book, seat: number, account: seat.account, amount: Amount(clamping: equity))
    }
  }

  /// Runs `body` on the opening's word, and checks the opening only if nothing cheaper has refused the request. A wrong opening
  /// undoes `body` but keeps its fee and its place in the block, so that the costly check cannot be repeated for free.
  mutating func withOpening(
    _ opening: PublishedOpening, of seat: SeatRecord, in book: BookID, from sender: PortSender, house: inout HousePort,
    _ body: (inout PrivateBooks, inout HousePort) throws(Rejection) -> Void
  ) throws(Rejection) {
    try payForOpening(of: seat, in: book, from: sender, house: &house)
    let marks: TableMarks = mark()
    var isWrong: Bool = false
    let refusal: RejectionCode? = house.attempt { house throws(Rejection) in
      try body(&self, &house)
      isWrong = !opening.opens(seat.commitments) && !Mutant.has(.seatOpeningUnchecked)
      if isWrong { throw Rejection(.badOpening) }
    }
    guard let refusal else { return }
    guard isWrong else { throw Rejection(refusal) }
    rollback(to: marks)
    house.refuse(refusal)
  }

  private mutating func payForOpening(
    of seat: SeatRecord, in book: BookID, from sender: PortSender, house: inout HousePort
  )
    throws(Rejection)
  {
    // All of a client's money may be in the pool, so its first claim is free, and nobody can crowd it out. An open book has no
    // free attempts, since its member could admit itself again and again.
    if sender.account == seat.account, !seat.hasTriedOpening, self.book(book)?.closure != nil {
      seats.update(SeatKey(book, seat.number)) { $0.hasTriedOpening = true }
      return
    }
    let checked: UInt8 = openings[PrivateBookKey(book)].flatMap { $0.height == house.height ? $0.count : nil } ?? 0
    guard Int(checked) < BookLimits.openingsPerBlock else { throw Rejection(.limitReached) }
    openings.put(OpeningCount(height: house.height, count: checked + 1), for: PrivateBookKey(book))
    try house.payFee(BookLimits.fee, from: sender.account)
  }

  /// Takes an opened seat out of the totals, so that its lots and any deficit fall to the member's share. Positive equity is
  /// owed to the client. Returns the equity at `marks`.
  mutating func detach(_ seat: SeatRecord, _ position: SeatPosition, marks: [Amount], from book: inout BookRecord)
    throws(Rejection) -> Int128
  {
    guard let value = position.value(at: marks), marks.count == book.lots.count else { throw Rejection(.badOpening) }
    let equity: Int128 = value + seat.netDeposits
    book.cash -= position.cash
    book.lots = zip(book.lots, position.net).map { $0 - $1 }
    book.netDeposits -= seat.netDeposits
    if equity > 0 {
      var opened: SeatRecord = seat
      opened.owed = equity
      book.unpaid += equity
      store(opened, in: book)
    } else {
      remove(seat, from: &book)
    }
    return equity
  }
}
