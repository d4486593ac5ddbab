// How a node that fetches a state follows the group key from its trust point (REKEY-8).

import Consensus
import Execution
import Ledger
import Primitives
import ReplicaCluster
import Sodium
import StateSync
import Testing
import Threshold
import Wire

@Suite struct SuccessionSyncTests {
  private let chain: Digest = Digest(words: (1, 2, 3, 4))

  /// Whoever holds a whole key signs like the group does.
  private func signer(_ number: Int) throws -> SigningKey {
    try #require(SigningKey(seed: Digest(words: (7, 7, 7, UInt64(number))).bytes))
  }

  private func key(_ number: Int) throws -> PublicKey { try signer(number).publicKey }

  private func succession(_ old: Int, _ new: Int, signedBy forger: Int? = nil) throws -> CertifiedSuccession {
    let (oldKey, next) = (try key(old), NextKeyRecord(newKey: try key(new), generation: UInt32(old + 1)))
    var tree = StateTree()
    tree.update([RecordChange(table: NextKeyRecord.table, key: oldKey.bytes, value: next.wireBytes)])
    let statement = CertificateStatement(
      chain: chain, epoch: Epoch(old), view: 1, height: Height(old + 1), headerHash: .zero, stateRoot: tree.root)
    return CertifiedSuccession(
      oldKey: oldKey, next: next,
      certificate: GroupCertificate(statement, signature: try signer(forger ?? old).sign(statement.message)),
      path: tree.proof(table: NextKeyRecord.table, key: oldKey.bytes))
  }

  private func page(_ steps: (Int, Int)...) throws -> SuccessionPage {
    SuccessionPage(try steps.map { try succession($0.0, $0.1) })
  }

  /// Signed by the identity key of the pinned committee's only member.
  private func endorsed(_ old: Int, _ new: Int) throws -> KeySuccession {
    var succession = KeySuccession(
      generation: UInt32(old + 1), oldKey: try key(old), newKey: try key(new), height: 1, committee: [try key(1000)])
    let signature = try signer(1000).sign(succession.signingBytes(chain: chain))
    succession.endorsements = [KeySuccession.Endorsement(validator: 0, signature: signature)]
    return succession
  }

  private func pin(at generation: Int) throws -> KeyPin {
    KeyPin(
      chain: chain, groupKey: try key(generation), retiredKeys: try (0..<generation).map(key),
      committee: KeyCommittee([try key(1000)]), height: 0, time: 0)
  }

  @Test func `REKEY-8: any number of successions is followed, a page at a time`() throws {
    let count = SuccessionPage.countMax + 3
    let certified = try (0..<count).map { try succession($0, $0 + 1) }
    let activated = certified.map {
      ActivatedSuccession(
        KeySuccession(
          generation: $0.next.generation, oldKey: $0.oldKey, newKey: $0.next.newKey, height: 0, committee: []),
        activatedAt: 0)
    }
    var trust = SyncTrust(try pin(at: 1))
    var sizes: [Int] = []
    while sizes.count < 3, let asked = SuccessionPage.key(of: SuccessionPage.query(from: trust.start(for: 0))),
      let page = SuccessionPage(from: asked, activated: activated, certified: { certified[Int($0) - 1] })
    {
      let isValid = trust.follow(try WireReader.decode(SuccessionPage.self, from: page.wireBytes), from: 0)
      #expect(isValid)
      sizes.append(page.successions.count)
    }
    #expect(sizes == [SuccessionPage.countMax, 2] && SuccessionPage.key(of: .newest) == nil)
    #expect(try trust.key == key(count) && trust.retiredCommittee == Epoch(count - 1))
  }

  @Test func `REKEY-8: a key that the trust point has retired moves nothing, and a false signature is noticed`() throws
  {
    var trust = SyncTrust(try pin(at: 2))
    let verdicts = [
      trust.follow(try page((0, 500), (500, 501)), from: 0),
      trust.follow(SuccessionPage([try succession(2, 500, signedBy: 1)]), from: 0),
    ]
    #expect(try verdicts == [true, false] && trust.key == key(2) && trust.retiredCommittee == nil)
  }

  @Test(arguments: [false, true])
  func `REKEY-8: two successors of one key end all trust, whichever comes first`(isLiarFirst: Bool) throws {
    var trust = SyncTrust(try pin(at: 0))
    let pages = [try page((0, 1), (1, 2)), try page((0, 1), (1, 500))]
    for (peer, page) in (isLiarFirst ? pages.reversed() : pages).enumerated() {
      #expect(try trust.start(for: ValidatorIndex(peer)) == key(0))
      _ = trust.follow(page, from: ValidatorIndex(peer))
    }
    #expect(trust.isForked && trust.key == nil)
  }

