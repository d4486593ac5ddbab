// Private books as a part of the replicated state: their tables, and what happens for a request and at the end of a block.
// The rules are in docs/spec/market/private-books.md.

@_exported public import ChainModel
public import Clearing
public import Interchain
public import Ledger
public import Primitives
public import ZeroKnowledge

public struct PrivateBooks: StateTables {
  var books: Table<PrivateBookKey, BookRecord> = Table(id: BookRecord.table, limit: BookLimits.numbers, since: 2)
  var seats: Table<SeatKey, SeatRecord> = Table(id: SeatRecord.table, since: 2)
  var sheets: Table<PrivateBookKey, SheetRecord> = Table(id: SheetRecord.table, since: 2)
  var queue: Table<SingletonKey, BatchQueue> = Table(id: BatchQueue.table, limit: 1, since: 2)
  var parts: Table<PartKey, BatchPart> = Table(id: BatchPart.table, since: 2)
  var openings: Table<PrivateBookKey, OpeningCount> = Table(id: OpeningCount.table, since: 2)
  var closures: Table<PrivateBookKey, ClosureRecord> = Table(id: ClosureRecord.table, since: 2)

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (
      visitor.list(&books), visitor.list(&seats), visitor.list(&sheets), visitor.list(&queue), visitor.list(&parts),
      visitor.list(&openings), visitor.list(&closures)
    )
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  // MARK: Reading

  /// Of all books, open or closed, ascending.
  public var numbers: [BookID] {
    var numbers: [BookID] = []
    books.forEach { key, _, _ in numbers.append(key.book) }
    return numbers.sorted()
  }

  public func book(_ number: BookID) -> BookRecord? { books[PrivateBookKey(number)] }

  public func seat(_ seat: SeatNumber, of book: BookID) -> SeatRecord? { seats[SeatKey(book, seat)] }

  /// Every stored seat, ascending.
  public func seats(of number: BookID) -> [SeatRecord] { book(number).map { storedSeats(of: $0) } ?? [] }

  public func sheet(of book: BookID) -> SheetRecord? { sheets[PrivateBookKey(book)] }

  /// In order of due time.
  public var pending: [PendingBatch] { queue[SingletonKey()]?.pending ?? [] }

  /// What will be judged when the batch falls due; nil if it is void or no longer queued. Copies and hashes the batch and the seats.
  public func batchCase(of batch: PendingBatch, chain: Digest) -> BatchCase? {
    guard !batch.isVoid, pending.contains(batch), let book = book(batch.book), let sheet = sheet(of: batch.book) else {
      return nil
    }
    return BatchCase(
      chain: chain, book: book, sheet: sheet, seats: storedSeats(of: book), batch: storedBytes(of: batch.book))
  }

  // MARK: Steps

  /// If this throws, the caller rolls these tables back.
  public mutating func run(
    _ request: PortRequest, from sender: PortSender, in context: InterchainContext, house: inout HousePort
  ) throws(Rejection) {
    let action: BookAction = try request.decode(BookAction.self)
    var book: BookRecord = try subject(of: action, from: sender, in: context)
    switch action {
    case .notice(_, let seat): try giveNotice(for: seat, of: &book, from: sender, in: context, house: &house)
    case .claim(_, let seat, let opening): return try claim(seat, of: book, opening, from: sender, house: &house)
    // RESUME-6: a book is closed to trading like the market.
    case _ where house.holdsPayouts: throw Rejection(.tooEarly)
    case .create: try create(book, by: sender, house: &house)
    case .admit(_, let client): try admit(client, to: &book, house: &house)
    case .deposit(_, let seat, let amount): try deposit(amount, in: seat, of: &book, from: sender, house: &house)
    case .fund(_, let amount): try fund(book, with: amount, house: &house)
    case .hedge(_, let transfer): try hedge(book, with: transfer, house: &house)
    case .sheet(_, let series): try takeSheet(of: &book, nextSeries: series, house: &house)
    case .submit(_, let part): try submit(part, for: book, house: &house)
    case .open(_, let seat, let opening, let transfer):
      return try open(seat, of: book, opening, transfer, from: sender, house: &house)
    }
    store(book)
  }

  /// After the block's prices, settlements and transactions, and also at the start of a resumed chain's first block.
  public mutating func endBlock(in context: InterchainContext, judge: BatchJudge, house: inout HousePort) {
    guard books.count > 0 else { return }
    // The states in a pending batch were signed for the old chain.
    guard !context.hasResumed else { return updateEachBook { $0.overtakeSheet(of: &$1, house: &house) } }
    updateEachBook { $0.followExpiry(of: &$1, house: &house) }
    decideDueBatch(in: context, judge: judge, house: &house)
    updateEachBook { $0.watch(&$1, in: context, house: &house) }
  }

  private mutating func updateEachBook(_ change: (inout PrivateBooks, inout BookRecord) -> Void) {
    for number in numbers {
      guard var book = book(number) else { continue }
      change(&self, &book)
      store(book)
    }
  }

  /// The book that an action proposes or changes, if its sender and the book's state allow the action.
  private func subject(of action: BookAction, from sender: PortSender, in context: InterchainContext)
    throws(Rejection) -> BookRecord
  {
    if case .create(let number, let member, let series, let terms) = action {
      return BookRecord(number: number, member: member, terms: terms, series: series, created: context.runningTime)
    }
    guard let book = book(action.book) else { throw Rejection(.unknownBook) }
    guard book.closure == nil || action.outlastsClosure else { throw Rejection(.bookClosed) }
    guard sender.account == book.member || !action.isMembers || Mutant.has(.bookMemberUnchecked) else {
      throw Rejection(.notAuthorized)
    }
    return book
  }

  /// Writes only a book that has changed.
  mutating func store(_ book: BookRecord) {
    if self.book(book.number) != book { books.put(book, for: PrivateBookKey(book.number)) }
  }
}

extension PrivateBooks {
  /// Empty tables. Declared in an extension, and with an unused parameter, so that Swift still synthesizes its initializers.
  public init(_: Void = ()) { self.init() }
}

extension BookAction {
  fileprivate var isMembers: Bool {
    switch self {
    case .admit, .fund, .hedge, .sheet, .submit, .open: true
    case .create, .deposit, .notice, .claim: false
    }
  }

  fileprivate var outlastsClosure: Bool {
    switch self {
    case .fund, .claim: true
    case .create, .admit, .deposit, .hedge, .sheet, .submit, .open, .notice: false
    }
  }
}

extension HousePort {
  mutating func emit(
    _ kind: PrivateBookEvent.Kind, in book: BookRecord, seat: SeatNumber = 0, number: UInt64 = 0,
    account: AccountID = .zero, amount: Amount = 0, reason: RejectionCode? = nil
  ) {
    emit(
      PrivateBookEvent(
        kind, book: book.number, seat: seat, number: number, account: account, amount: amount, reason: reason))
  }
}
