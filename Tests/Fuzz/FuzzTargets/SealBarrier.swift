// The barrier's decoders: any bytes as a lane's share bundle, or as a record of held transactions.

import Clearing
import Execution
import Governance
import Primitives
import Sodium
import Threshold
import Wire

extension FuzzTarget {
  static let sealBarrier: [FuzzTarget] = [
    FuzzTarget("bundle-entry", seeds: { bundleEntries }) { bytes in
      let isClaimed: Bool = BundleEntry.isOne(bytes, forBatchClosedAt: 7)
      _ = TransactionCheck.cost(of: bytes)
      guard let entry = try? WireReader.decode(BundleEntry.self, from: bytes) else { return }
      precondition(entry.wireBytes == bytes, "two byte strings stand for one entry")
      precondition(isClaimed == (entry.closedHeight == 7), "the quick test disagrees with the decoder")
      precondition(BundleEntry.isOne(bytes, under: .newest), "a bundle would reach the engine")
    },
    decoder("held-record", { heldRecords }) { (record: HeldRecord) in
      for input in record.transactions { _ = input.transaction?.orderClass }
    },
  ]

  private static var bundleEntries: [[UInt8]] {
    (0...2).map { (points: Int) -> [UInt8] in
      var writer: WireWriter = WireWriter()
      writer.write(UInt8(0xf2))
      writer.write(Height(7))
      writer.write([PointEncoding](repeating: .zero, count: points))
      // A proof of two zero scalars.
      writer.write(raw: [UInt8](repeating: 0, count: 64))
      return writer.finish()
    }
  }

  private static var heldRecords: [HeldRecord] {
    Market.transactions.prefix(8).enumerated().map { (place: Int, transaction: Transaction) -> HeldRecord in
      let bytes: [UInt8] = transaction.wireBytes
      let evidence: EvidenceVerdict? = place == 0 ? EvidenceVerdict(offender: Market.validators[0], place: 3) : nil
      var record: HeldRecord = HeldRecord(rules: .newest)
      for _ in 0...place % 2 {
        record.append(
          bytes,
          TransactionInput(
            hash: TransactionCheck.hash(of: bytes), transaction: transaction, signatureValid: true, evidence: evidence))
      }
      return record
    }
  }
}
