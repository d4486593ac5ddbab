// Replaces each of its share bundles by a wrong one, in several ways in turn. None of them may count, or change a plain text.

import Curve
import Execution
import Primitives
import Replica
import Sodium
import Threshold
import Wire

package final class BundleForger: Adversary {
  private enum Spoiling: CaseIterable {
    /// One share is too large and the next too small by the same point, so their plain sum is right.
    case cancellingErrors
    case swappedShares, smallOrderPoint, missingShare, otherBatch
  }

  private let lane: RewrittenLane
  package private(set) var forgeries: Int = 0
  package private(set) var cancellingPairs: Int = 0

  init(_ tools: AdversaryTools) { lane = RewrittenLane(tools) }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    lane.sends(message, to: peer, into: &lies) { $0.map(spoil) }
  }

  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    lane.hears(bytes, from: peer, into: &lies)
  }

  private func spoil(_ bytes: [UInt8]) -> [UInt8] {
    guard var entry: BundleEntry = try? WireReader.decode(BundleEntry.self, from: bytes), !entry.bundle.points.isEmpty
    else { return bytes }
    var points: [PointEncoding] = entry.bundle.points
    switch Spoiling.allCases[forgeries % Spoiling.allCases.count] {
    case .swappedShares where points.count > 1: points.swapAt(0, 1)
    case .cancellingErrors, .swappedShares:
      for (place, error) in zip(points.indices, [EdwardsPoint.base, -EdwardsPoint.base]) {
        points[place] = EdwardsPoint(points[place]).map { ($0 + error).encoding } ?? points[place]
      }
      if points.count > 1 { cancellingPairs += 1 }
    case .smallOrderPoint: points[0] = .zero
    case .missingShare: points.removeLast()
    case .otherBatch: entry.closedHeight += 1
    }
    forgeries += 1
    entry.bundle.points = points
    return entry.wireBytes
  }
}
