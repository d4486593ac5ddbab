// How the API answers: JSON with sorted keys, and errors that say what is wrong and what to do.

import APIModel
import Clearing
import FoundationEssentials
import HTTPTypes
import Hummingbird
import Logging
import NIOConcurrencyHelpers
import NIOCore
import Node
import Platform
import Primitives

/// A refusal with its HTTP status.
struct APIError: Error {
  var status: HTTPResponse.Status
  var code: String
  var message: String
  var hint: String
  /// ANSWER-3: the transaction that no attempt has executed or will.
  var neverExecutes: Digest?

  init(_ status: HTTPResponse.Status, _ code: String, _ message: String, hint: String) {
    self.status = status
    self.code = code
    self.message = message
    self.hint = hint
  }

  static func malformed(_ message: String, hint: String) -> APIError {
    .init(.badRequest, "malformed", message, hint: hint)
  }

  static func notFound(
    _ what: String, hint: String = "Check the spelling; `novation query instrument` lists the instruments."
  ) -> APIError {
    .init(.notFound, "notFound", what, hint: hint)
  }

  static func noAccount(_ id: AccountID, in clearing: borrowing ClearingHouse) -> APIError {
    .notFound("there is no account \(id.hex)", hint: KeyAdvice(about: id, in: clearing).readingHint)
  }

  static func noOrder(_ id: OrderID) -> APIError {
    .notFound(
      "there is no open order \(id)",
      hint: "For an order in any state, use `novation order show \(id)` or /v1/orders/\(id)/history.")
  }

  static let stopping: APIError = APIError(
    .serviceUnavailable, "stopping", "the node is stopping", hint: "Use another node.")
  static let noQuorum = APIError(
    .serviceUnavailable, "noQuorum",
    "no quorum of validators answered, so this node cannot guarantee an up-to-date read",
    hint:
      "Read with consistency=local to accept a possibly stale state, and see `novation status` for the cause."
  )
  static let busy = APIError(
    .tooManyRequests, "slowDown", "this node has reached its limit of pending work",
    hint: "Retry in a moment; reusing the same client ID is safe.")
}

extension APIError {
  /// The codes whose hints otherwise suggest trying again.
  private static let passingCodes: Set<String> = ["noQuorum", "noLane", "unknown", "tooOld", "notReady", "slowDown"]

  /// END-1: once the chain has ended, no error suggests waiting. The code stays, since clients decide by it what became of
  /// a transaction.
  func explained(by health: HealthWatch) -> APIError {
    guard health.hasChainEnded, Self.passingCodes.contains(code) else { return self }
    var error = self
    error.message = "\(ChainEnd.prefix), because too many validators have lost their journals; \(ChainEnd.remedy)"
    error.hint = "Reads with consistency=local still show the last state."
    return error
  }

  init(_ failure: ReadFailure) {
    switch failure {
    case .noQuorum: self = .noQuorum
    case .overloaded: self = .busy
    }
  }

  /// What the client is told of an error that a route has thrown. An unexpected one is logged.
  init(_ error: any Error, path: String, log: Logger) {
    switch error {
    case let error as APIError: self = error
    case let failure as ReadFailure: self.init(failure)
    case is CancellationError: self = .stopping
    default:
      log.error("a request failed", metadata: ["path": "\(path.prefix(200))", "reason": "\(error)"])
      self.init(.internalServerError, "internal", "\(error)", hint: "See the node's log.")
    }
  }
}

/// A status and an encoded document, for the router or for `DirectService` to send.
struct JSONReply: Sendable {
  private static let encoder: JSONEncoder = {
    let encoder: JSONEncoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    return encoder
  }()

  let status: HTTPResponse.Status
  let json: Data

  init(_ value: some Encodable, status: HTTPResponse.Status = .ok) {
    var encoded: Data? = try? Self.encoder.encode(value)
    if let escaped = encoded?.withUnsafeBytes(JSONText.escapingControls) { encoded = Data(escaped.utf8) }
    self.status = encoded == nil ? .internalServerError : status
    json =
      encoded
      ?? Data("{\"error\":{\"code\":\"internal\",\"message\":\"the response cannot be encoded\",\"hint\":\"\"}}".utf8)
  }

  init(_ error: APIError) {
    var document = ErrorDocument(code: error.code, message: error.message, hint: error.hint)
    document.error.neverExecutes = error.neverExecutes?.hex
    self.init(document, status: error.status)
  }
}

