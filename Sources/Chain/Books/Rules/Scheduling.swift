// ZK-8: a batch arrives in parts, waits in the queue, and is decided when it falls due.
//
// A sheet's age and the deadlines count only until the batch is queued, because other members decide how long the queue
// is. The forward is still checked at the commit.

import Clearing
import Interchain
import Ledger
import Primitives
import Sodium
import Wire
import ZeroKnowledge

extension PrivateBooks {
  /// A voided batch counts until it is due, so that a member cannot take a second place in the queue.
  func requireNoPendingBatch(of book: BookRecord) throws(Rejection) {
    guard !pending.contains(where: { $0.book == book.number }) else { throw Rejection(.batchPending) }
  }

  /// Whether the book has a queued batch that may still be committed.
  func hasLiveBatch(_ book: BookID) -> Bool { pending.contains { $0.book == book && !$0.isVoid } }

  // MARK: Parts

  /// The bytes are only stored here. Nothing in them is read before the batch is due.
  mutating func submit(_ part: BatchPart, for book: BookRecord, house: inout HousePort) throws(Rejection) {
    try requireNoPendingBatch(of: book)
    guard let sheet = sheet(of: book.number), sheet.number == part.sheet else { throw Rejection(.noSheet) }
    guard house.time - sheet.time <= book.terms.sheetAge || Mutant.has(.bookSheetAgeUnchecked) else {
      throw Rejection(.sheetTooOld)
    }
    let earlier: [BatchPart] = part.index == 0 ? [] : storedParts(of: book.number)
    let bytes: Int = earlier.reduce(part.bytes.count) { $0 + $1.bytes.count }
    guard Int(part.count) <= BookLimits.parts, part.bytes.count <= BookLimits.partBytes,
      bytes <= BookBatch.bytesMax(seats: sheet.deposits.count, series: book.series.count)
    else { throw Rejection(.batchTooLarge) }
    guard part.index < part.count, !part.bytes.isEmpty, Int(part.index) == earlier.count,
      earlier.allSatisfy({ $0.count == part.count })
    else { throw Rejection(.outOfSequence) }
    try house.payFee(BookLimits.fee, from: book.member)
    if part.index == 0 { removeParts(of: book.number) }
    parts.put(part, for: PartKey(book.number, part.index))
    if part.index + 1 == part.count { enqueue(endingWith: part, for: book, seats: sheet.deposits.count, house: &house) }
  }

  func storedBytes(of book: BookID) -> [UInt8] {
    storedParts(of: book).reduce(into: []) { $0.append(contentsOf: $1.bytes) }
  }

  mutating func removeParts(of book: BookID) {
    for part in storedParts(of: book) { parts.remove(PartKey(book, part.index)) }
  }

  private func storedParts(of book: BookID) -> [BatchPart] {
    (0..<UInt8(BookLimits.parts)).compactMap { parts[PartKey(book, $0)] }
  }

  // MARK: The queue

  private mutating func enqueue(endingWith last: BatchPart, for book: BookRecord, seats: Int, house: inout HousePort) {
    let wait: Timestamp = max(book.terms.spacing, Timestamp(seats) * BookLimits.waitPerSeat)
    var record: BatchQueue = queue[SingletonKey()] ?? BatchQueue()
    invariant(!record.pending.contains { $0.book == book.number }, "a book has one place in the queue")
    let start: Timestamp = Mutant.has(.bookQueueUnspaced) ? house.time : max(house.time, record.lastDue)
    var heading: WireWriter = WireWriter(capacity: 64)
    heading.write(house.chain)
    heading.write(book.number)
    heading.write(last.sheet)
    let batch: PendingBatch = PendingBatch(
      book: book.number, sheet: last.sheet, admitted: house.time, due: start.saturatingAdding(wait),
      parts: last.count,
      digest: Blake2b.hash(domain: "novation/book-batch/v1", heading.bytes, storedBytes(of: book.number)))
    invariant(record.pending.allSatisfy { $0.due < batch.due }, "batches fall due in the order of the queue")
    record.pending.append(batch)
    record.lastDue = batch.due
    queue.put(record, for: SingletonKey())
    house.emit(.batchQueued, in: book, number: batch.sheet)
  }

  mutating func voidBatch(of book: inout BookRecord, house: inout HousePort) {
    guard let place = pending.firstIndex(where: { $0.book == book.number && !$0.isVoid }) else { return }
    let sheet: UInt64 = pending[place].sheet
    queue.update(SingletonKey()) { $0.pending[place].isVoid = true }
    book.lastBatch = BatchOutcome(sheet: sheet, height: house.height, digest: .zero, refusal: .batchVoided)
    house.emit(.batchRefused, in: book, number: sheet, reason: .batchVoided)
  }

  /// At most one batch leaves the queue in a block, even if several fell due during a halt.
  mutating func decideDueBatch(in context: InterchainContext, judge: BatchJudge, house: inout HousePort) {
    guard let due = pending.first, due.due <= house.time else { return }
    let judged: BatchCase? = batchCase(of: due, chain: house.chain)
    queue.update(SingletonKey()) { $0.pending.removeFirst() }
    guard let judged else { return }
    removeParts(of: due.book)
    let marks: TableMarks = mark()
    let refusal: RejectionCode? = house.attempt { house throws(Rejection) in
      try commit(judged, queued: due, in: context, judge: judge, house: &house)
    }
    if refusal != nil { rollback(to: marks) }
    guard var book = book(due.book) else { return }
    book.lastBatch = BatchOutcome(sheet: due.sheet, height: house.height, digest: judged.digest, refusal: refusal)
    if isMarketsFault(refusal, in: due.book, house: house) { book.forgiveWait(of: due, house: house) }
    store(book)
    house.emit(
      refusal == nil ? .batchCommitted : .batchRefused, in: book, number: due.sheet,
      reason: refusal)
  }

  /// ZK-15: `stalePrice` alone does not tell, because the member's own positions can cause it too.
  private func isMarketsFault(_ refusal: RejectionCode?, in number: BookID, house: borrowing HousePort) -> Bool {
    if refusal == .instrumentNotOpen, let sheet = sheet(of: number) {
      return (try? house.prices(of: sheet.series))?.isSuspended == true
    }
    guard refusal == .stalePrice || refusal == .degradedSurface else { return refusal == .forwardMoved }
    return sheet(of: number).map { (try? house.usablePrices(of: $0.series)) == nil } == true
  }
}
