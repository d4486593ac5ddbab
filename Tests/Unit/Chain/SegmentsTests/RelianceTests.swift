// What the anchor's validators attest after a succession.

import BlockSimulator
import Clearing
import CommitteeKey
import Execution
import Governance
import Interchain
import Primitives
import Segments
import Shards
import Sodium
import Testing
import Wire

@testable import SegmentsFixtures

@Suite struct RelianceTests {
  @Test(arguments: WithheldSuccession.allCases)
  func `SHARD-13: a delivery that a retired key has forged replays as valid, and is not attested`(
    fraud: WithheldSuccession
  ) throws {
    let (shard, forged) = try fraud.run()
    #expect(forged.verdict() == .valid)
    #expect(try !shard.isAttested(forged))
  }

  @Test func `SHARD-13: true deliveries are attested, however many hand-overs later`() throws {
    let shard = try TestShard(period: Duration64.minute)
    let first = try shard.endSegment()
    #expect(try shard.doubtedClaims(of: first).isEmpty)
    let keys = (0..<3).map { shard.anchor.handOver(seat: $0).next }
    for _ in 0..<4 { try shard.deliver() }
    let following = try shard.endSegment()
    #expect(
      try shard.doubtedClaims(of: following).starts(with: keys.map { .key(generation: $0.generation, $0.newKey) }))
    shard.anchor.handOver(seat: 3)
    for known in [first, following] {
      let claims = try shard.doubtedClaims(of: known)
      #expect(!claims.isEmpty && claims.allSatisfy(shard.anchor.confirms))
      #expect(try claims.map { try WireReader.decode(AnchorClaim.self, from: $0.wireBytes) } == claims)
    }
  }

  @Test func `SHARD-13: a retired key cannot stop a shard that has left it behind`() throws {
    let shard = try TestShard(period: Duration64.minute)
    try shard.endSegment()
    shard.anchor.handOver()
    try shard.deliver()
    let forged = WithheldSuccession.deposit(on: shard, height: 1, signedBy: shard.anchor.groupSigners[0])
    #expect(shard.network.send(forged.request, by: shard.traders[0]) == .badProof)
    let claims = try shard.doubtedClaims(of: shard.endSegment())
    #expect(!claims.isEmpty && claims.allSatisfy(shard.anchor.confirms))
  }

  @Test func `SHARD-13: a delivery that waits behind a sealed batch counts in the segment that executes it`() throws {
    let shard = try TestShard {
      SimulatedNetwork.shortEpochs(&$0)
      $0.parameters.append(ParameterValue(.sealing, 1))
    }
    let (network, thief) = (shard.network, shard.traders[0])
    for _ in 0..<100 where network.executor.system.sealingKeys.active == nil {
      shard.clock.now += Duration64.second
      network.makeBlock()
    }
    try shard.endSegment()
    let key = try #require(network.executor.system.sealingKeys.active?.publicKey)
    var envelope = try network.transaction([.cancel(.all)], by: thief)
      .sealed(to: key, seed: SecretBytes(copying: network.root.bytes))
    envelope.signature = thief.sign(envelope.signingBytes)
    network.submit(bytes: envelope.wireBytes)
    for _ in 0..<20 where !network.isLocked {
      shard.clock.now += 25 * Duration64.millisecond
      network.makeBlock(bundles: 0)
    }
    shard.anchor.handOver()
    network.submit(
      WithheldSuccession.deposit(on: shard, height: 1, signedBy: shard.anchor.groupSigners[0]).request, by: thief)
    shard.clock.now += Duration64.second
    #expect(network.makeBlock(bundles: 0).isWaiting)
    #expect(try shard.isAttested(shard.endSegment()) && network.cash(thief.account) <= TestShard.funds)
    #expect(try !shard.isAttested(shard.endSegment()) && network.cash(thief.account) > TestShard.funds)
  }
}
