import History
import Ledger
import Primitives
import Synchronization
import Testing

final class PlainStore: HistoryStore {
  private let stored = Mutex<[[UInt8]: [UInt8]]>([:])

  func value(for key: [UInt8]) -> [UInt8]? { stored.withLock { $0[key] } }

  func scan(from start: [UInt8], _ body: ([UInt8], [UInt8]) throws(StoreError) -> Bool) throws(StoreError) {
    let following = stored.withLock { $0.filter { compareBytes($0.key, start) >= 0 } }
    for (key, value) in following.sorted(by: { compareBytes($0.key, $1.key) < 0 }) {
      guard try body(key, value) else { return }
    }
  }

  func write(_ changes: [(key: [UInt8], value: [UInt8]?)]) {
    #expect(Set(changes.map(\.key)).count == changes.count, "a key occurs twice")
    stored.withLock { for (key, value) in changes { $0[key] = value } }
  }

  /// Records are selected by the first byte of their keys.
  func entries(of kinds: ClosedRange<UInt8>) -> [[UInt8]: [UInt8]] {
    stored.withLock { $0.filter { kinds.contains($0.key[0]) } }
  }

  func count(of kinds: ClosedRange<UInt8>) -> Int { entries(of: kinds).count }
  func remove(_ kinds: ClosedRange<UInt8>) { write(entries(of: kinds).keys.map { ($0, nil) }) }
}
