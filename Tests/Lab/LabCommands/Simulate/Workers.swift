// Runs independent jobs on several threads. Results come back in the order of the jobs, so nothing depends on the scheduling.

import Dispatch
import Synchronization

final class Workers: Sendable {
  private let threads: Int
  private let finished: Mutex<Int> = Mutex(0)
  private let progress: @Sendable (_ finished: Int) -> Void

  /// `progress` hears the number of jobs finished so far, over all calls of `map`, from one thread at a time.
  init(threads: Int, progress: @escaping @Sendable (_ finished: Int) -> Void = { _ in }) {
    self.threads = max(1, threads)
    self.progress = progress
  }

  func map<Job: Sendable, Value: Sendable>(_ jobs: [Job], _ work: @Sendable (Job) -> Value) -> [Value] {
    let next: Atomic<Int> = Atomic(0)
    let values: Mutex<[Value?]> = Mutex(Array(repeating: nil, count: jobs.count))
    DispatchQueue.concurrentPerform(iterations: threads) { _ in
      while case let place = next.add(1, ordering: .relaxed).oldValue, place < jobs.count {
        let value: Value = work(jobs[place])
        values.withLock { $0[place] = value }
        finished.withLock { finished in
          finished += 1
          progress(finished)
        }
      }
    }
    return values.withLock { $0.compactMap { $0 } }
  }
}
