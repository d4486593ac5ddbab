import TestSupport
import Gossip
import Primitives
import Sodium
import Testing
import Wire

/// The helpers that `LaneDecodingTests` uses in both the quick and the checked tier.
protocol LaneDecodingFixture {}

extension LaneDecodingFixture {
  static var samples: [LaneMessage] {
    let chain = signedChain(lane: 1, count: 3)
    return [
      .batch(chain[0]), .solicit(point(chain[0])), .ack(LaneAck(point: point(chain[0]), voter: 2, signature: .zero)),
      .proof(proof(of: chain[1], by: [0, 2])), .getBatches([BatchRequest(lane: 1, hash: .zero, after: 3)]),
      .batches(chain), .evidence(LaneEvidence(first: chain[0].header, second: chain[1].header)),
    ]
  }
}
