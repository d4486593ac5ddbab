// Keeps the account history up to date on a queue of its own, and answers the API from it. The replica never waits for it: a block
// that it misses is read from the ledger.

import Clearing
import Consensus
import Dispatch
import Execution
import HTTPTypes
import History
import Ledger
import Logging
import NIOCore
import Node
import Platform
import Primitives
import Replica
import Storage
import Synchronization

/// `index`, `failure`, `hasGap`, `hasSkippedDamage`, `unreadablePages` and `isStopped` are confined to `queue`.
final class HistoryService: @unchecked Sendable {
  typealias Read = @Sendable (Result<(HistoryReader, HistoryCoverage), APIError>) -> Void

  /// What a request reads. The last two are filled in afterwards where the file lacks them (HISTORY-6).
  enum Part { case accounts, lookups, market }

  private struct FillRead {
    let height: Height
    let orders: [OrderID]
    let deadline: Instant
    let answer: EventLoopPromise<[OrderID: Quantity]>
  }

  /// What the replica's loop hands over.
  private struct Inbox {
    var isStarted: Bool = false
    var isScheduled: Bool = false
    /// The newest final blocks, ascending.
    var blocks: [FinalizedBlock] = []
    var events: Int = 0
    var reads: [(height: Height, answer: Read)] = []
    /// Ascending.
    var fillReads: [FillRead] = []
  }

  private static let inboxBlocksMax: Int = 1_024
  private static let inboxEventsMax: Int = 100_000
  /// Requests get their turn between steps of this length.
  private static let step: Int64 = 20 * Duration64.millisecond
  private static let retryPause: Int64 = 10 * Duration64.second
  private static let fillPatience: Int64 = Duration64.second

  /// It runs whatever `api.account_history` says.
  let eventIndex: EventIndexService
  private let host: ReplicaHost
  private let source: HistorySource
  private let configuration: NodeConfiguration
  private let file: AccountHistoryFile
  private let diskTask: DiskWaits.Task
  private let log: Logger
  private let queue: DispatchQueue = DispatchQueue(label: "history")
  private let inbox: Mutex<Inbox> = Mutex(Inbox())
  private var index: HistoryIndex?
  private var failure: (reason: String, at: Instant)?
  /// The ledger lacked a block, so a new index cannot start at the genesis.
  private var hasGap: Bool = false
  private var hasSkippedDamage: Bool = false
  /// The messages of the reads that the disk has failed, each of which names one page of the file.
  private var unreadablePages: Set<String> = []
  private var isStopped: Bool = false

  init(host: ReplicaHost, genesis: Genesis, configuration: NodeConfiguration, log: Logger) {
    (self.host, self.configuration, self.log) = (host, configuration, log)
    source = HistorySource(store: host.store, genesis: genesis, scrubber: host.scrubber)
    file = AccountHistoryFile(ledger: configuration.node.home + "/ledger")
    diskTask = DiskWaits.Task("an update of the account history", in: configuration.node.home + "/ledger")
    eventIndex = EventIndexService(source: source, home: configuration.node.home, log: log)
    let mode: NodeConfiguration.AccountHistory = configuration.api.accountHistory
    if mode == .off { host.duties.holdForAccountHistory(from: nil) }
    // JOIN-4: the file would outlast a ledger that turns out to be false.
    guard host.isConfirmed else { return }
    host.loop.execute { [weak self] in host.onFinalized = { [weak self] in self?.finalized($0) } }
    eventIndex.schedule()
    guard mode != .off else { return }
    // A full ledger that lacks its first blocks could never make up for a late start.
    let cannotWait: Bool = configuration.ledger.history == .full && !source.isComplete
    if mode == .always || cannotWait || file.exists { schedule { $0.isStarted = true } }
  }

  func stop() async {
    await eventIndex.stop()
    await queue.run { [self] in
      DiskWatch.during(diskTask) { try? index?.save() }
      index.take()?.close()
      isStopped = true
      refuseReads(.stopping)
    }
  }

  // MARK: Requests

