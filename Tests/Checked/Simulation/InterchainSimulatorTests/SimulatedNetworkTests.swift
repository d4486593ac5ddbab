// The network that the simulation and the tests of links and shards run on.

import BlockSimulator
import Clearing
import Consensus
import Execution
import Interchain
import Ledger
import Primitives
import Sodium
import Testing
import Threshold
import Wire

@Suite struct SimulatedNetworkTests {
  private let network = SimulatedNetwork("a", clock: VirtualClock())

  @Test func restartAndRollbackKeepTheRoot() {
    let (buyer, seller) = (network.traders[0], network.traders[1])
    #expect(network.trade(network.market.call, lots: 1_000, buyer: buyer, seller: seller) == nil)
    let (height, root) = (network.height, network.root)
    network.restart()
    #expect(network.root == root)
    #expect(network.trade(network.market.call, lots: 500, buyer: buyer, seller: seller) == nil)
    #expect(network.certified([.totals], at: height).stateRoot == root)
    network.rollBack()
    #expect(network.root == root)
    #expect(network.lots(buyer.account, network.market.call) == 1_000)
    #expect(network.violations() == [])
  }

  @Test func aPinFollowsChangesOfValidatorsAndKeys() throws {
    let network = SimulatedNetwork("b", clock: VirtualClock()) { $0.version = 6 }
    var pin = PeerPin(chain: network.chain, groupKey: network.groupKey)
    let newcomer = network.replaceValidator(at: 2)
    let records = network.certified(PeerPin.refreshNames(epoch: network.lastBlock.header.epoch))
    try pin.verify(records)
    pin.refresh(from: records, now: network.clock.now)
    #expect(pin.committee[2] == newcomer.publicKey)
    let succession = network.replaceGroupKey()
    try pin.verify(network.certified([.totals], at: records.height))
    try pin.follow(succession, now: network.clock.now, scheme: network.scheme, under: .newest)
    try pin.verify(network.certified([.totals]))
    #expect(network.violations() == [])
  }

  @Test func resumptionKeepsTheAccountsUnderANewChain() {
    let chain = network.chain
    network.resume()
    network.advance(by: Duration64.second)
    #expect(network.chain != chain)
    #expect(network.trade(network.market.put, lots: 10, buyer: network.traders[0], seller: network.traders[1]) == nil)
    #expect(network.violations() == [])
  }

  @Test func aShardWithEpochsChangesItsValidators() {
    let shard = SimulatedNetwork("s", shardOf: network, adjust: SimulatedNetwork.shortEpochs)
    #expect(shard.genesis.fault() == nil)
    let newcomer = shard.replaceValidator(at: 3)
    for _ in 0..<32 { shard.makeBlock() }
    #expect(shard.validators[3].publicKey == newcomer.publicKey)
    #expect(shard.value(.certifiedSuccession(1)) != nil)
    #expect(shard.violations() == [])
  }
}
