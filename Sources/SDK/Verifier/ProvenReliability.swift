// A printed reliability record, recomputed from the proven records of its underlying (DSR-5 to DSR-8).

import APIModel
import ClearingModel
import Consensus
import Governance
import Ledger
import Outage
import Platform
import Primitives

extension ProofVerifier {
  func verifyReliability(_ document: JSONValue) throws(ProofFault) -> ProofReport {
    let (certified, records): (CertifiedState, ProvenRecords) = try records(of: document, "reliability record")
    let symbol: String = document["underlying"]?.string ?? ""
    guard let place = try records.underlyings().firstIndex(where: { $0.symbol == symbol }),
      let underlying = UnderlyingID(exactly: place)
    else { throw ProofFault("underlying is not one of those that the proof names") }
    let point: ReadPoint = ReadPoint(
      height: certified.header.height, stateRoot: certified.stateRoot.hex, consistency: "")
    let recomputed: ChainReliabilityDocument = ChainReliabilityDocument(
      underlying: symbol, try records.reliability(of: underlying), rules: .newest, at: point)
    var expected: [String: JSONValue] = JSONValue.members(of: recomputed)
    expected["consistency"] = nil
    if recomputed.targetPpm == nil { expected["targetPpm"] = nil }
    return try report(
      .reliability, certified, records, document, expected: expected, reasons: ["targetPpm": Self.otherRecord])
  }
}

extension ProvenRecords {
  fileprivate func reliability(of underlying: UnderlyingID) throws(ProofFault) -> ReliabilityRecords {
    let key = UnderlyingKey(underlying)
    guard let totals: TotalsRecord = try record(in: ClearingTable.totals, SingletonKey()),
      let index: FeedRecord = try record(in: ClearingTable.feeds, FeedKey(underlying)),
      let gaps: GapRecord = try record(in: OutageTable.gaps, key),
      let history: GapHistoryRecord = try record(in: OutageTable.history, key),
      let addOn: AddOnRecord = try record(in: OutageTable.addOns, key)
    else { throw ProofFault("proof.records lacks a record of this underlying's reliability") }
    return ReliabilityRecords(
      totals: totals, index: index, gaps: gaps, history: history, addOn: addOn,
      maximum: try record(in: GovernanceTable.parameters, Parameter.outageMostPpm))
  }
}
