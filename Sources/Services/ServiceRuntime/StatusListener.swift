// Serves a service's `/metrics`, `/readyz` and `/healthz`.

import HTTPServing
public import HTTPTypes
import Hummingbird
public import HummingbirdCore
import Logging
import NIOCore
import Networking
package import Platform

package struct StatusListener: Sendable {
  private static let connectionsMax: Int = 64

  private let obstacle: @Sendable () -> String?
  private let metrics: @Sendable () -> String

  /// `obstacle` gives nil while the service is ready.
  package init(obstacle: @escaping @Sendable () -> String?, metrics: @escaping @Sendable () -> String) {
    (self.obstacle, self.metrics) = (obstacle, metrics)
  }

  /// Runs until the task is cancelled. Throws if the address cannot be bound. `onListening` gets the port.
  package func run(at address: SocketAddressText, option: String, onListening: @escaping @Sendable (UInt16) -> Void)
    async throws
  {
    let router = Router(options: .autoGenerateHeadEndpoints)
    router.get("/metrics") { _, _ in
      Response(
        status: .ok, headers: [.contentType: "text/plain; version=0.0.4; charset=utf-8"],
        body: ResponseBody(byteBuffer: ByteBuffer(string: metrics())))
    }
    router.get("/healthz") { _, _ in Response.line(.ok, "running") }
    router.get("/readyz") { _, _ in obstacle().map { Response.line(.serviceUnavailable, $0) } ?? .line(.ok, "ready") }
    do {
      try await Application(
        router: router, server: .guarded(idleTimeout: .seconds(30), withoutHost: { .withoutHost }),
        configuration: ApplicationConfiguration(
          address: .hostname(address.host, port: Int(address.port)), serverName: "novation",
          availableConnectionsDelegate: MaximumAvailableConnections(Self.connectionsMax)),
        onServerRunning: { onListening(UInt16(clamping: $0.localAddress?.port ?? 0)) },
        logger: Logger(label: "status") { _ in SwiftLogNoOpLogHandler() }
      ).run()
    } catch  where !Task.isCancelled {
      throw CommandFailure(.failed, "\(option): cannot listen on \(address): \(SocketFailure.reason(error))")
    }
  }
}

extension Response {
  /// One line of plain text.
  public static func line(_ status: HTTPResponse.Status, _ text: String) -> Response {
    Response(
      status: status, headers: [.contentType: "text/plain; charset=utf-8"],
      body: ResponseBody(byteBuffer: ByteBuffer(string: text + "\n")))
  }

  public static var withoutHost: Response { .line(.badRequest, "the request needs exactly one Host header") }
}
