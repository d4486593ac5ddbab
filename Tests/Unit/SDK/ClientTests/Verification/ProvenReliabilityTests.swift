// Offline verification of an underlying's reliability record: every printed figure must follow from the proven records.

import APIModel
import Clearing
import Execution
import Ledger
import Node
import Platform
import Primitives
import ProofFixtures
import Testing
import Verifier
import Wire

/// A market with two underlyings whose blocks the test makes, and the tree of its state.
private struct InterruptedChain {
  let fixture: ProofFixture
  private(set) var house: ClearingHouse
  private var tree = StateTree()
  private var records: [RecordChange] = []

  init(version: ProtocolVersion = newestProtocolVersion) throws {
    fixture = try ProofFixture()
    var market = fixture.genesis.market
    market.underlyings.append(UnderlyingTerms(symbol: "ETH"))
    house = ClearingHouse(genesis: market, chain: fixture.genesis.chain, version: version)
    house.sealGenesis(into: &records)
    let names = BlockRecord(height: 5, receipts: 0, receiptsRoot: .zero, events: .zero, underlyings: market.underlyings)
    records.append(RecordChange(table: SystemTables().blocks.id, key: SystemKey().wireBytes, value: names.wireBytes))
    tree.update(records)
  }

  /// A block at this second, in which all validators report the indices of these underlyings.
  mutating func block(at second: UInt64, pricing underlyings: [UnderlyingID]) {
    let time = house.genesis.time + Int64(second) * Duration64.second
    let prices = underlyings.map { IndexQuote(underlying: $0, price: 100_000_000_000) }
    let inputs = house.genesis.validators.map { key in
      let transaction = Transaction(
        chain: house.chain, signer: key, nonce: Nonce.make(time: time, random: house.height), expiry: time,
        actions: [.observe(Observation(round: second, prices: prices, surfaces: []))])
      return TransactionInput(hash: .zero, transaction: transaction, signatureValid: true)
    }
    var result = BlockResult()
    let leader = house.genesis.validators[Int(house.height % 4)]
    house.apply(
      BlockInput(height: house.height + 1, timestamp: time, transactions: inputs, leader: leader), into: &result)
    house.releaseBlock()
    records += result.changes
    tree.update(result.changes)
  }

  /// Two leaders end a long gap.
  mutating func resume(at second: UInt64, pricing underlyings: [UnderlyingID] = [0, 1]) {
    block(at: second, pricing: [])
    block(at: second, pricing: underlyings)
  }

  func unproven(_ symbol: String, _ underlying: UnderlyingID) -> ChainReliabilityDocument {
    ChainReliabilityDocument(
      underlying: symbol, ReliabilityRecords(of: underlying, in: house),
      rules: ProtocolRules(version: house.protocolVersion),
      at: ReadPoint(height: 5, stateRoot: tree.root.hex, consistency: "local"))
  }

  func document(_ symbol: String, _ underlying: UnderlyingID) throws -> JSONValue {
    let keys: [(table: UInt8, key: [UInt8])] = [
      (59, [underlying]), (60, [underlying]), (61, [underlying]), (9, FeedKey(underlying).wireBytes), (1, [0]),
      (56, [12, 0]), (64, [0]),
    ]
    let proven = try keys.map { table, key -> JSONValue in
      let value = try #require(records.last { $0.table == TableID(table) && $0.key == key }?.value)
      return [
        "table": .integer(Int64(table)), "key": .string(Hex.encode(key)), "value": .string(Hex.encode(value)),
        "path": .string(Hex.encode(tree.proof(table: TableID(table), key: key).wireBytes)),
      ]
    }
    let printed = JSONText.parse(JSONValue.self, Array(JSONText.render(unproven(symbol, underlying)).utf8))
    return try #require(printed).replacing(
      "proof",
      with: [
        "records": .array(proven), "stateRoot": .string(tree.root.hex),
        "certificate": fixture.certificate(root: tree.root),
      ])
  }
}

@Suite struct ProvenReliabilityTests {
  private let document: JSONValue
  private let other: JSONValue
  private let verifier: ProofVerifier

