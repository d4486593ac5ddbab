// Resolves the host of a TCP listener before the HTTP server binds it. Hummingbird would do the lookup on the event loop that
// also serves the Unix socket.

import Logging
import NIOCore
import Networking
import Platform
import Primitives
import ServiceLifecycle

/// A name that does not exist ends the start. While the name servers fail, the node runs without the listener and retries.
struct ResolvingListener: Service {
  /// For messages: what the listener is, and the key of its address.
  let name: String
  let setting: String
  let address: SocketAddressText
  let loop: any EventLoop
  let serving: ServingSignal
  let log: Logger
  /// Makes the server for a numeric host, which tells the signal when it answers.
  let makeServer: @Sendable (String, ServingSignal) -> any Service

  func run() async throws {
    // The node reports readiness and acts on signals only after the first attempt, so that must be short.
    let resolver: HostResolver = HostResolver(loop: loop, log: log, waitSecondsMax: 1)
    let server: any Service
    do {
      defer { loop.execute { resolver.stop() } }
      server = try await withTaskCancellationOrGracefulShutdownHandler {
        try await resolveServer(resolver)
      } onCancelOrGracefulShutdown: {
        loop.execute { resolver.stop() }
      }
    } catch is CancellationError {
      return
    }
    try await server.run()
  }

  private func resolveServer(_ resolver: HostResolver) async throws -> any Service {
    var warnings = LogLimit(interval: Duration64.minute)
    var isFirstAttempt = true
    while true {
      do {
        return makeServer(try await numericHost(resolver), isFirstAttempt ? serving : ServingSignal(servers: 1))
      } catch let error as HostLookupError {
        if isFirstAttempt {
          guard error.isTemporary else { throw NodeError("\(setting): \(error)") }
          serving.note()
        }
        isFirstAttempt = false
        if warnings.allows(at: Clock.monotonic) {
          log.warning("the \(name) is waiting for its address", metadata: ["reason": "\(error)"])
        }
      }
      try await Task.sleep(for: .milliseconds(500))
    }
  }

  private func numericHost(_ resolver: HostResolver) async throws -> String {
    let found: [SocketAddress] = try await loop.flatSubmit { resolver.resolve(address.host, port: 0) }.get()
    return found.first?.ipAddress ?? address.host
  }
}
