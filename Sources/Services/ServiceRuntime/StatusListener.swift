// Serves a service's `/metrics`, `/readyz` and `/healthz`.

import HTTPServing
public import HTTPTypes
import Hummingbird
public import HummingbirdCore
import Logging
import NIOCore
import Networking
import Platform

struct StatusListener: Sendable {
  private static let connectionsMax: Int = 64

  /// Nil while the service is ready.
  let obstacle: @Sendable () -> String?
  let metrics: @Sendable () -> String

  /// Runs until the task is cancelled. Throws if the address cannot be bound.
  func run(at address: SocketAddressText, option: String, onListening: @escaping @Sendable () -> Void) async throws {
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
        onServerRunning: { _ in onListening() }, logger: Logger(label: "status") { _ in SwiftLogNoOpLogHandler() }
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
