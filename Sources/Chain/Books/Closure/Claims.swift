// ZK-14: the seats of a closed book are opened and paid, and the member receives what is left.

import Clearing
import Ledger
import Primitives
import ZeroKnowledge

extension PrivateBooks {
  /// Anybody may open a seat, since it pays only its client. The payment follows at the end of a block.
  mutating func claim(
    _ number: SeatNumber, of book: BookRecord, _ opening: PublishedOpening, from sender: PortSender,
    house: inout HousePort
  ) throws(Rejection) {
    guard book.closure != nil else { throw Rejection(.bookOpen) }
    let seat: SeatRecord = try activeSeat(number, of: book)
    guard let closure = closure(of: book.number) else { throw Rejection(.stalePrice) }
    invariant(closure.unopened > 0, "an active seat of a closed book counts as unopened")
    try withOpening(opening, of: seat, in: book.number, from: sender, house: &house) { books, house throws(Rejection) in
      var book: BookRecord = book
      let equity: Int128 = try books.detach(seat, opening.position, marks: closure.marks, from: &book)
      books.closures.update(PrivateBookKey(book.number)) {
        $0.unopened -= min(1, $0.unopened)
        $0.leftover = nil
      }
      books.store(book)
      house.emit(.seatClaimed, in: book, seat: number, account: seat.account, amount: Amount(clamping: equity))
    }
  }

  /// Shares out a flat pool's cash. It does nothing unless a seat has been opened or money has arrived since the last time.
  mutating func distribute(_ book: inout BookRecord, _ before: ClosureRecord, house: inout HousePort) {
    let cash: Amount = house.cash(of: book.pool)
    guard cash > 0, cash != before.leftover else { return }
    invariant(house.state(ofPool: book.pool).isFlat, "a pool is shared out only once it has no positions")
    let opened: [SeatRecord] = storedSeats(of: book).filter { !$0.isActive }
    var paid: [SeatNumber: Int128] = Dictionary(before.paid.map { ($0.seat, $0.amount) }) { first, _ in first }
    let payout: Payout = Payout(
      claims: opened.map { Payout.Claim(owed: $0.owed ?? 0, paid: paid[$0.number] ?? 0) },
      unopened: before.unopened == 0 || Mutant.has(.unopenedSeatsUnreserved) ? nil : before.unopenedEquity(of: book))
    // A payment that the house refuses stays in the pool, and is tried again in the next block.
    var isComplete: Bool = true
    for (seat, amount) in zip(opened, payout.payments(from: cash)) where amount > 0 {
      let isPaid: Bool = pay(amount, to: seat, of: &book, house: &house)
      if isPaid { paid[seat.number, default: 0] += Int128(amount) } else { isComplete = false }
    }
    if book.seats.isEmpty { isComplete = payRemainder(of: book, house: &house) }
    var closure: ClosureRecord = before
    closure.paid = book.seats.compactMap { seat in paid[seat].map { PartPayment(seat: seat, amount: $0) } }
    closure.leftover = isComplete ? house.cash(of: book.pool) : nil
    if closure != before { closures.put(closure, for: PrivateBookKey(book.number)) }
  }

  /// Returns whether the house made the payment.
  private mutating func pay(_ amount: Amount, to seat: SeatRecord, of book: inout BookRecord, house: inout HousePort)
    -> Bool
  {
    do { try house.pay(amount, fromPool: book.pool, to: seat.account) } catch { return false }
    invariant(Int128(amount) <= seat.owed ?? 0, "no seat gets more than it is owed")
    var after: SeatRecord = seat
    let owed: Int128 = (seat.owed ?? 0) - Int128(amount)
    after.owed = owed > 0 ? owed : nil
    book.unpaid -= Int128(amount)
    if owed > 0 || Mutant.has(.claimPaidTwice) { store(after, in: book) } else { remove(seat, from: &book) }
    house.emit(.paid, in: book, seat: seat.number, account: seat.account, amount: amount)
    return true
  }

  /// Only once every seat is opened and paid in full. Returns whether the pool is empty.
  private func payRemainder(of book: BookRecord, house: inout HousePort) -> Bool {
    invariant(book.unpaid == 0, "the member is paid only after every client")
    let amount: Amount = min(house.cash(of: book.pool), Limits.maxTransfer)
    guard amount > 0 else { return true }
    do { try house.pay(amount, fromPool: book.pool, to: book.member) } catch { return false }
    house.emit(.remainderPaid, in: book, account: book.member, amount: amount)
    return house.cash(of: book.pool) == 0
  }
}
