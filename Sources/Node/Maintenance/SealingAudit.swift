// The check of `novation doctor` on whether the network accepts sealed orders.

import APIModel
import Governance
import Ledger
import Primitives
import Storage
import Wire

enum SealingAudit {
  /// Nil if sealing is on after the ledger's newest block. A network may choose to have it off, so that is only a warning.
  static func finding(in store: LMDBStore, makesGroupKey: Bool) throws -> Finding? {
    guard makesGroupKey else {
      return Finding(check: "sealing", state: .warning, detail: SealingDocument.Reason.noGroupKey.explanation)
    }
    let record = try store.record(table: GovernanceTable.parameters, key: Parameter.sealing.wireBytes).map {
      try WireReader.decode(ParameterRecord.self, from: $0)
    }
    let value = record?.value ?? Parameter.sealing.terms.initial
    guard value == 0 else { return nil }
    return Finding(
      check: "sealing", state: .warning, detail: "off: validators can read every order before it is final",
      advice: "A quorum can enable sealed orders with `\(GenesisFile.sealingVote)`.")
  }
}
