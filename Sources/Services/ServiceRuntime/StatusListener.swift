// Serves a service's `/metrics`, `/readyz` and `/healthz`.

import HTTPServing
public import HTTPTypes
import Hummingbird
public import HummingbirdCore
import NIOCore
package import Networking
package import Platform

package struct StatusListener: Sendable {
  private static let connectionsMax: Int = 64

  private let obstacle: @Sendable () -> String?
  private let metrics: @Sendable () -> String

  /// `obstacle` gives nil while the service is ready.
  package init(obstacle: @escaping @Sendable () -> String?, metrics: @escaping @Sendable () -> String) {
    (self.obstacle, self.metrics) = (obstacle, metrics)
  }

  /// Runs as `ServiceListener.run` does.
  package func run(
    at address: SocketAddressText, option: String, onAttempt: @escaping @Sendable (Result<UInt16, ListenFault>) -> Void
  ) async throws {
    let router = Router(options: .autoGenerateHeadEndpoints)
    router.get("/metrics") { _, _ in
      Response(
        status: .ok, headers: [.contentType: "text/plain; version=0.0.4; charset=utf-8"],
        body: ResponseBody(byteBuffer: ByteBuffer(string: metrics())))
    }
    router.get("/healthz") { _, _ in Response.line(.ok, "running") }
    router.get("/readyz") { _, _ in obstacle().map { Response.line(.serviceUnavailable, $0) } ?? .line(.ok, "ready") }
    try await ServiceListener(setting: option, address: address, connectionsMax: Self.connectionsMax).run(
      router, server: .guarded(idleTimeout: .seconds(30), withoutHost: { .withoutHost }), onAttempt: onAttempt)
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
