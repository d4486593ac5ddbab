// Remembers the custodian's key for a minute, so that `Trader.sign` can encrypt a destination without a request.

import Client
import Platform
import Primitives
import Synchronization

final class CustodianMemory: Sendable {
  private let latest: Mutex<(key: PublicKey, until: ContinuousClock.Instant)?> = Mutex(nil)

  /// Nil unless it was read in the last minute.
  var key: PublicKey? { latest.withLock { $0.flatMap { $0.until > .now ? $0.key : nil } } }

  func read(from api: NodeAPI, timeout: Duration) async throws(NovationError) {
    do throws(CommandFailure) {
      let key = try await api.custodian(timeout: timeout)
      latest.withLock { $0 = (key, .now + .nanoseconds(NodeAPI.custodianAgeMax)) }
    } catch {
      throw error.code == .unreachable ? .unreachable(error.message) : .badResponse(error.message)
    }
  }
}
