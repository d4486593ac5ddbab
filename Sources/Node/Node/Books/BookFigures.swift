// The state of private books, as metrics.

import Books
import Execution
public import Replica
public import ServiceKit

/// Taken on the host's loop in one moment.
public struct BookFigures: Sendable {
  private let books: [BookRecord]
  private let pending: Int

  public init(_ replica: Replica) {
    let tables: PrivateBooks = replica.system.tables.interchain.books
    books = tables.numbers.compactMap(tables.book)
    pending = replica.pendingBatches.count { !$0.isVoid }
  }

  public func render(into text: inout PrometheusText) {
    let closed: Int = books.count { $0.closure != nil }
    text.add(
      .gauge("novation_private_books", "Private books, by `state`: open or closed."),
      [([("state", "open")], Double(books.count - closed)), ([("state", "closed")], Double(closed))])
    text.add(
      .gauge("novation_private_seats", "Seats of private books that are active or still to be paid."),
      Double(books.reduce(0) { $0 + $1.seats.count }))
    text.add(.gauge("novation_private_batches_pending", "Batches that wait to fall due."), Double(pending))
  }
}
