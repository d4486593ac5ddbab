// The routes under `/v1/private-books`.

import APIModel
import Books
import Clearing
import Execution
import Hummingbird
import Interchain
import Ledger
import Node
import Primitives
import Replica
import Wire
import ZeroKnowledge

struct PrivateBookRoutes: Sendable {
  let api: APIServer

  private var underlyings: [UnderlyingTerms] { api.underlyings }

  func list(_ request: Request) async throws -> Response {
    let (books, queue, point): ([BookRecord], [PendingBatch], ReadPoint) = try await api.read(try ReadOptions(request))
    {
      replica, point in
      let books: PrivateBooks = replica.privateBooks
      return (books.numbers.compactMap(books.book), books.pending, point)
    }
    return APIResponse.json(PrivateBooksDocument(books, queue: queue, underlyings: underlyings, at: point))
  }

  func book(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let number: BookID = try Self.number(context)
    return try await api.answer(
      try ReadOptions(request),
      { replica, point in
        guard let records = PrivateBookRecords(number, in: replica.privateBooks) else { throw Self.noBook(number) }
        let runningTime: Timestamp = replica.system.tables.interchain.runningTime(at: replica.clearing.timestamp)
        return PrivateBookDocument(records, underlyings: underlyings, runningTime: runningTime, at: point)
      }, proofs: { RecordProofs.privateBook(number, in: $0) })
  }

  func seat(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let number: BookID = try Self.number(context)
    let text: String = context.text("seat")
    guard let seat = SeatNumber(text) else {
      throw APIError.malformed("seat \"\(text.prefix(40))\" is not a number", hint: Self.seatsHint(number))
    }
    return try await api.answer(
      try ReadOptions(request),
      { replica, point in
        guard replica.privateBooks.book(number) != nil else { throw Self.noBook(number) }
        guard let record: SeatRecord = replica.privateBooks.seat(seat, of: number) else {
          throw APIError.notFound("private book \(number) has no seat \(seat)", hint: Self.seatsHint(number))
        }
        return SeatDocument(record, of: number, at: point)
      }, proofs: { RecordProofs.seat(seat, of: number, in: $0) })
  }

  func sheet(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let number: BookID = try Self.number(context)
    return try await api.answer(
      try ReadOptions(request),
      { replica, point in
        guard replica.privateBooks.book(number) != nil else { throw Self.noBook(number) }
        guard let record: SheetRecord = replica.privateBooks.sheet(of: number) else {
          throw APIError.notFound(
            "private book \(number) has no sheet",
            hint: "A sheet lasts from the member's request until its batch commits.")
        }
        return SheetDocument(record, of: number, underlyings: underlyings, at: point)
      }, proofs: { RecordProofs.sheet(of: number, in: $0) })
  }

  private static func number(_ context: BasicRequestContext) throws(APIError) -> BookID {
    let text: String = context.text("book")
    guard let number = BookID(text), Int(number) < BookLimits.numbers else {
      throw .malformed(
        "book \"\(text.prefix(40))\" is not a number from 0 to \(BookLimits.numbers - 1)",
        hint: RejectionCode.unknownBook.hint)
    }
    return number
  }

  private static func noBook(_ number: BookID) -> APIError {
    .notFound("there is no private book \(number)", hint: RejectionCode.unknownBook.hint)
  }

  private static func seatsHint(_ number: BookID) -> String {
    "`novation query private-book \(number)` lists the seats. One that has been paid out is removed."
  }
}

extension PrivateBookDocument: ProvableDocument {}
extension SeatDocument: ProvableDocument {}
extension SheetDocument: ProvableDocument {}

extension Replica {
  fileprivate var privateBooks: PrivateBooks { system.tables.interchain.books }
}

extension RecordProofs {
  /// Everything that a batch is judged against. The book's record lists its seats, so none can be left out.
  fileprivate static func privateBook(_ number: BookID, in replica: Replica) -> RecordProofs {
    let books: PrivateBooks = replica.privateBooks
    var proofs: RecordProofs = RecordProofs(of: replica)
    proofs.add(.book(number), books.book(number), replica)
    for seat in books.seats(of: number) { proofs.add(.seat(seat.number, of: number), seat, replica) }
    proofs.add(.sheet(of: number), books.sheet(of: number), replica)
    proofs.addNames(replica)
    return proofs
  }

  fileprivate static func seat(_ seat: SeatNumber, of number: BookID, in replica: Replica) -> RecordProofs {
    var proofs: RecordProofs = RecordProofs(of: replica)
    proofs.add(.seat(seat, of: number), replica.privateBooks.seat(seat, of: number), replica)
    return proofs
  }

  fileprivate static func sheet(of number: BookID, in replica: Replica) -> RecordProofs {
    var proofs: RecordProofs = RecordProofs(of: replica)
    proofs.add(.sheet(of: number), replica.privateBooks.sheet(of: number), replica)
    proofs.addNames(replica)
    return proofs
  }

  private mutating func add(_ name: RecordName, _ record: (some WireEncodable)?, _ replica: Replica) {
    items.append(
      Item(
        table: name.table, key: name.key, value: record?.wireBytes,
        proof: replica.tree.proof(table: name.table, key: name.key)))
  }
}
