// A printed receipt, recomputed from the outcome that lies under the certified state root.

import APIModel
import ChainModel
import ClearingModel
import Consensus
import Ledger
import Platform
import Primitives
import Wire

enum ProvenReceipt {
  /// What the receipt must say by its proof: every field of it. Refuses an outcome that is not under the root.
  static func expected(
    _ document: JSONValue, inclusion: JSONValue, certified: CertifiedState
  ) throws(ProofFault) -> JSONValue {
    let outcome: TransactionOutcome = try CertifiedState.decode(inclusion, "outcome", "transaction outcome")
    let record: BlockRecord = try CertifiedState.decode(inclusion, "record", "block record")
    let recordPath: StateProof = try CertifiedState.decode(inclusion, "recordPath", "state tree path")
    guard
      recordPath.verify(
        root: certified.stateRoot, table: BlockRecord.table, key: SystemKey().wireBytes,
        value: record.wireBytes)
    else { throw ProofFault("proof.receipt.record is not under the certified state root") }
    guard record.height == certified.header.height else {
      throw ProofFault(
        "proof.receipt.record is for height \(record.height), but the certificate is for \(certified.header.height)")
    }
    guard let index = document["index"]?.integer, let path = inclusion["path"]?.array, path.count <= 64 else {
      throw ProofFault("the receipt has no index, or proof.receipt.path is not a list")
    }
    var siblings: [Digest] = []
    for sibling in path {
      guard let digest = sibling.string.flatMap({ Digest(hex: $0) }) else {
        throw ProofFault("proof.receipt.path is not a list of digests")
      }
      siblings.append(digest)
    }
    let root = Int(exactly: index).flatMap {
      ReceiptTree.root(of: outcome.wireBytes, at: $0, count: Int(record.receipts), path: siblings)
    }
    guard root == record.receiptsRoot else {
      throw ProofFault("proof.receipt.outcome is not the receipt at index \(index) of its block")
    }
    let receipt = Receipt(
      transaction: outcome.hash, height: record.height, index: UInt32(truncatingIfNeeded: index),
      stateRoot: certified.stateRoot, outcome: outcome)
    let signed: Transaction? = try transaction(in: inclusion, hash: outcome.hash)
    var members = JSONValue.members(of: ReceiptDocument(receipt, of: signed, underlyings: record.underlyings))
    var proof = certified.expected.object ?? [:]
    proof["receipt"] = inclusion
    members["proof"] = .object(proof)
    return .object(members)
  }

  /// Nil if the proof does not carry the transaction. The side of an order without fills is then not proven.
  private static func transaction(in inclusion: JSONValue, hash: Digest) throws(ProofFault) -> Transaction? {
    guard let text = inclusion["signed"] else { return nil }
    guard let bytes = text.string.flatMap({ Hex.decode($0) }), TransactionCheck.hash(of: bytes) == hash else {
      throw ProofFault("proof.receipt.signed is not the transaction of this receipt")
    }
    return try? WireReader.decode(Transaction.self, from: bytes)
  }
}
