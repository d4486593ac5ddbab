// REKEY-6: keeps the trusted key of an idle client up to date.

import Client
import Primitives

/// Until a client has seen a hand-over, the outgoing validators could mislead it. So it asks its node twice a minute, whether
/// or not it has anything to verify, until the last copy of the client is released.
final class SuccessionWatch: Sendable {
  private static let interval: Duration = .seconds(30)
  private static let timeout: Duration = .seconds(5)

  private let task: Task<Void, Never>

  init(api: NodeAPI, chain: Digest) {
    task = Task.detached {
      while (try? await Task.sleep(for: Self.interval)) != nil {
        // A failure needs no report: the next proof meets the same cause, and its caller hears of it.
        guard let key = try? await api.trustedPin(timeout: Self.timeout)?.key else { continue }
        _ = try? await api.learnSuccessions(of: key, chain: chain, timeout: Self.timeout)
      }
    }
  }

  deinit { task.cancel() }
}
