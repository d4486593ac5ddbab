// Finding a seat in a book's records, with a sentence for each way in which that fails.

public import ChainModel
public import Client
public import Platform
public import Primitives
public import ZeroKnowledge

extension BookState {
  /// Those that have not been opened.
  public var activeSeats: [SeatRecord] { seats.filter(\.isActive) }

  public func activeSeat(numbered number: SeatNumber) throws(CommandFailure) -> SeatRecord {
    if let seat: SeatRecord = activeSeats.first(where: { $0.number == number }) { return seat }
    throw CommandFailure(
      .failed,
      number < book.nextSeat
        ? "seat \(number) of book \(book.number) has been opened" : "book \(book.number) has no seat \(number)",
      hint: "`novation private status \(book.number)` lists the seats")
  }

  public func activeSeat(of client: PublicKey) throws(CommandFailure) -> SeatRecord {
    if let seat: SeatRecord = activeSeats.first(where: { $0.client == client }) { return seat }
    if let seat: SeatRecord = seats.last(where: { $0.client == client }), let owed: Int128 = seat.owed {
      throw CommandFailure(
        .failed, "this client's seat \(seat.number) of book \(book.number) has been opened, and is owed \(usd(owed))",
        hint: book.closure == nil ? "the next batch pays it" : "it is paid with the claims of the closed book")
    }
    throw CommandFailure(
      .failed, "this client has no seat in book \(book.number)",
      hint: "a seat begins with the member's `novation private admit`, and ends when it is opened and paid")
  }

  /// The key that signs offers: that of the member's main account.
  public var memberKey: PublicKey { PublicKey(words: book.member.words) }

  public func requireMember(_ key: PublicKey) throws(CommandFailure) {
    guard key != memberKey else { return }
    throw CommandFailure(
      .failed, "this key is not the member of book \(book.number)", hint: "the member is \(book.member.hex)")
  }

  public func requireOpen() throws(CommandFailure) {
    guard book.closure != nil else { return }
    throw CommandFailure(
      .failed, "book \(book.number) is closed", hint: "clients are paid after `novation private claim \(book.number)`")
  }

  /// The seat that an offer is for.
  func seat(of offer: Offer, in folder: WalletFolder) throws(CommandFailure) -> SeatRecord {
    guard offer.chain == folder.chain, offer.book == folder.book, offer.book == book.number else {
      throw CommandFailure(.failed, "the offer is for another network or book")
    }
    return try activeSeat(numbered: offer.seat)
  }
}
