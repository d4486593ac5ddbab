// Putting a genesis together step by step, and what is refused on the way.

import TestSupport
import APIModel
import Clearing
import Execution
import Governance
import Platform
import Primitives
import Sodium
import Testing
import Wire

@Suite struct GenesisEditingTests {
  private static func key(_ number: UInt8) -> String {
    SigningKey(seed: [UInt8](repeating: number, count: 32))?.publicKey.hex ?? ""
  }

  private func made() throws -> GenesisFile {
    try GenesisFile.create(
      name: "net", network: "main", time: 1_767_600_000 * Duration64.second, underlyings: ["BTC"],
      custodian: Self.key(1), listingAuthority: Self.key(2).uppercased())
  }

  private func validator(_ number: UInt8, port: Int) -> GenesisFile.Validator {
    .init(name: "v\(number)", key: Self.key(number), address: "host:\(port)")
  }

  @Test func aNetworkComesAboutStepByStep() throws {
    var file = try made()
    #expect(throws: GenesisError.self) { try file.genesis() }
    try file.add(validator(3, port: 1))
    let one = try file.genesis().chain
    try file.add(validator(4, port: 2))
    let two = try file.genesis().chain
    try file.fund(Self.key(5), amount: "12.5")
    let funded = try file.genesis()
    #expect(Set([one, two, funded.chain]).count == 3)
    #expect(funded.validators.map(\.port) == [1, 2])
    #expect(funded.market.accounts.map(\.amount) == [12_500_000])
  }