  @Test(arguments: [false, true])
  func `REKEY-8: the identity keys of a committee that has handed over move nothing`(areTheyFirst: Bool) throws {
    var trust = SyncTrust(try pin(at: 0))
    let forged = [try endorsed(0, 1), try endorsed(1, 500)]
    if areTheyFirst {
      trust.follow(forged, now: 0, scheme: .ed25519)
      #expect(try trust.key == key(500))
    }
    _ = trust.follow(try page((0, 1)), from: 0)
    trust.follow(forged, now: 0, scheme: .ed25519)
    #expect(try trust.key == key(1))
  }

  @Test(arguments: [false, true])
  func `REKEY-8: a retired key cannot undo a hand-over that had no certificate`(isLiarFirst: Bool) throws {
    var trust = SyncTrust(try pin(at: 0))
    if isLiarFirst { _ = trust.follow(try page((0, 500)), from: 0) }
    trust.follow([try endorsed(0, 1)], now: 0, scheme: .ed25519)
    if !isLiarFirst { _ = trust.follow(try page((0, 500)), from: 0) }
    #expect(trust.isForked && trust.key == nil)
  }

  @Test func `REKEY-8: a committee that has handed over gains nothing by certifying a successor of its own key`() throws
  {
    var trust = SyncTrust(try pin(at: 0))
    trust.follow([try endorsed(0, 1), try endorsed(1, 500)], now: 0, scheme: .ed25519)
    _ = trust.follow(try page((500, 501)), from: 0)
    _ = trust.follow(try page((0, 1)), from: 1)
    _ = trust.follow(try page((500, 501)), from: 0)
    #expect(try trust.key == key(1))
  }

  @Test func `REKEY-8: a late certificate of an earlier hand-over brings no retired key back`() throws {
    var trust = SyncTrust(try pin(at: 0))
    trust.follow([try endorsed(0, 1)], now: 0, scheme: .ed25519)
    _ = trust.follow(try page((1, 2)), from: 0)
    _ = trust.follow(try page((0, 1)), from: 1)
    #expect(trust.key == nil)
    var misled = trust
    _ = misled.follow(try page((1, 500)), from: 1)
    _ = trust.follow(try page((1, 2)), from: 0)
    #expect(try trust.key == key(2) && misled.isForked)
  }

  @Test func `REKEY-3 REKEY-8: certified successions are followed after the replacement of a lost key`() throws {
    var trust = SyncTrust(try pin(at: 0))
    _ = trust.follow(try page((1, 2)), from: 0)
    #expect(try trust.key == key(0))
    trust.follow([try endorsed(0, 1)], now: 0, scheme: .ed25519)
    _ = trust.follow(try page((1, 2)), from: 0)
    #expect(try trust.key == key(2))
  }

  @Test func `REKEY-8: an exported state is trusted under any earlier key that has certified the way to its own`()
    throws
  {
    var records: [RecordChange] = []
    for generation: UInt32 in 1...2 {
      let certified = try succession(Int(generation) - 1, Int(generation)).wireBytes
      for (name, value) in [(RecordName.succession(generation), [0]), (.certifiedSuccession(generation), certified)] {
        records.append(RecordChange(table: name.table, key: name.key, value: value))
      }
    }
    records.sort { ($0.table.rawValue, $0.key[0], $0.key[3]) < ($1.table.rawValue, $1.key[0], $1.key[3]) }
    let cluster = Cluster()
    cluster.run(for: 3 * Duration64.second)
    var state = try ExportedState(of: cluster.nodes[0].store, chain: chain)
    state.records = records
    let statement = CertificateStatement(
      chain: chain, epoch: 2, view: 9, height: state.height, headerHash: state.block, stateRoot: state.root())
    func trustedKeys(ifSignedBy number: Int) throws -> [Int] {
      state.group = GroupCertificate(statement, signature: try signer(number).sign(statement.message))
      return try [0, 1, 2, 500].filter { state.fault(anchor: .groupKey(try key($0)), scheme: .ed25519) == nil }
    }
    #expect(try trustedKeys(ifSignedBy: 2) == [0, 1, 2])
    #expect(try trustedKeys(ifSignedBy: 1) == [])
  }
}
