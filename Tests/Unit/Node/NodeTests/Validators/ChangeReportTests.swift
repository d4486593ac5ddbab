// What `/v1/validators` says that a change waits for.

import APIModel
import Clearing
import Curve
import Execution
import Governance
import Node
import Primitives
import Sodium
import Testing
import Threshold

@testable import EngineFixtures

@Suite struct ChangeReportTests {
  /// The key schedule of this set after its first key. No share is ever used, so any point stands for one.
  private func schedule(of chamber: Chamber, edit: (inout KeySchedule.Record) -> Void = { _ in }) -> KeySchedule {
    var schedule = KeySchedule(
      chain: Market.chain, committee: KeyCommittee(chamber.keys), settings: KeyScheduleSettings(), scheme: .standIn)
    let point = EdwardsPoint.base.encoding
    var record = schedule.record
    record.running = nil
    record.active = GroupKeys(
      epoch: 0, groupKey: PublicKey(words: point.words), threshold: record.holders.threshold,
      publicShares: chamber.keys.map { _ in point })
    edit(&record)
    schedule.restore(record)
    return schedule
  }

  /// Begins the change whose turn it is, in the engine and in the schedule.
  private func beginNextChange(in chamber: Chamber) throws -> KeySchedule {
    var keys = schedule(of: chamber)
    let next = try #require(chamber.house.validatorsAfterNextChange).map(\.key)
    #expect(keys.endBlock(10, next: KeyCommittee(next), terms: .init(handover: HandoverTerms())) == [.handoverBegan])
    chamber.block([.scheduleNext])
    return keys
  }

  private func report(_ chamber: Chamber, _ keys: KeySchedule? = nil, awaited: [PublicKey] = [])
    -> [ValidatorsDocument.Change]
  {
    ChangeReport(of: chamber.house, keys: keys ?? schedule(of: chamber), at: 10, awaitedForCommitteeKeys: awaited)
      .documents
  }

  @Test func `CHANGE-1 An open replacement names those who have not approved it`() throws {
    let chamber = Chamber()
    #expect(chamber.propose(.replace(chamber.keys[3], by: Chamber.new(7))) == nil)
    let change = try #require(report(chamber).first)
    #expect(change.kind == "replace" && change.summary == "replace v3 with new 7 (\(key(7).hex)) at 10.0.1.7:7000")
    #expect(change.state == "open" && change.stage == "approval" && change.awaited == ["v1", "v2", "v3"])
    #expect(change.waitsFor == "2 more approvals from v1, v2, v3, before 2026-01-12T08:00:00Z")
    #expect(change.attemptsAllowed == 3 && change.cause == "proposal")
  }

  @Test(arguments: 2...5) func `V2 A change is approved with as many approvals as it says it needs`(count: Int) throws {
    let chamber = Chamber(count)
    try chamber.decide(.add(Chamber.new(7)))
    let change = try #require(report(chamber).first)
    #expect(change.approvals.count == change.needed)
  }

  @Test func `CHANGE-2 A lone validator's change waits for the next block alone`() throws {
    let chamber = Chamber(1)
    #expect(chamber.propose(.add(Chamber.new(7))) == nil)
    let change = try #require(report(chamber).first)
    #expect(change.state == "approved" && change.stage == "block" && change.waitsFor == "the next block")
  }

  @Test func `CHANGE-5 A change waits behind the one under way, and after a failure behind the others`() throws {
    let chamber = Chamber()
    try chamber.decide(.add(Chamber.new(7)))
    try chamber.decide(.add(Chamber.new(8)))
    #expect(report(chamber).map(\.waitsFor) == ["the next block", "change 1, which goes first"])
    let running = report(chamber, try beginNextChange(in: chamber))
    #expect(running.map(\.stage) == ["keys", "queue"] && running[1].waitsFor == "change 1, which is under way")
    chamber.block([.failAttempt(.absent([key(7)]))])
    #expect(report(chamber).map(\.waitsFor) == ["change 2, which goes first", "the next block"])
  }

