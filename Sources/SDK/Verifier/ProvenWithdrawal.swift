// A printed withdrawal, verified: the authorisation by which whoever keeps the money pays it (rules CUSTODY-7, CUSTODY-9).

import APIModel
import ClearingModel
import Consensus
import Ledger
import Platform
import Primitives
import Wire

extension ProofVerifier {
  /// Proofs from 0.2.0 have no engine time. It lags the header's by more than this only after a halt.
  private static let waitMax: Timestamp = Duration64.minute

  func verifyWithdrawal(_ document: JSONValue) throws(ProofFault) -> ProofReport {
    let (certified, records) = try records(of: document, "withdrawal")
    let (key, record): (WithdrawalKey, WithdrawalRecord) = try records.only(in: ClearingTable.withdrawals, "withdrawal")
    let totals = try provenTotals(document["proof"]?["totals"], under: certified.stateRoot)
    // Under version 2 the header of a waiting block can pass the time of a withdrawal that is then deferred and cancelled.
    let isDecided = totals != nil || record.payableFrom == record.requested || certified.header.followsWithdrawals
    guard isDecided || certified.header.timestamp >= record.payableFrom.saturatingAdding(Self.waitMax) else {
      throw ProofFault(
        "under protocol version 2 a delayed withdrawal needs proof.totals: request a new proof from an up-to-date node")
    }
    let time = min(certified.header.timestamp, totals?.time ?? .max)
    guard record.isAuthorised(at: time) else {
      throw ProofFault(
        """
        the withdrawal was not yet authorised at \(ISO8601.format(time)): request a new \
        proof after \(ISO8601.format(record.payableFrom))
        """
      )
    }
    var expected = JSONValue.members(of: WithdrawalDocument(key.number, record, at: time))
    expected["sourceName"] = nil
    return try report(
      .withdrawal, certified, records, document, expected: expected, totals: totals?.document,
      reasons: ["sourceName": "source names come from the genesis"],
      also: [.init(field: "withdrawal", reason: "the payer must check that it has not already been paid")]
        + (isDecided ? [] : [.init(field: "authorised", reason: "without proof.totals, a halt can hide a deferral")]))
  }

  /// The engine's time, and the record as it must be printed. Nil if the proof has none.
  private func provenTotals(
    _ printed: JSONValue?, under root: Digest
  ) throws(ProofFault) -> (time: Timestamp, document: JSONValue)? {
    guard let printed else { return nil }
    let record: TotalsRecord = try CertifiedState.decode(printed, "value", "totals record")
    let path: StateProof = try CertifiedState.decode(printed, "path", "state tree path")
    let (table, key) = (ClearingTable.totals, SingletonKey().wireBytes)
    guard path.verify(root: root, table: table, key: key, value: record.wireBytes) else {
      throw ProofFault("proof.totals is not under the certified state root")
    }
    let expected = ProofDocument.Record(
      table: Int(table.rawValue), key: Hex.encode(key), value: Hex.encode(record.wireBytes),
      path: Hex.encode(path.wireBytes))
    return (record.timestamp, .object(JSONValue.members(of: expected)))
  }
}

extension Header {
  /// Whether the version that it states (VER-4) has no waiting blocks, or has CUSTODY-9.
  fileprivate var followsWithdrawals: Bool {
    guard let slot = extensionSlot else { return true }
    let rules = ProtocolRules(version: ProtocolVersion(truncatingIfNeeded: slot.words.0 >> 32).byteSwapped)
    return rules.withdrawalsFollowHeaderTime
  }
}
