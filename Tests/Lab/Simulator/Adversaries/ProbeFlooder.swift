// Follows each of its observations with many probes, and with entries that nearly are probes (DSR-1). The engine has to skip
// exactly the real ones, on every node alike, and give the others a receipt.

import Execution

final class ProbeFlooder: Adversary {
  private static let probesPerRound: UInt64 = 16

  private var sent: UInt64 = 0

  func extraLaneEntries() -> [[UInt8]] {
    let probes: [[UInt8]] = (sent..<sent + Self.probesPerRound).map { ProbeMarker.encode(number: $0) }
    sent += Self.probesPerRound
    return [probes[0] + [0]] + probes + [Array(probes[0].dropLast())]
  }
}
