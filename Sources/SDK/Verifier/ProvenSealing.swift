// A printed sealing document, recomputed from its proven records, and the check that a client makes before it seals (SEAL-2).

import APIModel
import ChainModel
import ClearingModel
import CommitteeKey
import Consensus
import Governance
import Ledger
import Platform
public import Primitives
import SealQueue

/// What a recent certified state says about sealing.
public struct ProvenSealingTerms: Sendable, Equatable {
  /// SEAL-2: how far a certificate's time may be from the client's clock.
  public static let ageMax: Int64 = Duration64.minute

  public let isEnabled: Bool
  /// Nil if sealing is off or the validators have no usable key.
  public let key: PublicKey?
  /// For each 256 bytes of a body.
  public let fee: Amount
  public let height: Height
  /// The time of the certified block.
  public let certifiedAt: Timestamp
}

extension ProofVerifier {
  /// Checks an answer of `GET /v1/sealing?proof=true`. The result comes from the proven records alone. An old proof is refused
  /// because the members of a former committee may have pooled the shares of its key.
  public func sealingTerms(in bytes: [UInt8], now: Timestamp) throws(ProofFault) -> ProvenSealingTerms {
    let (_, header, records): (ProofReport, Header, SealingRecords) = try verifySealing(try Self.parse(bytes))
    let age: Int128 = Int128(now) - Int128(header.timestamp)
    // With a clock that is far behind, an old proof would look recent.
    guard age.magnitude <= ProvenSealingTerms.ageMax else {
      throw ProofFault(
        "the proof of the sealing key is from \(ISO8601.format(header.timestamp)), more than a minute "
          + (age > 0 ? "ago: use a node that is in sync, and check" : "ahead: check") + " this machine's clock")
    }
    return ProvenSealingTerms(
      isEnabled: records.isEnabled, key: records.key?.publicKey, fee: records.fee, height: header.height,
      certifiedAt: header.timestamp)
  }

  func verifySealing(_ document: JSONValue) throws(ProofFault) -> (
    report: ProofReport, header: Header, records: SealingRecords
  ) {
    let (certified, records): (CertifiedState, ProvenRecords) = try records(
      of: document, "sealing document", allowsAbsence: true)
    let sealing: SealingRecords = try records.sealing()
    let point: ReadPoint = ReadPoint(
      height: certified.header.height, stateRoot: certified.stateRoot.hex, consistency: "")
    var expected: [String: JSONValue] = JSONValue.members(
      of: SealingDocument(sealing, obstacle: nil, committee: 0, holders: nil, at: point))
    for name in ["consistency", "committee", "holders"] { expected[name] = nil }
    let claimed: SealingDocument.Reason? = document["reason"]?.string.flatMap(SealingDocument.Reason.init)
    if sealing.key == nil, claimed == .noGroupKey || (claimed == .notActive && !sealing.isEnabled) {
      expected["reason"] = nil
    }
    let report: ProofReport = try report(
      .sealing, certified, records, document, expected: expected,
      reasons: ["committee": Self.otherRecord, "holders": Self.otherRecord, "reason": Self.otherRecord])
    return (report, certified.header, sealing)
  }
}

extension ProvenRecords {
  fileprivate func sealing() throws(ProofFault) -> SealingRecords {
    let queue: SealQueueRecord? = try recordOrAbsence(in: SealQueueTable.status, SingletonKey())
    return try SealingRecords(
      key: try recordOrAbsence(in: CommitteeKeyTables().published.id, KeyPurpose.sealing),
      queue: queue ?? SealQueueRecord()
    ) { (parameter: Parameter) throws(ProofFault) -> Int64 in
      let record: ParameterRecord? = try recordOrAbsence(in: GovernanceTable.parameters, parameter)
      return record?.value ?? parameter.terms.initial
    }
  }
}
