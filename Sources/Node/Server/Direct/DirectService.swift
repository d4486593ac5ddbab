// Serves submissions and simple reads with callbacks on the socket's loop. The decisions are `APIServer`'s; a
// submission that leaves the common case is finished by the same asynchronous code that the router calls.
//
// Hummingbird's tasks and two thread hops cost more than these requests do. If the router and `JSONEncoder` serve them,
// `novation bench` gives 42 % fewer single orders and 86 % fewer reads for each core (medians of three alternating rounds).

import APIModel
import Clearing
import Execution
import FoundationEssentials
import HTTPTypes
import Hummingbird
import NIOCore
import Node
import Platform
import Primitives
import Replica
import Storage

/// Shared by the connections of the socket, and confined to its loop as they are.
final class DirectService: @unchecked Sendable {
  private let api: APIServer
  private let host: ReplicaHost
  private let loop: any EventLoop
  private let desk: ReplicaDesk
  private let gate: RequestGate
  private let verifier: SubmissionVerifier
  private var documents: DocumentWriter
  private var framer: ResponseFramer = ResponseFramer()
  let bodyMax: Int

  /// `loop` carries the connections, and `worker` verifies large batches of transactions.
  init(api: APIServer, gate: RequestGate, loop: any EventLoop, worker: any EventLoop) {
    self.api = api
    self.gate = gate
    self.loop = loop
    host = api.host
    desk = ReplicaDesk(host: api.host, history: api.history, socketLoop: loop)
    verifier = SubmissionVerifier(host: api.host, chain: api.info.chain, loop: loop, worker: worker)
    documents = DocumentWriter(underlyings: api.underlyings)
    bodyMax = Int(api.limits.requestBody)
  }

  // MARK: Admission

  /// Nil if the node is at its limits.
  func admit(_ route: DirectRoute, from handler: DirectHandler) -> DirectExchange? {
    let now: Instant = Clock.monotonic
    return gate.enter(at: now) ? DirectExchange(route: route, began: now, handler: handler, gate: gate) : nil
  }

  /// Undoes the admission of a request that goes to the router after all.
  func withdraw(_ exchange: DirectExchange) {
    _ = exchange.takeHandler()
    gate.withdraw()
  }

  /// Ends the wait because the connection closes, with the answer that a cancelled route gives.
  func interrupt(_ exchange: DirectExchange) {
    exchange.task?.cancel()
    respond(to: exchange, exchange.transaction.map { .unknown(TransactionCheck.hash(of: $0)) } ?? .stopping)
  }

  // MARK: Reads

  func read(
    _ resource: DirectRoute.Resource, _ consistency: ReadConsistency, timeout: Int64, for exchange: DirectExchange
  ) {
    desk.read(resource, consistency, timeout: timeout, for: exchange) { [self] in respond(to: exchange, $0) }
  }

  private func respond(to exchange: DirectExchange, _ finding: ReplicaDesk.Finding) {
    documents.underlyings = api.underlyings
    switch finding {
    case .account(let view, let point, let totals): documents.write(view, at: point, totals: totals)
    case .order(let view, let point, let totals): documents.write(view, at: point, totals: totals)
    case .failure(let error): return respond(to: exchange, error)
    }
    respondWithDocument(to: exchange, .ok)
  }

  // MARK: Submissions

  func submit(_ bytes: [UInt8], timeout: Int64, for exchange: DirectExchange) {
    exchange.transaction = bytes
    // The transaction goes ahead even if its client leaves.
    exchange.hold()
    let arrival: Instant = Clock.monotonic
    verifier.verify(bytes) { [self] input in
      guard api.isAdmissible(input, bytes) else {
        exchange.release()
        return finish(exchange) { try await $0.submit(bytes, input, wait: .final, timeout: timeout) }
      }
      let submission = DirectSubmission(bytes, input, timeout: timeout, arrivedAt: arrival, for: exchange)
      desk.submit(submission) { [self] in conclude($0, $1, stops: $2) }
    }
  }

  private func conclude(_ submission: DirectSubmission, _ outcome: SubmitOutcome, stops: [StopWarningDocument]) {
    let exchange = submission.exchange
    guard exchange.isAwaited else { return }
    if case .refused(let refusal) = outcome { return respond(to: exchange, APIError(refusal)) }
    guard case .final(let receipt) = outcome, !receipt.mayBeRepetition, stops.isEmpty,
      !api.explainer.hasFigures(for: receipt.outcome, of: submission.input.transaction),
      let sides = api.explainer.sidesInMemory(of: receipt, host)
    else {
      return finish(exchange) { try await $0.conclude(outcome, of: submission.input, wait: .final, stops: stops) }
    }
    documents.underlyings = api.underlyings
    documents.write(receipt, of: submission.input.transaction, restingSides: sides)
    respondWithDocument(to: exchange, receipt.outcome.status == .executed ? .ok : .unprocessableContent)
  }

  private func finish(
    _ exchange: DirectExchange, with route: @escaping @Sendable (APIServer) async throws -> JSONReply
  ) {
    guard exchange.isAwaited else { return }
    let promise: EventLoopPromise<JSONReply> = loop.makePromise()
    exchange.task = Task { [api, path = exchange.route.path] in
      do {
        promise.succeed(try await route(api))
      } catch {
        promise.succeed(JSONReply(APIError(error, path: path, log: api.log).explained(by: api.host.health)))
      }
    }
    promise.futureResult.assumeIsolated().whenSuccess { [self] reply in respond(to: exchange, reply) }
  }

  // MARK: Responses

  private func respond(to exchange: DirectExchange, _ error: APIError) {
    respond(to: exchange, JSONReply(error.explained(by: api.host.health)))
  }

  private func respond(to exchange: DirectExchange, _ reply: JSONReply) {
    send(reply.json.withUnsafeBytes { framer.frame(reply.status, json: $0) }, reply.status, to: exchange)
  }

  private func respondWithDocument(to exchange: DirectExchange, _ status: HTTPResponse.Status) {
    send(documents.withBytes { framer.frame(status, json: $0) }, status, to: exchange)
  }

  private func send(_ response: ByteBuffer, _ status: HTTPResponse.Status, to exchange: DirectExchange) {
    guard let handler = exchange.takeHandler() else { return }
    exchange.release()
    api.metrics.answered(exchange.route.path, status: status.code, nanoseconds: Clock.monotonic - exchange.began)
    handler.respond(response)
  }
}
