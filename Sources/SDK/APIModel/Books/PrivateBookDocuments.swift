// The answers of the routes under `/v1/private-books`.

public import ChainModel
public import ClearingModel
public import Primitives
public import ZeroKnowledge

public struct PrivateBooksDocument: Codable, Sendable {
  public var books: [PrivateBookSummary]
  /// By due time.
  public var queue: [PendingBatchSummary]
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

  public init(_ books: [BookRecord], queue: [PendingBatch], underlyings: [UnderlyingTerms], at point: ReadPoint) {
    self.books = books.map { PrivateBookSummary($0, underlyings: underlyings) }
    self.queue = queue.map(PendingBatchSummary.init)
    (height, stateRoot, consistency) = (point.height, point.stateRoot, point.consistency)
  }
}

/// All records of one book in one state.
public struct PrivateBookRecords: Hashable, Sendable {
  public var book: BookRecord
  /// Every stored seat, by ascending number.
  public var seats: [SeatRecord]
  public var sheet: SheetRecord?
  public var pending: PendingBatch?

  public init(book: BookRecord, seats: [SeatRecord], sheet: SheetRecord?, pending: PendingBatch?) {
    (self.book, self.seats, self.sheet, self.pending) = (book, seats, sheet, pending)
  }
}

public struct PrivateBookDocument: Codable, Sendable {
  /// When the book closes unless its member acts.
  public struct Deadline: Codable, Sendable {
    /// - Values: silence, notice
    public var reason: String
    public var millisecondsLeft: Int64
  }

  public var privateBook: PrivateBookSummary
  public var seats: [SeatSummary]
  /// The number of the sheet that a batch can be proven against.
  @Nullable public var sheet: UInt64?
  @Nullable public var pendingBatch: PendingBatchSummary?
  /// The running time until the book closes, unless its member acts. Null for a closed book.
  @Nullable public var deadline: Deadline?
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
  public var proof: ProofDocument?

  /// Without `runningTime`, there is no `deadline`.
  public init(
    _ records: PrivateBookRecords, underlyings: [UnderlyingTerms], runningTime: Timestamp? = nil, at point: ReadPoint
  ) {
    privateBook = PrivateBookSummary(records.book, underlyings: underlyings)
    seats = records.seats.map(SeatSummary.init)
    sheet = records.sheet?.number
    pendingBatch = records.pending.map(PendingBatchSummary.init)
    deadline = runningTime.flatMap(records.book.deadline).map {
      Deadline(reason: "\($0.reason)", millisecondsLeft: $0.left / Duration64.millisecond)
    }
    (height, stateRoot, consistency) = (point.height, point.stateRoot, point.consistency)
  }
}

public struct SeatDocument: Codable, Sendable {
  public var book: Int
  public var seat: SeatSummary
  public var commitments: SeatCommitmentsDocument
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
  public var proof: ProofDocument?

  public init(_ seat: SeatRecord, of book: BookID, at point: ReadPoint) {
    (self.book, self.seat, commitments) = (Int(book), SeatSummary(seat), SeatCommitmentsDocument(seat))
    (height, stateRoot, consistency) = (point.height, point.stateRoot, point.consistency)
  }
}

public struct SheetDocument: Codable, Sendable {
  public var book: Int
  public var sheet: SheetSummary
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
  public var proof: ProofDocument?

  public init(_ sheet: SheetRecord, of book: BookID, underlyings: [UnderlyingTerms], at point: ReadPoint) {
    (self.book, self.sheet) = (Int(book), SheetSummary(sheet, underlyings: underlyings))
    (height, stateRoot, consistency) = (point.height, point.stateRoot, point.consistency)
  }
}
