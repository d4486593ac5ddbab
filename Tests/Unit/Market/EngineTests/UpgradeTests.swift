// Versions of the protocol: rules V10 to V13.

import Audits
import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct UpgradeTests {
  let market = Market(Market.genesis(), priced: false, version: 1)
  var validators: [PublicKey] { Market.validators }

  func propose(_ version: ProtocolVersion, from: Height, by place: Int = 0) -> RejectionCode? {
    market.act(validators[place], .proposeChange(.upgrade(Upgrade(version: version, from: from)))).rejection
  }

  func approve(_ id: ChangeID, by places: Int...) {
    for place in places { #expect(market.act(validators[place], .approveChange(id)).rejection == nil) }
  }

  func pass(through height: Height) { while market.height < height { market.block([]) } }

  var ids: [ChangeID] { market.house.changes.map(\.id) }

  @Test func `V10: the version is state, and changes with the block that the upgrade names`() {
    #expect(market.house.protocolVersion == 1 && market.house.upgrade == nil)
    let from = market.height + 20
    #expect(propose(2, from: from) == nil)
    approve(1, by: 1)
    #expect(market.house.upgrade == nil && market.house.upgrade(beyond: 1) == nil)
    approve(1, by: 2)
    #expect(market.house.upgrade == Upgrade(version: 2, from: from))
    #expect(market.house.upgrade(beyond: 1) == market.house.upgrade && market.house.upgrade(beyond: 2) == nil)
    pass(through: from - 2)
    #expect(market.house.protocolVersion == 1 && market.house.nextProtocolVersion == 1)
    pass(through: from - 1)
    #expect(market.house.protocolVersion == 1 && market.house.nextProtocolVersion == 2)
    let before = market.state()
    market.block([], release: false)
    #expect(market.house.protocolVersion == 2 && market.house.nextProtocolVersion == 2 && ids.isEmpty)
    #expect(market.house.upgrade(beyond: 1) == Upgrade(version: 2, from: from))
    #expect(market.house.checkInvariants().isEmpty)
    // What was not final is taken back, and comes again.
    var changes: [RecordChange] = []
    market.house.rollbackBlock(into: &changes)
    #expect(market.state() == before && market.house.protocolVersion == 1)
    market.height -= 1
    market.block([])
    #expect(market.house.protocolVersion == 2)
  }

  @Test func `V10: a genesis says with which version it begins`() {
    var house = ClearingHouse(genesis: Market.genesis(), chain: Market.chain, version: 3)
    var changes: [RecordChange] = []
    house.sealGenesis(into: &changes)
    #expect(house.protocolVersion == 3 && house.upgrade(beyond: 2) == Upgrade(version: 3, from: 0))
  }

  @Test func `V11: only the next version, and only for blocks to come`() {
    for version in [0, 1, 3, .max] as [ProtocolVersion] {
      #expect(propose(version, from: market.height + 50) == .badUpgrade)
    }
    // The block that holds the proposal is too late.
    for from in [0, market.height, market.height + 1] { #expect(propose(2, from: from) == .badUpgrade) }
    #expect(
      market.act(Market.alice, .proposeChange(.upgrade(Upgrade(version: 2, from: 99)))).rejection == .notAuthorized)
    #expect(propose(2, from: ordinalLimit - 1) == nil)
  }

  @Test func `V11: its proposer takes it back until it is in force, and a network without a group key has it`() {
    market.house.canChangeValidators = false
    let from = market.height + 20
    #expect(propose(2, from: from) == nil)
    approve(1, by: 1, 2)
    // The two that follow stand in blocks of their own.
    pass(through: from - 3)
    #expect(market.act(validators[1], .withdrawChange(1)).rejection == .notAuthorized)
    #expect(market.act(validators[0], .withdrawChange(1)).rejection == nil)
    pass(through: from + 1)
    #expect(market.house.protocolVersion == 1)
  }

  @Test func `V11: it stands in no change's way, nor is it one of the committee`() {
    #expect(propose(2, from: market.height + 200) == nil)
    approve(1, by: 1, 2)
    #expect(market.house.nextValidators == nil)
    let new = Validator(name: "new", key: key(200), host: "10.0.1.1", port: 7000)
    #expect(market.act(validators[0], .proposeChange(.add(new))).rejection == nil)
    approve(2, by: 1, 2)
    for step in [MembershipStep.schedule, .fail, .schedule, .adopt] {
      market.height += 1
      let block = BlockInput(height: market.height, timestamp: market.time, transactions: [], membership: [step])
      market.house.apply(block, into: &market.result)
      market.house.releaseBlock()
    }
    #expect(market.house.validators.count == 5 && ids == [1] && market.house.upgrade?.version == 2)
  }

  @Test func `V12: what is not approved in the first half of the time lapses`() {
    let from = market.height + 41
    #expect(propose(2, from: from) == nil)
    approve(1, by: 1)
    pass(through: from - 21)
    #expect(ids == [1])
    pass(through: from - 20)
    #expect(ids.isEmpty)
    #expect(market.act(validators[2], .approveChange(1)).rejection == .unknownChange)
  }

  @Test func `V13: a quorum puts an upgrade off`() {
    let from = market.height + 40
    #expect(propose(2, from: from) == nil)
    approve(1, by: 1, 2)
    #expect(propose(2, from: from + 100, by: 3) == nil)
    approve(2, by: 1)
    #expect(ids == [1, 2] && market.house.upgrade?.from == from)
    approve(2, by: 2)
    #expect(ids == [2] && market.house.upgrade?.from == from + 100)
    // One that is open goes with the version that it was to bring.
    #expect(propose(2, from: from + 5000) == nil)
    pass(through: from + 100)
    #expect(market.house.protocolVersion == 2 && ids.isEmpty)
    #expect(propose(3, from: from + 500) == nil)
  }
}
