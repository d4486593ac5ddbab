// ZK-2 and ZK-11: seats are admitted, take deposits and give notice.

import Clearing
import Interchain
import Ledger
import Primitives
import ZeroKnowledge

extension PrivateBooks {
  /// Active and opened, ascending.
  func storedSeats(of book: BookRecord) -> [SeatRecord] { book.seats.compactMap { seat($0, of: book.number) } }

  func activeSeat(_ number: SeatNumber, of book: BookRecord) throws(Rejection) -> SeatRecord {
    guard let seat = seat(number, of: book.number) else { throw Rejection(.unknownSeat) }
    guard seat.isActive else { throw Rejection(.unknownSeat) }
    return seat
  }

  mutating func store(_ seat: SeatRecord, in book: BookRecord) {
    seats.put(seat, for: SeatKey(book.number, seat.number))
  }

  /// Ends a seat that is no longer in the totals and is owed nothing, and with it its notice.
  mutating func remove(_ seat: SeatRecord, from book: inout BookRecord) {
    seats.remove(SeatKey(book.number, seat.number))
    book.seats.removeAll { $0 == seat.number }
    if let notice = seat.notice, notice == book.oldestNotice {
      book.oldestNotice = storedSeats(of: book).compactMap(\.notice).min()
    }
  }

  mutating func admit(_ client: PublicKey, to book: inout BookRecord, house: inout HousePort) throws(Rejection) {
    try requireNoPendingBatch(of: book)
    let seat: SeatRecord = SeatRecord(number: book.nextSeat, client: client, series: book.series.count)
    guard house.hasMainAccount(seat.account) else { throw Rejection(.unknownAccount) }
    guard !storedSeats(of: book).contains(where: { $0.isActive && $0.client == client }) else {
      throw Rejection(.alreadyExists)
    }
    guard book.seats.count < BookLimits.seats, book.nextSeat < .max else { throw Rejection(.limitReached) }
    // The sheet has no deposit for the new seat.
    discardSheet(of: &book, house: &house)
    book.seats.append(seat.number)
    book.nextSeat += 1
    store(seat, in: book)
    house.emit(.admitted, in: book, seat: seat.number, account: seat.account)
  }

  /// A pending batch is not affected: it is proven with the deposits of its sheet.
  mutating func deposit(
    _ amount: Amount, in number: SeatNumber, of book: inout BookRecord, from sender: PortSender, house: inout HousePort
  ) throws(Rejection) {
    var seat: SeatRecord = try ownSeat(number, of: book, sender)
    guard amount > 0, amount <= Limits.maxTransfer - seat.deposited else { throw Rejection(.badAmount) }
    try house.pay(amount, from: seat.account, toPool: book.pool)
    seat.deposited += amount
    book.netDeposits += Int128(amount)
    store(seat, in: book)
    house.emit(.deposited, in: book, seat: number, account: seat.account, amount: amount)
  }

  mutating func giveNotice(
    for number: SeatNumber, of book: inout BookRecord, from sender: PortSender, in context: InterchainContext,
    house: inout HousePort
  ) throws(Rejection) {
    var seat: SeatRecord = try ownSeat(number, of: book, sender)
    guard seat.notice == nil else { throw Rejection(.alreadyExists) }
    // While the clock is paused, book time goes back at the end of each block, so a later notice can be the older one.
    let now: Timestamp = book.time(at: context.runningTime)
    seat.notice = now
    book.oldestNotice = min(book.oldestNotice ?? now, now)
    store(seat, in: book)
    house.emit(.noticeGiven, in: book, seat: number, account: seat.account)
  }

  private func ownSeat(_ number: SeatNumber, of book: BookRecord, _ sender: PortSender) throws(Rejection) -> SeatRecord
  {
    let seat: SeatRecord = try activeSeat(number, of: book)
    guard sender.account == seat.account else { throw Rejection(.notAuthorized) }
    return seat
  }
}
