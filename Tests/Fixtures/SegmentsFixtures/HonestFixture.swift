import BlockSimulator
import Clearing
import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import Segments
import Shards
import Simulator
import Sodium
import TestSupport
import Testing

/// The helpers that `HonestTests` uses in both the quick and the checked tier.
protocol HonestFixture {}

extension HonestFixture {
  func expectValid(_ cases: [Case]) throws {
    var warm = try #require(cases.first).coldReplay
    for known in cases {
      let (bytes, checkpoint) = (known.sealed.bytes, known.sealed.checkpoint)
      #expect(known.verdict() == .valid, "checkpoint \(checkpoint.number)")
      #expect(warm.judge(bytes, against: checkpoint) == .valid)
      #expect(try known.before.following(bytes, to: checkpoint).snapshot == warm.records.snapshot)
    }
  }
}
