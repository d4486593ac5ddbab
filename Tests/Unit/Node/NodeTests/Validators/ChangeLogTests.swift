// What a node says about the outcome of a change: in documents, in its log and in `status`.

import APIModel
import Clearing
import Governance
import Node
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct ChangeLogTests {
  /// Follows a chamber's blocks as a node follows final ones.
  private final class Follower {
    let chamber: Chamber = Chamber()
    let recorded: RecordedLog = RecordedLog()
    private(set) var log: ChangeLog = ChangeLog()

    var warnings: [String] { log.warnings(at: chamber.market.time) }

    func block(_ steps: MembershipStep...) {
      chamber.block(steps)
      follow()
    }

    func follow() {
      for case .validatorChange(let outcome) in chamber.market.result.events.map(\.kind) {
        log.note(outcome, at: chamber.market.time, in: chamber.house, to: recorded.logger)
      }
      log.noteBeginning(in: chamber.house, at: chamber.market.height, to: recorded.logger)
    }

    func failEveryAttempt(without absent: PublicKey) {
      for _ in 0..<GovernanceLimits.changeAttempts(validators: chamber.keys.count) {
        block(.scheduleNext)
        block(.failAttempt(.absent([absent])))
      }
    }
  }

  @Test func `CHANGE-6 A replacement is logged once when it begins and once in force, with the leaver's name`() throws {
    let node = Follower()
    try node.chamber.decide(.replace(node.chamber.keys[3], by: Chamber.new(7)))
    node.block(.scheduleNext)
    node.block()
    node.block(.adopt)
    let summary = "summary=replace v3 with new 7 (\(key(7).hex)) at 10.0.1.7:7000"
    #expect(
      node.recorded.lines == [
        "notice a change of the validators has begun attempt=1 of 3 cause=proposal change=1 \(summary)",
        "notice a change of the validators is in force change=1 \(summary)",
      ])
    #expect(node.warnings.isEmpty)
  }

  @Test func `CHANGE-5 A drop names who was absent, and is a warning for an hour`() throws {
    let node = Follower()
    try node.chamber.decide(.replaceKey(node.chamber.keys[1], by: key(7)))
    node.failEveryAttempt(without: key(7))
    let lines = node.recorded.lines
    try #require(lines.count == 6)
    #expect(lines[1].hasPrefix("warning a change of the validators failed, and is tried again change=1"))
    #expect(lines[4].contains("attempt=3 of 3") && lines[5].hasPrefix("warning a change of the validators was dropped"))
    let explanation =
      "The resharing waited in vain for the node with the new key of v1. Check that this node runs and reaches the "
      + "validators, and read the warnings of `novation status` there. Then propose the change again."
    #expect(lines[5].contains(explanation))
    #expect(node.warnings.count == 1 && node.warnings.allSatisfy { $0.hasSuffix(explanation) })
    #expect(node.log.warnings(at: node.chamber.market.time + Duration64.hour).isEmpty)
  }

  @Test func `CHANGE-5 The warning outlasts another change, and ends when a second try takes effect`() throws {
    let node = Follower()
    try node.chamber.decide(.add(Chamber.new(7)))
    node.failEveryAttempt(without: key(7))
    for (number, warnings) in [(UInt64(8), 1), (7, 0)] {
      try node.chamber.decide(.add(Chamber.new(number)))
      node.block(.scheduleNext)
      node.block(.adopt)
      #expect(node.warnings.count == warnings)
    }
  }

  @Test func `HEAL-2 Healing that chooses again is no warning`() {
    let (chamber, recorded) = (Chamber(), RecordedLog())
    let change = ValidatorChange.replace(chamber.keys[3], by: Chamber.new(7))
    let outcome = ChangeOutcome(1, change, cause: .health, wasApproved: true, state: .dropped(.noLongerFits), at: 5)
    var log = ChangeLog()
    log.note(outcome, at: 0, in: chamber.house, to: recorded.logger)
    #expect(recorded.lines.map { $0.hasPrefix("notice") && $0.contains("Healing chooses again") } == [true])
    #expect(log.warnings(at: 0).isEmpty)
  }

  @Test func `CHANGE-6 A withdrawal is no warning`() throws {
    let node = Follower()
    let id = try node.chamber.decide(.add(Chamber.new(7)))
    #expect(node.chamber.market.act(node.chamber.keys[0], .withdrawChange(id)).rejection == nil)
    node.follow()
    #expect(node.recorded.lines.count == 1 && node.warnings.isEmpty)
    #expect(node.recorded.lines.allSatisfy { $0.hasPrefix("notice") && $0.contains("Its proposer withdrew it.") })
  }

  @Test func `CHANGE-6 A past change calls a leaver by its name where that is known, and else by a short key`() throws {
    let chamber = Chamber(5)
    let founders = chamber.house.validators
    try chamber.decide(.remove(founders[4].key))
    chamber.block([.scheduleNext])
    chamber.block([.adopt])
    let outcome = try #require(chamber.house.changeOutcomes.last)
    let event = ChangeOutcomeDocument(outcome)
    #expect(event.summary == "remove validator \(founders[4].key.hex.prefix(8))")
    #expect(event.state == "inForce" && event.reason == nil && event.explanation == nil && event.wasApproved)
    let names = ValidatorNames(of: chamber.house, earlier: founders)
    #expect(ChangeOutcomeDocument(outcome, names: names).summary == "remove v4")
  }

  @Test func `CHANGE-6 Each failure has a word and an explanation of its own`() {
    let failures: [ChangeFailure] = [
      .absent([key(7)]), .tooFewDealings, .resharingFailed, .withdrawn, .superseded(by: 9), .proposerLeft,
      .noLongerFits,
      .keyJailed,
    ]
    let documents = failures.map {
      ChangeOutcomeDocument(
        ChangeOutcome(1, .add(Chamber.new(7)), cause: .proposal, wasApproved: true, state: .dropped($0), at: 5))
    }
    #expect(documents.map(\.reason) == failures.map { String("\($0)".prefix { $0 != "(" }) })
    #expect(Set(documents.compactMap(\.explanation)).count == failures.count)
    #expect(documents.flatMap(\.absent) == ["new 7"])
  }

  @Test func `CHANGE-9 Each obstacle to voting names the node, and has a remedy of its own`() {
    let documents = VotingObstacle.allCases.map { obstacle in
      let state = ChangeOutcome.State.dropped(.cannotVote(key(7), obstacle))
      return ChangeOutcomeDocument(
        ChangeOutcome(1, .add(Chamber.new(7)), cause: .proposal, wasApproved: true, state: state, at: 5))
    }
    #expect(documents.allSatisfy { $0.reason == "cannotVote" && $0.absent == ["new 7"] })
    #expect(Set(documents.compactMap(\.explanation)).count == documents.count)
    let explanation =
      "The new set needs new 7, which cannot vote because its node.role is \"observer\". Set node.role to \"validator\" on that "
      + "node, and restart it. Then propose the change again."
    #expect(documents[0].explanation == explanation)
  }
}
