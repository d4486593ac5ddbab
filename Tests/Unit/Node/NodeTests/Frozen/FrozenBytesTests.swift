// Today's decoders on the bytes that a released executable stored and sent. What the fixtures have to contain is taken from the
// code's own registries, so nothing that a release had can be missing from them unnoticed.

import Audits
import Clearing
import Consensus
import Execution
import Gossip
import Governance
import Ledger
import Node
import Platform
import Primitives
import Replica
import Sodium
import StateSync
import Storage
import Testing
import Wire

@Suite(.serialized) struct FrozenBytesTests {
  /// The first byte of a `PeerSeatReport`, which nodes send from version 6.
  private static let seatReportKind: UInt8 = 40

  @Test(arguments: FrozenFiles.versions) func everyActionWasExecuted(version: ProtocolVersion) throws {
    let rules: ProtocolRules = ProtocolRules(version: version)
    var executed: Set<UInt8> = []
    for network in try FrozenFiles.all(of: version) where !["claimed", "resumed"].contains(network.name) {
      let chain: Digest = try network.genesis().chain
      // A sealed or held transaction gets its receipt in a later block.
      var (tags, accepted): ([Digest: [UInt8]], Set<Digest>) = ([:], [])
      try forEachBlock(of: network) { stored, _ in
        let outcomes: [TransactionOutcome] = try stored.receipts.map { try recode($0, rules) }
        accepted.formUnion(outcomes.filter { $0.rejection == nil && $0.errors.isEmpty }.map(\.hash))
        let block: FinalBlock = try #require(FinalBlock(stored))
        #expect(block.proposal.wireBytes == stored.proposal && block.batches.map(\.wireBytes) == stored.batches)
        let _: Certificates = try recode(stored.certificates, rules)
        for bytes in block.batches.flatMap(\.transactions) {
          if KeyMessageEnvelope.isOne(bytes) || ProbeMarker.isOne(bytes, under: rules) { continue }
          if BundleEntry.isOne(bytes, under: rules) {
            let _: BundleEntry = try recode(bytes, rules)
            continue
          }
          let transaction: Transaction = try recode(bytes, rules)
          let input: TransactionInput = TransactionCheck.run(bytes, chain: chain, scheme: .ed25519, rules: rules)
          #expect(input.signatureValid)
          tags[input.hash] = transaction.actions.map { $0.wireBytes[0] }
        }
      }
      executed.formUnion(accepted.flatMap { tags[$0] ?? [] })
    }
    #expect(executed.sorted() == ActionTag.allCases.filter { rules.includes($0.since) }.map(\.rawValue).sorted())
  }

  @Test(arguments: FrozenFiles.versions) func everyTableHasRecords(version: ProtocolVersion) throws {
    let rules: ProtocolRules = ProtocolRules(version: version)
    var known: Set<UInt8> = []
    var filled: Set<UInt8> = []
    for network in try FrozenFiles.all(of: version) {
      for (node, head) in try network.recorded().nodes {
        let census: Census = try network.withLedger(of: node) { try open($0, of: network, under: rules) }
        #expect(census.tree.root.hex == head.stateRoot, "\(network.name) \(node)")
        known.formUnion(census.known)
        filled.formUnion(census.filled)
      }
    }
    #expect(!known.isEmpty && filled == known, "no records of the tables \(known.subtracting(filled).sorted())")
  }

