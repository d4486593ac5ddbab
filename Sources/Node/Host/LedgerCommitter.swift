// Hands the replica's commits to the ledger's thread.

import CoreMetrics
import Ledger
import NIOCore
import NIOPosix
import Platform
import Primitives
import Storage

/// Confined to its loop, except that `ledger` commits on `thread`.
final class LedgerCommitter: @unchecked Sendable {
  let thread: NIOThreadPool
  private let ledger: LedgerWriter
  private let states: StateKeeper
  private let loop: any EventLoop
  private let metrics: NodeMetrics
  private var began: [Instant] = []
  /// Called with the height of a commit's last block, or 0 if it had none.
  var onCommitted: (Height) -> Void = { _ in }
  var onFailure: (any Error) -> Void = { _ in }

  init(
    store: LMDBStore, retention: RetentionPolicy, states: StateKeeper, thread: NIOThreadPool, loop: any EventLoop,
    metrics: NodeMetrics
  ) {
    ledger = LedgerWriter(store: store, policy: retention)
    self.states = states
    self.thread = thread
    self.loop = loop
    self.metrics = metrics
  }

  /// When the oldest unfinished commit began.
  var oldestBegan: Instant? { began.first }

  func commit(_ commit: LedgerCommit) {
    let ledger: LedgerWriter = ledger
    let (last, count): (Height?, Int) = (commit.blocks.last?.height, commit.blocks.count)
    began.append(Clock.monotonic)
    let holds: LedgerWriter.Holds? = last.map {
      states.holds(last: $0, kept: ledger.policy.blocks, ageStart: ledger.ageStart)
    }
    thread.runIfActive(eventLoop: loop) {
      try ledger.commit(commit, holds: holds ?? LedgerWriter.Holds())
    }.whenComplete { [self] result in
      metrics.commit.recordNanoseconds(Clock.monotonic - began.removeFirst())
      metrics.committedBlocks.increment(by: count)
      switch result {
      case .success: onCommitted(last ?? 0)
      case .failure(let error): onFailure(error)
      }
    }
  }
}
