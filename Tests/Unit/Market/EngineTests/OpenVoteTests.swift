// Votes that lapse, and approvals that are taken back: rules VOTE-1 and VOTE-2.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct OpenVoteTests {
  private static let week: Timestamp = 7 * Duration64.day
  private static let candidate: Validator = Chamber.new(200)
  private static let changes: [ValidatorChange] = [
    .remove(Market.validators[3]), .parameter(ParameterValue(.epochSeconds, 60)), .market(.underlying("SOL")),
    .market(.role(.custodian, key(300))), .operatorKey(key(301), of: Market.validators[3]),
    .timedUpgrade(TimedUpgrade(version: newestProtocolVersion + 1, time: .max)),
  ]

  private func vote(_ step: StandbyStep, by places: Int..., in chamber: Chamber) {
    for place in places { #expect(chamber.market.act(chamber.validators[place], .standby(step)).rejection == nil) }
  }

  private func withdraw(by place: Int, in chamber: Chamber) -> RejectionCode? {
    chamber.market.act(chamber.validators[place], .withdrawChange(1)).rejection
  }

  @Test(arguments: changes) func `VOTE-1: a change of any kind lapses after a week`(change: ValidatorChange) {
    let chamber = Chamber(5)
    #expect(chamber.propose(change) == nil)
    #expect(chamber.house.deadline(of: .change(1)) == chamber.market.time + Self.week)
    chamber.market.time += Self.week - 1
    #expect(chamber.approve(1, by: [1, 2]) == [nil, nil])
    chamber.market.house = restarted(&chamber.market.house)
    chamber.market.time += 1
    #expect(chamber.approve(1, by: [4]) == [.unknownChange])
    let reported = chamber.market.result.events.compactMap {
      if case .validatorChange(let outcome) = $0.kind { outcome } else { nil }
    }
    #expect(reported.map(\.change) == [change] && reported == chamber.house.changeOutcomes)
    #expect(chamber.outcome(of: 1) == .dropped(.lapsed) && chamber.house.deadline(of: .change(1)) == nil)
  }

  @Test func `VOTE-1: what a quorum has approved does not lapse`() {
    let chamber = Chamber()
    chamber.agree(.add(Self.candidate), 1)
    vote(.nominate(Chamber.new(201)), by: 0, 1, 2, in: chamber)
    chamber.market.time += 2 * Self.week
    chamber.block([])
    #expect(chamber.record(1) != nil && chamber.house.standbys.count == 1)
  }

  @Test func `VOTE-1: a vote from before the upgrade lapses a week after it`() {
    let chamber = Chamber(version: 6)
    #expect(chamber.propose(.add(Chamber.new(201))) == nil)
    vote(.nominate(Self.candidate), by: 0, in: chamber)
    chamber.market.time += 52 * Self.week
    chamber.market.upgradeNow()
    #expect(chamber.record(1) != nil && chamber.house.standbys.count == 1)
    chamber.market.time += Self.week
    chamber.block([])
    #expect(chamber.outcome(of: 1) == .dropped(.lapsed) && chamber.house.standbys.isEmpty)
    #expect(chamber.house.lapsedVotes.map(\.vote) == [.nomination(Self.candidate.key)])
  }

  @Test func `VOTE-1: the votes for a dismissal lapse, and the standby stays`() {
    let chamber = Chamber()
    vote(.nominate(Self.candidate), by: 0, 1, 2, in: chamber)
    vote(.dismiss(Self.candidate.key), by: 0, 1, in: chamber)
    chamber.market.time += Self.week
    chamber.block([])
    #expect(chamber.house.lapsedVotes.map(\.outcome.name) == [Self.candidate.name])
    vote(.dismiss(Self.candidate.key), by: 2, in: chamber)
    #expect(chamber.house.standby(Self.candidate.key)?.dismissers == [chamber.validators[2]])
    #expect(chamber.house.deadline(of: .dismissal(Self.candidate.key)) == chamber.market.time + Self.week)
  }

  @Test(arguments: changes) func `VOTE-2: a withdrawn approval does not count`(change: ValidatorChange) {
    let chamber = Chamber(5)
    #expect(chamber.propose(change) == nil)
    #expect(chamber.approve(1, by: [1, 2]) == [nil, nil])
    #expect(withdraw(by: 1, in: chamber) == nil)
    #expect(withdraw(by: 1, in: chamber) == .notAuthorized)
    #expect(chamber.approve(1, by: [4]) == [nil])
    #expect(chamber.record(1)?.approvals == [0, 2, 4].map { chamber.validators[$0] })
    #expect(chamber.approve(1, by: [1]) == [nil])
    #expect(chamber.house.deadline(of: .change(1)) == nil)
  }

  @Test func `VOTE-2: under version 6 an approval stands`() {
    let chamber = Chamber(version: 6)
    #expect(chamber.propose(.add(Self.candidate)) == nil)
    #expect(chamber.approve(1, by: [1]) == [nil])
    #expect(withdraw(by: 1, in: chamber) == .notAuthorized)
  }

  @Test func `VOTE-2: nominations and dismissals can be withdrawn until they have a quorum`() {
    let chamber = Chamber()
    let withdrawal = StandbyStep.withdrawVote(Self.candidate.key)
    vote(.nominate(Self.candidate), by: 0, in: chamber)
    vote(withdrawal, by: 0, in: chamber)
    #expect(chamber.house.standbys.isEmpty)
    vote(.nominate(Self.candidate), by: 0, 1, in: chamber)
    vote(withdrawal, by: 1, in: chamber)
    vote(.nominate(Self.candidate), by: 2, in: chamber)
    #expect(chamber.house.standby(Self.candidate.key)?.approvedAt == nil)
    vote(.nominate(Self.candidate), by: 3, in: chamber)
    let refusals = [3, 1].map { chamber.market.act(chamber.validators[$0], .standby(withdrawal)).rejection }
    #expect(refusals == [.standbyDecided, .notAuthorized])
    vote(.dismiss(Self.candidate.key), by: 0, 1, in: chamber)
    vote(withdrawal, by: 0, in: chamber)
    vote(.dismiss(Self.candidate.key), by: 2, in: chamber)
    #expect(chamber.house.standby(Self.candidate.key)?.dismissers.count == 2)
  }
}
