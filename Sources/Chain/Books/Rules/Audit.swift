// What must hold between the records of a book. A node checks the open ones before it votes for a state.

import Primitives

extension PrivateBooks {
  /// The first contradiction among the records of the open books; nil if there is none.
  public var inconsistency: String? {
    for case let book? in numbers.map({ book($0) }) where book.closure == nil {
      if let flaw = flaw(in: book) { return "private book \(book.number) \(flaw)" }
    }
    return nil
  }

  /// The same for what no node needs to stop for: closed books, and the queue. Tests and simulations check it.
  public var closureInconsistency: String? {
    if Set(pending.map(\.book)).count < pending.count { return "a private book has two places in the queue" }
    for case let book? in numbers.map({ book($0) }) where book.closure != nil {
      if let flaw = flaw(in: book) ?? flaw(inClosed: book) { return "private book \(book.number) \(flaw)" }
    }
    return nil
  }

  private func flaw(inClosed book: BookRecord) -> String? {
    guard sheet(of: book.number) == nil, storedBytes(of: book.number).isEmpty else {
      return "is closed, but has a batch"
    }
    guard let closure = closure(of: book.number) else { return nil }
    let stored = storedSeats(of: book)
    guard Int(closure.unopened) == stored.count(where: \.isActive) else { return "miscounts its unopened seats" }
    let owed = stored.filter { !$0.isActive }.map(\.number)
    return closure.paid.allSatisfy { owed.contains($0.seat) } ? nil : "has paid a seat that it does not owe"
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