  /// BTC has no index from second 0 to 90,000 nor after it, and ETH none from 0 to 90,100. It is second 90,100.
  init() throws {
    var chain = try InterruptedChain()
    chain.block(at: 0, pricing: [0, 1])
    chain.resume(at: 90_000, pricing: [0])
    chain.resume(at: 90_100, pricing: [1])
    (document, other) = (try chain.document("BTC", 0), try chain.document("ETH", 1))
    verifier = try chain.fixture.verifier
  }

  @Test func everyFigureIsProven() throws {
    let report = try verifier.verify(document.bytes)
    #expect(report.kind == .reliability)
    #expect(report.unproven.map(\.field) == ["consistency"])
    #expect(document["observedSeconds"] == 90_100 && document["openGapSeconds"] == 100)
    // The open gap counts: (90,000 - 64) + (100 - 64) seconds are late.
    #expect(document["deadlines"]?.array?[6] == ["seconds": 64, "lateSeconds": 89_972, "reliabilityPpm": 1_420])
    #expect(document["horizonSeconds"] == 2_048 && document["targetPpm"] == 20_000)
    #expect(document["addOnPpm"] == 0 && document["nextAddOnPpm"] == 1_000)
    #expect(try verifier.verify(other.bytes).kind == .reliability)
  }

  @Test func aChangedFigureIsRefused() {
    for (field, value) in [
      ("status", "noData"), ("observedSeconds", 90_101), ("openGapSeconds", 0), ("horizonSeconds", 16),
      ("addOnPpm", 1_000), ("nextAddOnPpm", 0), ("nextAt", "2030-01-01T00:00:00Z"), ("nextAt", .null),
      ("targetPpm", 0), ("height", 6),
    ] as [(String, JSONValue)] {
      #expect(verifier.refuses(document.replacing(field, with: value), "\(field) is printed as"))
    }
    for place in 0..<12 {
      for field in ["seconds", "lateSeconds", "reliabilityPpm"] {
        let changed = document.replacing("deadlines", "\(place)", field, with: 1_000_000)
        #expect(verifier.refuses(changed, "deadlines.\(place).\(field) is printed as"))
      }
    }
    #expect(verifier.refuses(document.replacing("deadlines", with: []), "deadlines has 0 entries"))
  }

  @Test func theRecordsMustBeThoseOfTheUnderlying() throws {
    #expect(verifier.refuses(document.replacing("underlying", with: "ETH"), "lacks a record"))
    #expect(verifier.refuses(document.replacing("underlying", with: "SOL"), "not one of those that the proof names"))
    #expect(verifier.refuses(document.replacing("proof", with: .null), "has no proof"))
    let (own, others) = try (
      #require(document["proof"]?["records"]?.array), #require(other["proof"]?["records"]?.array)
    )
    for place in 0..<4 {
      var mixed = own
      mixed[place] = others[place]
      #expect(verifier.refuses(document.replacing("proof", "records", with: .array(mixed)), "lacks a record"))
    }
    let forged = document.replacing("proof", "records", "0", "value", with: try #require(others[0]["value"]))
    #expect(verifier.refuses(forged, "is not under the certified state root"))
  }

  @Test func theTargetNeedsTheRecordOfTheMaximum() throws {
    let records = try #require(document["proof"]?["records"]?.array).filter { $0["table"] != 56 }
    let report = try verifier.verify(document.replacing("proof", "records", with: .array(records)).bytes)
    #expect(Set(report.unproven.map(\.field)) == ["consistency", "targetPpm"])
  }

  @Test func aDocumentWithoutARecordSaysWhy() throws {
    var (new, old) = (try InterruptedChain(), try InterruptedChain(version: 1))
    new.block(at: 0, pricing: [0])
    old.block(at: 0, pricing: [0])
    #expect(new.unproven("BTC", 0).status == .recording)
    #expect(new.unproven("BTC", 0).deadlines.map(\.reliabilityPpm) == Array(repeating: nil, count: 12))
    for (document, status) in [(new.unproven("ETH", 1), "noData"), (old.unproven("BTC", 0), "notActive")] {
      #expect(document.status.rawValue == status && document.deadlines.isEmpty)
      #expect(document.addOnPpm == 0 && document.horizonSeconds == nil && document.nextAt == nil)
    }
  }
}
