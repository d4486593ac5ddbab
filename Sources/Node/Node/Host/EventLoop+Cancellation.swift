// Waiting for an event loop in a way that ends when the waiting task is cancelled.

import NIOCore

extension EventLoop {
  /// Runs `body` on this loop, even in a cancelled task, and waits for its future. Cancellation ends the wait with
  /// `CancellationError`, but not the work.
  func waitUnlessCancelled<R: Sendable>(_ body: @escaping @Sendable () -> EventLoopFuture<R>) async throws -> R {
    // The first completion of a promise counts.
    let result: EventLoopPromise<R> = makePromise()
    return try await withTaskCancellationHandler {
      try await withUnsafeThrowingContinuation { caller in
        execute {
          body().cascade(to: result)
          result.futureResult.whenComplete { caller.resume(with: $0) }
        }
      }
    } onCancel: {
      result.fail(CancellationError())
    }
  }
}
