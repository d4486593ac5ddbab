// ZK-1: the listing authority creates a book for a member.

import Clearing
import Primitives

extension PrivateBooks {
  func create(_ book: BookRecord, by sender: PortSender, house: inout HousePort) throws(Rejection) {
    guard house.isListingAuthority(sender.key) else { throw Rejection(.notAuthorized) }
    guard Int(book.number) < BookLimits.numbers, book.terms.isAcceptable, book.series.formsTerm else {
      throw Rejection(.badTerms)
    }
    guard self.book(book.number) == nil else { throw Rejection(.alreadyExists) }
    guard numbers.count(where: { self.book($0)?.closure == nil }) < BookLimits.openBooks else {
      throw Rejection(.limitReached)
    }
    guard house.hasMainAccount(book.member) else { throw Rejection(.unknownAccount) }
    // Series that never had a mark are pruned without settling, which would strand the deposits. Stale marks will do.
    _ = try house.prices(of: book.series)
    try house.openPool(book.pool)
    house.emit(.created, in: book, account: book.member)
  }
}

extension [InstrumentID] {
  /// Whether these could be the series of one term: ascending, and of one underlying and expiry.
  var formsTerm: Bool {
    (1...BookLimits.series).contains(count)
      && zip(self, dropFirst()).allSatisfy { $0 < $1 && $0.underlying == $1.underlying && $0.expiry == $1.expiry }
  }
}

extension HousePort {
  /// A main account is never removed, so a book can always pay it.
  func hasMainAccount(_ id: AccountID) -> Bool { hasAccount(id) && owner(of: id) == id }
}
