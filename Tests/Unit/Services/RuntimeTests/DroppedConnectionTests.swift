// A listener may drop a connection that it has accepted, as it does while it closes.

import HTTPServing
import Hummingbird
import HummingbirdCore
import NIOCore
import NIOPosix
import Networking
import Platform
import ServiceRuntime
import Testing

struct DroppedConnectionTests {
  private struct Refusal: Error {}

  /// A handler that cannot be added drops the connection at the same point as a closing listener, and does so every time.
  @Test func aConnectionThatIsNeverServedIsClosedAndTheProcessGoesOn() async throws {
    let (ports, announce) = AsyncStream.makeStream(of: UInt16.self)
    let address = SocketAddressText(host: "127.0.0.1", port: 0)
    let serving = Task {
      defer { announce.finish() }
      let server = HTTPServerBuilder.guarded(idleTimeout: .hours(1), withoutHost: { Response(status: .badRequest) }) {
        _, _ in throw Refusal()
      }
      try await ServiceListener(setting: "--listen", address: address, connectionsMax: 8).run(Router(), server: server)
      {
        if case .success(let port) = $0 { announce.yield(port) }
      }
    }
    defer { serving.cancel() }
    let port = try #require(await ports.first { _ in true })
    for _ in 0..<3 {
      let client = try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup)
        .connect(host: address.host, port: Int(port)).get()
      try await client.closeFuture.get()
      #expect(!client.isActive)
    }
  }
}
