// A printed withdrawal, verified: the authorisation by which whoever keeps the money pays it (rule O7).

import APIModel
import Clearing
import Consensus
import Platform
import Primitives

extension ProofVerifier {
  func verifyWithdrawal(_ document: JSONValue) throws(ProofFault) -> ProofReport {
    let (certified, records) = try records(of: document, "withdrawal")
    let (key, record) = try records.only(in: ClearingTables().withdrawals, "withdrawal")
    guard record.isAuthorised(at: certified.header.timestamp) else {
      throw ProofFault(
        "the withdrawal was not authorised yet at \(ISO8601.format(certified.header.timestamp)): ask again after \(ISO8601.format(record.payableFrom))"
      )
    }
    var expected = JSONValue.members(of: WithdrawalDocument(key.number, record, at: certified.header.timestamp))
    expected["sourceName"] = nil
    return try report(
      .withdrawal, certified, records, document, expected: expected,
      reasons: ["sourceName": "the genesis names the sources"],
      also: [.init(field: "withdrawal", reason: "that it was not paid before is known to whoever pays")])
  }
}