  /// What operators tell belongs to the chain's identity; who tells nothing has the chain id that the rest gives.
  @Test func operatorsSayWhoTheyAre() throws {
    var plain = try made()
    var told = plain
    try plain.add(validator(3, port: 1))
    let data = OperatorData(operatorName: "Example", network: "AS64500", country: "FI")
    try told.add(.init(name: "v3", key: Self.key(3), address: "host:1", data: data))
    let genesis = try told.genesis()
    #expect(genesis.members.map(\.data) == [data])
    #expect(try genesis.chain != plain.genesis().chain)
    // Two texts with their lengths, a key and a port: nothing says that there is nothing.
    #expect(try plain.genesis().validators[0].wireBytes.count == (4 + 2) + 32 + (4 + 4) + 2)
    for file in [plain, told] {
      let made = try file.genesis()
      #expect(try WireReader.decode(Genesis.self, from: made.wireBytes) == made)
      #expect(try JSONText.parse(GenesisFile.self, Array(file.render().utf8))?.genesis().chain == made.chain)
    }
    #expect(throws: GenesisError.self) {
      try told.add(
        .init(
          name: "v4", key: Self.key(4), address: "host:2",
          data: .init(operatorName: String(repeating: "x", count: 65))))
    }
  }

  @Test func entriesThatCannotBeAreRefusedAndChangeNothing() throws {
    var file = try made()
    try file.add(validator(3, port: 1))
    #expect(throws: GenesisError.self) { try file.add(.init(name: "x", key: "12", address: "host:2")) }
    #expect(throws: GenesisError.self) { try file.add(.init(name: "x", key: Self.key(4), address: "host")) }
    #expect(throws: GenesisError.self) { try file.add(.init(name: "", key: Self.key(4), address: "host:2")) }
    #expect(throws: GenesisError.self) { try file.add(.init(name: "v3", key: Self.key(4), address: "host:2")) }
    #expect(throws: GenesisError.self) { try file.add(.init(name: "x", key: Self.key(3), address: "host:2")) }
    #expect(throws: GenesisError.self) { try file.add(.init(name: "x", key: Self.key(4), address: "host:1")) }
    #expect(throws: GenesisError.self) { try file.fund(Self.key(5), amount: "-1") }
    #expect(throws: GenesisError.self) { try file.fund(Self.key(5), amount: "1.0000001") }
    #expect(throws: GenesisError.self) { try file.fund("00", amount: "1") }
    #expect(file.validators.count == 1)
    #expect(file.accounts.isEmpty)
    try file.fund(Self.key(5), amount: "1")
    #expect(throws: GenesisError.self) { try file.fund(Self.key(5).uppercased(), amount: "1") }
  }

  @Test func x1SourcesOfMoneyAreReadWithTheirLimits() throws {
    var file = try made()
    try file.add(validator(3, port: 1))
    #expect(try file.genesis().market.custody == nil)
    func changed(_ custody: String) throws -> Genesis {
      let text = file.render().replacing("\"custodian\"", with: "\"custody\" : \(custody), \"custodian\"")
      return try #require(JSONText.parse(GenesisFile.self, Array(text.utf8))).genesis()
    }
    var terms = CustodyTerms(sources: ["bank"])
    #expect(try changed(#"{"sources": ["bank"]}"#).market.custody == terms)
    (terms.accountDaily, terms.delay) = (2_500_000, 60 * Duration64.second)
    let genesis = try changed(#"{"sources": ["bank"], "accountDaily": "2.5", "delaySeconds": 60}"#)
    #expect(genesis.market.custody == terms)
    #expect(genesis.chain != (try file.genesis().chain))
    #expect(throws: GenesisError.self) { try changed(#"{"sources": ["bank"], "accountDaily": "x"}"#) }
    #expect(throws: GenesisError.self) {
      try changed(#"{"sources": ["bank"], "lifetimeSeconds": 9223372036854775807}"#)
    }
  }

  @Test func `Z1: a new genesis states the lower basis weight, and one that omits it keeps the higher`() throws {
    var file = try made()
    try file.add(validator(3, port: 1))
    file.protectPrices()
    #expect(try file.genesis().market.risk.basis == 250_000)
    file.risk?.basisPpm = nil
    let omitted = try file.genesis()
    file.risk?.basisPpm = 500_000
    #expect(try file.genesis().chain == omitted.chain)
    #expect(GenesisFile.Risk(forNewNetworkAt: 6) == nil)
  }

  @Test func `CUSTODY-10: a lone custodian has limits from version 4, and their lack is a warning`() throws {
    var file = try made()
    try file.add(validator(3, port: 1))
    file.network = "main"
    file.protectPrices()
    #expect(file.safeguardWarning?.contains("lacks custody limits, a withdrawal delay") == true)
    file.protectWithdrawals()
    #expect(try file.genesis().market.custody == CustodyTerms(sources: []) && file.safeguardWarning == nil)
    file.custody?.delaySeconds = 0
    #expect(file.safeguardWarning?.contains("lacks a withdrawal delay") == true)
    file.protocolVersion = 3
    #expect(throws: GenesisError.self) { try file.genesis() }
  }

  @Test(arguments: ["main", "test"]) func aRealNetworksShardHasPriceLimitsEvenIfItsAnchorBeganWithout(network: String)
    throws
  {
    var anchor = try made()
    try anchor.add(validator(3, port: 1))
    anchor.network = network
    let shard = try anchor.shard(named: "east", groupKey: .zero, version: newestProtocolVersion)
    #expect((shard.trading?.limitOfMarkPpm != nil) == (network == "main"))
  }

  @Test func `GAP-2: funds that permit no leverage are a warning, except on a test network`() throws {
    var file = try made()
    #expect(file.allowanceWarning?.contains("funds of 0 USD and permits no leverage") == true)
    file.liquidation = .init(insurance: "600", houseCapital: "399.99")
    #expect(file.allowanceWarning?.contains("999.99 USD") == true)
    file.liquidation?.houseCapital = "400"
    #expect(file.allowanceWarning == nil)
    file.liquidation = nil
    file.network = "test"
    #expect(file.allowanceWarning == nil)
  }

  @Test func onlyTestNetworksHaveAClockOfTheirOwn() throws {
    func create(_ network: String) throws -> GenesisFile {
      try GenesisFile.create(
        name: "net", network: network, time: 0, clockStart: Duration64.day, clockRate: 10, underlyings: ["BTC"],
        custodian: Self.key(1), listingAuthority: Self.key(2))
    }
    #expect(throws: GenesisError.self) { try create("main") }
    #expect(try create("test").clockRate == 10)
  }

  @Test func aFileIsNotReplacedByAccident() throws {
    let directory = TemporaryDirectory()
    let path = directory.path + "/genesis.json"
    var file = try made()
    try file.save(to: path, replacing: false)
    #expect(throws: GenesisError.self) { try file.save(to: path, replacing: false) }
    try file.add(validator(3, port: 1))
    try file.save(to: path, replacing: true)
    #expect(try GenesisFile.load(path).genesis().chain == file.genesis().chain)
  }
}