  /// Replay pins a rule only where the chain has used it.
  @Test func theChainUsesTheRulesThatVersion2Changes() throws {
    let network: FrozenFiles = try FrozenFiles("market", of: 1)
    let market: MarketGenesis = try network.genesis().market
    var timesToExpiry: [Timestamp] = []
    var seen: [String: Int] = [:]
    try forEachBlock(of: network) { stored, events in
      let now: Timestamp = market.clockStart + (stored.timestamp - market.time) * market.clockRate
      for event in events {
        switch event.kind {
        case .trade(let trade): timesToExpiry.append(trade.instrument.expiry - now)
        case .expirySettled(_, _, _, _, let positions): seen["settled positions", default: 0] += Int(positions)
        case .auctionCalled(_, .volatility, _): seen["volatility auctions", default: 0] += 1
        case .auctionEnded: seen["auctions with a trade", default: 0] += 1
        case .waterfall(_, 8, _, _): seen["cut gains", default: 0] += 1
        default: break
        }
      }
    }
    #expect(seen.count == 4 && seen.values.allSatisfy { $0 > 0 }, "\(seen)")
    #expect(seen["volatility auctions", default: 0] >= seen["auctions with a trade", default: 0] + 2, "\(seen)")
    #expect(timesToExpiry.contains { (0..<Limits.settlementWindow).contains($0) })
    let state: LedgerState = try network.state()
    var delays: Set<Bool> = []
    state.clearing.custody.tables.withdrawals.forEach { _, _, record in
      delays.insert(record.payableFrom > record.requested)
    }
    #expect(delays == [false, true])
    #expect(state.clearing.validators.map(\.name) == ["node0", "node1", "node2", "node4"])
  }

  @Test(arguments: FrozenFiles.versions.filter { $0 >= 3 })
  func everyKindOfMarketChangeWasMade(version: ProtocolVersion) throws {
    var tags: Set<UInt8> = []
    try forEachBlock(of: FrozenFiles("governed", of: version)) { _, events in
      for event in events {
        if case .marketChange(let made) = event.kind, made.state == .inForce { tags.insert(made.change.wireBytes[0]) }
      }
    }
    var expected: [UInt8] = [0, 1, 2, 3]
    // Version 4 adds the measures, and version 5 the corrections.
    if version >= 4 { expected.append(8) }
    if version >= 5 { expected.append(9) }
    #expect(tags.sorted() == expected)
  }

