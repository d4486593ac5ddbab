// Where a service computes and waits for its disk, so that the shared pool of threads stays free for its HTTP server.

import Dispatch

/// Runs the tasks that prefer it one at a time, on a thread that may block.
final class BlockingExecutor: TaskExecutor {
  private let queue: DispatchQueue

  init(_ label: String) { queue = DispatchQueue(label: label) }

  func enqueue(_ job: consuming ExecutorJob) {
    let job: UnownedJob = UnownedJob(job)
    queue.async { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
  }
}
