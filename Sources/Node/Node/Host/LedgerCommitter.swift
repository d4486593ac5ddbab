// Hands the replica's commits to the ledger's thread.

import ClearingModel
import Ledger
import NIOCore
import NIOPosix
import Platform
import Primitives
import Storage

/// Confined to its loop, except that `ledger` commits on `thread`.
final class LedgerCommitter: @unchecked Sendable {
  /// A reader waits no longer for a slow disk.
  private static let waitMax: Instant = Duration64.second

  let thread: NIOThreadPool
  private let ledger: LedgerWriter
  private let states: StateKeeper
  private let loop: any EventLoop
  private let metrics: NodeMetrics
  private(set) var pruning: PruningWatch = PruningWatch()
  private var began: [Instant] = []
  private var finished: UInt64 = 0
  /// Ascending by `commits` and by `deadline`.
  private var waiters: [(commits: UInt64, deadline: Instant, then: () -> Void)] = []
  private let timer: LoopTimer
  /// Called with the height of a commit's last block, or 0 if it had none.
  var onCommitted: (Height) -> Void = { _ in }
  var onFailure: (any Error) -> Void = { _ in }

  init(
    store: LMDBStore, retention: RetentionPolicy, market: MarketGenesis, states: StateKeeper, thread: NIOThreadPool,
    loop: any EventLoop,
    metrics: NodeMetrics
  ) {
    ledger = LedgerWriter(store: store, policy: retention, market: market)
    self.states = states
    self.thread = thread
    self.loop = loop
    self.metrics = metrics
    timer = LoopTimer(loop: loop)
    timer.action = { [weak self] in self?.releaseWaiters(at: Clock.monotonic) }
    // A failure shows again at the first commit.
    try? store.prepareIndex()
  }

  /// When the oldest unfinished commit began.
  var oldestBegan: Instant? { began.first }

  /// Whether so many commits have finished since the start.
  func hasFinished(_ commits: UInt64) -> Bool { finished >= commits }

  /// Calls `then` when so many commits have finished, or after `waitMax`.
  func wait(for commits: UInt64, then: @escaping () -> Void) {
    let deadline: Instant = Clock.monotonic + Self.waitMax
    waiters.append((commits, deadline, then))
    timer.fire(by: deadline)
  }

  /// No commit will begin any more.
  func stop() {
    releaseWaiters(at: .max)
    timer.cancel()
  }

  private func releaseWaiters(at now: Instant) {
    let count: Int = waiters.firstIndex { $0.commits > finished && $0.deadline > now } ?? waiters.count
    let ready: [() -> Void] = waiters.prefix(count).map { $0.then }
    waiters.removeFirst(count)
    if let next = waiters.first { timer.fire(by: next.deadline) }
    for then in ready { then() }
  }

  private func watchHolds(head: Height, certified: Height) {
    guard ledger.policy != RetentionPolicy() else { return }
    let now = Clock.monotonic
    pruning.note(.accountHistory, from: states.duties.accountHistoryFrom, head: head, at: now)
    pruning.note(.checkpoint, from: states.oldestCheckpoint, head: head, at: now)
    pruning.note(.certificate, from: ledger.policy.age != nil && certified > 0 ? certified : nil, head: head, at: now)
  }

  /// `certified` is the highest height with a group certificate.
  func commit(_ commit: LedgerCommit, certified: Height) {
    let ledger: LedgerWriter = ledger
    let (last, count): (Height?, Int) = (commit.blocks.last?.height, commit.blocks.count)
    began.append(Clock.monotonic)
    if let last { watchHolds(head: last, certified: certified) }
    let holds: LedgerWriter.Holds? = last.map {
      states.holds(last: $0, kept: ledger.policy.blocks, ageStart: ledger.ageStart)
    }
    let task = DiskWaits.Task("a commit of the ledger", in: states.ledger)
    thread.runIfActive(eventLoop: loop) {
      try DiskWatch.during(task) { try ledger.commit(commit, holds: holds ?? LedgerWriter.Holds()) }
    }.whenComplete { [self] result in
      metrics.commit.recordNanoseconds(Clock.monotonic - began.removeFirst())
      metrics.committedBlocks.increment(by: count)
      switch result {
      case .success:
        finished += 1
        onCommitted(last ?? 0)
        releaseWaiters(at: Clock.monotonic)
      case .failure(let error): onFailure(error)
      }
    }
  }
}
