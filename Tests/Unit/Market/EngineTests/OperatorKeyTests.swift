// What the key on a validator's server can still do once an operator key votes for it.

import Clearing
import Governance
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct OperatorKeyTests {
  private let held: PublicKey = key(700)
  private let spare: PublicKey = key(701)
  private let proposal: Action = .proposeChange(.market(.underlying("SOL")))

  private func naming(_ key: PublicKey, _ identity: PublicKey) -> Action {
    .proposeChange(.operatorKey(key, of: identity))
  }

  @Test func `OPERATOR-1: the operator key has the votes, and the identity key keeps the duties`() {
    let chamber = Chamber()
    let (market, identity) = (chamber.market, chamber.validators[0])
    #expect(market.act(identity, naming(held, identity)).rejection == nil)
    #expect(market.act(chamber.validators[1], proposal).rejection == nil)
    let votes: [Action] = [
      .approveChange(1), proposal, .withdrawChange(2), .standby(.nominate(Chamber.new(200))),
      .standby(.dismiss(key(200))), naming(spare, identity),
    ]
    for vote in votes {
      #expect(market.act(identity, vote).rejection == .notAuthorized, "\(vote)")
      #expect(market.act(held, vote).rejection == nil, "\(vote)")
    }
    #expect(chamber.house.operatorKey(of: identity) == held, "its replacement waits for a quorum")
    #expect(chamber.approve(1, by: [2]) == [nil] && chamber.record(1)?.approvedAt != nil)
    chamber.prices([held, identity], 100_000)
    #expect(chamber.outcomes == [.notAuthorized, nil])
    #expect(chamber.house.refusal(of: proposal, by: spare) == .notAuthorized)
  }

  @Test func `OPERATOR-2: a key serves one validator, from version 4`() {
    let chamber = Chamber()
    let (first, second) = (chamber.validators[0], chamber.validators[1])
    #expect(chamber.propose(.operatorKey(held, of: chamber.validators[2]), by: 1) == nil)
    #expect(chamber.propose(.operatorKey(held, of: first)) == nil)
    #expect(chamber.approve(1, by: [2]) == [.validatorConflict])
    for taken in [held, first, second] {
      #expect(chamber.propose(.operatorKey(taken, of: second), by: 1) == .validatorConflict)
    }
    #expect(chamber.propose(.operatorKey(.zero, of: second), by: 1) == .badTerms)
    #expect(chamber.market.act(Market.alice, naming(spare, Market.alice)).rejection == .unknownValidator)
    #expect(chamber.market.act(Market.alice, naming(spare, second)).rejection == .notAuthorized)
    let error = #expect(throws: WireError.self) {
      try WireReader.decode(Action.self, from: naming(held, first).wireBytes, rules: ProtocolRules(version: 3))
    }
    #expect(error?.reason == .needsVersion(4))
  }

  @Test func `OPERATOR-2: naming a candidate's key neither blocks it nor makes two votes`() {
    let chamber = Chamber()
    #expect(chamber.propose(.operatorKey(key(200), of: chamber.validators[3]), by: 3) == nil)
    #expect(chamber.propose(.add(Chamber.new(200))) == nil && chamber.approve(1, by: [1, 2]) == [nil, nil])
    chamber.enact()
    #expect(chamber.keys.count == 5 && chamber.market.act(key(200), proposal).rejection == nil)
    #expect(chamber.approve(2, by: [0, 1]) == [nil, nil] && chamber.record(2)?.approvedAt == nil)
  }

  @Test func `OPERATOR-3 OPERATOR-4: a quorum replaces a stolen key, and its undecided votes are void`() {
    let chamber = Chamber()
    let (market, identity) = (chamber.market, chamber.validators[0])
    market.act(identity, naming(held, identity))
    for action in [proposal, .standby(.nominate(Chamber.new(200)))] { market.act(chamber.validators[1], action) }
    for action in [
      .approveChange(1), proposal, .standby(.nominate(Chamber.new(200))), .standby(.nominate(Chamber.new(201))),
    ] {
      #expect(market.act(held, action).rejection == nil)
    }
    #expect(chamber.propose(.operatorKey(spare, of: identity), by: 1) == nil)
    #expect(chamber.approve(3, by: [2]) == [nil] && chamber.house.operatorKey(of: identity) == held)
    #expect(chamber.approve(3, by: [3]) == [nil] && chamber.house.operatorKey(of: identity) == spare)
    #expect(chamber.house.changes.map(\.record.approvals) == [[chamber.validators[1]]])
    #expect(chamber.house.standbys.map(\.nominators) == [[chamber.validators[1]]])
    #expect(
      [held, identity, spare].map { market.act($0, .approveChange(1)).rejection } == [
        .notAuthorized, .notAuthorized, nil,
      ])
  }

  @Test func `OPERATOR-1 OPERATOR-4: the identity key attests no deposit, not even beforehand`() {
    let custody = CustodyTests()
    let (market, identity, word) = (custody.market(), Market.validators[0], custody.word(1))
    for action in [word, naming(held, identity)] { #expect(market.act(identity, action).rejection == nil) }
    #expect(custody.say(market, word) == [.notAuthorized, nil, nil] && market.house.source(0).received == 0)
    #expect(market.act(held, word).rejection == nil && market.house.source(0).received == usd(7))
  }

  @Test
  func
    `OPERATOR-2 OPERATOR-4: a key that is being rotated out names nobody, and a decided change can still be withdrawn`()
  {
    let chamber = Chamber()
    let stolen = chamber.validators[3]
    chamber.agree(.replaceKey(stolen, by: key(300)), 1)
    #expect(chamber.propose(.operatorKey(spare, of: stolen), by: 3) == .validatorConflict)
    #expect(chamber.propose(.operatorKey(held, of: chamber.validators[0])) == nil)
    #expect(chamber.market.act(held, .withdrawChange(1)).rejection == nil)
  }

  @Test func `OPERATOR-5: the key outlasts a rotation, whatever the new server names, but not a removal`() {
    let chamber = Chamber(5)
    let (identity, next) = (chamber.validators[4], Market.alice)
    #expect(chamber.propose(.operatorKey(held, of: identity), by: 4) == nil)
    #expect(
      chamber.propose(.replaceKey(identity, by: next)) == nil && chamber.approve(1, by: [1, 2, 3]) == [nil, nil, nil])
    chamber.market.act(next, naming(spare, next))
    chamber.enact()
    #expect(chamber.house.operatorKey(of: next) == held && chamber.house.operatorKey(of: identity) == nil)
    #expect(chamber.propose(.remove(next)) == nil && chamber.approve(2, by: [1, 2, 3]) == [nil, nil, nil])
    chamber.enact()
    #expect(
      chamber.house.operatorKey(of: next) == nil && chamber.market.act(held, proposal).rejection == .notAuthorized)
  }

  @Test func `OPERATOR-5: a standby brings its key along, and a demoted validator keeps its own`() {
    let ward = Ward()
    let victim = ward.keys[1]
    ward.standBy(200)
    #expect(ward.act(victim, naming(held, victim)) == nil && ward.act(key(200), naming(spare, key(200))) == nil)
    #expect(ward.act(spare, proposal) == .notAuthorized)
    ward.align()
    ward.epoch(down: [1], reporters: [0, 2, 3], late: [1])
    ward.attempt(down: [1])
    #expect([held, key(200), spare].map { ward.act($0, proposal) } == [.notAuthorized, .notAuthorized, nil])
    #expect(ward.act(victim, naming(key(702), victim)) == .notAuthorized && ward.house.operatorKey(of: victim) == held)
  }
}
