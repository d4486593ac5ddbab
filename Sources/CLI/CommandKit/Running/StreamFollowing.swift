// Follows an event stream across interruptions, for commands that watch one.

package import Client
package import Platform

extension EventSubscription {
  /// Passes on events until `take` returns false. `trouble` hears of each failure that is retried, and nil when the stream
  /// is open again. A node that is unreachable at first is an error unless `isPatient`.
  package mutating func follow(
    _ client: HTTPClient, isPatient: Bool = false, trouble: (CommandFailure?) -> Void, take: (ServerSentEvent) -> Bool
  ) async throws {
    var isPatient: Bool = isPatient
    while !Task.isCancelled {
      let failure: CommandFailure
      var isTemporary: Bool = true
      var pause = 1
      do throws(ClientError) {
        let outcome: Outcome = try await read(
          from: client,
          opened: {
            trouble(nil)
            isPatient = true
          }, take: take)
        switch outcome {
        case .finished: return
        case .interrupted:
          try? await Task.sleep(for: .milliseconds(200))
          continue
        case .refused(let reply):
          let refusal: (code: String, failure: CommandFailure) = NodeAPI.refusal(reply)
          failure = CommandFailure(
            refusal.failure.code, "the node refused the stream: \(refusal.failure.message)", hint: refusal.failure.hint)
          // A node that has just restarted may be full, or behind the last event.
          isTemporary = reply.status == 429 || reply.status >= 500
          pause = max(pause, reply.retryAfter ?? 0)
          if refusal.code == "indexing" { isPatient = true }
        }
      } catch {
        failure = NodeAPI.failure(error)
      }
      guard isTemporary, isPatient else { throw failure }
      trouble(failure)
      try await Task.sleep(for: .seconds(pause))
    }
  }
}
