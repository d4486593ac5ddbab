// SHARD-13 of docs/spec/networks/shards.md: which segments an attester must replay before it vouches for them.

public import Clearing
import Interchain
public import Primitives
import Shards
import Wire

/// The anchor's keys that a shard's pin shows at the start and at the end of a segment.
public struct AnchorReliance: Sendable {
  private let before: [PublicKey]
  private let after: [PublicKey]

  public init(on anchor: AnchorTerms, from before: ShardRecords, to after: ShardRecords) {
    func keys(in records: ShardRecords) -> [PublicKey] {
      guard let value = records.value(table: RecordName.anchorPin.table, key: RecordName.anchorPin.key),
        let pin = try? WireReader.decode(PeerPin.self, from: value)
      else { return [anchor.groupKey] }
      return pin.retiredKeys + [pin.groupKey]
    }
    self.before = keys(in: before)
    self.after = keys(in: after)
  }

  /// Whether the shard has trusted any other key than the anchor's present one. Its `AnchorClaim`s then need confirming.
  public func isInDoubt(presentKey: PublicKey) -> Bool {
    (before != after || before.last != presentKey) && !Mutant.has(.retiredPeerKeyTrusted)
  }
}
