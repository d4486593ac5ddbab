// Listing rules in a genesis (LIST-1). The frozen genesis files show that those without any keep their hashes.

import APIModel
import Clearing
import Execution
import Platform
import Primitives
import RandomMarkets
import Testing
import Wire

@Suite struct GenesisListingRuleTests {
  private func file(rules: [String] = ["SOL", "BTC"]) throws -> GenesisFile {
    let key = "58" + String(repeating: "66", count: 31)
    var file = try GenesisFile.create(
      name: "net", network: "main", time: 1_767_600_000 * Duration64.second, underlyings: ["BTC", "SOL"],
      custodian: key, listingAuthority: key)
    file.validators = [.init(name: "v", key: key, address: "host:1")]
    file.listingRules = rules.map(ListingRuleDocument.recommended)
    return file
  }

  private func fault(_ file: GenesisFile) -> String {
    #expect(throws: GenesisError.self) { try file.genesis() }?.description ?? ""
  }

  @Test(arguments: [nil, CustodyTerms(sources: ["bank"])]) func theyAreEncodedAndHashed(custody: CustodyTerms?) throws {
    var genesis = try file().genesis()
    genesis.market.custody = custody
    #expect(genesis.market.listingRules.map(\.underlying) == [0, 1])
    #expect(try WireReader.decode(Genesis.self, from: genesis.wireBytes) == genesis)
    #expect(try file().genesis().chain != file(rules: ["BTC"]).genesis().chain)
    var plain = genesis.market
    plain.listingRules = []
    // An empty list would be a second encoding of the same genesis.
    var writer = WireWriter()
    for _ in 0..<3 { writer.write("") }
    writer.write(plain.listingRules)
    #expect(throws: WireError.self) { try WireReader.decode(MarketGenesis.self, from: writer.bytes + plain.wireBytes) }
  }

  @Test func earlierVersionsShardsAndResumedChainsHaveNone() throws {
    for version in [nil, 2] as [UInt32?] {
      var old = try file()
      old.protocolVersion = version
      #expect(fault(old).contains("listing rules need protocol version 3"))
    }
    let former = try file()
    let point = ResumePoint(
      chain: try former.genesis().chain, height: 9, block: .zero, timestamp: 0, stateRoot: .zero, groupKey: .zero,
      committee: 1)
    let derived = [
      try former.shard(named: "s", groupKey: .zero, version: 3),
      try GenesisFile.resume(point, former: former, name: nil),
    ]
    for var file in derived {
      file.validators = former.validators
      #expect(try file.genesis().market.listingRules.isEmpty)
      file.listingRules = former.listingRules
      #expect(fault(file).contains("listing rules"))
    }
  }

  @Test func theEngineAndTheReferenceModelStartWithThem() throws {
    var rule = try file().genesis().market.listingRules[0]
    rule.limit = 20
    var run = Differential(seed: 3, listingRules: [rule])
    #expect(run.engine.listingRules == [rule])
    #expect(run.run(commands: 100) == nil)
  }

  @Test func badRulesAreNamed() throws {
    #expect(fault(try file(rules: ["BTC", "BTC"])).contains("rule of BTC is repeated"))
    #expect(fault(try file(rules: ["ETH"])).contains("no such underlying"))
    var edited = try file()
    edited.listingRules?[0].days = -1
    #expect(fault(edited) == "listing rule of SOL: days must be 0 to 14, not -1")
    edited = try file()
    edited.listingRules?[1].tick = "0.0001"
    #expect(fault(edited).contains("multiples of 0.001"))
  }
}
