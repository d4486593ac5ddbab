// SEAL-2: the client against a scripted node, whose proofs are real but whose answers to envelopes the tests choose.

import ProofFixtures
import APIModel
import Clearing
import Client
import CommitteeKey
import Consensus
import Execution
import Governance
import Ledger
import Platform
import Primitives
import SealQueue
import Sodium
import Synchronization
import TestSupport
import Testing
import Verifier
import Threshold
import Wire

private final class ScriptedNode: Sendable {
  /// The answer to an envelope, and the keys that the node shows afterwards: each for two reads, and the last for ever.
  struct Step {
    var code: String?
    var state: String?
    var keys: [PublicKey?]?
  }

  let fixture: ProofFixture
  private let age: Int64
  private let script: Mutex<(keys: [PublicKey?], steps: [Step], received: [[UInt8]])>

  init(keys: [PublicKey?], age: Int64 = 0, _ steps: [Step] = [Step(state: "opened")]) throws {
    fixture = try ProofFixture()
    self.age = age
    script = Mutex((keys.flatMap { [$0, $0] }, steps, []))
  }

  var envelopes: [Transaction] {
    script.withLock { $0.received }.compactMap { try? WireReader.decode(Transaction.self, from: $0) }
  }

  func hash(ofEnvelope index: Int) -> String {
    SignedTransaction(bytes: script.withLock { $0.received[index] }).hash.hex
  }

  func submit(timeoutSeconds: Int64 = Int64(Timeout.hang)) async throws -> NodeAPI.Submission {
    let server = try await TestServer { [self] in $0.method == "GET" ? sealing() : receipt(for: $0.body) }
    defer { withExtendedLifetime(server) {} }
    let source = SealingKeySource(
      api: NodeAPI(socket: server.socket), chain: fixture.genesis.chain, groupKey: TrustedKey(fixture.group.publicKey))
    return try await SealedRequest([.cancel(.all)]).submit(
      through: source, signedBy: fixture.keys[0], wait: .final, timeoutSeconds: timeoutSeconds)
  }

  private func receipt(for bytes: [UInt8]) -> TestAnswer {
    let step = script.withLock { script in
      script.received.append(bytes)
      let step = script.steps.isEmpty ? Step(code: "unexpected") : script.steps.removeFirst()
      if let keys = step.keys { script.keys = keys.flatMap { [$0, $0] } }
      return step
    }
    let error: JSONValue = step.code.map { ["code": .string($0), "message": "No.", "hint": ""] } ?? .null
    // Without a state, a change of key is the node's own refusal and not a receipt.
    if step.code == "sealKeyChanged", step.state == nil {
      return .reply(status: 409, body: JSONText.render(["error": error] as JSONValue))
    }
    let receipt: JSONValue = [
      "transaction": .string(SignedTransaction(bytes: bytes).hash.hex), "error": error, "orders": [], "fills": [],
      "status": step.code == nil ? "final" : "rejected",
      "sealed": step.state.map { ["state": .string($0), "fee": "0"] } ?? .null,
      "duplicateOf": step.code == "duplicateClientId" ? .string(hash(ofEnvelope: 0)) : .null,
    ]
    return .reply(status: step.code == nil ? 200 : 422, body: JSONText.render(receipt))
  }

  private func sealing() -> TestAnswer {
    let key = script.withLock { $0.keys.count > 1 ? $0.keys.removeFirst() : $0.keys[0] }
      .map { PublishedKey(publicKey: $0, generation: 1, threshold: 2, members: 4) }
    var enabled = WireWriter()
    enabled.write(Int64(1))
    enabled.write(UInt64(1))
    let records: [(table: TableID, key: [UInt8], value: [UInt8]?)] =
      [
        (SystemTables().committeeKeys.published.id, KeyPurpose.sealing.wireBytes, key?.wireBytes),
        (SealQueueTable.status, SingletonKey().wireBytes, nil),
      ]
      + SealingRecords.parameters.map {
        (GovernanceTable.parameters, $0.wireBytes, $0 == .sealing ? enabled.bytes : nil)
      }
    var tree = StateTree()
    tree.update(records.filter { $0.value != nil }.map { RecordChange(table: $0.table, key: $0.key, value: $0.value) })
    let header = Header(
      epoch: 0, view: 9, height: 5, parentHash: .zero, parentView: 8, cutHash: .zero, executedHeight: 4,
      executedRoot: .zero, timestamp: Clock.wall - age, validatorSetHash: fixture.committee.setHash, historyRoot: .zero,
      leader: 1)
    let chain = fixture.genesis.chain
    let statement = CertificateStatement(
      chain: chain, epoch: 0, view: 9, height: 5, headerHash: header.hash(chain: chain), stateRoot: tree.root)
    let certificate = CertificateDocument(
      GroupCertificate(statement, signature: fixture.group.sign(statement.message)), header: header, chain: chain,
      groupKey: fixture.group.publicKey)
    let proven = records.map { table, key, value -> JSONValue in
      [
        "table": .integer(Int64(table.rawValue)), "key": .string(Hex.encode(key)),
        "value": value.map { .string(Hex.encode($0)) } ?? .null,
        "path": .string(Hex.encode(tree.proof(table: table, key: key).wireBytes)),
      ]
    }
    let state = SealingRecords(key: key, queue: SealQueueRecord()) { $0 == .sealing ? 1 : $0.terms.initial }
    let document = SealingDocument(
      state, obstacle: nil, committee: 0, holders: 4,
      at: ReadPoint(height: 5, stateRoot: tree.root.hex, consistency: "linearizable"))
    let proof: JSONValue = [
      "records": .array(proven), "stateRoot": .string(tree.root.hex), "certificate": Self.value(certificate),
    ]
    return .reply(status: 200, body: JSONText.render(Self.value(document).replacing("proof", with: proof)))
  }

