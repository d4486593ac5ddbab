// How the old key's certificate of its successor reaches the chain (REKEY-5 of docs/spec/cryptography/threshold.md).

public import ChainModel
import Gossip
import Primitives
import Threshold
import Wire

/// A `CertifiedSuccession` in a validator's lane. It proves itself, so it needs no signature of its sender.
///
/// It has the tag of key generation messages, so the engine never sees it, and earlier versions skip it.
public enum SuccessionEntry {
  /// The tag and 35 bytes. The last, where the group key's messages have their kind, is zero.
  private static let prefix: [UInt8] =
    [KeyMessageEnvelope.tag] + Array("novation/certified-succession/v1".utf8) + [UInt8](repeating: 0, count: 3)

  public static func encode(_ succession: CertifiedSuccession) -> [UInt8] { prefix + succession.wireBytes }

  /// The first entry of a block that certifies `awaited`. Only each lane's first entry counts, so a block costs at most one
  /// signature check for each validator, and a false entry hides nobody else's.
  static func first(certifying awaited: KeySuccession, in batches: [HeldBatch], chain: Digest) -> CertifiedSuccession? {
    var heard: Set<ValidatorIndex> = []
    for held in batches where !heard.contains(held.batch.lane) {
      guard let entry = held.batch.transactions.first(where: { $0.starts(with: prefix) }) else { continue }
      heard.insert(held.batch.lane)
      guard let claimed = try? WireReader.decode(CertifiedSuccession.self, from: Array(entry.dropFirst(prefix.count))),
        claimed.oldKey == awaited.oldKey, claimed.next == NextKeyRecord(awaited)
      else { continue }
      if claimed.isSigned(chain: chain) || Mutant.has(.successionEntryUnchecked) { return claimed }
    }
    return nil
  }
}
