// Serves the feeder's `/metrics`.

import HTTPTypes
import Hummingbird
import HummingbirdCore
import Logging
import NIOCore
import Platform

enum MetricsListener {
  private static let connectionsMax: Int = 64

  /// Runs until the task is cancelled. Throws if the address cannot be bound.
  static func run(
    at address: SocketAddressText, log: Logger, onListening: @escaping @Sendable () -> Void,
    text: @escaping @Sendable () -> String
  ) async throws {
    let router: Router<BasicRequestContext> = Router(options: .autoGenerateHeadEndpoints)
    router.get("/metrics") { _, _ in
      Response(
        status: .ok, headers: [.contentType: "text/plain; version=0.0.4; charset=utf-8"],
        body: ResponseBody(byteBuffer: ByteBuffer(string: text())))
    }
    var quiet: Logger = log
    quiet.logLevel = .critical
    do {
      try await Application(
        router: router, server: .http1(configuration: HTTP1Channel.Configuration(idleTimeout: .seconds(30))),
        configuration: ApplicationConfiguration(
          address: .hostname(address.host, port: Int(address.port)), serverName: "novation",
          availableConnectionsDelegate: MaximumAvailableConnections(connectionsMax)),
        onServerRunning: { _ in onListening() }, logger: quiet
      ).run()
    } catch let error as IOError {
      throw CommandFailure(.failed, "metrics.listen: cannot listen on \(address): \(error)")
    }
  }
}
