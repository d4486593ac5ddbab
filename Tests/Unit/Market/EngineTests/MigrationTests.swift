// Activation, migration and parameters in the engine: VER-2, VER-3 and VER-6 to VER-8 of docs/spec/protocol/versions.md.

import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct MigrationTests {
  let validators = Market.validators

  /// A version 1 market whose next block is the activation block.
  func beforeActivation() -> Market {
    let market = Market(Market.genesis(), version: 1)
    let from = market.height + 10
    market.act(validators[0], .proposeChange(.upgrade(Upgrade(version: 2, from: from))))
    for place in 1...2 { market.act(validators[place], .approveChange(1)) }
    while market.height < from - 1 { market.block([]) }
    return market
  }

  func prematureTable(_ market: Market) -> TableID? {
    var finder = FindPrematureTable(under: ProtocolRules(version: 1))
    market.house.visitTables(&finder)
    return finder.found
  }

  func propose(_ parameter: Parameter, _ value: Int64, by place: Int = 0, in market: Market) -> RejectionCode? {
    market.act(validators[place], .proposeChange(.parameter(ParameterValue(parameter, value)))).rejection
  }

  @Test func `VER-3, VER-7: the activation block migrates, ends the committee, and can be undone`() {
    let market = beforeActivation()
    #expect(prematureTable(market) == nil && market.house.committeeNumber == 0)
    let before = market.state()
    market.block([], release: false)
    let after = market.state()
    #expect(prematureTable(market) != nil)
    #expect(market.house.committeeNumber == 1 && market.house.committeeKeys(1) == validators)
    #expect(market.house.activations.map(\.record.height) == [market.height])
    #expect([0, 1, 2].map(market.house.version(ofCommittee:)) == [1, 2, 2])
    #expect(Parameter.allCases.allSatisfy { (market.house.parameterRecord($0) != nil) == ($0.terms.since == 2) })
    var changes: [RecordChange] = []
    market.house.rollbackBlock(into: &changes)
    #expect(market.state() == before && market.house.rules.version == 1 && market.house.committeeNumber == 0)
    market.height -= 1
    market.block([])
    #expect(market.state() == after)
    market.block([])
    #expect(market.house.committeeNumber == 1)
  }

  @Test func `VER-3: a validator change in the activation block makes one new committee, not two`() {
    let market = Market(Market.genesis(), version: 1)
    let from = market.height + 12
    market.act(validators[0], .proposeChange(.upgrade(Upgrade(version: 2, from: from))))
    market.act(validators[1], .proposeChange(.add(Validator(name: "new", key: key(200), host: "h", port: 7000))))
    for (id, place) in [(1, 1), (1, 2), (2, 0), (2, 2)] { market.act(validators[place], .approveChange(ChangeID(id))) }
    while market.height < from {
      market.height += 1
      let steps: [MembershipStep] =
        market.height == from ? [.adopt] : market.height == from - 1 ? [.schedule] : []
      let block = BlockInput(height: market.height, timestamp: market.time, transactions: [], membership: steps)
      market.house.apply(block, into: &market.result)
      market.house.releaseBlock()
    }
    #expect(market.house.committeeNumber == 1 && market.house.validators.count == 5)
    #expect(market.house.version(ofCommittee: 1) == 2)
  }

  @Test func `VER-6, VER-7: a second upgrade keeps the first one's record and parameters`() {
    let market = beforeActivation()
    market.decide(.parameter(ParameterValue(.epochSeconds, 45)))
    market.upgradeNow()
    #expect([0, 1, 2].map(market.house.version(ofCommittee:)) == [1, 2, 3])
    #expect(market.house.parameter(.epochSeconds) == 45)
    #expect(Parameter.allCases.allSatisfy { (market.house.parameterRecord($0) != nil) == ($0.terms.since <= 3) })
  }

  @Test(arguments: 2...newestProtocolVersion)
  func `VER-7: a new chain migrates in its first block and keeps its committee`(version: ProtocolVersion) {
    let market = Market(Market.genesis(), priced: false, version: version)
    #expect(prematureTable(market) == nil, "block 0 is what a version 1 program writes")
    market.block([])
    #expect(market.house.committeeNumber == 0 && market.house.version(ofCommittee: 0) == version)
    #expect(market.house.parameterRecord(.rekeySeconds)?.value == 600)
  }

  @Test func `VER-6: evidence counts only under the version that its committee ran`() {
    let market = beforeActivation()
    market.block([])
    func report(committee: Epoch, verifiedUnder version: ProtocolVersion) -> RejectionCode? {
      let report = EvidenceReport(kind: .laneFork, committee: committee, keys: validators, proof: [1])
      var input = market.input(market.transaction(Market.alice, [.reportEvidence(report)]))
      input.evidence = EvidenceVerdict(offender: validators[3], place: 7, versions: [version])
      market.block([input])
      return market.result.outcomes.first?.rejection
    }
    #expect(report(committee: 0, verifiedUnder: 2) == .badEvidence)
    #expect(report(committee: 1, verifiedUnder: 1) == .badEvidence)
    #expect(report(committee: 0, verifiedUnder: 1) == nil)
    #expect(report(committee: 1, verifiedUnder: 2) == nil)
  }

  @Test func `VER-8: a quorum changes a parameter from the next block on, also without a group key`() {
    let market = Market()
    market.house.canChangeValidators = false
    #expect(propose(.epochSeconds, 45, in: market) == nil)
    market.act(validators[1], .approveChange(1))
    market.block([])
    #expect(market.house.parameter(.epochSeconds) == 30)
    market.act(validators[2], .approveChange(1))
    #expect(market.house.parameter(.epochSeconds) == 30 && market.house.nextValidators == nil)
    market.block([], release: false)
    #expect(market.house.parameter(.epochSeconds) == 45 && market.house.changes.isEmpty)
    #expect(market.house.parameterRecord(.epochSeconds)?.since == market.height)
    var changes: [RecordChange] = []
    market.house.rollbackBlock(into: &changes)
    #expect(market.house.parameter(.epochSeconds) == 30)
  }

  @Test func `MARGIN-5: an account and its what-if show the notice until it ends`() throws {
    let market = Market(Market.genesis(), version: 2)
    market.upgradeNow()
    market.decide(.parameter(ParameterValue(.marginNoticeSeconds, 2)))
    for end in [market.time + 2 * second, nil] {
      market.price()
      let margin = try #require(market.account(Market.alice)?.margin)
      #expect(margin.noticeEnd == end && (margin.announcedMaintenance == nil) == (end == nil))
      #expect(try market.house.whatIf(AccountID(Market.alice), WhatIf()).after.margin == margin)
    }
  }

  @Test func `VER-8: of two approvals in one block the later one counts`() {
    let market = Market()
    #expect(propose(.epochSeconds, 10, in: market) == nil && propose(.epochSeconds, 20, in: market) == nil)
    market.act(validators[1], .approveChange(1), .approveChange(2))
    market.act(validators[2], .approveChange(2), .approveChange(1))
    market.block([])
    #expect(market.house.parameter(.epochSeconds) == 10)
  }

  @Test(arguments: Parameter.allCases)
  func `VER-8: only validators propose, and only values in range`(parameter: Parameter) {
    let market = Market()
    let range = parameter.range(under: .newest)
    #expect(range.contains(parameter.terms.initial) && Parameter(name: parameter.name) == parameter)
    for value in [range.lowerBound - 1, .min] + (range.upperBound < .max ? [range.upperBound + 1] : []) {
      #expect(propose(parameter, value, in: market) == .badTerms)
    }
    let change = Action.proposeChange(.parameter(ParameterValue(parameter, range.upperBound)))
    #expect(market.act(Market.alice, change).rejection == .notAuthorized)
    #expect(market.act(validators[0], change).rejection == nil)
  }

  @Test(arguments: Parameter.allCases)
  func `VER-2: a nested case does not decode before its version`(parameter: Parameter) throws {
    let action = Action.proposeChange(.parameter(ParameterValue(parameter, 1)))
    #expect(try WireReader.decode(Action.self, from: action.wireBytes) == action)
    let error = #expect(throws: WireError.self) {
      try WireReader.decode(
        Action.self, from: action.wireBytes, rules: ProtocolRules(version: parameter.terms.since - 1))
    }
    #expect(error?.reason == .needsVersion(parameter.terms.since))
  }
}
