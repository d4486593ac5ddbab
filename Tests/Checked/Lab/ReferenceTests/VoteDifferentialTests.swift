// Timed upgrades, lapses and withdrawn approvals in the engine and in its model, on random votes.

import Clearing
import Governance
import Ledger
import Primitives
import RandomMarkets
import Reference
import Sodium
import Testing

@Suite struct VoteDifferentialTests {
  @Test func `UPGRADE-1 UPGRADE-2 UPGRADE-3 VOTE-1 VOTE-2: both engines end the same votes in the same blocks`() throws
  {
    let (genesis, chain) = (Differential(seed: 1).engine.genesis, Digest.zero)
    var model = Model(genesis: genesis, chain: chain, version: newestProtocolVersion)
    var engine = ClearingHouse(genesis: genesis, chain: chain, version: newestProtocolVersion)
    var (changes, result, random) = ([RecordChange](), BlockResult(), SeededRandom(seed: 1))
    engine.sealGenesis(into: &changes)
    func pick<Item>(_ items: [Item]) -> Item { items[Int(random.below(UInt64(items.count)))] }
    var time = genesis.time
    var lapses = 0
    for height in 1...1_000 as ClosedRange<Height> {
      time += height.isMultiple(of: 40) ? pick([1, 4, 8]) * Duration64.day : pick([0, 1]) * Duration64.second
      let version = engine.protocolVersion
      let id = pick(engine.changes.map(\.id) + [model.state.nextMotion])
      let upgrade = TimedUpgrade(
        version: version + pick([1, 1, 1, 2]), time: time + pick([0, 2, 2, 20]) * Duration64.day)
      let actions: [Action] = [
        .proposeChange(pick([.timedUpgrade(upgrade), .upgrade(Upgrade(version: version + 1, from: height + 9))])),
        .proposeChange(.parameter(ParameterValue(.auctionCooldownFactor, 5))), .approveChange(id), .approveChange(id),
        .approveChange(id), .approveChange(id), pick([.withdrawChange(id), .approveChange(id)]),
        .declareVersion(version + pick([0, 1, 1, 2])), .declareVersion(version + 1), .declareVersion(version + 1),
      ]
      let transaction = Transaction(
        chain: chain, signer: pick(genesis.validators), nonce: Nonce.make(time: time, random: height),
        expiry: time + Duration64.minute, actions: [pick(actions)])
      let input = TransactionInput(
        hash: Digest(words: (height, 0, 0, 0)), transaction: transaction, signatureValid: true)
      let block = BlockInput(height: height, timestamp: time, transactions: [input])
      engine.apply(block, into: &result)
      engine.releaseBlock()
      let outcomes = model.apply(block)
      try #require(model.difference(outcomes, from: result) == nil, "block \(height)")
      try #require(engine.protocolVersion == model.protocolRules.version, "block \(height)")
      try #require(engine.changes.map(\.id) == model.state.motions.keys.sorted(), "block \(height)")
      lapses += engine.changeOutcomes.count { $0.height == height }
    }
    #expect(lapses > 0 && engine.protocolVersion > newestProtocolVersion)
  }
}
