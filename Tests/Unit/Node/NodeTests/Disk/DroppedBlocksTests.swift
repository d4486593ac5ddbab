// RESUME-8, for released networks that go back to their genesis.

import Clearing
import Execution
import Governance
import Ledger
import Maintenance
import Primitives
import Sodium
import Storage
import Testing
import Wire

@testable import EngineFixtures

@Suite struct DroppedBlocksTests {
  private func report(_ name: String) throws -> ResumptionReport {
    let network = try FrozenFiles(name, of: 3)
    let (genesis, start) = (try network.genesis(), InMemoryStore())
    _ = try LedgerState(of: start, genesis: genesis, scheme: .ed25519)
    return try network.withLedger(of: "node0") {
      ResumptionReport(start.allRecords(), later: $0, underlyings: genesis.market.underlyings)
    }
  }

  @Test func `RESUME-8 Swaps, links, shards and books are listed with their amounts`() throws {
    let report = try report("anchor")
    let entries = Dictionary(grouping: report.dropped, by: \.kind)
    for (kind, usd) in [("swapLocked", 100), ("swapRefunded", 100), ("packetSent", 10), ("shardPaid", 1_000)] {
      let entry = try #require(entries[kind]?.last)
      #expect(entry.amount == "\(usd).000000" && entry.account != nil && entry.height != nil, "\(kind)")
    }
    let claim = try #require(entries["swapClaimed"]?.first)
    let secret = try #require(claim.detail.flatMap { Digest(hex: String($0.suffix(64))) })
    #expect(claim.subject == SHA256.hash(secret.bytes).hex + "/0")
    #expect(entries["privateBook"]?.count == 33 && entries["checkpointChallenged"] != nil)
    #expect(report.knownThrough == 709 && !report.unknown.contains("cannot be read"))
  }

  @Test(arguments: [
    ("upgraded", ["protocolVersion", "parameterSet"]),
    ("market", ["marketChange", "changeProposed", "validatorAdded", "validatorRemoved", "offence", "listingRuleSet"]),
  ])
  func `RESUME-8 Decisions of governance are listed`(network: String, kinds: [String]) throws {
    #expect(try Set(report(network).dropped.map(\.kind)).isSuperset(of: kinds))
  }

  @Test func `RESUME-8 A revoked attestation key and the outcome of a change are listed`() throws {
    let chamber = Chamber()
    func records() -> [RecordChange] {
      var dump = Dump()
      chamber.market.house.visitTables(&dump)
      return dump.pairs
    }
    #expect(chamber.propose(.attestationKey(key(7)), by: 1) == nil)
    let earlier = records()
    #expect(chamber.propose(.attestationKey(nil), by: 1) == nil)
    try chamber.decide(.address(chamber.keys[2], host: "10.0.2.1", port: 7001))
    chamber.block([.scheduleNext, .adopt])

    let (ledger, height) = (InMemoryStore(), chamber.market.height)
    let block = StoredBlock(
      height: height, hash: .zero, timestamp: 0, stateRoot: .zero, proposal: [], batches: [], certificates: [],
      transactions: [], receipts: [])
    let events = BlockEvents(timestamp: 0, previous: .zero, events: chamber.market.result.events)
    try ledger.commit(
      LedgerCommit(blocks: [block], changes: records(), events: [StoredEvents(height: height, bytes: events.wireBytes)])
    )
    let entries = Dictionary(grouping: ResumptionReport(earlier, later: ledger, underlyings: []).dropped, by: \.kind)
    #expect(entries["attestationKeyChanged"]?.map(\.subject) == [chamber.keys[1].hex])
    #expect(entries["validatorChange"]?.map { $0.detail?.hasPrefix("inForce: move validator ") } == [true])
  }
}
