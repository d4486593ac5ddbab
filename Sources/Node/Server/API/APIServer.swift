// The HTTP servers on the Unix socket and the read-only listener, and their limits. Routes.swift lists what they serve.

import APIModel
import Clearing
import Clearing
import Consensus
import Execution
import Glibc
import HTTPTypes
import Hummingbird
import HummingbirdCore
import Logging
import NIOCore
import NIOPosix
import Networking
import Node
import Platform
import Primitives
import Replica
import ServiceLifecycle

struct APIServer: Sendable {
  let host: ReplicaHost
  let info: NodeInfo
  let publisher: PricePublisher
  let metrics: NodeMetrics
  let past: PastTrades
  let history: HistoryService
  let disk: DiskSurvey
  let log: Logger
  let reporter: ReliabilityReporter = ReliabilityReporter()
  let catalog: InstrumentCatalog
  let explainer: ReceiptExplainer = ReceiptExplainer()
  let haltedProofs: HaltedProofs = HaltedProofs()
  let successions: SuccessionCache = SuccessionCache()
  let encoder: StreamEncoder
  let broadcaster: StreamBroadcaster
  let waitingListeners: WaitingListeners
  /// Nil without a trading listener.
  let remoteClients: RemoteClients?
  /// Set in the trading listener's copy, whose responses leave out what concerns only operators.
  var isPublic: Bool = false
  /// Set in a request's copy: the newest group key that its client knows.
  var knownKey: PublicKey?

  /// The `Server` field of responses.
  static let name: String = "novation"
  /// What a request's `timeout` may be.
  static let timeoutSeconds: ClosedRange<Int64> = 1...300
  /// Longest wait of a write that asks for finality, in nanoseconds. It outlasts a lock that ends in abandonment (SEAL-10).
  static let submitTimeout: Int64 = 30 * Duration64.second
  /// Longest wait of a linearizable read.
  static let readTimeout: Int64 = 5 * Duration64.second

  var underlyings: [UnderlyingTerms] { host.underlyings.all }

  var limits: NodeConfiguration.Limits {
    var limits: NodeConfiguration.Limits = info.configuration.limits
    if isPublic { limits.requestBody = min(limits.requestBody, Int64(TradingListener.bodyBytesMax)) }
    return limits
  }

  /// The whole interface, on the Unix socket. `serving` is told when it answers. Its connections live on
  /// `loop`, where `DirectService` serves the common requests with the help of `worker`.
  func service(on socket: APISocket, loop: any EventLoop, worker: any EventLoop, serving: ServingSignal) -> some Service
  {
    let gate: RequestGate = gate(share: 1)
    let mode = UInt32(info.configuration.api.socketMode, radix: 8) ?? 0o660
    let groupName = info.configuration.api.socketGroup
    // An unconfirmed node leaves every request to the router, which refuses it.
    let direct = host.isConfirmed ? DirectService(api: self, gate: gate, loop: loop, worker: worker) : nil
    return Application(
      router: Listener(.socket, api: self).router(gate: gate),
      server: connectionRules(direct: direct),
      configuration: ApplicationConfiguration(
        address: .unixDomainSocket(path: socket.bindPath), serverName: Self.name,
        availableConnectionsDelegate: connectionsMax(share: 1)),
      onServerRunning: { [acceptsPerPass] channel in
        try? await channel.setOption(.maxMessagesPerRead, value: acceptsPerPass).get()
        Self.restrict(socket.bindPath, mode: mode, group: groupName)
        guard socket.publish() else { return channel.close(promise: nil) }
        serving.note()
      },
      eventLoopGroupProvider: .shared(loop),
      logger: quiet)
  }

  /// The reads alone, on TCP; nil where the configuration asks for none. It gets a part of the limits, so that its clients
  /// cannot starve those of the socket.
  func listener(group: MultiThreadedEventLoopGroup, serving: ServingSignal) -> (any Service)? {
    guard let address = SocketAddressText(info.configuration.api.listen) else { return nil }
    return tcpListener(
      "read-only listener", setting: "api.listen", at: address, group: group, serving: serving,
      router: { Listener(.readOnly, api: self).router(gate: gate(share: 4)) })
  }

  /// A server with a quarter of `limits.connections`. `prepare` adds handlers to each connection.
  func tcpListener(
    _ name: String, setting: String, at address: SocketAddressText, group: any EventLoopGroup, serving: ServingSignal,
    router: @escaping @Sendable () -> Router<BasicRequestContext>,
    prepare: @escaping @Sendable (any Channel) throws -> Void = { _ in }
  ) -> any Service {
    TCPListener(setting: setting, address: address, loop: group.next(), serving: serving, waiting: waitingListeners) {
      numericHost, bound in
      Application(
        router: router(), server: connectionRules(direct: nil, prepare: prepare),
        configuration: ApplicationConfiguration(
          address: .hostname(numericHost, port: Int(address.port)), serverName: Self.name,
          availableConnectionsDelegate: connectionsMax(share: 4)),
        onServerRunning: { [log] channel in
          let port = channel.localAddress?.port.flatMap(UInt16.init(exactly:)) ?? address.port
          log.info("\(name)", metadata: ["address": "\(SocketAddressText(host: address.host, port: port))"])
          bound()
        },
        eventLoopGroupProvider: .shared(group),
        logger: quiet)
    }
  }

  private var quiet: Logger {
    var quiet = log
    quiet.logLevel = .warning
    return quiet
  }

  /// Permissions and group of the socket: who may trade through this node.
  private static func restrict(_ path: String, mode: UInt32, group: String) {
    if !group.isEmpty, let number = SystemAccounts.group(group) { _ = chown(path, uid_t.max, number) }
    chmod(path, mode)
  }

