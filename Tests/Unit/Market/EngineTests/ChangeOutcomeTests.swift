// What the state and the events say about the end of a change (CHANGE-6).

import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct ChangeOutcomeTests {
  private let addition: ValidatorChange = .add(Chamber.new(200))

  /// The outcomes among the events of the last block.
  private func announced(_ chamber: Chamber) -> [ChangeOutcome] {
    chamber.market.result.events.compactMap { if case .validatorChange(let outcome) = $0.kind { outcome } else { nil } }
  }

  @Test func `CHANGE-6: each failure and the end are an event of their block, and the state keeps the latest`() {
    let chamber = Chamber()
    func outcome(_ state: ChangeOutcome.State) -> [ChangeOutcome] {
      [ChangeOutcome(1, addition, cause: .proposal, wasApproved: true, state: state, at: chamber.market.height)]
    }
    chamber.agree(addition, 1)
    #expect(announced(chamber).isEmpty && chamber.house.changeOutcomes.isEmpty)
    chamber.failNext(.absent([key(200)]))
    #expect(announced(chamber) == outcome(.retrying(.absent([key(200)]))))
    chamber.block([.scheduleNext])
    #expect(announced(chamber).isEmpty)
    chamber.block([.adopt])
    #expect(announced(chamber) == outcome(.inForce) && chamber.house.changeOutcomes == outcome(.inForce))
    chamber.block([])
    #expect(announced(chamber).isEmpty && chamber.outcome(of: 1) == .inForce)
  }

  @Test func `CHANGE-6: every way of dropping a change has its reason`() {
    let chamber = Chamber(6)
    let (leaver, other) = (chamber.validators[5], chamber.validators[1])
    #expect(chamber.propose(addition) == nil)
    chamber.market.act(chamber.validators[0], .withdrawChange(1))
    #expect(chamber.propose(addition, by: 5) == nil && chamber.propose(.data(leaver, OperatorData())) == nil)
    #expect(chamber.propose(addition, by: 1) == nil && chamber.propose(.operatorKey(key(700), of: other), by: 1) == nil)
    #expect(chamber.propose(.remove(leaver)) == nil && chamber.approve(5, by: [2, 3, 4]) == [nil, nil, nil])
    chamber.enact()
    let back = Validator(name: "back", key: leaver, host: "back", port: 1)
    #expect(chamber.propose(.add(back)) == nil && chamber.accuse(leaver) == nil)
    #expect(
      [1, 2, 3, 4, 5, 6].map(chamber.outcome) == [
        .dropped(.withdrawn), .dropped(.proposerLeft), .dropped(.noLongerFits), .dropped(.proposerLeft), .inForce,
        .dropped(.keyJailed),
      ])
    #expect(chamber.house.changeOutcomes.filter(\.wasApproved).map(\.id) == [5])
  }

  @Test func `CHANGE-6: other proposals have no outcome`() {
    let chamber = Chamber()
    #expect(chamber.propose(.market(.underlying("SOL"))) == nil)
    #expect(chamber.market.act(chamber.validators[0], .withdrawChange(1)).rejection == nil)
    #expect(announced(chamber).isEmpty && chamber.house.changeOutcomes.isEmpty)
  }

  @Test func `CHANGE-6: the state keeps sixteen of each kind, so withdrawals push out no approved change`() {
    let chamber = Chamber()
    for id in 1...17 as ClosedRange<ChangeID> {
      chamber.agree(.data(chamber.validators[0], OperatorData(version: "\(id)")), id)
      chamber.block([.scheduleNext, .adopt])
    }
    let flood = (18...40 as ClosedRange<ChangeID>).map {
      chamber.market.transaction(chamber.validators[3], [.proposeChange(addition), .withdrawChange($0)])
    }
    chamber.block([], flood)
    #expect(announced(chamber).map(\.id) == Array(18...40), "events are not bounded")
    #expect(chamber.house.changeOutcomes.map(\.id) == Array(2...17) + Array(25...40))
  }

  @Test func `CHANGE-6: a transaction that is undone leaves no outcome`() {
    let chamber = Chamber()
    #expect(chamber.propose(addition) == nil)
    let undone = chamber.market.act(chamber.validators[0], .withdrawChange(1), .approveChange(9), mode: .allOrNothing)
    #expect(undone.rejection == .unknownChange && chamber.record(1) != nil)
    #expect(announced(chamber).isEmpty && chamber.house.changeOutcomes.isEmpty)
  }

  @Test func `CHANGE-6: after a rollback or a restart, each block has the same records and events`() {
    let chamber = Chamber()
    let market = chamber.market
    chamber.agree(.replace(chamber.validators[3], by: Chamber.new(201)), 1)
    chamber.agree(addition, 2)
    chamber.agree(.remove(chamber.validators[2]), 3)
    let failure: [[MembershipStep]] = [[.scheduleNext], [.failAttempt(.absent([key(200)]))]]
    for steps in [[.scheduleNext], [.adopt]] + failure + failure + failure {
      let before = market.state()
      chamber.block(steps, release: false)
      let (after, events) = (market.state(), announced(chamber))
      var changes: [RecordChange] = []
      market.house.rollbackBlock(into: &changes)
      market.height -= 1
      #expect(market.state() == before)
      market.house = restarted(market)
      chamber.block(steps)
      #expect(market.state() == after && announced(chamber) == events)
    }
    #expect(announced(chamber).map(\.state) == [.dropped(.absent([key(200)])), .dropped(.noLongerFits)])
  }

  private func restarted(_ market: Market) -> ClearingHouse {
    var house = ClearingHouse(restoring: market.house.genesis, chain: Market.chain)
    var dump = Dump()
    market.house.visitTables(&dump)
    for pair in dump.pairs {
      var loader = LoadRecord(table: pair.table, key: pair.key, value: pair.value ?? [])
      house.visitTables(&loader)
      #expect(loader.isTaken && loader.error == nil)
    }
    house.rebuildIndices()
    return house
  }

  @Test func `CHANGE-6: outcomes survive their bytes, and are refused when cut short`() throws {
    let failures: [ChangeFailure] = [
      .absent([key(1), key(2)]), .tooFewDealings, .resharingFailed, .withdrawn, .superseded(by: .max), .proposerLeft,
      .noLongerFits, .keyJailed, .cannotVote(key(1), .observerRole),
    ]
    for state in [.inForce, .retrying(.tooFewDealings)] + failures.map(ChangeOutcome.State.dropped) {
      let outcome = ChangeOutcome(7, addition, cause: .health, wasApproved: true, state: state, at: 9)
      let bytes = outcome.wireBytes
      #expect(try WireReader.decode(ChangeOutcome.self, from: bytes) == outcome)
      for count in 0..<bytes.count {
        #expect(throws: WireError.self) { try WireReader.decode(ChangeOutcome.self, from: Array(bytes.prefix(count))) }
      }
    }
  }
}