  /// Starts the index if necessary, and waits until it has the block. Without a timeout it waits until the task is cancelled.
  @discardableResult func reach(_ height: Height, in part: Part = .accounts, within timeout: Int64?) async throws
    -> HistoryCoverage
  {
    guard configuration.api.accountHistory != .off else { throw APIError.historyOff }
    if !inbox.withLock({ $0.isStarted }) { schedule { $0.isStarted = true } }
    let began: Instant = Clock.monotonic
    while true {
      let (coverage, marketHeight, hasLookups) = try await withIndex { ($0.coverage, $0.marketHeight, $0.hasLookups) }
      let reached: Height = part == .market ? marketHeight : coverage.height
      if reached >= height, hasLookups || part != .lookups { return coverage }
      if let timeout, Clock.monotonic - began >= timeout {
        let name = part == .market ? "market" : "account"
        let progress = reached < height ? "has reached block \(reached) of \(height)" : "is indexing its orders by ID"
        throw APIError(.serviceUnavailable, "indexing", "the \(name) history \(progress)", hint: "Retry in a moment.")
      }
      if try host.store.head()?.height ?? 0 <= coverage.height { await host.flushLedger() }
      schedule()
      try await Task.sleep(for: .milliseconds(10))
    }
  }

  func reader() async throws -> (HistoryReader, HistoryCoverage) {
    try await withIndex { (try $0.reader(), $0.coverage) }
  }

  /// Calls `body` on the history's queue, so that nothing is saved during the call. It must read a bounded number of records.
  func readAtOnce<Value: Sendable>(_ body: @escaping @Sendable (HistoryReader) throws -> Value) async throws -> (
    Value, HistoryCoverage
  ) {
    try await withIndex { (try body($0.reader()), $0.coverage) }
  }

  func marketReader(at height: Height, within timeout: Int64) async throws -> MarketReader {
    try await reach(height, in: .market, within: timeout)
    return try await withIndex { try $0.marketReader() }
  }

  /// What these final blocks did to the account.
  func updates(of account: AccountID, in heights: ClosedRange<Height>) async throws -> [Height: AccountUpdate] {
    while true {
      let found: [Height: AccountUpdate]? = try await withIndex { index in
        guard heights.lowerBound >= index.coverage.first else { throw APIError.historyGone(index.coverage) }
        guard heights.upperBound <= index.coverage.height else { return nil }
        var found: [Height: AccountUpdate] = [:]
        for height in heights { found[height] = try index.update(of: account, at: height) }
        return found
      }
      if let found { return found }
      try await reach(heights.upperBound, within: nil)
    }
  }

  /// No block from `height` to just before the result has an update of the account.
  func nextUpdate(of account: AccountID, from height: Height) async throws -> Height {
    try await withIndex { try $0.nextUpdate(of: account, from: height) }
  }

  /// Calls `answer` when the history is at exactly this height. Call it on the replica's loop with the final height, so that the
  /// history cannot have passed it.
  func read(at height: Height, answer: @escaping Read) {
    schedule { $0.reads.append((height, answer)) }
  }

  /// The same for a caller that has not waited for `reach`. If the index has to catch up, the answer comes when it has.
  func startAndRead(at height: Height, answer: @escaping Read) {
    guard configuration.api.accountHistory != .off else { return answer(.failure(.historyOff)) }
    let isStarted = inbox.withLock { $0.isStarted }
    schedule {
      $0.isStarted = true
      $0.reads.append((height, answer))
    }
    if !isStarted { hurry(to: height) }
  }

  /// The blocks before the start come from the ledger, whose commit this hurries.
  private func hurry(to height: Height) {
    Task { _ = try? await reach(height, within: Self.fillPatience) }
  }

  /// The total fills of those open orders that the history knows at this height. Call it like `read`. It waits for a second at
  /// most, and gives nil while the history is off or further behind than that. `starts`: begin the index if necessary.
  func totalFills(of orders: [OrderID], at height: Height, starts: Bool) -> EventLoopFuture<[OrderID: Quantity]>? {
    let now = Clock.monotonic
    let (isStarted, oldest) = inbox.withLock { ($0.isStarted, $0.fillReads.first?.deadline) }
    guard configuration.api.accountHistory != .off, isStarted || starts, now <= oldest ?? now else { return nil }
    let answer = host.loop.makePromise(of: [OrderID: Quantity].self)
    let limit = host.loop.scheduleTask(in: .nanoseconds(Self.fillPatience)) { answer.succeed([:]) }
    schedule {
      $0.isStarted = true
      $0.fillReads.append(FillRead(height: height, orders: orders, deadline: now + Self.fillPatience, answer: answer))
    }
    if !isStarted { hurry(to: height) }
    return answer.futureResult.always { _ in limit.cancel() }
  }

