// What every request to the trading listener passes: the allow-list, and its client's limits.

import HTTPServing
import HTTPTypes
import Hummingbird
import Logging
import NIOCore
import Networking
import Node
import Platform
import Primitives

/// A class, so that `self` takes one register: Swift 6.3 miscompiles the async calls below when their arguments outgrow a certain size.
final class TradingMiddleware: RouterMiddleware {
  typealias Context = BasicRequestContext
  typealias Next = (Request, Context) async throws -> Response

  /// The origin of the request that the current task serves.
  @TaskLocal static var client: IPAddress = .unspecified

  /// Each of these in a response counts as another request. Encoding them takes about 0.3 ms.
  private static let responseBytesPerRequest: Int = 4 << 10
  /// Slows a client that ignores refusals, because a connection has one request at a time.
  private static let refusalDelay: Duration = .milliseconds(20)
  private static let forwardedFor: HTTPField.Name? = HTTPField.Name("X-Forwarded-For")

  private let clients: RemoteClients
  private let health: HealthWatch
  private let log: Logger

  init(clients: RemoteClients, health: HealthWatch, log: Logger) {
    self.clients = clients
    self.health = health
    self.log = log
  }

  func handle(_ request: Request, context: Context, next: Next) async throws -> Response {
    let peer: IPAddress = HTTPConnection.current?.peer ?? .unspecified
    let fields: [String] = Self.forwardedFor.map { request.headers[values: $0] } ?? []
    let client: IPAddress = clients.proxies.origin(peer: peer, forwardedFor: fields)
    do {
      return try await serve(request, context, for: client, next)
    } catch let refusal as ClientLimiter.Refusal {
      // A proxy's connections are shared by all its clients, and must not be held up.
      if !clients.proxies.contains(peer) { try await Task.sleep(for: Self.refusalDelay) }
      return Self.response(APIError(refusal), retryAfter: refusal.wait)
    } catch let error as HTTPError {
      throw error
    } catch {
      return Self.response(APIError(error, path: request.uri.path, log: log).explained(by: health), retryAfter: 0)
    }
  }

  private func serve(_ request: Request, _ context: Context, for client: IPAddress, _ next: Next) async throws
    -> Response
  {
    let cost = context.endpointPath.flatMap { Route.costs[$0] }
    // Transactions have limits of their own, so that a client that has read too much can still cancel its orders.
    try clients.admit(cost == .transaction ? .transactions : .requests, for: client)
    guard cost != nil || context.endpointPath == nil else { throw APIError.operatorOnly("this route") }
    let pending: RemoteClients.Permit = try clients.acquire(
      cost == .transaction ? .pendingTransactions : .pendingReads, for: client)
    defer { withExtendedLifetime(pending) {} }
    switch cost {
    case .transaction: return try await Self.$client.withValue(client) { try await next(request, context) }
    case .read, nil: return try await read(request, context, for: client, next)
    case .scan: return try await scan(request, context, for: client, next)
    case .stream: return try await stream(request, context, for: client, next)
    }
  }

  private func read(_ request: Request, _ context: Context, for client: IPAddress, _ next: Next) async throws
    -> Response
  {
    let allowance: ClientAllowance = ClientAllowance(clients, client: client, mayRefuse: true)
    let response: Response = try await ReadBudget.$current.withValue(allowance) { try await next(request, context) }
    clients.charge(
      .requests, units: Int64((response.body.contentLength ?? 0) / Self.responseBytesPerRequest), to: client)
    return response
  }

  private func scan(_ request: Request, _ context: Context, for client: IPAddress, _ next: Next) async throws
    -> Response
  {
    try clients.admit(.scanTime, units: 0, for: client)
    let permit: RemoteClients.Permit = try clients.acquire(.scans, for: client)
    let began: Instant = Clock.monotonic
    defer { withExtendedLifetime(permit) { clients.charge(.scanTime, units: Clock.monotonic - began, to: client) } }
    return try await read(request, context, for: client, next)
  }

  private func stream(_ request: Request, _ context: Context, for client: IPAddress, _ next: Next) async throws
    -> Response
  {
    let permit: RemoteClients.Permit = try clients.acquire(.streams, for: client)
    let opened: Response = try await read(request, context, for: client, next)
    guard opened.status == .ok else { return opened }
    let events: ResponseBody = opened.body
    let allowance: ClientAllowance = ClientAllowance(clients, client: client, mayRefuse: false)
    return Response(
      status: .ok, headers: opened.headers,
      body: ResponseBody { writer in
        defer { withExtendedLifetime(permit) {} }
        let output: any ResponseBodyWriter = writer
        try await ReadBudget.$current.withValue(allowance) { try await events.write(output) }
      })
  }

  private static func response(_ error: APIError, retryAfter nanoseconds: Int64) -> Response {
    // The log has the cause, which may name the node's files.
    guard error.status != .internalServerError else {
      return APIResponse.error(APIError(error.status, error.code, "the request failed", hint: "Use another node."))
    }
    var response: Response = APIResponse.error(error)
    if error.status == .tooManyRequests { response.headers[.retryAfter] = String(APIError.seconds(nanoseconds)) }
    return response
  }
}

extension APIError {
  static func operatorOnly(_ what: String) -> APIError {
    APIError(
      .forbidden, "operatorOnly", "\(what) is for operators, and is not available on the trading listener",
      hint: "Use the Unix socket on the node's machine.")
  }

  init(_ refusal: ClientLimiter.Refusal) {
    self.init(
      .tooManyRequests, refusal.limit == "\(Slot.streams)" ? "tooManyStreams" : "slowDown",
      "\(refusal.isOwn ? "this client" : "this node") has reached its limit (\(refusal.limit))",
      hint: "The request was not processed. Retry in \(Self.seconds(refusal.wait)) s.")
  }

  /// Rounded up, and at least one.
  fileprivate static func seconds(_ nanoseconds: Int64) -> Int64 { max(0, nanoseconds - 1) / Duration64.second + 1 }
}
