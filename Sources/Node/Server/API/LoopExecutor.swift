// The router's tasks run on one thread, the API's loop, which also carries the connections of the read-only listener. What
// takes long goes elsewhere (`offLoop`).

import NIOCore
import ServiceLifecycle

/// Runs tasks on an event loop (SE-0417).
final class LoopExecutor: TaskExecutor {
  private let loop: any EventLoop

  init(_ loop: any EventLoop) { self.loop = loop }

  func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    loop.execute { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
  }
}

/// A service with all its tasks on one executor.
struct ServiceOnLoop: Service {
  let inner: any Service
  let executor: LoopExecutor

  func run() async throws {
    try await withTaskExecutorPreference(executor) { try await inner.run() }
  }
}

/// For what reads much of the ledger or goes on for long: no other request waits for it.
func offLoop<R>(_ body: () async throws -> R) async throws -> R {
  try await withTaskExecutorPreference(globalConcurrentExecutor, operation: body)
}
