// What the wallets of a private book's member and clients ask of a node.

import APIModel
public import ChainModel
import ClearingModel
public import Platform
public import Primitives
import Verifier
import Wire
public import ZeroKnowledge

/// A private book's records in one final state.
public struct BookState: Sendable {
  public var height: Height
  /// Of the block at `height`.
  public var time: Timestamp
  public var book: BookRecord
  /// Every stored seat, by ascending number.
  public var seats: [SeatRecord]
  public var sheet: SheetRecord?
  public var pending: PendingBatch?
  /// Whether the records were verified under a pinned group key.
  public var isProven: Bool

  public init(
    height: Height, time: Timestamp, book: BookRecord, seats: [SeatRecord], sheet: SheetRecord?, pending: PendingBatch?,
    isProven: Bool
  ) {
    (self.height, self.time, self.book, self.seats) = (height, time, book, seats)
    (self.sheet, self.pending, self.isProven) = (sheet, pending, isProven)
  }
}

extension NodeAPI {
  /// How often a book is read again because a seat was added between two reads.
  private static let bookReadsMax: Int = 10

  /// With a pinned group key, the records must be proven and at most a minute old (ZK-11). Otherwise the node is trusted.
  /// - Parameters:
  ///   - atLeast: a height that the state must have reached, to read one's own write.
  ///   - after: makes the node wait up to five seconds for a later height first. With neither, the read is linearizable.
  public func privateBook(
    _ number: BookID, atLeast: Height = 0, after: Height? = nil, timeout: Duration
  ) async throws(CommandFailure) -> BookState {
    var chain: Digest?
    if pin?.key != nil { chain = try await NetworkTerms.load(from: self, timeout: timeout).chain }
    var (atLeast, after): (Height, Height?) = (atLeast, after)
    if atLeast == 0, after == nil { atLeast = try await head(timeout: timeout).height }
    // Only the book's record says which seats there are.
    var seats: [SeatNumber] = []
    for _ in 0..<Self.bookReadsMax {
      let fixed: [RecordName] = [.totals, .book(number), .sheet(of: number), .batchQueue]
      let answer: RecordValues = try await values(
        of: fixed + seats.map { .seat($0, of: number) }, provenOn: chain, atLeast: atLeast, after: after, timeout)
      guard let book: BookRecord = try Self.decode(answer.values[1]) else {
        throw CommandFailure(.failed, "there is no private book \(number)", hint: RejectionCode.unknownBook.hint)
      }
      guard book.seats == seats else {
        (seats, atLeast, after) = (book.seats, answer.height, nil)
        continue
      }
      var records: [SeatRecord] = []
      for value in answer.values.dropFirst(fixed.count) {
        guard let seat: SeatRecord = try Self.decode(value) else { throw Self.failure(.malformed("it lacks a seat")) }
        records.append(seat)
      }
      let queue: BatchQueue? = try Self.decode(answer.values[3])
      return BookState(
        height: answer.height, time: answer.time, book: book, seats: records, sheet: try Self.decode(answer.values[2]),
        pending: queue?.pending.first { $0.book == number }, isProven: chain != nil)
    }
    throw CommandFailure(.failed, "the seats of private book \(number) keep changing", hint: "try again")
  }

  /// The text of a file for `novation verify`. The batch's sheet must be the book's, so call this before submitting.
  public func batchFile(
    _ batch: BookBatch, of number: BookID, timeout: Duration
  ) async throws(CommandFailure) -> String {
    let path: RequestPath = RequestPath("private-books", String(number)).with("proof", "true")
    let book = try await answer(PrivateBookDocument.self, at: path, timeout: timeout)
    guard book.document.sheet != nil, let members = book.json.object else {
      throw CommandFailure(.failed, "private book \(number) no longer has a sheet", hint: "prove the batch again")
    }
    return JSONText.render(members.merging(["batch": .string(Hex.encode(batch.wireBytes))]) { $1 }) + "\n"
  }

  /// `names` must include `RecordName.totals`, which has the time.
  private func values(
    of names: [RecordName], provenOn chain: Digest?, atLeast: Height, after: Height?, _ timeout: Duration
  ) async throws(CommandFailure) -> RecordValues {
    guard let chain, let key: TrustedKey = pin?.key else {
      return try await records(names, atLeast: atLeast, after: after, timeout: timeout)
    }
    let answer: CertifiedRecords? = try await provenRecords(
      names, under: key, chain: chain, atLeast: atLeast, after: after, timeout: timeout)
    guard let answer, let time: Timestamp = answer.time else {
      throw Self.unprovenBook("the proof is invalid under the pinned group key")
    }
    guard time >= Clock.wall - ProvenSealingTerms.ageMax, answer.height >= atLeast else {
      throw Self.unprovenBook("the proof dates from \(ISO8601.format(time)), at height \(answer.height)")
    }
    return RecordValues(
      height: answer.height, time: time, stateRoot: answer.stateRoot, values: answer.entries.map(\.value))
  }

  private static func decode<Record: WireDecodable>(_ bytes: [UInt8]?) throws(CommandFailure) -> Record? {
    guard let bytes else { return nil }
    do {
      return try WireReader.decode(Record.self, from: bytes)
    } catch {
      throw failure(.malformed(error.description))
    }
  }

  private static func unprovenBook(_ reason: String) -> CommandFailure {
    CommandFailure(
      .failed, "the node's records of the book are not proven: \(reason)",
      hint: "check the pinned group key and this machine's clock, or use another node")
  }
}
