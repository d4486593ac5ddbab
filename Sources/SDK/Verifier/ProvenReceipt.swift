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
  /// What the receipt must say by its proof: every field of it. Refuses an outcome that is not under the root. Nil if the proof
  /// is a certificate alone.
  static func expected(
    _ document: JSONValue, proof: JSONValue, certified: CertifiedState, chain: Digest
  ) throws(ProofFault) -> JSONValue? {
    guard let member = ["receipt", "earlierReceipt"].first(where: { proof[$0] ?? .null != .null }),
      let inclusion = proof[member]
    else { return nil }
    let field = "proof.\(member)"
    let outcome: TransactionOutcome = try CertifiedState.decode(inclusion, "outcome", "transaction outcome")
    let record: BlockRecord = try CertifiedState.decode(inclusion, "record", "block record")
    let recordPath: StateProof = try CertifiedState.decode(inclusion, "recordPath", "state tree path")
    let isEarlier = member != "receipt"
    let stateRoot =
      isEarlier ? try root(at: record.height, by: inclusion, below: certified, chain: chain) : certified.stateRoot
    guard
      recordPath.verify(root: stateRoot, table: BlockRecord.table, key: SystemKey().wireBytes, value: record.wireBytes)
    else { throw ProofFault("\(field).record is not under the certified state root") }
    guard isEarlier || record.height == certified.header.height else {
      throw ProofFault(
        "\(field).record is for height \(record.height), but the certificate is for \(certified.header.height)")
    }
    guard let index = document["index"]?.integer, let path = inclusion["path"]?.array, path.count <= 64 else {
      throw ProofFault("the receipt has no index, or \(field).path is not a list")
    }
    var siblings: [Digest] = []
    for sibling in path {
      guard let digest = sibling.string.flatMap({ Digest(hex: $0) }) else {
        throw ProofFault("\(field).path is not a list of digests")
      }
      siblings.append(digest)
    }
    let receiptsRoot = Int(exactly: index).flatMap {
      ReceiptTree.root(of: outcome.wireBytes, at: $0, count: Int(record.receipts), path: siblings)
    }
    guard receiptsRoot == record.receiptsRoot else {
      throw ProofFault("\(field).outcome is not the receipt at index \(index) of its block")
    }
    let receipt = Receipt(
      transaction: outcome.hash, height: record.height, index: UInt32(truncatingIfNeeded: index),
      stateRoot: stateRoot, outcome: outcome)
    let signed: Transaction? = try transaction(in: inclusion, at: field, hash: outcome.hash)
    let printedFills = (document["orders"]?.array ?? []).map { $0["filled"]?.string }
    var document = ReceiptDocument(receipt, of: signed, underlyings: record.underlyings)
    document.useWordsOfCodes()
    for (place, order) in outcome.orders.enumerated() where printedFills.indices.contains(place) {
      // Up to release 0.6.0, a receipt showed the stored figure also for an open order that it did not trade.
      let stored = Decimal.format(order.filled, scale: Decimal.quantityScale)
      if printedFills[place] == stored { document.orders[place].filled = stored }
    }
    var members = JSONValue.members(of: document)
    members["proof"] = .object((certified.expected.object ?? [:]).merging([member: inclusion]) { $1 })
    return .object(members)
  }

  /// PROOF-1: the state root after a block below the certified one.
  private static func root(
    at height: Height, by inclusion: JSONValue, below certified: CertifiedState, chain: Digest
  ) throws(ProofFault) -> Digest {
    let named = try ProvenAncestry(inclusion, at: "proof.earlierReceipt", below: certified, chain: chain).roots
    var found = named[height]
    if let printed = inclusion["roots"] {
      let record: RecentRootsRecord = try CertifiedState.decode(printed, "value", "record of recent roots")
      let path: StateProof = try CertifiedState.decode(printed, "path", "state tree path")
      guard let holder = printed["height"]?.integer.flatMap({ Height(exactly: $0) }), let root = named[holder],
        path.verify(root: root, table: RecentRootsRecord.table, key: SystemKey().wireBytes, value: record.wireBytes)
      else { throw ProofFault("proof.earlierReceipt.roots is not under a state root that the proof names") }
      found = record.root(at: height)
    }
    guard let found else { throw ProofFault("proof.earlierReceipt does not name the state root at height \(height)") }
    return found
  }

  /// Nil if the proof does not carry the transaction. The side of an order without fills is then not proven.
  private static func transaction(in inclusion: JSONValue, at field: String, hash: Digest) throws(ProofFault)
    -> Transaction?
  {
    guard let text = inclusion["signed"] else { return nil }
    guard let bytes = text.string.flatMap({ Hex.decode($0) }), TransactionCheck.hash(of: bytes) == hash else {
      throw ProofFault("\(field).signed is not the transaction of this receipt")
    }
    return try? WireReader.decode(Transaction.self, from: bytes)
  }
}