  @Test func `CHANGE-3 A resharing calls a newcomer by its proposed name, and a new key by its validator's`() throws {
    let replaced = Chamber()
    try replaced.decide(.replace(replaced.keys[3], by: Chamber.new(7)))
    let change = try #require(report(replaced, try beginNextChange(in: replaced)).first)
    #expect(change.state == "scheduled" && change.awaited == ["v0", "v1", "v2", "new 7"])
    #expect(change.waitsFor == "shares for the new set: encryption keys from v0, v1, v2, new 7")

    let rotated = Chamber()
    try rotated.decide(.replaceKeyAndAddress(rotated.keys[1], by: key(7), host: "10.0.2.1", port: 7001))
    let rotation = try #require(report(rotated, try beginNextChange(in: rotated)).first)
    #expect(rotation.awaited == ["v0", "v1", "v2", "v3"] && rotation.values.map(\.name) == ["key", "address"])
  }

  @Test func `REKEY-7 A vote for a group key waits while the key is in doubt, and then says what is being made`() throws
  {
    let chamber = Chamber()
    try chamber.decide(.newGroupKey)
    #expect(report(chamber, schedule(of: chamber) { $0.failuresInARow = 8 }).map(\.stage) == ["groupKey"])
    var (keys, terms) = (schedule(of: chamber), HandoverTerms())
    (terms.retiresGroupKeys, terms.isFreshKeyWanted) = (true, true)
    #expect(keys.endBlock(10, next: keys.holders, terms: .init(handover: terms)) == [.handoverBegan])
    chamber.block([.scheduleNext])
    let change = try #require(report(chamber, keys).first)
    #expect(change.kind == "groupKey" && change.summary == "replace the group key")
    #expect(change.waitsFor == "shares of a new group key: encryption keys from v0, v1, v2, v3")
  }

  @Test func `CHANGE-9 A resharing says why a node that it waits for cannot vote`() throws {
    let chamber = Chamber()
    try chamber.decide(.replace(chamber.keys[3], by: Chamber.new(7)))
    let keys = try beginNextChange(in: chamber)
    let report = ChangeReport(
      of: chamber.house, keys: keys, at: 10, awaitedForCommitteeKeys: [], obstacles: [key(7): .observerRole])
    let change = try #require(report.documents.first)
    #expect(change.waitsFor.hasSuffix("v2, new 7; new 7 cannot vote because its node.role is \"observer\""))
  }

  @Test func `CHANGE-4 After the proofs a change waits for the committee's keys, and then for a locked batch`() throws {
    let chamber = Chamber()
    try chamber.decide(.add(Chamber.new(7)))
    var keys = try beginNextChange(in: chamber)
    var record = keys.record
    record.running = nil
    record.pending = record.active
    keys.restore(record, handover: keys.handoverRecord)
    let waiting = try #require(report(chamber, keys, awaited: [key(7), key(7)]).first)
    #expect(waiting.state == "ready" && waiting.stage == "committeeKeys" && waiting.awaited == ["new 7"])
    keys.endBlock(11, terms: KeyScheduleTerms(handover: HandoverTerms(isBatchLocked: true)))
    #expect(report(chamber, keys).map(\.stage) == ["sealedBatch"])
  }

  @Test func `REKEY-1 A doubt about the group key holds back only the changes that need shares`() throws {
    let (added, moved) = (Chamber(), Chamber())
    try added.decide(.add(Chamber.new(7)))
    try moved.decide(.address(moved.keys[1], host: "10.0.2.1", port: 7001))
    let doubted = schedule(of: added) { $0.failuresInARow = 8 }
    #expect(doubted.isKeyInDoubt)
    #expect(report(added, doubted).map(\.stage) == ["groupKey"] && report(moved, doubted).map(\.stage) == ["block"])

    // A resharing then succeeds, but its shares sign only from the next epoch.
    var renewed = doubted
    renewed.endBlock(10, terms: KeyScheduleTerms(handover: HandoverTerms()))
    renewed.restore(schedule(of: added) { $0.pending = $0.active }.record, handover: renewed.handoverRecord)
    let change = try #require(report(added, renewed).first)
    #expect(change.stage == "groupKey" && change.waitsFor.hasPrefix("the end of this epoch"))
  }

  @Test func `V6 Before version 5 a change names the epoch's end, and says that it takes effect an epoch later`() throws
  {
    let chamber = Chamber(version: 4)
    try chamber.decide(.add(Chamber.new(7)))
    let change = try #require(report(chamber).first)
    #expect(change.stage == "epoch" && change.waitsFor.hasPrefix("the end of this epoch (block 200"))
    #expect(change.waitsFor.hasSuffix("the change takes effect one epoch later"))
  }
}
