// What the safety check goes by, and the reports that are made of its answers.

import APIModel
import Clearing
import Governance
import Node
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct PriceSupplyTests {
  private let chamber: Chamber = Chamber()
  private let btc: PriceNeed = PriceNeed(0)

  /// A second passes, in which the first `count` validators publish.
  private func round(fed count: Int) -> PriceSupply {
    let market = chamber.market
    market.time += Duration64.second
    let observation = Action.observe(market.observation(100_000, 4_000))
    market.block(chamber.validators.prefix(count).map { market.input(market.transaction($0, [observation])) })
    return PriceSupply(of: chamber.house)
  }

  @Test func `GUARD-1 A network without a quorum of prices needs none`() {
    #expect(round(fed: 0).needs.isEmpty && round(fed: 2).needs.isEmpty)
    #expect(round(fed: 3).needs.isSuperset(of: [btc, PriceNeed(1)]))
  }

  @Test func `GUARD-1 A validator counts as fed for as long as its observation can complete a round`() {
    _ = round(fed: 4)
    let isFed = (0..<3).map { _ in round(fed: 3).published.map { $0.contains(btc) } }
    #expect(isFed == [[true, true, true, true], [true, true, true, true], [true, true, true, false]])
  }

  @Test func `GUARD-1 Prices are protected for ten rounds after their last`() {
    _ = round(fed: 4)
    let isNeeded = (0..<12).map { _ in round(fed: 2).needs.contains(btc) }
    #expect(isNeeded == Array(repeating: true, count: 10) + [false, false])
  }
}

@Suite struct SeatBoardTests {
  private let report: PeerSeatReport = PeerSeatReport(
    isInSync: true, prices: [PriceNeed(1), PriceNeed(0, isSurface: true)], gateways: [key(2), key(1)],
    gatewayRate: 5_000)

  @Test func `GUARD-4 A report lasts three seconds, and ends with its session`() {
    var board = SeatBoard()
    let isTaken = board.take(report.wireBytes, from: 5, at: 0)
    #expect(isTaken && board.report(of: 5, at: 3 * Duration64.second) == report && board.report(of: 4, at: 0) == nil)
    #expect(board.report(of: 5, at: 3 * Duration64.second + 1) == nil)
    board.forget(5)
    #expect(board.report(of: 5, at: 0) == nil)
  }

  @Test func `GUARD-4 Any other message is left to the replica`() {
    var board = SeatBoard()
    let bytes = report.wireBytes
    let endless: [UInt8] = [bytes[0], 1, 0xff, 0xff, 0xff, 0xff]
    for message in bytes.indices.map({ Array(bytes[..<$0]) }) + [bytes + [0], [5] + bytes.dropFirst(), endless] {
      let isTaken = board.take(message, from: 5, at: 0)
      #expect(!isTaken)
    }
    #expect(board.report(of: 5, at: 0) == nil)
  }

  @Test func `GUARD-4 A node with very many gateways still sends a report that can be read`() throws {
    let long = PeerSeatReport(isInSync: true, prices: [], gateways: (0..<200).map { key($0) }, gatewayRate: 100)
    #expect(
      try WireReader.decode(PeerSeatReport.self, from: long.wireBytes).gateways.count == PeerSeatReport.gatewaysMax)
  }
}

@Suite struct SafetyReportTests {
  private let chamber: Chamber = Chamber()

  private func healing(_ verdict: SafetyVerdict = SafetyVerdict()) -> HealingDocument {
    HealingDocument(chamber.house.standbys.map { ($0, verdict) })
  }

  @Test func `GUARD-3 The warning says what is missing until a standby is ready`() {
    #expect(healing().readyStandbys == 0 && healing().warning?.contains("validator nominate") == true)
    let spare = Chamber.new(7)
    for (place, signer) in chamber.keys.prefix(3).enumerated() {
      #expect(chamber.market.act(signer, .standby(.nominate(spare))).rejection == nil)
      #expect(healing().warning?.contains(place < 2 ? "nominations of a quorum" : "validator rejoin") == true)
    }
    #expect(chamber.market.act(spare.key, .standby(.rejoin)).rejection == nil)
    #expect(healing().readyStandbys == 1 && healing().warning == nil)

    let unfed = healing(SafetyVerdict(obstacles: [SafetyConcern(.prices, "it has no prices")]))
    #expect(unfed.readyStandbys == 0 && unfed.warning?.hasSuffix(": it has no prices") == true)
    #expect(unfed.standbys.map(\.state) == ["ready"] && unfed.standbys.map(\.ready) == [false])
    #expect(healing(SafetyVerdict(warnings: [SafetyConcern(.gateways, "it names none")])).readyStandbys == 1)
  }

  @Test func aPortThatIsNotThePublishedOneIsAWarningWithItsRemedy() {
    let node = Validator(name: "east", key: key(1), host: "2001:db8::1", port: 7470)
    #expect(NodeWarnings.unpublishedPort(7470, of: node, isSeated: true) == nil)
    let seated = NodeWarnings.unpublishedPort(7500, of: node, isSeated: true)
    #expect(seated?.hasSuffix("`novation validator propose address east [2001:db8::1]:7500`") == true)
    #expect(NodeWarnings.unpublishedPort(7500, of: node, isSeated: false)?.contains("nominate it at") == true)
  }

  @Test func aChangeNamesTheAwaitedNodesThatAreNotConnected() {
    let change = ValidatorsDocument.Change(
      id: 1, kind: "add", summary: "", values: [], proposer: "v0", approvals: [], needed: 3, state: "scheduled",
      waitsFor: "dealings from v1, v2", proposedAt: 1, failures: 0, stage: "dealings", awaited: ["v1", "v2"],
      cause: "proposal")
    #expect(change.naming(disconnected: ["v3"]).waitsFor == change.waitsFor)
    #expect(
      change.naming(disconnected: ["v2", "v3"]).waitsFor == "dealings from v1, v2; v2 is not connected to this node")
  }
}
