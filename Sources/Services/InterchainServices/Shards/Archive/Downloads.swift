// Downloads that go on between a service's passes, so that a slow source never holds up a vote or a challenge.

import Platform
import Primitives
import Synchronization

/// No failure: ask again later.
package struct StillDownloading: Error, CustomStringConvertible {
  let item: ArchiveItem

  package var description: String { "downloading \(item)" }
}

final class Downloads: Sendable {
  private enum Job {
    case running(Task<Void, Never>)
    /// Kept until somebody asks.
    case ended((any Error)?)
  }

  private static let jobsMax: Int = 64

  private let executor: BlockingExecutor = BlockingExecutor("downloads")
  private let jobs: Mutex<[ArchiveItem: Job]> = Mutex([:])

  deinit { jobs.withLock { for case .running(let task) in $0.values { task.cancel() } } }

  /// Starts `fetch` unless it is running for this item already, and waits for it until `deadline`.
  func run(_ item: ArchiveItem, until deadline: Instant, _ fetch: @escaping @Sendable () async throws -> Void)
    async throws
  {
    jobs.withLock { (jobs: inout [ArchiveItem: Job]) in
      guard jobs[item] == nil else { return }
      if jobs.count >= Self.jobsMax { jobs = jobs.filter { if case .running = $1 { true } else { false } } }
      jobs[item] = .running(
        Task(executorPreference: executor) { [weak self] in
          var failure: (any Error)?
          do { try await fetch() } catch { failure = error }
          self?.jobs.withLock { $0[item] = .ended(failure) }
        })
    }
    var backoff = Backoff()
    while true {
      if case .ended(let failure) = jobs.withLock({ $0[item] }) {
        jobs.withLock { $0[item] = nil }
        if let failure { throw failure }
        return
      }
      guard Clock.monotonic < deadline else { throw StillDownloading(item: item) }
      try await Task.sleep(nanoseconds: UInt64(backoff.next(in: Duration64.millisecond...50 * Duration64.millisecond)))
    }
  }
}
