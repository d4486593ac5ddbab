// Serves submissions and simple reads with callbacks on the replica's loop. The decisions are `APIServer`'s; a
// submission that leaves the common case is finished by the same asynchronous code that the router calls.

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

/// Shared by the connections of the socket, and confined to the replica's loop as they are.
final class DirectService: @unchecked Sendable {
  private let api: APIServer
  private let host: ReplicaHost
  private let gate: RequestGate
  private let verifier: SubmissionVerifier
  private var documents: DocumentWriter
  private var framer: ResponseFramer = ResponseFramer()
  let bodyMax: Int

  /// - Parameter worker: where large batches of transactions are verified.
  init(api: APIServer, gate: RequestGate, worker: any EventLoop) {
    self.api = api
    self.gate = gate
    host = api.host
    verifier = SubmissionVerifier(host: api.host, chain: api.info.chain, worker: worker)
    documents = DocumentWriter(underlyings: api.underlyings)
    bodyMax = Int(api.limits.requestBody)
  }

  // MARK: Admission

  /// Nil if the node is at its limits.
  func admit(_ route: DirectRoute, from handler: DirectHandler) -> DirectExchange? {
    let now: Instant = Clock.monotonic
    return gate.enter(at: now) ? DirectExchange(route: route, began: now, handler: handler) : nil
  }

  /// Undoes the admission of a request that goes to the router after all.
  func withdraw(_ exchange: DirectExchange) {
    exchange.handler = nil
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
    if consistency == .speculative || consistency == .local && host.isStateFinal {
      readNow(resource, consistency, for: exchange)
    } else if consistency == .local {
      host.whenFinal { [self] in readNow(resource, consistency, for: exchange) }
    } else {
      host.whenLinearizable(timeout: timeout) { [self] failure in
        if let failure { return respond(to: exchange, APIError(failure)) }
        readNow(resource, consistency, for: exchange)
      }
    }
  }

  private func readNow(_ resource: DirectRoute.Resource, _ consistency: ReadConsistency, for exchange: DirectExchange) {
    guard exchange.handler != nil else { return }
    switch resource {
    case .account(let id):
      guard let view = host.withReplica({ $0.account(id, withLimits: true) }) else {
        return respond(to: exchange, .noAccount(id.hex))
      }
      respond(to: exchange, about: view.orders, consistency) { [self] in documents.write(view, at: $0, totals: $1) }
    case .order(let id):
      guard let view = host.withReplica({ $0.clearing.order(id) }) else { return respond(to: exchange, .noOrder(id)) }
      respond(to: exchange, about: [view], consistency) { [self] in documents.write(view, at: $0, totals: $1) }
    }
  }

  private func respond(
    to exchange: DirectExchange, about orders: [OrderView], _ consistency: ReadConsistency,
    write: @escaping (StatePoint, [OrderID: Quantity]) -> Void
  ) {
    let point = host.withReplica { $0.point(consistency) }
    let fills = host.withReplica { TotalFills(of: orders, at: point.height, in: &$0, history: api.history) }
    fills.whenKnown { [self] totals in
      documents.underlyings = api.underlyings
      write(point, totals)
      respondWithDocument(to: exchange, .ok)
    }
  }

  // MARK: Submissions

  func submit(_ bytes: [UInt8], timeout: Int64, for exchange: DirectExchange) {
    exchange.transaction = bytes
    exchange.isVerifying = true
    let arrival: Instant = Clock.monotonic
    verifier.verify(bytes) { [self] input in
      exchange.isVerifying = false
      if exchange.handler == nil { release(exchange) }
      guard api.isAdmissible(input, bytes) else {
        return finish(exchange) { try await $0.submit(bytes, input, wait: .final, timeout: timeout) }
      }
      host.submit(bytes, input, timeout: timeout, arrivedAt: arrival) { [self] in conclude(exchange, input, $0) }
    }
  }

  private func conclude(_ exchange: DirectExchange, _ input: TransactionInput, _ outcome: SubmitOutcome) {
    guard exchange.handler != nil else { return }
    if case .refused(let refusal) = outcome { return respond(to: exchange, APIError(refusal)) }
    guard case .final(let receipt) = outcome, !receipt.mayBeRepetition,
      !api.explainer.hasFigures(for: receipt.outcome, of: input.transaction),
      let sides = api.explainer.sidesInMemory(of: receipt, host)
    else { return finish(exchange) { try await $0.conclude(outcome, of: input, wait: .final) } }
    documents.underlyings = api.underlyings
    documents.write(receipt, of: input.transaction, restingSides: sides)
    respondWithDocument(to: exchange, receipt.outcome.status == .executed ? .ok : .unprocessableContent)
  }

  private func finish(
    _ exchange: DirectExchange, with route: @escaping @Sendable (APIServer) async throws -> JSONReply
  ) {
    guard exchange.handler != nil else { return }
    let promise: EventLoopPromise<JSONReply> = host.loop.makePromise()
    exchange.task = Task { [api, path = exchange.route.path] in
      do {
        promise.succeed(try await route(api))
      } catch {
        promise.succeed(JSONReply(APIError(error, path: path, log: api.log)))
      }
    }
    promise.futureResult.assumeIsolated().whenSuccess { [self] reply in respond(to: exchange, reply) }
  }

  // MARK: Responses

  private func respond(to exchange: DirectExchange, _ error: APIError) { respond(to: exchange, JSONReply(error)) }

  private func respond(to exchange: DirectExchange, _ reply: JSONReply) {
    send(reply.json.withUnsafeBytes { framer.frame(reply.status, json: $0) }, reply.status, to: exchange)
  }

  private func respondWithDocument(to exchange: DirectExchange, _ status: HTTPResponse.Status) {
    send(documents.withBytes { framer.frame(status, json: $0) }, status, to: exchange)
  }

  private func send(_ response: ByteBuffer, _ status: HTTPResponse.Status, to exchange: DirectExchange) {
    guard let handler = exchange.handler.take() else { return }
    if !exchange.isVerifying { release(exchange) }
    api.metrics.answered(exchange.route.path, status: status.code, nanoseconds: Clock.monotonic - exchange.began)
    handler.respond(response)
  }

  private func release(_ exchange: DirectExchange) {
    if exchange.holdsSlot { gate.leave() }
    exchange.holdsSlot = false
  }
}
