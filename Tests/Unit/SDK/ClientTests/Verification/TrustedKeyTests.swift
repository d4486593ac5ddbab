// REKEY-6: how a verifier follows successions, and what it shares with this user's other programs.

import ChainModel
import Foundation
import Ledger
import Platform
import Primitives
import ProofFixtures
import Sodium
import TestSupport
import Testing
import Threshold
import Verifier
import Wire

@Suite final class TrustedKeyTests: Sendable {
  private let directory: String = "/tmp/novation-keys-\(UUID().uuidString)"
  private let chain: Digest
  /// The chain's group keys, oldest first.
  private let signers: [SigningKey]
  private let stranger: SigningKey
  private var memory: KeyMemory { KeyMemory(directory: directory) }

  init() throws {
    chain = try ProofFixture().genesis.chain
    signers = (100...105).compactMap { SigningKey(seed: [UInt8](repeating: $0, count: 32)) }
    stranger = try #require(SigningKey(seed: [UInt8](repeating: 200, count: 32)))
  }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  private var successions: [CertifiedSuccession] { zip(signers, signers.dropFirst()).map { succession($0, $1) } }

  private func succession(_ old: SigningKey, _ new: SigningKey, signedBy signer: SigningKey? = nil)
    -> CertifiedSuccession
  {
    let next = NextKeyRecord(newKey: new.publicKey, generation: 1)
    var tree = StateTree()
    tree.update([RecordChange(table: NextKeyRecord.table, key: old.publicKey.bytes, value: next.wireBytes)])
    let statement = CertificateStatement(
      chain: chain, epoch: 0, view: 1, height: 1, headerHash: .zero, stateRoot: tree.root)
    return CertifiedSuccession(
      oldKey: old.publicKey, next: next,
      certificate: GroupCertificate(statement, signature: (signer ?? old).sign(statement.message)),
      path: tree.proof(table: NextKeyRecord.table, key: old.publicKey.bytes))
  }

  private func withdrawal(by signer: SigningKey, bringing successions: [CertifiedSuccession]) throws -> JSONValue {
    let fixture = try ProofFixture()
    let printed = JSONValue.array(successions.map { .string(Hex.encode($0.wireBytes)) })
    let certificate = fixture.certificate(by: signer).replacing("successions", with: printed)
    return fixture.withdrawalDocument().replacing("proof", "certificate", with: certificate)
  }

  private func key(_ generation: Int = 0) -> TrustedKey { TrustedKey(signers[generation].publicKey, memory: memory) }

  private func verifier(_ generation: Int = 0) throws -> ProofVerifier {
    try ProofVerifier(chain: chain, trusting: key(generation))
  }

  @Test(arguments: 0...5) func `REKEY-6 a proof verifies under every key of its chain`(generation: Int) throws {
    let report = try verifier(generation).verify(withdrawal(by: signers[5], bringing: successions).bytes)
    #expect(report.kind == .withdrawal && report.groupKey == signers[5].publicKey.hex)
    #expect(!report.unproven.contains { $0.field.hasPrefix("proof") })
  }

  @Test func `REKEY-6 a retired key is refused by running and by later verifiers`() throws {
    let running = try verifier()
    let old = try withdrawal(by: signers[0], bringing: [])
    _ = try running.verify(old.bytes)
    _ = try verifier().verify(withdrawal(by: signers[5], bringing: successions).bytes)
    for verifier in [running, try verifier()] {
      #expect(verifier.refuses(old, "fetch the proof again"))
      #expect(verifier.refuses(try withdrawal(by: signers[2], bringing: Array(successions[..<2])), "has been replaced"))
      _ = try verifier.verify(withdrawal(by: signers[5], bringing: []).bytes)
    }
  }

  @Test func `REKEY-6 a second successor is a forgery, and the first one stays`() throws {
    try key().follow(successions, chain: chain)
    #expect(try verifier().refuses(withdrawal(by: stranger, bringing: [succession(signers[1], stranger)]), "FORGERY"))
    #expect(try key().current() == signers[5].publicKey)
  }

  @Test func `deleting the link that the error names undoes a false succession`() throws {
    try key().follow([succession(signers[0], stranger)], chain: chain)
    let honest = try withdrawal(by: signers[5], bringing: successions)
    let link = "\(directory)/successors/\(signers[0].publicKey.hex)"
    #expect(try verifier().refuses(honest, "delete \(link)"))
    // A key that was confirmed out of band works at once.
    _ = try verifier(5).verify(honest.bytes)
    try FileManager.default.removeItem(atPath: link)
    _ = try verifier().verify(honest.bytes)
  }

  @Test func `a stranger's proof under the stranger's key misleads nobody else`() throws {
    let unsigned = succession(signers[0], signers[4], signedBy: stranger)
    let proof = try withdrawal(by: signers[3], bringing: [unsigned, succession(stranger, signers[3])])
    _ = try ProofVerifier(chain: chain, trusting: TrustedKey(stranger.publicKey, memory: memory)).verify(proof.bytes)
    #expect(try verifier().refuses(proof, "is not signed by the trusted group key"))
    #expect(try key().current() == signers[0].publicKey)
  }

