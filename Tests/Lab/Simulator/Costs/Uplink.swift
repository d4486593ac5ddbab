// A host's connection to the network.

import Primitives

/// Sends one write after another, so a large batch for one peer delays the votes for all.
struct Uplink {
  private static let segmentBytes: Int = 1_448
  /// Ethernet, IP and TCP.
  private static let headerBytes: Int = 66

  private var freeAt: Instant = 0

  static func wireBytes(forPayload bytes: Int) -> Int64 {
    Int64(bytes + (bytes + segmentBytes - 1) / segmentBytes * headerBytes)
  }

  /// Queues a write that is made at `time`, and returns when its last byte has left.
  mutating func send(_ bytes: Int64, at time: Instant, bytesPerSecond: Int64?) -> Instant {
    freeAt = max(freeAt, time) + (bytesPerSecond.map { bytes * Duration64.second / max(1, $0) } ?? 0)
    return freeAt
  }
}
