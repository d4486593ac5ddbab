// Hands the replica's pending batches to the `BackgroundJudge`.

import Books
import NIOCore
import Platform
import Primitives
import Replica

/// Confined to its loop.
final class BatchWatcher {
  private let judge: BackgroundJudge
  private let timer: LoopTimer
  private var agenda: BatchAgenda = BatchAgenda()

  init(judge: BackgroundJudge, loop: any EventLoop) {
    self.judge = judge
    timer = LoopTimer(loop: loop)
    // A quiet chain has too few turns to notice in time that a batch has become urgent.
    timer.action = { [weak self] in self?.onUrgent() }
  }

  /// Asks the host to call `follow`.
  var onUrgent: () -> Void = {}

  /// After every turn. It costs one lookup unless the queue has changed.
  func follow(_ replica: inout Replica) {
    let now: Timestamp = Clock.wall
    if agenda.follow(replica.pendingBatches, at: now, load: { replica.batchCase(of: $0) }) {
      judge.prepare(urgent: agenda.urgent, later: agenda.later)
    }
    guard let change = agenda.nextChange else { return }
    timer.fire(by: Clock.monotonic + min(change - now, Duration64.second))
  }

  func stop() {
    timer.cancel()
    judge.prepare(urgent: [], later: [])
  }
}
