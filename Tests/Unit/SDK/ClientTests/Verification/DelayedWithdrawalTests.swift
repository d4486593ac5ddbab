// CUSTODY-9: under version 2 the verifier takes the time of a delayed withdrawal's state from the engine.

import APIModel
import Clearing
import Consensus
import Execution
import Ledger
import Platform
import Primitives
import ProofFixtures
import Sodium
import Testing
import Threshold
import Verifier
import Wire

@Suite struct DelayedWithdrawalTests {
  private let fixture: ProofFixture
  private let verifier: ProofVerifier

  init() throws {
    fixture = try ProofFixture()
    verifier = try fixture.verifier
  }

  /// A withdrawal that falls due at the header's time and is printed as authorised. The engine is `lag` behind the header.
  private func document(
    version: ProtocolVersion, isCandidate: Bool = false, lag: Timestamp, hasTotals: Bool
  ) -> JSONValue {
    var header = fixture.header
    header.extensionSlot = Header.extensionSlot(under: ProtocolRules(version: version), isCandidate: isCandidate)
    let withdrawal = WithdrawalRecord(
      account: fixture.account, amount: 5, destination: [1], height: 1, source: 0,
      requested: header.timestamp - Duration64.day, payableFrom: header.timestamp, payableUntil: .max)
    var totals = TotalsRecord()
    totals.timestamp = header.timestamp - lag
    let changes = [
      RecordChange(table: ClearingTable.totals, key: SingletonKey().wireBytes, value: totals.wireBytes),
      RecordChange(table: ClearingTable.withdrawals, key: WithdrawalKey(1).wireBytes, value: withdrawal.wireBytes),
    ]
    var tree = StateTree()
    tree.update(changes)
    let records = changes.map {
      ProofDocument.Record(
        table: Int($0.table.rawValue), key: Hex.encode($0.key), value: Hex.encode($0.value ?? []),
        path: Hex.encode(tree.proof(table: $0.table, key: $0.key).wireBytes))
    }
    let chain = fixture.genesis.chain
    let statement = CertificateStatement(
      chain: chain, epoch: header.epoch, view: header.view, height: header.height,
      headerHash: header.hash(chain: chain), stateRoot: tree.root)
    let certificate = CertificateDocument(
      GroupCertificate(statement, signature: fixture.group.sign(statement.message)), header: header, chain: chain,
      groupKey: fixture.group.publicKey)
    var document = WithdrawalDocument(1, withdrawal, at: header.timestamp)
    document.proof = ProofDocument(records: [records[1]], stateRoot: tree.root.hex, certificate: certificate)
    document.proof?.totals = hasTotals ? records[0] : nil
    return .object(JSONValue.members(of: document))
  }

  @Test func `CUSTODY-9: the proof from a waiting block of version 2 is refused, whatever is left out or swapped`()
    throws
  {
    let waiting = document(version: 2, lag: 1, hasTotals: true)
    #expect(waiting["authorised"] == true && verifier.refuses(waiting, "not yet authorised"))
    for isCandidate in [false, true] {
      let bare = document(version: 2, isCandidate: isCandidate, lag: 1, hasTotals: false)
      #expect(verifier.refuses(bare, "needs proof.totals"))
    }
    let later = try #require(document(version: 2, lag: 0, hasTotals: true)["proof"]?["totals"])
    #expect(verifier.refuses(waiting.replacing("proof", "totals", with: later), "proof.totals is not under"))
  }

  @Test(arguments: [1, 2, 3] as [ProtocolVersion])
  func `CUSTODY-9: an authorised withdrawal verifies, and needs the totals only under version 2`(
    version: ProtocolVersion
  ) throws {
    let report = try verifier.verify(document(version: version, lag: 0, hasTotals: true).bytes)
    #expect(Set(report.unproven.map(\.field)) == ["withdrawal", "sourceName"])
    let bare = document(version: version, lag: 0, hasTotals: false)
    #expect(((try? verifier.verify(bare.bytes)) == nil) == (version == 2))
  }
}