  private func gate(share: Int64) -> RequestGate {
    RequestGate(
      concurrentMax: max(1, limits.concurrentRequests / share), perSecond: max(1, limits.requestsPerSecond / share))
  }

  /// Whether as many validators are connected as it takes to order anything.
  func isInQuorum() async throws -> Bool { try await host.readSpeculative { [host] in host.isInQuorum($0) } }

  func ready() async throws -> Response {
    guard let obstacle = try await obstacleToReadiness() else { return APIResponse.text("{\"ready\":true}\n") }
    throw APIError(
      .serviceUnavailable, "notReady", isPublic ? "this node is not ready" : obstacle, hint: "See /v1/status.")
  }

  private func obstacleToReadiness() async throws -> String? {
    if let stall = DiskWatch.stall { return stall.warning }
    return try await host.readSpeculative { [host] replica in
      if let trouble = host.health.forkWarning ?? host.health.lostFiles.first { return trouble }
      if replica.isBehind { return JoiningWarnings.unconfirmed(replica) ?? "this node is catching up" }
      guard host.isInQuorum(replica) else { return "too few validators are connected" }
      let readiness: CommitteeReadiness = replica.readiness(at: Clock.monotonic)
      guard readiness.isInSync else { return "this node does not know the network's height yet" }
      // SHARE-6: a rolling restart must not go on to the next validator.
      if readiness.ownShare == .missing { return ShareReport.missingShare }
      return NodeWarnings.stall(replica, host)
    }
  }
}

/// `consistency`, `atLeast`, `proof` and `timeout` of a read.
struct ReadOptions {
  var consistency: ReadConsistency = .linearizable
  var atLeast: Height = 0
  var wantsProof = false
  /// How long a quorum may take to answer, in nanoseconds.
  var timeout = APIServer.readTimeout

  init(consistency: ReadConsistency) { self.consistency = consistency }

  init(_ request: Request) throws(APIError) {
    let query = request.uri.queryParameters
    if let text = query["consistency"] {
      guard let value = ReadConsistency(rawValue: String(text)) else {
        throw .malformed(
          "consistency \"\(text.prefix(40))\" is unknown",
          hint: "Use linearizable, causal, local or speculative.")
      }
      consistency = value
    }
    atLeast = try query.height("atLeast") ?? 0
    if let wanted = try query.timeout { timeout = min(timeout, wanted) }
    wantsProof = try query.flag("proof")
    guard !wantsProof || consistency != .speculative else {
      throw .malformed("a speculative read has no proof", hint: "Only final state is certified; omit proof.")
    }
  }
}

extension FlatDictionary<Substring, Substring> {
  /// Whether a parameter of the query says so; false where it is missing.
  func flag(_ name: Substring) throws(APIError) -> Bool {
    guard let text = self[name] else { return false }
    guard text == "true" || text == "false" || text == "1" || text == "0" else {
      throw .malformed("\(name) \"\(text.prefix(40))\" is not true or false", hint: "Use \(name)=true.")
    }
    return text == "true" || text == "1"
  }

  /// Nil where the parameter is missing.
  func height(_ name: Substring) throws(APIError) -> Height? {
    guard let text = self[name] else { return nil }
    guard let height = Height(text), height < ordinalLimit else {
      throw .malformed("\(name) \"\(text.prefix(40))\" is not a height", hint: "Use a whole number.")
    }
    return height
  }

  /// Nil where the parameter is missing.
  func account(_ name: Substring) throws(APIError) -> AccountID? {
    guard let text = self[name] else { return nil }
    return try AccountID(String(text), parameter: name)
  }

  /// How long the client wants to wait, in nanoseconds; nil where it does not say.
  var timeout: Int64? {
    get throws(APIError) {
      guard let text = self["timeout"] else { return nil }
      guard let seconds = Int64(text), APIServer.timeoutSeconds.contains(seconds) else {
        throw .malformed("timeout \"\(text.prefix(40))\" is out of range", hint: "Use 1 to 300 seconds.")
      }
      return seconds * Duration64.second
    }
  }
}

extension AccountID {
  init(_ text: String, parameter: Substring) throws(APIError) {
    do {
      try self.init(text: text)
    } catch {
      throw .malformed(
        "\(parameter) \"\(text.prefix(80))\" \(error)", hint: "Copy the account's address or public key.")
    }
  }
}

extension BasicRequestContext {
  /// The path's `id` parameter.
  func accountID() throws(APIError) -> AccountID { try AccountID(text("id"), parameter: "account") }

  func orderID() throws(APIError) -> OrderID {
    let text: String = text("id")
    guard let id = OrderID(text) else {
      throw .malformed("order \"\(text.prefix(40))\" is not a number", hint: "Use the order ID from a receipt.")
    }
    return id
  }

  /// A parameter of the path, percent-decoded (RFC 3986, section 2.1); what does not decode stays as it is.
  func text(_ name: String) -> String {
    let text = parameters.get(name) ?? ""
    guard text.utf8.contains(UInt8(ascii: "%")) else { return text }
    var bytes: [UInt8] = []
    var rest = Array(text.utf8)[...]
    while let byte = rest.popFirst() {
      guard byte == UInt8(ascii: "%") else {
        bytes.append(byte)
        continue
      }
      guard rest.count >= 2, let value = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16) else {
        return text
      }
      bytes.append(value)
      rest = rest.dropFirst(2)
    }
    return String(validating: bytes, as: UTF8.self) ?? text
  }
}
