// Reads of final state that wait while the replica holds speculative blocks.

import NIOCore
import Platform
import Primitives

/// Confined to its loop.
final class ParkedReads {
  /// After this wait the host rolls the speculative blocks back. Executing them again costs as much as the first time, so readers
  /// must not be able to cause it often.
  private static let waitMax: Instant = 250 * Duration64.millisecond

  private var reads: [() -> Void] = []
  private var overdueAt: Instant = 0
  private let timer: LoopTimer
  /// Called when the oldest read has waited for `waitMax`.
  var onOverdue: () -> Void = {}

  init(loop: any EventLoop) {
    timer = LoopTimer(loop: loop)
    timer.action = { [weak self] in self?.checkDeadline() }
  }

  var isEmpty: Bool { reads.isEmpty }

  func park(_ read: @escaping () -> Void) {
    if reads.isEmpty {
      overdueAt = Clock.monotonic + Self.waitMax
      timer.fire(by: overdueAt)
    }
    reads.append(read)
  }

  /// Runs the reads in the order of their arrival.
  func serve() {
    let ready: [() -> Void] = reads
    reads = []
    for read in ready { read() }
  }

  private func checkDeadline() {
    guard !reads.isEmpty else { return }
    if Clock.monotonic >= overdueAt { onOverdue() } else { timer.fire(by: overdueAt) }
  }
}
