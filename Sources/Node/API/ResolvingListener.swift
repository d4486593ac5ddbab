// Resolves the host of `api.listen` before the HTTP server binds it. Hummingbird would do the lookup on the event loop that
// also serves the Unix socket.

import Logging
import NIOCore
import ServiceLifecycle

/// A name that does not exist ends the start. While the name servers fail, the node runs without the listener and retries.
struct ResolvingListener: Service {
  let address: SocketAddressText
  let loop: any EventLoop
  let serving: ServingSignal
  let log: Logger
  /// Makes the server for a numeric host, which tells the signal when it answers.
  let makeServer: @Sendable (String, ServingSignal) -> any Service

  func run() async throws {
    let resolver: HostResolver = HostResolver(loop: loop, log: log)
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
    do {
      return makeServer(try await numericHost(resolver), serving)
    } catch let error as HostLookupError where error.isTemporary {
      log.warning("the read-only listener waits for its address", metadata: ["reason": "\(error)"])
    } catch let error as HostLookupError {
      throw NodeError("api.listen: \(error)")
    }
    // The service manager must not time out a node that works in every other respect.
    serving.note()
    while true {
      try await Task.sleep(for: .seconds(1))
      do {
        return makeServer(try await numericHost(resolver), ServingSignal(servers: 1))
      } catch is HostLookupError {
        continue
      }
    }
  }

  private func numericHost(_ resolver: HostResolver) async throws -> String {
    let found: [SocketAddress] = try await loop.flatSubmit { resolver.resolve(address.host, port: 0) }.get()
    return found.first?.ipAddress ?? address.host
  }
}
