// A write-once string shared between threads.

import NIOConcurrencyHelpers

/// A text that one thread sets and another reads.
final class LockedText: Sendable {
  private let box = NIOLockedValueBox<String?>(nil)
  var text: String? { box.withLockedValue { $0 } }
  func set(_ text: String) { box.withLockedValue { $0 = $0 ?? text } }
}
