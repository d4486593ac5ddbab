// One of the node's HTTP servers on TCP. The node runs without it for as long as its address cannot be bound.

import NIOConcurrencyHelpers
import NIOCore
import Networking
import Platform
import ServiceLifecycle

struct TCPListener: Service {
  /// The key of its address.
  let setting: String
  let address: SocketAddressText
  let loop: any EventLoop
  /// Told after the first attempt, whether or not that succeeds.
  let serving: ServingSignal
  let waiting: WaitingListeners
  /// Makes the server for a numeric host. The server calls the closure when it answers.
  let makeServer: @Sendable (String, @escaping @Sendable () -> Void) -> any Service

  func run() async throws {
    let listener = PatientListener(setting: setting, address: address, loop: loop)
    let untold = NIOLockedValueBox<ServingSignal?>(serving)
    let noteAttempt: @Sendable () -> Void = { untold.withLockedValue { $0.take() }?.note() }
    try await withGracefulShutdownHandler {
      try await listener.run { fault in
        waiting.note(fault)
        noteAttempt()
      } serve: { host, bound in
        let server = makeServer(host) {
          bound()
          waiting.clear(setting)
          noteAttempt()
        }
        try await server.run()
      }
    } onGracefulShutdown: {
      listener.stopWaiting()
    }
  }
}