enum APIResponse {
  static let contentType = "application/json; charset=utf-8"
  private static let headers: HTTPFields = [.contentType: contentType]

  static func json(_ value: some Encodable, status: HTTPResponse.Status = .ok) -> Response {
    response(JSONReply(value, status: status))
  }

  static func response(_ reply: JSONReply) -> Response {
    var buffer = ByteBufferAllocator().buffer(capacity: reply.json.count + 1)
    buffer.writeBytes(reply.json)
    buffer.writeInteger(UInt8(0x0a))
    return response(buffer, status: reply.status)
  }

  /// An encoded document with its line feed.
  static func response(_ document: ByteBuffer, status: HTTPResponse.Status = .ok) -> Response {
    Response(status: status, headers: headers, body: ResponseBody(byteBuffer: document))
  }

  static func text(_ text: String, _ status: HTTPResponse.Status = .ok, type: String = contentType) -> Response {
    Response(status: status, headers: [.contentType: type], body: ResponseBody(byteBuffer: ByteBuffer(string: text)))
  }

  static func error(_ error: APIError) -> Response {
    response(JSONReply(error))
  }
}

/// What every request passes: the gate, the wording of errors, and figures by route. It is one middleware because each
/// more costs every request.
struct FrontMiddleware: RouterMiddleware {
  typealias Context = BasicRequestContext
  /// Nil where another middleware has the limits.
  let gate: RequestGate?
  let metrics: NodeMetrics
  let health: HealthWatch
  let log: Logger

  func handle(
    _ request: Request, context: Context, next: (Request, Context) async throws -> Response
  ) async throws -> Response {
    let began = Clock.monotonic
    let response = gate?.enter(at: began) != false ? await answer(request, context, next) : APIResponse.error(.busy)
    // What no route takes is one route together.
    metrics.answered(
      context.endpointPath ?? "NotFound", status: Int(response.status.code), nanoseconds: Clock.monotonic - began)
    // RFC 9110, section 9.3.2: nothing follows the head, refusals included.
    return request.method == .head ? response.createHeadResponse() : EventSourceRetry.adapt(response, to: request)
  }

  /// Turns every error into the document of an error, so that no path answers with an empty body or a trace.
  private func answer(
    _ request: Request, _ context: Context, _ next: (Request, Context) async throws -> Response
  ) async -> Response {
    defer { gate?.leave() }
    do {
      try request.checkExpectation()
      return try await next(request, context)
    } catch let error as HTTPError {
      return APIResponse.error(translate(error, request))
    } catch {
      return APIResponse.error(APIError(error, path: request.uri.path, log: log).explained(by: health))
    }
  }

  private func translate(_ error: HTTPError, _ request: Request) -> APIError {
    switch error.status {
    case .notFound:
      APIError(
        .notFound, "notFound", "no such resource: \(request.method) \(request.uri.path.prefix(200))",
        hint: "The paths are described in docs/openapi.yaml.")
    case .contentTooLarge:
      APIError(.contentTooLarge, "tooLarge", "the request body is too large", hint: "Split the batch.")
    default: APIError(error.status, "malformed", error.body ?? "\(error.status)", hint: "See docs/openapi.yaml.")
    }
  }
}

/// Bounds how many requests are served at once and how many a second; what is above is refused, not queued.
final class RequestGate: Sendable {
  private let concurrentMax: Int
  private let perSecond: Int64
  private let state = NIOLockedValueBox(State())

  private struct State {
    var running = 0
    var tokens: Int64 = 0
    var refilledAt: Int64 = 0
  }

  init(concurrentMax: Int64, perSecond: Int64) {
    self.concurrentMax = Int(concurrentMax)
    self.perSecond = perSecond
  }

  /// Whether a request is served; it then has to `leave`.
  func enter(at now: Instant) -> Bool {
    state.withLockedValue { state in
      let elapsed = min(now - state.refilledAt, 1_000_000_000)
      let refill = elapsed / 1000 * perSecond / 1_000_000
      if refill > 0 {
        state.tokens = min(perSecond, state.tokens + refill)
        state.refilledAt = now
      }
      guard state.tokens > 0, state.running < concurrentMax else { return false }
      state.tokens -= 1
      state.running += 1
      return true
    }
  }

  func leave() { state.withLockedValue { $0.running -= 1 } }

  /// Leaves without counting towards the rate, for a request that will enter again.
  func withdraw() {
    state.withLockedValue { state in
      state.running -= 1
      state.tokens = min(perSecond, state.tokens + 1)
    }
  }
}
