// The options that all long-running services share (docs/services.md).

package import ArgumentParser
package import Client
import Platform
import Primitives
package import ServiceRuntime

package struct ServiceOptions: ParsableArguments {
  enum Format: String, WordArgument { case text, json }

  @Option(help: "Format of the log.") var logFormat: Format = .text
  @Option(
    help: ArgumentHelp("Serve /metrics and /readyz at this address, such as 127.0.0.1:7482.", valueName: "address"))
  package var metricsListen: String?
  @Flag(help: "Check the nodes, the clock, the key and its funds, and exit. Can run beside the service.")
  package var check: Bool = false
  @OptionGroup var clock: SimulatedClockOption

  package init() {}

  package func validate() throws {
    guard let metricsListen, SocketAddressText(metricsListen) == nil else { return }
    throw ValidationError(
      "--metrics-listen is \"\(metricsListen)\", but must be an address and a port, such as 127.0.0.1:7482.")
  }

  private var metricsAddress: SocketAddressText? { metricsListen.flatMap { SocketAddressText($0) } }

  /// With --check prints the findings, and otherwise serves until SIGTERM or SIGINT.
  package func run(
    json: Bool, check findings: () async -> ServiceCheck,
    serve: @escaping @Sendable (ServiceRuntime.Settings) async throws -> Void
  ) async throws {
    clock.apply()
    guard !check else {
      var found = await findings()
      if let metricsAddress { await found.checkListener("--metrics-listen", at: metricsAddress) }
      for line in json ? [JSONText.render(found.document)] : found.lines { Terminal.output.line(line) }
      if let failure = found.failure { throw failure }
      return
    }
    let settings = ServiceRuntime.Settings(
      logFormat: logFormat == .json ? .json : .text, metrics: metricsAddress)
    _ = try await StopSignals.unlessStopped { try await serve(settings) }
  }
}

package struct SimulatedClockOption: ParsableArguments {
  @Option(help: ArgumentHelp("Simulated clock offset in seconds, for tests.", visibility: .hidden))
  var clockAhead: Int32 = 0

  package init() {}

  package func apply() { Clock.seem(aheadBy: Int64(clockAhead) * Duration64.second) }
}

extension NodePool {
  /// The fallbacks share the first node's pinned key, and a remote one proves its receipts under it.
  package convenience init(_ name: String, _ first: NodeAPI, fallbacks: [NodeArgument], caFile: String?) throws {
    let others = try fallbacks.map { fallback in
      var api = NodeAPI(client: try fallback.api(caFile: caFile).client, pin: first.pin)
      api.provesReceipts = first.pin?.key != nil && fallback.endpoint.socketPath == nil
      return api
    }
    self.init(name, first, fallbacks: others)
  }
}
