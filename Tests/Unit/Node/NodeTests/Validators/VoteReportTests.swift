// What operators are told about timed upgrades, stalled activations and votes that lapse.

import APIModel
import Clearing
import Governance
import Node
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct VoteReportTests {
  @Test func `UPGRADE-3 A timed upgrade says what it waits for`() throws {
    let chamber = Chamber()
    func declare(by places: Int...) {
      for place in places { chamber.market.act(chamber.keys[place], .declareVersion(8)) }
    }
    func report() throws -> TimedUpgradeReport { try #require(TimedUpgradeReport(of: chamber.house)) }
    chamber.agree(.timedUpgrade(TimedUpgrade(version: 8, time: chamber.market.time + Duration64.day)), 1)
    declare(by: 0, 1)
    #expect(try report().document.waitsFor == "its time, 2026-01-06T08:00:00Z, and 1 more of v2, v3 to run version 8")
    #expect(try report().warnings(newest: 7).count == 2)
    declare(by: 2)
    #expect(try report().warnings(newest: 8).map { $0.hasSuffix("v3; their nodes stop when it activates") } == [true])
    chamber.market.time += Duration64.day
    declare(by: 0, 2)
    #expect(try report().document.waitsFor == "1 more of v1, v3 to run version 8")
    declare(by: 1)
    #expect(try report().document.waitsFor == "block \(chamber.market.height + 10)")
  }

  @Test func `V14 Only a stall at an activation is blamed on outdated nodes`() {
    func warning(_ chamber: Chamber, at height: Height, _ versions: ProtocolVersion?...) -> String? {
      let validators = zip(chamber.house.validators, versions).map { (name: $0.name, newest: $1) }
      return ActivationStall.warning(in: chamber.house, finalHeight: height, validators: validators)
    }
    #expect(warning(Chamber(), at: 1, 7, nil, nil, nil) == nil)
    let chamber = Chamber(version: 6)
    let from = chamber.market.scheduleUpgrade()
    #expect(warning(chamber, at: from - 5, 7, 7, 6, nil) == nil)
    #expect(warning(chamber, at: from - 1, 7, 7, 7, nil) == nil)
    #expect(warning(chamber, at: from - 1, 7, 7, 6, nil)?.contains("install the new release on v2, v3") == true)
    while chamber.market.height < from { chamber.block([]) }
    #expect(warning(chamber, at: from, 7, 7, nil, nil) != nil)
    #expect(warning(chamber, at: from + 5, 7, 7, nil, nil) == nil)
  }

  @Test func `VOTE-1 What has lapsed is shown`() throws {
    let chamber = Chamber()
    #expect(chamber.propose(.parameter(ParameterValue(.epochSeconds, 60))) == nil)
    chamber.market.act(chamber.keys[1], .standby(.nominate(Chamber.new(7))))
    let open = try #require(StandbyVoteReport.documents(of: chamber.house).first)
    #expect(open.kind == "nomination" && open.approvals == ["v1"] && open.lapsesAt == "2026-01-12T08:00:00Z")
    chamber.market.time += 7 * Duration64.day
    chamber.block([])
    let lapsed = try #require(StandbyVoteReport.documents(of: chamber.house).first)
    #expect(lapsed.state == "lapsed" && lapsed.name == "new 7" && lapsed.height == chamber.market.height)
    let outcome = ChangeOutcomeDocument(try #require(chamber.house.changeOutcomes.first))
    #expect(outcome.summary == "set epochSeconds to 60" && outcome.state == "dropped" && outcome.reason == "lapsed")
  }
}