  private func withIndex<Value: Sendable>(_ body: @escaping @Sendable (HistoryIndex) throws -> Value) async throws
    -> Value
  {
    let result: Result<Value, APIError> = await queue.run { [self] in
      advance(readingLedger: false)
      guard let index else { return .failure(unavailable) }
      do {
        return .success(try body(index))
      } catch let refusal as APIError {
        return .failure(refusal)
      } catch {
        fail(error)
        return .failure(unavailable)
      }
    }
    return try result.get()
  }

  private var unavailable: APIError {
    guard let failure, !isStopped else { return .stopping }
    return APIError(
      .serviceUnavailable, "historyUnavailable", "the account history is unavailable: \(failure.reason)",
      hint: "Retry later, or use another node.")
  }

  // MARK: Following the chain

  private func finalized(_ block: FinalizedBlock) {
    eventIndex.note(BlockAccounts(block.executed.result.events, height: block.header.height))
    guard inbox.withLock({ $0.isStarted }) else { return }
    schedule { inbox in
      inbox.blocks.append(block)
      inbox.events += block.executed.result.events.count
      while inbox.blocks.count > Self.inboxBlocksMax || inbox.blocks.count > 1 && inbox.events > Self.inboxEventsMax {
        inbox.events -= inbox.blocks.removeFirst().executed.result.events.count
      }
    }
  }

  private func schedule(_ change: (inout Inbox) -> Void = { _ in }) {
    let wasScheduled: Bool = inbox.withLock { inbox in
      change(&inbox)
      defer { inbox.isScheduled = true }
      return inbox.isScheduled
    }
    guard !wasScheduled else { return }
    queue.async { [self] in
      inbox.withLock { $0.isScheduled = false }
      if advance(readingLedger: true) { schedule() }
    }
  }

  /// Applies blocks for one step. Returns whether more may be ready.
  @discardableResult private func advance(readingLedger: Bool) -> Bool {
    guard !isStopped, failure.map({ Clock.monotonic - $0.at >= Self.retryPause }) ?? true else {
      refuseReads(unavailable)
      return false
    }
    do {
      let began: Instant = Clock.monotonic
      repeat {
        guard try DiskWatch.during(diskTask, { try applyNext(readingLedger: readingLedger) }) else { return false }
      } while Clock.monotonic - began < Self.step
      return true
    } catch {
      fail(error)
      return false
    }
  }

  /// Returns false if there is nothing more to do yet.
  private func applyNext(readingLedger: Bool) throws -> Bool {
    if hasSkippedDamage, host.store.damage.sites.isEmpty {
      hasSkippedDamage = false
      if source.isComplete {
        // The block is back, so the whole history can be built again.
        hasGap = false
        self.index.take()?.close()
        _ = try file.quarantine(as: "ended")
      }
    }
    let index: HistoryIndex =
      try self.index
      ?? HistoryIndex(
        file, source: source, hasGap: hasGap, home: configuration.node.home, duties: host.duties, log: log)
    (self.index, failure) = (index, nil)
    try index.checkDamage(log: log)
    // The accounts wait for the ledger's commit here, or the market would stay behind them for ever.
    guard try index.backfillMarket() else {
      try answerReads(from: index)
      return false
    }
    let next: Height = index.coverage.height + 1
    let lookup: HistorySource.Lookup = try takeFinalized(next) ?? (readingLedger ? source.block(at: next) : .notYet)
    // After the lookup: a read at the present height was registered before the next block existed.
    try answerReads(from: index)
    switch lookup {
    case .found(let block): try index.apply(block)
    case .notYet:
      guard readingLedger else { return false }
      if !index.hasLookups { try index.backfillLookups() }
      return !index.hasLookups || index.marketHeight < index.coverage.height
    case .gone:
      (hasGap, hasSkippedDamage) = (true, host.scrubber.isLost(next))
      self.index.take()?.close()
      let kept = try file.quarantine(as: "ended")
      log.notice(
        "the account history starts again, because the ledger lacks its next block",
        metadata: ["block": "\(next)", "kept": "\(kept)"])
    }
    return true
  }

