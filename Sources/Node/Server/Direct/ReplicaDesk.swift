// The direct path's way to the replica and back. Only the submission itself, and the look at the state, run on the
// replica's loop. Parsing, signatures, documents and socket calls stay on the socket's loop, which may be another one.

import APIModel
import Clearing
import Execution
import NIOCore
import Networking
import Node
import Primitives
import Replica

/// Its methods are called on the socket's loop, and their completions run there.
final class ReplicaDesk: Sendable {
  /// What a read has found.
  enum Finding: Sendable {
    case account(AccountView, StatePoint, totals: [OrderID: Quantity])
    case order(OrderView, StatePoint, totals: [OrderID: Quantity])
    case failure(APIError)
  }

  typealias Conclusion = @Sendable (DirectSubmission, SubmitOutcome, [StopWarningDocument]) -> Void

  private let host: ReplicaHost
  private let history: HistoryService
  private let toReplica: Handoff
  private let toSocket: Handoff

  init(host: ReplicaHost, history: HistoryService, socketLoop: any EventLoop) {
    self.host = host
    self.history = history
    toReplica = Handoff(from: socketLoop, to: host.loop)
    toSocket = Handoff(from: host.loop, to: socketLoop)
    host.loop.execute { [toSocket] in host.afterAnswers = { toSocket.flush() } }
  }

  /// Takes over a hold on the exchange, and releases it when the replica's host has the transaction.
  func submit(_ submission: DirectSubmission, then conclude: @escaping Conclusion) {
    // Here and for the outcome, a direct call saves the closure that a handoff needs.
    if toReplica.isDirect { return hand(submission, then: conclude) }
    toReplica.post { [self] in hand(submission, then: conclude) }
  }

  /// `respond` is not called if the client has left.
  func read(
    _ resource: DirectRoute.Resource, _ consistency: ReadConsistency, timeout: Int64, for exchange: DirectExchange,
    then respond: @escaping @Sendable (Finding) -> Void
  ) {
    // Each step of waiting allocates a closure, which together take longer than finding an account.
    if toReplica.isDirect, consistency == .speculative || consistency == .local && host.isStateFinal {
      return find(resource, consistency, then: respond)
    }
    exchange.hold()
    toReplica.post { [self] in
      exchange.release()
      whenReadable(consistency, timeout: timeout) { [self] failure in
        guard exchange.isAwaited else { return }
        let answer: (Finding) -> Void = { [self] finding in toSocket.post { respond(finding) } }
        if let failure { answer(.failure(APIError(failure))) } else { find(resource, consistency, then: answer) }
      }
    }
  }

  // MARK: On the replica's loop

  private func hand(_ submission: DirectSubmission, then conclude: @escaping Conclusion) {
    submission.exchange.release()
    host.submit(submission.bytes, submission.input, timeout: submission.timeout, arrivedAt: submission.arrivedAt) {
      [self] outcome in
      let stops = StopWarnings.find(after: outcome, of: submission.input, host)
      if toSocket.isDirect { return conclude(submission, outcome, stops) }
      toSocket.post { conclude(submission, outcome, stops) }
    }
  }

  private func whenReadable(_ consistency: ReadConsistency, timeout: Int64, then read: @escaping (ReadFailure?) -> Void)
  {
    switch consistency {
    case .speculative: read(nil)
    case .local: host.whenFinal { read(nil) }
    default: host.whenLinearizable(timeout: timeout, then: read)
    }
  }

  private func find(
    _ resource: DirectRoute.Resource, _ consistency: ReadConsistency, then answer: @escaping (Finding) -> Void
  ) {
    switch resource {
    case .account(let id):
      guard let view = host.withReplica({ $0.account(id, withLimits: true) }) else {
        return answer(.failure(host.withReplica { .noAccount(id, in: $0.clearing) }))
      }
      let (point, fills) = findFills(of: view.orders, consistency)
      if let totals = fills.known { return answer(.account(view, point, totals: totals)) }
      fills.whenKnown { answer(.account(view, point, totals: $0)) }
    case .order(let id):
      guard let view = host.withReplica({ $0.clearing.order(id) }) else { return answer(.failure(.noOrder(id))) }
      let (point, fills) = findFills(of: [view], consistency)
      fills.whenKnown { answer(.order(view, point, totals: $0)) }
    }
  }

  private func findFills(of orders: [OrderView], _ consistency: ReadConsistency) -> (StatePoint, TotalFills) {
    host.withReplica { replica in
      let point = replica.point(consistency)
      return (point, TotalFills(of: orders, at: point.height, in: &replica, history: history))
    }
  }
}
