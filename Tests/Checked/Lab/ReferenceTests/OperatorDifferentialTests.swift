// The engine against the model while present and former keys of validators vote, and replace each other.

import Clearing
import Governance
import Ledger
import Primitives
import RandomMarkets
import Reference
import Testing

@Suite struct OperatorDifferentialTests {
  @Test func `OPERATOR-1 OPERATOR-4: both engines count the same votes`() throws {
    let (genesis, chain) = (Differential(seed: 1).engine.genesis, Digest.zero)
    var model = Model(genesis: genesis, chain: chain, version: newestProtocolVersion)
    var engine = ClearingHouse(genesis: genesis, chain: chain, version: newestProtocolVersion)
    var (changes, result, random) = ([RecordChange](), BlockResult(), SeededRandom(seed: 1))
    engine.sealGenesis(into: &changes)
    func pick<Item>(_ items: [Item]) -> Item { items[Int(random.below(UInt64(items.count)))] }
    let spare = (1...16).map { PublicKey(words: (0x0b, 0, 0, $0)) }
    var named: Set<PublicKey> = []
    for height in 1...30 as ClosedRange<Height> {
      let voters = engine.voters.validators.map(\.key)
      let inputs = (16 * height..<16 * height + 16).map { number in
        let id = pick(engine.changes.prefix(2).map(\.id) + [model.state.nextMotion])
        let naming = Action.proposeChange(.operatorKey(pick(spare), of: pick(genesis.validators)))
        let transaction = Transaction(
          chain: chain, signer: pick(pick([voters, voters, voters, genesis.validators, spare])),
          nonce: Nonce.make(time: genesis.time, random: number), expiry: genesis.time + Duration64.minute,
          actions: [pick([naming, .approveChange(id), .approveChange(id), .approveChange(id), .withdrawChange(id)])])
        return TransactionInput(hash: Digest(words: (number, 0, 0, 0)), transaction: transaction, signatureValid: true)
      }
      let block = BlockInput(height: height, timestamp: genesis.time, transactions: inputs)
      engine.apply(block, into: &result)
      engine.releaseBlock()
      let outcomes = model.apply(block)
      try #require(model.difference(outcomes, from: result) == nil)
      try #require(
        genesis.validators.map(engine.operatorKey) == genesis.validators.map { model.state.operatorKeys[$0] })
      named.formUnion(model.state.operatorKeys.values)
    }
    #expect(named.count > model.state.operatorKeys.count, "no key was replaced")
  }
}
