// Which standby takes which seat, and what a change does to the measures of health (HEAL-1, HEAL-2, CHANGE-7).

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct HealingTests {
  /// Each letter is the operator of one seat.
  private func ward(_ operators: String) -> Ward {
    Ward(operators.count, declared: operators.map { OperatorData(operatorName: String($0)) })
  }

  /// Runs a whole epoch in which the validator in this seat says nothing.
  private func fail(_ seat: Int, in ward: Ward) {
    ward.align()
    ward.epoch(down: [seat])
  }

  private func incoming(_ ward: Ward) -> [PublicKey] { ward.house.changes.compactMap(\.record.change.newKey) }

  // MARK: Choosing

  @Test func `HEAL-1: one change replaces the failing validator in its seat, a few blocks after the epoch`() {
    let ward = Ward()
    let failing = ward.keys[1]
    ward.standBy(200)
    fail(1, in: ward)
    #expect(ward.house.changes.map(\.record.change) == [.replace(failing, by: Chamber.new(200))])
    ward.attempt(down: [1])
    #expect(ward.keys == ward.chamber.validators.map { $0 == failing ? key(200) : $0 })
    #expect(ward.house.changeOutcomes.map(\.cause) == [.health] && ward.chamber.outcome(of: 1) == .inForce)
    #expect(ward.house.standbys.map(\.validator.key) == [failing] && ward.standby(failing)?.leavesSeat == false)
    #expect(ward.standby(failing)?.restEpochs == 2 && ward.house.health(of: failing) == nil)
  }

  @Test func `HEAL-1 HEAL-2: D's seat goes to D's standby, although A's was ready first`() {
    let ward = ward("ABCD")
    ward.standBy(200, declaring: OperatorData(operatorName: "A"))
    ward.standBy(201, declaring: OperatorData(operatorName: "D"))
    fail(3, in: ward)
    #expect(incoming(ward) == [key(201)])
  }

  /// The standbys are ready in the order of their keys, and the last one is always the best.
  @Test(arguments: 1...5) func `HEAL-1: operator counts before network, and network before country`(count: Int) {
    let shared = OperatorData(operatorName: "A", network: "N", country: "FI")
    let leaver = OperatorData(operatorName: "Z", network: "M", country: "SE")
    let ward = Ward(7, declared: [shared, leaver])
    let standbys = [
      shared, OperatorData(operatorName: "A"), OperatorData(network: "N"), OperatorData(country: "FI"), leaver,
    ]
    for (number, data) in standbys.prefix(count).enumerated() { ward.standBy(200 + UInt64(number), declaring: data) }
    fail(1, in: ward)
    #expect(incoming(ward) == [key(199 + UInt64(count))])
  }

  @Test func `HEAL-1 H8: what operators have decided comes first`() {
    let ward = Ward()
    ward.standBy(200)
    fail(1, in: ward)
    // The standby misses its first chance, and the operators' change is under way when its second comes.
    ward.absent = [key(200)]
    ward.attempt(down: [1])
    while ward.market.height % ward.epoch != ward.epoch - 5 { ward.block(down: [1]) }
    #expect(ward.act(ward.keys[0], .proposeChange(.add(Chamber.new(201))), down: [1]) == nil)
    for seat in [2, 3] { #expect(ward.act(ward.keys[seat], .approveChange(2), down: [1]) == nil) }
    ward.epoch(down: [1])
    #expect(ward.faults(1) == .silent && incoming(ward) == [key(201)])
    ward.epoch(down: [1])
    #expect(incoming(ward) == [key(200)])
  }

  // MARK: Failing to join

  @Test func `HEAL-1 H10: a standby that fails to join goes behind a worse one, and out after three times`() {
    let ward = Ward(declared: [OperatorData(country: "FI")])
    ward.standBy(200, declaring: OperatorData(country: "FI"))
    ward.standBy(201)
    ward.absent = [key(200), key(201)]
    fail(1, in: ward)
    for attempt in 0..<6 as Range<UInt64> {
      let standby = key(201 - attempt % 2)
      #expect(incoming(ward) == [standby], "\(attempt)")
      ward.epoch(down: [1])
      #expect(ward.chamber.outcome(of: attempt + 1) == .dropped(.absent([standby])))
      #expect(ward.standby(standby)?.failures == UInt32(attempt / 2 + 1))
    }
    #expect(ward.house.changes.isEmpty && ward.house.standbys.allSatisfy { $0.readySince == nil })
    #expect(ward.keys == ward.chamber.validators)
  }

  @Test func `HEAL-1 H10: a standby is not blamed for another's absence, or for missing dealings`() {
    let ward = Ward()
    ward.standBy(200)
    fail(1, in: ward)
    ward.absent = [ward.keys[2]]
    for _ in 0..<2 { ward.attempt(down: [1]) }
    #expect(ward.chamber.outcome(of: 1) == .retrying(.absent([ward.keys[2]])))
    for _ in 0..<3 { ward.chamber.failNext(.tooFewDealings) }
    #expect(ward.chamber.outcome(of: 1) == .dropped(.tooFewDealings) && ward.standby(key(200))?.failures == 0)
    ward.absent = []
    ward.epoch(down: [1])
    ward.attempt(down: [1])
    #expect(ward.keys[1] == key(200))
  }

  @Test func `CHANGE-9 H10: a standby that cannot vote has failed to join, but not if another member cannot`() {
    let ward = Ward()
    ward.standBy(200)
    fail(1, in: ward)
    ward.chamber.failNext(.cannotVote(ward.keys[2], .wrongClock))
    #expect(ward.chamber.outcome(of: 1) == .retrying(.cannotVote(ward.keys[2], .wrongClock)))
    ward.chamber.failNext(.cannotVote(key(200), .observerRole))
    #expect(ward.chamber.outcome(of: 1) == .dropped(.cannotVote(key(200), .observerRole)))
    #expect(ward.standby(key(200))?.failures == 1)
  }

  // MARK: Concentration

  @Test(arguments: ["A", "a", " A "]) func `HEAL-2: no operator gets a second seat of four`(spelling: String) {
    let ward = ward("ABCD")
    ward.standBy(200, declaring: OperatorData(operatorName: spelling))
    fail(3, in: ward)
    #expect(ward.faults(3) == .silent && ward.house.changes.isEmpty)
  }

  @Test(arguments: [("ABCDEFG", true), ("AACDEFG", false), ("AAAA", true), ("AACA", true), ("AAAD", false)])
  func `HEAL-2: an operator gets up to f seats, or keeps its own`(operators: String, heals: Bool) {
    let ward = ward(operators)
    ward.standBy(200, declaring: OperatorData(operatorName: "A"))
    fail(operators.count - 1, in: ward)
    #expect(incoming(ward) == (heals ? [key(200)] : []))
  }

  @Test func `HEAL-2: a faulty validator without a fitting standby does not keep another from being replaced`() {
    let ward = ward("BACDEFA")
    ward.standBy(200, declaring: OperatorData(operatorName: "A"))
    ward.align()
    ward.epoch(down: [0, 1], reporters: [2, 3, 4, 5, 6], late: [0])
    #expect(ward.house.changes.map(\.record.change.leaver) == [ward.keys[1]])
  }

  @Test func `HEAL-1 HEAL-2: a seat that the jail has emptied is filled by the same rule`() {
    let ward = ward("ABCDE")
    ward.standBy(200, declaring: OperatorData(operatorName: "A"))
    #expect(ward.chamber.accuse(ward.keys[4]) == nil)
    ward.attempt()
    ward.align()
    #expect(ward.keys.count == 4 && ward.house.changes.isEmpty)
    ward.standBy(201, declaring: OperatorData(operatorName: "F"))
    ward.align()
    ward.attempt()
    #expect(ward.keys == Array(ward.chamber.validators.prefix(4)) + [key(201)])
    #expect(ward.house.standbys.allSatisfy { !$0.leavesSeat })
  }

  @Test func `HEAL-2: a replacement that has to wait does not add to a seat that its operator got meanwhile`() {
    let ward = ward("BCDE")
    let data = OperatorData(operatorName: "A")
    ward.standBy(200, declaring: data)
    fail(3, in: ward)
    ward.chamber.failNext(.tooFewDealings)
    ward.chamber.agree(.data(ward.keys[0], data), 2)
    ward.block(down: [3])
    #expect([1, 2].map(ward.chamber.outcome) == [.dropped(.noLongerFits), .inForce])
    for _ in 0..<2 { ward.epoch(down: [3]) }
    #expect(ward.keys == ward.chamber.validators && ward.standby(key(200))?.failures == 0)
  }

  @Test func `HEAL-2: operators above f are listed, and undeclared ones are unique`() {
    func excessive(_ operators: [String]) -> [SeatConcentration.Holding] {
      let declared = operators.map { OperatorData(operatorName: $0) }
      return SeatConcentration(of: Chamber(operators.count, declared: declared).house.validators).excessive
    }
    #expect(excessive(["", "", "", " "]).isEmpty && excessive(["A", "A", "B", "B", "C", "C", "D"]).isEmpty)
    let halves = excessive(["Acme Ltd", "B", "acmeltd", "b"])
    #expect(halves.map(\.operatorName) == ["Acme Ltd", "B"] && halves.map(\.canHaltChain) == [true, true])
    #expect(halves.map(\.validators) == [["v0", "v2"], ["v1", "v3"]])
    // Four of six are a quorum, although only one faulty validator is tolerated.
    #expect(excessive(["A", "A", "B", "C", "D", "E"]).map(\.canHaltChain) == [false])
  }

  // MARK: Health during a change

  private func approveAddition(in ward: Ward, mute: Set<Int>) {
    let id = ward.house.statistics.nextChange
    let votes: [Action] = [.proposeChange(.add(Chamber.new(200))), .approveChange(id), .approveChange(id)]
    ward.block(mute: mute, zip(ward.keys, votes).map { ward.market.transaction($0, [$1]) })
  }

  @Test func `CHANGE-7: nobody falls silent in an epoch in which a change ran, but in the next`() {
    let ward = Ward()
    ward.align()
    approveAddition(in: ward, mute: [3])
    ward.epoch(mute: [3])
    #expect(ward.keys.count == 5 && ward.shown(3).isEmpty)
    ward.epoch(mute: [3])
    #expect(ward.faults(3) == .silent)
  }

  @Test func `CHANGE-7: a newcomer is not silent in the epoch in whose last block it joins`() {
    let ward = Ward()
    while ward.market.height < ward.epoch - 3 - ward.handover { ward.block() }
    approveAddition(in: ward, mute: [])
    ward.attempt()
    #expect(ward.isEnd && ward.keys.count == 5 && ward.shown(4).isEmpty)
  }

  @Test func `CHANGE-7: a change does not clear a validator that is silent already`() {
    let ward = Ward()
    fail(3, in: ward)
    approveAddition(in: ward, mute: [3])
    ward.epoch(mute: [3])
    #expect(ward.keys.count == 5 && ward.faults(3) == .silent)
  }

  @Test func `CHANGE-7: reports of lateness do not carry over to another committee`() {
    let ward = Ward()
    ward.block([0, 1, 2].map { ward.word(of: $0, on: [3]) })
    approveAddition(in: ward, mute: [])
    ward.attempt()
    ward.block([ward.word(of: 4, on: [3])])
    #expect(ward.house.health(of: ward.keys[3])?.reporters == [4])
    ward.align()
    #expect(ward.shown(3).isEmpty)
  }
}
