// A printed withdrawal, verified: the authorisation by which whoever keeps the money pays it (rule CUSTODY-7).

import APIModel
import ClearingModel
import Consensus
import Platform
import Primitives

extension ProofVerifier {
  func verifyWithdrawal(_ document: JSONValue) throws(ProofFault) -> ProofReport {
    let (certified, records) = try records(of: document, "withdrawal")
    let (key, record): (WithdrawalKey, WithdrawalRecord) = try records.only(in: ClearingTable.withdrawals, "withdrawal")
    guard record.isAuthorised(at: certified.header.timestamp) else {
      throw ProofFault(
        """
        the withdrawal was not yet authorised at \(ISO8601.format(certified.header.timestamp)): request a new \
        proof after \(ISO8601.format(record.payableFrom))
        """
      )
    }
    var expected = JSONValue.members(of: WithdrawalDocument(key.number, record, at: certified.header.timestamp))
    expected["sourceName"] = nil
    return try report(
      .withdrawal, certified, records, document, expected: expected,
      reasons: ["sourceName": "source names come from the genesis"],
      also: [.init(field: "withdrawal", reason: "the payer must check that it has not already been paid")])
  }
}
