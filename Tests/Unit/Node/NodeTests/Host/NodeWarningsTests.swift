// What a node says of its surroundings, at the edges.

import Clearing
import Governance
import Ledger
import Node
import Platform
import Primitives
import Testing
import Wire

@Suite struct NodeWarningsTests {
  @Test func clock1_anIgnoredJumpIsSaid() {
    #expect(NodeWarnings.ignoredJump(0) == nil)
    #expect(NodeWarnings.ignoredJump(2 * Duration64.day - 50)?.contains("jumped 172800 s ahead") == true)
    #expect(NodeWarnings.ignoredJump(-Duration64.hour)?.contains("jumped 3600 s back") == true)
  }

  @Test func clock3_aChainAheadOfTheClockIsNamed() {
    let now = 1_767_600_000 * Duration64.second
    for lead in [-Duration64.day, 0, Duration64.second] {
      #expect(NodeWarnings.chainAhead(blockTime: now + lead, now: now) == nil)
    }
    let warning = NodeWarnings.chainAhead(blockTime: now + 2 * Duration64.day, now: now)
    #expect(warning?.hasPrefix("the chain is ahead of the clock by 172800 s") == true)
  }

  @Test func `RESUME-7 Debtors are counted, and eight are named`() throws {
    var debts = PayoutDebts()
    #expect(NodeWarnings.debts(debts) == nil)
    let accounts = (1...9 as ClosedRange<UInt64>).map { AccountID(PublicKey(words: (7, 0, 0, $0))) }
    var amount = WireWriter()
    amount.write(Amount(12_250_001))
    for account in accounts.reversed() {
      var load = LoadRecord(table: TableID(118), key: AccountKey(account).wireBytes, value: amount.bytes)
      debts.visit(&load)
    }
    let warning = try #require(NodeWarnings.debts(debts))
    #expect(warning.contains("(9): \(accounts[0].hex) owes"))
    #expect(warning.hasSuffix("\(accounts[7].hex) owes 12.250001 USD"))
  }

  @Test func aClockOutOfStepIsSaid() {
    #expect(NodeWarnings.clock(lead: nil) == nil)
    for fine in [0, 30_000_000, 900_000_000, -50_000_000] as [Int64] { #expect(NodeWarnings.clock(lead: fine) == nil) }
    #expect(NodeWarnings.clock(lead: -3_250_000_000)?.contains("3.250 s behind") == true)
    #expect(NodeWarnings.clock(lead: 7_000_000_000)?.contains("7.000 s after its time") == true)
    for extreme in [Int64.min, .max] { #expect(NodeWarnings.clock(lead: extreme) != nil) }
  }

  @Test func aDiskThatFillsUpIsSaid() {
    #expect(DiskSpace.free(at: "/") != nil)
    #expect(DiskSpace.free(at: "/no/such/place") == nil)
    #expect(NodeWarnings.standstill(9_000_000_000, heartbeat: 1_000_000_000) == nil)
    #expect(NodeWarnings.standstill(42_500_000_000, heartbeat: 1_000_000_000)?.contains("no block for 42 s") == true)
    #expect(NodeWarnings.standstill(42_500_000_000, heartbeat: 30_000_000_000) == nil)
    #expect(NodeWarnings.disk(free: nil) == nil)
    #expect(NodeWarnings.disk(free: 2 << 30) == nil)
    #expect(NodeWarnings.disk(free: 200 << 20)?.contains("200 MiB") == true)
  }

  @Test func tooFewConnectionsAreSaid() {
    #expect(NodeWarnings.connections(connected: 3, validators: 4, quorum: 3, isObserver: false) == nil)
    #expect(NodeWarnings.connections(connected: 2, validators: 4, quorum: 3, isObserver: false) == nil)
    #expect(
      NodeWarnings.connections(connected: 1, validators: 4, quorum: 3, isObserver: false)?.contains("no quorum") == true
    )
    #expect(NodeWarnings.connections(connected: 3, validators: 4, quorum: 3, isObserver: true) == nil)
    #expect(
      NodeWarnings.connections(connected: 0, validators: 4, quorum: 3, isObserver: true)?.contains("no new blocks")
        == true)
  }

  /// f is 0 below four: then nobody is left to prove anything to who forgot.
  @Test func whoForgotItsVotesHearsWhatWillBe() {
    #expect(NodeWarnings.returnToVoting(validators: 3).contains("Halt and resume"))
    #expect(
      NodeWarnings.returnToVoting(validators: 4)
        == "it resumes voting once 3 other validators that have their journals prove that this is safe")
  }

  @Test func whoIsTooOldForAnUpgradeIsSaid() {
    let upgrade = Upgrade(version: 2, from: 700)
    let said = NodeWarnings.outdated(upgrade, newest: 1)
    #expect(said.contains("block 700 ") && said.contains("version 2") && said.contains("version 1 at most"))
    func unready(_ newest: ProtocolVersion?...) -> String? {
      NodeWarnings.unready(newest.enumerated().map { ("v\($0)", $1) }, for: upgrade, quorum: 3)
    }
    #expect(unready(2, 2, 3, 2) == nil)
    #expect(unready(2, 1, 2, 2)?.hasSuffix(": v1") == true)
    #expect(
      unready(2, 1, 2, nil)?.hasSuffix(
        ": v1, v3 (not connected); the network will stall at that block unless a quorum upgrades") == true)
  }

  @Test(arguments: 1...newestProtocolVersion) func aMainNetworkIsToldWhyToUpgrade(version: ProtocolVersion) {
    let rules = ProtocolRules(version: version)
    let warning = NodeWarnings.unsafeRules(rules, network: "main")
    let reasons: [ProtocolVersion: String] = [
      3: "a trader can evade margin", 4: "a trader with several", 5: "a trader can exceed",
      6: "a trader can drain",
    ]
    let reason = reasons[version] ?? "margin misses"
    #expect(warning?.contains("under version \(version), \(reason)") == (version < 7 ? true : nil))
    #expect(NodeWarnings.unsafeRules(rules, network: "test") == nil)
  }
}
