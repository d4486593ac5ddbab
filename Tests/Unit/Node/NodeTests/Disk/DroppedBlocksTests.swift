// RESUME-8, for released networks that go back to their genesis.

import Clearing
import Execution
import Ledger
import Maintenance
import Primitives
import Sodium
import Storage
import Testing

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
}
