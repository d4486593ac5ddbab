// Stops the services when the replica halts or restarts.

import Glibc
import Primitives
import ServiceLifecycle

/// Ends the services when the replica must not go on.
final class HaltSignal: Service, @unchecked Sendable {
  private let stream: AsyncStream<String>
  private let continuation: AsyncStream<String>.Continuation
  private let kept = LockedText()
  private let restart = LockedText()

  init() { (stream, continuation) = AsyncStream.makeStream(of: String.self, bufferingPolicy: .bufferingOldest(1)) }

  var reason: String? { kept.text }
  /// Nothing is wrong: the node starts again.
  var isForRestart: Bool { restart.text != nil }

  /// `reason`: nil for another start.
  func raise(_ reason: String?) {
    if let reason { kept.set(reason) } else { restart.set("") }
    continuation.yield(reason ?? "")
    continuation.finish()
  }

  func run() async throws {
    await withGracefulShutdownHandler {
      for await _ in stream { break }
    } onGracefulShutdown: {
      self.continuation.finish()
    }
  }
}