  @Test func `a gap, another chain, a circle and bad bytes are refused`() throws {
    let gap = try withdrawal(by: signers[5], bringing: Array(successions.dropFirst()))
    #expect(try verifier().refuses(gap, "not under the trusted"))
    #expect(try verifier().refuses(gap.replacing("proof", "certificate", "successions", with: ["00"]), "malformed"))
    #expect(throws: ProofFault.self) { try key().follow(successions, chain: .zero) }
    #expect(throws: ProofFault.self) {
      try key().follow([successions[0], succession(signers[1], signers[0])], chain: chain)
    }
    #expect(try key().current() == signers[1].publicKey)
  }

  @Test func `a damaged link is no fresh start`() throws {
    try FileAccess.makeDirectory(directory + "/successors", mode: 0o700)
    try FileAccess.write([], to: "\(directory)/successors/\(signers[0].publicKey.hex)", mode: 0o600)
    #expect(try verifier().refuses(withdrawal(by: signers[0], bringing: []), "is damaged"))
  }

  @Test func `a home that cannot be written remembers until the process exits`() throws {
    try FileAccess.write([], to: directory, mode: 0o600)
    try key().follow(successions, chain: chain)
    #expect(try key().current() == signers[5].publicKey)
  }

  @Test func `of concurrent writers with different successors one wins`() async throws {
    let rivals = signers.dropFirst().map { succession(signers[0], $0) }
    let followed = await withTaskGroup(of: PublicKey?.self) { tasks in
      for rival in rivals {
        tasks.addTask { [self] in (try? key().follow([rival], chain: chain)).map { rival.next.newKey } }
      }
      return await tasks.reduce(into: [PublicKey]()) { keys, key in if let key { keys.append(key) } }
    }
    #expect(try followed == [key().current()])
  }

  @Test func `REKEY-6 a trust file follows a proof, and keeps its keys retired by itself`() throws {
    var file = TrustFile(chain: chain, groupKey: signers[0].publicKey)
    let proof = try withdrawal(by: signers[5], bringing: successions)
    _ = try file.verify(proof.bytes, with: ProofVerifier(chain: chain, trusting: file.key(memory: nil)), now: 0)
    var stored = try TrustFile(Array(file.text.utf8))
    let hasMoved = stored.confirm(signers[2].publicKey)
    #expect(!hasMoved && stored.groupKey == signers[5].publicKey)
    let verifier = try ProofVerifier(chain: chain, trusting: stored.key(memory: nil))
    #expect(verifier.refuses(try withdrawal(by: signers[2], bringing: []), "fetch the proof again"))
  }

  @Test func `REKEY-6 a trust file that began late cannot be moved back to an earlier key`() throws {
    var file = TrustFile(chain: chain, groupKey: signers[5].publicKey)
    let unsigned = succession(stranger, signers[0], signedBy: signers[0])
    let proof = try withdrawal(by: signers[5], bringing: [unsigned] + successions)
    _ = try file.verify(proof.bytes, with: ProofVerifier(chain: chain, trusting: file.key(memory: nil)), now: 0)
    let hasMoved = file.confirm(signers[0].publicKey)
    #expect(!hasMoved && file.groupKey == signers[5].publicKey && !file.hasRetired(stranger.publicKey))
  }

  @Test func `REKEY-6 a committee that has endorsed one succession cannot endorse the next`() throws {
    let members = try ProofFixture().keys
    let committee = JSONValue.array(members.map { .string($0.publicKey.hex) })
    func keys(from old: SigningKey, to new: SigningKey) -> [UInt8] {
      let message = KeySuccession(
        generation: 1, oldKey: old.publicKey, newKey: new.publicKey, height: 9, committee: members.map(\.publicKey)
      ).signingBytes(chain: chain)
      let signatures: [JSONValue] = members.indices.map {
        ["validator": .integer(Int64($0)), "signature": .string(members[$0].sign(message).hex)]
      }
      let succession: JSONValue = [
        "generation": 1, "oldKey": .string(old.publicKey.hex), "newKey": .string(new.publicKey.hex), "height": 9,
        "activatedAt": 10, "committee": committee, "signatures": .array(signatures),
      ]
      let document: JSONValue = [
        "chainId": .string(chain.hex), "groupKey": .string(new.publicKey.hex), "generation": 1, "state": "active",
        "committee": committee, "successions": [succession], "height": 11, "stateRoot": .string(Digest.zero.hex),
        "consistency": "local",
      ]
      return document.bytes
    }
    let stored: JSONValue = [
      "chainId": .string(chain.hex), "groupKey": .string(signers[0].publicKey.hex), "retiredKeys": [],
      "committee": committee, "height": 5, "timestamp": "1970-01-01T00:00:00Z",
    ]
    var file = try TrustFile(stored.bytes)
    try file.follow(keys(from: signers[0], to: signers[1]), now: 0)
    #expect(throws: ProofFault.self) { try file.follow(keys(from: signers[1], to: stranger), now: 0) }
    #expect(file.groupKey == signers[1].publicKey)
  }
}
