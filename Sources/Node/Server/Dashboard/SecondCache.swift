// Parts of pages that are made at most once a second, for all who look.

import Platform
import Primitives
import Synchronization

final class SecondCache<Value: Sendable>: Sendable {
  private let kept: Mutex<[String: (at: Instant, value: Value)]> = Mutex([:])

  /// The value that has this name, if it is from the last second, and otherwise a new one.
  func value(named name: String = "", _ make: () async throws -> Value) async throws -> Value {
    let now = Clock.monotonic
    if let kept = kept.withLock({ $0[name] }), now - kept.at < Duration64.second { return kept.value }
    let value = try await make()
    kept.withLock { kept in
      let expired = kept.compactMap { now - $0.value.at < Duration64.second ? nil : $0.key }
      for other in expired { kept[other] = nil }
      kept[name] = (now, value)
    }
    return value
  }
}