  @Test(arguments: FrozenFiles.versions) func everyMessageKindIsWhatItWas(version: ProtocolVersion) throws {
    let (frozen, rules) = (try FrozenFiles("market", of: version).messages(), ProtocolRules(version: version))
    let messages: [[UInt8]] = try frozen.messages.map { try #require(Hex.decode($0)) }
    for bytes in messages {
      if LifeMessage.kinds.contains(bytes[0]) {
        let _: LifeMessage = try recode(bytes, rules)
      } else if bytes[0] == Self.seatReportKind {
        let _: PeerSeatReport = try recode(bytes, rules)
      } else {
        let message: PeerMessage = try recode(bytes, rules)
        #expect(rules.includes(message.minimumVersion))
        if case .splitCheckpoint(let offered) = message {
          let checkpoint: Checkpoint = try recode(offered, rules)
          #expect(!checkpoint.manifest.splits.isEmpty && checkpoint.manifest.root == checkpoint.votes.stateRoot)
        }
      }
    }
    var kinds: [[UInt8]] = messageKinds(under: rules) + LifeMessage.kinds.map { [$0] }
    if version >= 6 { kinds.append([Self.seatReportKind]) }
    let missing: [[UInt8]] = kinds.filter { kind in !messages.contains { $0.starts(with: kind) } }
    #expect(missing == [], "a kind of a later version says so in its decoder, by `WireReader.require(version:)`")
    #expect(messages.allSatisfy { message in kinds.contains { message.starts(with: $0) } })
    #expect(!frozen.greetings.isEmpty)
    for text in frozen.greetings {
      let greeting: Greeting = try recode(try #require(Hex.decode(text)), rules)
      #expect(greeting.newest == version)
    }
  }

  @Test(arguments: FrozenFiles.versions) func everyJournalIsWhatItWas(version: ProtocolVersion) throws {
    for network in try FrozenFiles.all(of: version) where ["market", "committee"].contains(network.name) {
      for node in try network.state().clearing.validators {
        let journal: JournalContents = try Journal.examine(
          image: network.bytes(node.name + "/ledger/journal"), owner: Digest(words: node.key.words))
        #expect(!journal.records.isEmpty, "\(network.name) \(node.name): \(journal.condition)")
        for bytes in journal.records { let _: JournalRecord = try recode(bytes, ProtocolRules(version: version)) }
      }
    }
  }

  @Test(arguments: FrozenFiles.versions) func aCheckpointBecomesALedger(version: ProtocolVersion) throws {
    let (network, rules) = (try FrozenFiles("market", of: version), ProtocolRules(version: version))
    let name: String = try #require(
      FileAccess.names(in: network.path("node0/ledger")).first { $0.hasPrefix("checkpoint-") })
    let archive: ArchiveFile = try #require(try ArchiveFile.open(network.path("node0/ledger/" + name)))
    let checkpoint: Checkpoint = try recode(try #require(try archive.read(Checkpoint.place)), rules)
    let (genesis, groupKey) = (try network.genesis(), PublicKey(hex: try network.recorded().groupKey))
    let store: InMemoryStore = InMemoryStore()
    try checkpoint.load(archive, into: store, chain: genesis.chain)
    let root: Digest? = try network.withLedger(of: "node0") { try $0.block(at: checkpoint.height)?.stateRoot }
    #expect(try open(store, of: network, under: rules).tree.root == root)
    let state: LedgerState = try LedgerState(of: store, genesis: genesis, scheme: .ed25519)
    #expect(checkpoint.fault(committee: Committee(of: state.clearing), groupKey: groupKey, scheme: .ed25519) == nil)
  }

  // MARK: Support

  /// The value of these bytes, which must encode to the same bytes today.
  private func recode<Value: WireCodable>(_ bytes: [UInt8], _ rules: ProtocolRules) throws -> Value {
    let value: Value = try WireReader.decode(Value.self, from: bytes, rules: rules)
    try #require(value.wireBytes == bytes, "\(Value.self) has other bytes today")
    return value
  }

  private func forEachBlock(of network: FrozenFiles, _ body: (StoredBlock, [Event]) throws -> Void) throws {
    try network.withLedger(of: "node0") { store in
      let head: LedgerHead = try #require(try store.head())
      for height in 1...head.height {
        let events: BlockEvents = try recode(try #require(try store.events(at: height)), .newest)
        try body(try #require(try store.block(at: height)), events.events)
      }
    }
  }

  /// Opens a ledger as a node does, checks its invariants, and encodes every record again.
  private func open(_ store: any LedgerStore, of network: FrozenFiles, under rules: ProtocolRules) throws -> Census {
    let state: LedgerState = try LedgerState(of: store, genesis: network.genesis(), scheme: .ed25519)
    var (clearing, system, census) = (state.clearing, state.system, Census(rules: rules))
    clearing.visitTables(&census)
    system.visitTables(&census)
    let violations: [Violation] = clearing.checkInvariants()
    #expect(violations.isEmpty, "\(violations)")
    return census
  }

  /// The first bytes of each kind that `PeerMessage` decodes under these rules. The decoder is the registry: it rejects an
  /// unknown kind at once, and asks for more bytes of a known one.
  private func messageKinds(under rules: ProtocolRules) -> [[UInt8]] {
    func isKnown(_ kind: [UInt8]) -> Bool {
      for filler: UInt8 in [0, 1] {
        var reader: WireReader = WireReader(kind + Array(repeating: filler, count: 4096), rules: rules)
        if let message = try? PeerMessage(from: &reader) { return rules.includes(message.minimumVersion) }
      }
      do {
        return rules.includes(try WireReader.decode(PeerMessage.self, from: kind, rules: rules).minimumVersion)
      } catch {
        return error.reason == .truncated
      }
    }
    return (0...UInt8.max).filter { isKnown([$0]) }.flatMap { kind -> [[UInt8]] in
      // Consensus, lane and overlay messages have kinds of their own.
      [1, 2, 16].contains(kind) ? (0...UInt8.max).map { [kind, $0] }.filter(isKnown) : [[kind]]
    }
  }
}

/// Which tables a version has, which of all tables hold records, and the root of these records as they are encoded today.
private struct Census: TableVisitor {
  let rules: ProtocolRules
  var known: Set<UInt8> = []
  var filled: Set<UInt8> = []
  var tree: StateTree = StateTree()

  mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    if rules.includes(table.since) { known.insert(table.id.rawValue) }
    if table.count > 0 { filled.insert(table.id.rawValue) }
    tree.update(
      table.sortedKeys().map { RecordChange(table: table.id, key: $0.wireBytes, value: table[$0]?.wireBytes) })
  }
}
