// What must hold between the records of an open book. A node checks it before it votes for a state.

import Ledger
import Primitives
import ZeroKnowledge

extension PrivateBooks {
  /// The first contradiction among the records of the open books; nil if there is none.
  public var inconsistency: String? {
    for case let book? in numbers.map({ book($0) }) where book.closure == nil {
      if let flaw = flaw(in: book) { return "private book \(book.number) \(flaw)" }
    }
    return nil
  }

  private func flaw(in book: BookRecord) -> String? {
    let stored: [SeatRecord] = storedSeats(of: book)
    let active: [SeatRecord] = stored.filter(\.isActive)
    guard stored.count == book.seats.count else { return "lists a seat that has no record" }
    guard active.reduce(0, { $0 + $1.netDeposits }) == book.netDeposits else {
      return "has net deposits that differ from its seats'"
    }
    guard stored.reduce(0, { $0 + ($1.owed ?? 0) }) == book.unpaid else {
      return "has unpaid exits that differ from its seats'"
    }
    guard stored.compactMap(\.notice).min() == book.oldestNotice else { return "misstates its oldest notice" }
    guard !hasLiveBatch(book.number) || sheet(of: book.number) != nil else { return "has a batch without a sheet" }
    return nil
  }
}
