// The latest valuation of each expiry of an underlying. Only the stream has a whole chain's Greeks in one answer.

import APIModel
import Client
import CommandKit
import Platform
import Synchronization

final class ValuationFeed: Sendable {
  private static let patience: Duration = .seconds(5)
  private static let pollInterval: Duration = .milliseconds(5)

  private let state: Mutex<(expiries: [String: ExpiryGreeksDocument], failure: CommandFailure?)> = Mutex(([:], nil))

  /// Runs until its task is cancelled, or the node refuses. `isPatient`: whether to wait for a node that is down at first.
  func follow(_ underlying: String, from client: HTTPClient, isPatient: Bool) async {
    let path = RequestPath("stream").with("topics", "greeks").with("underlying", underlying)
    var subscription = EventSubscription(target: path.description)
    do {
      try await subscription.follow(client, isPatient: isPatient, trouble: note) { event in
        if let valuation = event.document(ExpiryGreeksDocument.self) {
          state.withLock { $0.expiries[valuation.expiry] = valuation }
        }
        return true
      }
    } catch {
      note(error as? CommandFailure)
    }
  }

  /// By expiry, once the stream has brought the `awaited` ones. One that has been settled meanwhile never comes, and is left out.
  func valuations(awaiting awaited: Set<String>) async throws -> [String: ExpiryGreeksDocument] {
    let deadline = ContinuousClock.now + Self.patience
    while true {
      let (expiries, failure) = state.withLock { $0 }
      if awaited.isSubset(of: expiries.keys), failure == nil || awaited.isEmpty { return expiries }
      if let failure { throw failure }
      guard ContinuousClock.now < deadline else {
        guard expiries.isEmpty else { return expiries }
        throw CommandFailure(
          .unreachable, "the node's stream has sent no Greeks", hint: "check that no proxy holds event streams back")
      }
      try await Task.sleep(for: Self.pollInterval)
    }
  }

  private func note(_ failure: CommandFailure?) { state.withLock { $0.failure = failure } }
}
