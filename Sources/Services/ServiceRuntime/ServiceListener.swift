// One of a service's HTTP servers. The service runs without it for as long as its address cannot be bound.

package import HummingbirdCore
package import Hummingbird
import Logging
package import Networking
package import Platform

package struct ServiceListener: Sendable {
  private let setting: String
  private let address: SocketAddressText
  private let connectionsMax: Int

  /// `setting`: the option or key that gave the address.
  package init(setting: String, address: SocketAddressText, connectionsMax: Int) {
    self.setting = setting
    self.address = address
    self.connectionsMax = connectionsMax
  }

  /// Runs until the task is cancelled. `onAttempt` gets the fault of each attempt to bind that fails, and then the port.
  /// Throws only if the first attempt meets a fault that `endsStart`.
  package func run(
    _ router: Router<BasicRequestContext>, server: HTTPServerBuilder,
    onAttempt: @escaping @Sendable (Result<UInt16, ListenFault>) -> Void
  ) async throws {
    try await PatientListener(setting: setting, address: address).run {
      onAttempt(.failure($0))
    } serve: { host, bound in
      try await Application(
        router: router, server: server,
        configuration: ApplicationConfiguration(
          address: .hostname(host, port: Int(address.port)), serverName: "novation",
          availableConnectionsDelegate: MaximumAvailableConnections(connectionsMax)),
        onServerRunning: { channel in
          bound()
          onAttempt(.success(UInt16(clamping: channel.localAddress?.port ?? 0)))
        },
        logger: Logger(label: setting) { _ in SwiftLogNoOpLogHandler() }
      ).run()
    }
  }
}

extension ServiceHealth {
  /// The outcome of an attempt to bind the address in `setting`.
  package func note(listener setting: String, _ attempt: Result<UInt16, ListenFault>) {
    guard case .failure(let fault) = attempt else { return clear(setting) }
    report(setting, .duty, fault.reason, detail: fault.remedy)
  }
}