  private func takeFinalized(_ height: Height) -> HistorySource.Lookup? {
    let taken: FinalizedBlock? = inbox.withLock { inbox in
      while let first = inbox.blocks.first, first.header.height <= height {
        inbox.events -= inbox.blocks.removeFirst().executed.result.events.count
        if first.header.height == height { return first }
      }
      return nil
    }
    return taken.map {
      .found(
        HistoryBlock(
          height: height, time: $0.header.timestamp, in: source.genesis.market, batches: $0.batches,
          outcomes: $0.executed.result.outcomes, events: $0.executed.result.events))
    }
  }

  private func answerReads(from index: HistoryIndex) throws {
    let coverage: HistoryCoverage = index.coverage
    for read in takeFillReads(upTo: coverage.height) {
      var fills: [OrderID: Quantity] = [:]
      for id in read.orders where read.height == coverage.height { fills[id] = index.totalFill(ofOpen: id) }
      read.answer.succeed(fills)
    }
    guard inbox.withLock({ $0.reads.contains { $0.height <= coverage.height } }) else { return }
    let reader: HistoryReader = try index.reader()
    let due: [(height: Height, answer: Read)] = inbox.withLock { inbox in
      defer { inbox.reads.removeAll { $0.height <= coverage.height } }
      return inbox.reads.filter { $0.height <= coverage.height }
    }
    // After a crash the history can be ahead of the node for a moment.
    for (height, answer) in due {
      answer(
        height == coverage.height ? .success((reader, coverage)) : .failure(APIServer.tooOld(height, coverage.height)))
    }
  }

  private func takeFillReads(upTo height: Height) -> [FillRead] {
    inbox.withLock { inbox in
      let due = Array(inbox.fillReads.prefix { $0.height <= height })
      inbox.fillReads.removeFirst(due.count)
      return due
    }
  }

  private func refuseReads(_ refusal: APIError) {
    for read in takeFillReads(upTo: .max) { read.answer.succeed([:]) }
    let reads: [(height: Height, answer: Read)] = inbox.withLock { inbox in
      defer { inbox.reads = [] }
      return inbox.reads
    }
    for read in reads { read.answer(.failure(refusal)) }
  }

  /// A damaged file is quarantined and rebuilt at once. Anything else is tried again later, and so is a page that the disk
  /// fails to read for the first time.
  private func fail(_ error: any Error) {
    let reason: String = (error as? StoreError)?.message ?? "\(error)"
    if failure?.reason != reason {
      log.warning("the account history is interrupted", metadata: ["reason": "\(reason)"])
    }
    index.take()?.close()
    let mayPass = (error as? StoreError)?.isUnreadable == true && unreadablePages.insert(reason).inserted
    let isDamaged: Bool = !mayPass && (error as? StoreError).map { $0.isDamage || $0.kind == .otherFormat } == true
    if isDamaged, let kept = try? file.quarantine(as: "damaged") {
      log.error("the account history is damaged, and is built again", metadata: ["kept": "\(kept)"])
      unreadablePages = []
      if source.isComplete { host.scrubber.noteRepair() }
    }
    // Pruning is what frees a full disk.
    if (error as? StoreError)?.kind == .full { host.duties.holdForAccountHistory(from: nil) }
    failure = (reason, Clock.monotonic - (isDamaged && failure == nil ? Self.retryPause : 0))
    refuseReads(unavailable)
  }
}

extension APIError {
  fileprivate static let historyOff: APIError = APIError(
    .notFound, "historyOff", "this node keeps no account history",
    hint: "Use another node, or set api.account_history = \"auto\".")

  static func historyGone(_ coverage: HistoryCoverage) -> APIError {
    APIError(
      .gone, "gone", "this node's account history starts at height \(coverage.first)",
      hint: "Use a node with ledger.history = \"full\", or start without from and Last-Event-ID.")
  }
}
