// The member's requests around a proof: the sheet before it (ZK-5), the parts and the outcome after it (ZK-8).

import APIModel
public import ChainModel
public import ClearingModel
public import Client
import Ledger
public import Platform
public import Primitives
import Wire
import ZeroKnowledge

public struct BatchSender: Sendable {
  private let api: NodeAPI
  private let wallet: MemberWallet
  private let key: any KeyHolder
  private let timeoutSeconds: Int64

  /// `timeoutSeconds` applies to each request, and to a batch that is overdue.
  public init(api: NodeAPI, wallet: MemberWallet, key: any KeyHolder, timeoutSeconds: Int64 = 30) {
    self.api = api
    self.wallet = wallet
    self.key = key
    self.timeoutSeconds = timeoutSeconds
  }

  private var book: BookID { wallet.store.folder.book }
  private var timeout: Duration { .seconds(timeoutSeconds) }

  /// Waits for a pending batch, requests a sheet, and returns the book with it. `nextSeries` counts only if the term has
  /// settled.
  public func takeSheet(
    nextSeries: [InstrumentID] = [], waiting: (PendingBatch) -> Void = { _ in }
  ) async throws(CommandFailure) -> BookState {
    let before: BookState = try await wait(from: 0, waiting) { $0.pending == nil }
    try wallet.store.requireTrusted(before)
    try before.requireMember(key.publicKey)
    try before.requireOpen()
    let rolls: Bool = before.book.payoffs != nil
    guard !rolls || !nextSeries.isEmpty else {
      throw CommandFailure(
        .failed, "term \(before.book.term) of book \(book) has settled",
        hint: "name the next term's series with --series"
      )
    }
    let height: Height = try await send(.sheet(book, nextSeries: rolls ? nextSeries.sorted() : []), "the sheet")
    let state: BookState = try await api.privateBook(book, atLeast: height, timeout: timeout)
    if let sheet: SheetRecord = state.sheet { try wallet.remember(sheet) }
    return state
  }

  /// The pool's positions in the series of the sheet, on the node's word: a wrong hedge only gets the batch refused, or
  /// leaves risk in the member's share, which the network margins.
  public func pool(of state: BookState) async throws(CommandFailure) -> PoolHoldings {
    let positions: [InstrumentID: PositionRecord] = try await records(ofSeriesIn: state) {
      RecordName(ClearingTable.positions, PositionKey(state.book.pool, $0))
    }
    let instruments: [InstrumentID: InstrumentRecord] = try await records(ofSeriesIn: state) {
      RecordName(ClearingTable.instruments, $0)
    }
    return PoolHoldings(positions.mapValues(\.quantity), instruments: instruments)
  }

  private func records<Record: WireDecodable>(
    ofSeriesIn state: BookState, named name: (InstrumentID) -> RecordName
  ) async throws(CommandFailure) -> [InstrumentID: Record] {
    let series: [InstrumentID] = state.sheet?.series ?? state.book.series
    let values: [[UInt8]?] = try await api.records(series.map(name), atLeast: state.height, timeout: timeout).values
    var found: [InstrumentID: Record] = [:]
    for case (let instrument, let bytes?) in zip(series, values) {
      found[instrument] = try? WireReader.decode(Record.self, from: bytes)
    }
    return found
  }

  /// Sends the parts in order, and returns the height at which the batch joined the queue.
  public func submit(
    _ batch: BookBatch, sheet: UInt64, progress: (_ done: Int, _ total: Int) -> Void = { _, _ in }
  ) async throws(CommandFailure) -> Height {
    let parts: [BookAction] = batch.actions(book: book, sheet: sheet)
    var height: Height = 0
    for (part, number) in zip(parts, 1...) {
      height = try await send(part, parts.count == 1 ? "the batch" : "part \(number) of the batch")
      progress(number, parts.count)
    }
    return height
  }

  /// Waits until the batch that was queued at `height` is committed, refused or voided.
  public func outcome(
    sheet: UInt64, after height: Height, waiting: (PendingBatch) -> Void = { _ in }
  ) async throws(CommandFailure) -> BatchOutcome {
    let state: BookState
    do {
      state = try await wait(from: height, waiting) { $0.pending?.sheet != sheet || $0.pending?.isVoid == true }
    } catch {
      throw unknownOutcome(error.message)
    }
    guard let outcome: BatchOutcome = state.book.lastBatch, outcome.sheet == sheet else {
      throw unknownOutcome("the book has had another batch since")
    }
    return outcome
  }

  private func unknownOutcome(_ reason: String) -> CommandFailure {
    CommandFailure(
      .unknown, "the batch was queued, but its outcome is unknown: \(reason)",
      hint: "see `novation private status \(book)`")
  }

  /// Reads the book after each block. The wait ends early if blocks stop, or the pending batch is long overdue.
  private func wait(
    from height: Height, _ waiting: (PendingBatch) -> Void, until isDone: (BookState) -> Bool
  ) async throws(CommandFailure) -> BookState {
    var state: BookState = try await api.privateBook(book, atLeast: height, timeout: timeout)
    var advanced: ContinuousClock.Instant = .now
    while !isDone(state), let pending: PendingBatch = state.pending {
      waiting(pending)
      try? await Task.sleep(for: .milliseconds(200))
      let next: BookState = try await api.privateBook(book, after: state.height, timeout: timeout)
      if next.height > state.height { (state, advanced) = (next, .now) }
      guard .now < advanced + timeout, state.time <= pending.due.saturatingAdding(timeoutSeconds * Duration64.second)
      else {
        throw CommandFailure(
          .unreachable, "the batch due at \(ISO8601.format(pending.due)) is still pending",
          hint: "see `novation status`")
      }
    }
    return state
  }

  private func send(_ action: BookAction, _ what: String) async throws(CommandFailure) -> Height {
    let submission: NodeAPI.Submission = await api.submit(
      action.request, chain: wallet.store.folder.chain, key: key, timeoutSeconds: timeoutSeconds)
    if let code: RejectionCode = submission.rejection { throw CommandFailure(refusal: code, "\(what) was rejected") }
    if let failure: CommandFailure = submission.failure { throw failure }
    return submission.height ?? 0
  }
}

extension CommandFailure {
  /// `what` happened for one of the engine's reasons.
  public init(refusal code: RejectionCode, _ what: String) {
    self.init(.failed, "\(what) (\(code.name)): \(code.message)", hint: code.hint.isEmpty ? nil : code.hint)
  }
}
