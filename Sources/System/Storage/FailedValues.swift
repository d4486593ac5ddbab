// SCRUB-6: the values of an open file that the disk has just failed to deliver.
//
// A disk may take seconds to give up on a sector, and the 64 blocks of a run share theirs. So a failure is repeated from memory
// for ten times as long as it took, and whoever keeps asking waits for the disk about a tenth of the time.

import Synchronization

final class FailedValues: Sendable {
  private struct Failure {
    /// Both must match, since LMDB uses a page again for another value.
    let address: Int
    let key: [UInt8]
    /// Of the unreadable byte in the value.
    let offset: Int
    let until: ContinuousClock.Instant
  }

  private static let restFactor: Int = 10
  private static let restMax: Duration = .seconds(120)
  /// A smaller value lies in its leaf, which the lookup has just read.
  static let largeBytesMin: Int = 1024

  private let failures: Mutex<[Failure]> = Mutex([])

  /// The first address in the value whose page cannot be read, or nil if all can.
  func firstUnreadable(in value: UnsafeRawBufferPointer, key: UnsafeRawBufferPointer) -> UnsafeRawPointer? {
    guard value.count >= Self.largeBytesMin, let start = value.baseAddress else { return nil }
    let began = ContinuousClock.now
    let address = Int(bitPattern: start)
    let known = failures.withLock { failures in
      failures.removeAll { $0.until <= began }
      return failures.first { $0.address == address && $0.key.elementsEqual(key) }?.offset
    }
    if let known { return start + known }
    guard let fault = MapFaults.firstUnreadable(in: value) else { return nil }
    let rest = min(Self.restMax, began.duration(to: .now) * Self.restFactor)
    let failure = Failure(address: address, key: Array(key), offset: fault - start, until: .now + rest)
    failures.withLock { $0.append(failure) }
    return fault
  }
}