  private static func value(_ document: some Encodable) -> JSONValue {
    JSONText.parse(JSONValue.self, Array(JSONText.render(document).utf8)) ?? .null
  }
}

@Suite struct SealedRequestTests {
  private let keys: [PublicKey] = (1...3).compactMap { SigningKey(seed: [UInt8](repeating: $0, count: 32))?.publicKey }

  private func failure(_ body: () async throws -> Any) async -> CommandFailure? {
    do { _ = try await body() } catch { return error as? CommandFailure }
    return nil
  }

  @Test func `SEAL-2: waits for the first key and expires in five seconds`() async throws {
    let node = try ScriptedNode(keys: [nil, keys[0]])
    #expect(try await node.submit().failure == nil)
    let envelope = try #require(node.envelopes.first)
    #expect(node.envelopes.count == 1 && envelope.sealingKey == keys[0] && envelope.clientID != nil)
    #expect((envelope.expiry - Nonce.time(of: envelope.nonce)) / Duration64.millisecond == 5_000)
  }

  @Test func `SEAL-11: seals again under each new key with the same client ID`() async throws {
    let node = try ScriptedNode(
      keys: [keys[0]],
      [
        .init(code: "sealKeyChanged", state: "dropped", keys: [keys[0], nil, keys[1]]),
        .init(code: "sealKeyChanged", keys: [keys[0], keys[2]]), .init(state: "opened"),
      ])
    let result = try await node.submit()
    #expect(result.failure == nil && result.receipt.transaction == node.hash(ofEnvelope: 2))
    #expect(node.envelopes.map(\.sealingKey) == keys)
    #expect(Set(node.envelopes.map(\.clientID)).count == 1 && Set(node.envelopes.map(\.nonce)).count == 3)
  }

  @Test func `SEAL-11: a made-up change of key gets no second envelope`() async throws {
    let node = try ScriptedNode(keys: [keys[0]], [.init(code: "sealKeyChanged", state: "dropped")])
    let result = try await node.submit(timeoutSeconds: 3)
    #expect(node.envelopes.count == 1 && result.failure?.code == .unknown && result.receipt.status == "unknown")
  }

  @Test func `SEAL-11: a key that comes too late gets no second envelope`() async throws {
    // More reads than fit into the ten seconds after which a batch can be abandoned.
    let late = Array(repeating: nil, count: 50) + [keys[1]]
    let node = try ScriptedNode(keys: [keys[0]], [.init(code: "sealingUnavailable", keys: late)])
    let result = try await node.submit()
    #expect(node.envelopes.count == 1 && result.failure?.message.contains("cannot be sealed again") == true)
  }

  @Test func `SEAL-11: a false refusal that comes to light names the first envelope`() async throws {
    let node = try ScriptedNode(
      keys: [keys[0]], [.init(code: "sealKeyChanged", keys: [keys[1]]), .init(code: "duplicateClientId")])
    let result = try await node.submit()
    #expect(result.failure?.code == .unknown && result.receipt.transaction == node.hash(ofEnvelope: 0))
  }

  @Test(arguments: [("sealingUnavailable", "abandoned"), ("expired", "dropped"), ("badPrice", "opened")])
  func `SEAL-2: nothing else is sealed again`(code: String, state: String) async throws {
    let node = try ScriptedNode(keys: [keys[0]], [.init(code: code, state: state, keys: [keys[1]])])
    let result = try await node.submit()
    #expect(node.envelopes.count == 1 && result.failure?.code == .failed)
  }

  @Test(arguments: [61 * Duration64.second, -2 * Duration64.minute])
  func `SEAL-2: a proof that is not recent sends nothing`(age: Int64) async throws {
    let node = try ScriptedNode(keys: [keys[0]], age: age)
    #expect(await failure { try await node.submit() }?.message.contains("more than a minute") == true)
    #expect(node.envelopes.isEmpty)
  }

  @Test func `SEAL-2: the wait for a key ends`() async throws {
    let node = try ScriptedNode(keys: [nil])
    #expect(await failure { try await node.submit(timeoutSeconds: 1) }?.message.contains("not finished") == true)
    #expect(node.envelopes.isEmpty)
  }

  @Test func `SEAL-4: only orders that fit are sealed`() async throws {
    let order = PlaceOrder(instrument: InstrumentID(raw: 1), side: .buy, quantity: 1, price: 1)
    let trigger = TriggerOrder(order: order, source: .mark, condition: .atOrAbove, level: 1)
    let bracket = Action.linked(LinkedOrders(kind: .oneTriggersOther, order: order, triggers: [trigger, trigger]))
    let cases: [([Action], String)] = [
      ([], "not 0"), (Array(repeating: .place(order), count: 65), "not 65"),
      ([.place(order), .lease(span: 1)], "actions[1] cannot be sealed"),
      (Array(repeating: bracket, count: 64), "an envelope holds 4094"),
    ]
    for (actions, text) in cases {
      #expect(await failure { try SealedRequest(actions) }?.message.contains(text) == true, "\(text)")
    }
    let fixture = try ProofFixture()
    let request = try SealedRequest(Array(repeating: .place(order), count: 64))
    let invalid = await failure { try request.envelope(chain: .zero, to: .zero, signedBy: fixture.keys[0]) }
    #expect(invalid?.message.contains("not a valid public key") == true)
  }
}
