// What a corrupt committee would publish. The simulator and the demonstration use it to start a dispute.

import Clearing
public import Ledger
public import Primitives
public import Segments
import Shards
import Wire

extension SealedSegment {
  /// The same blocks, with changed records that credit an existing account out of nothing. The root fits those records, so the
  /// anchor's validators attest it and only a replay refuses it. `before` is the previous checkpoint's state.
  ///
  /// Nil if the account does not exist at the end of the segment, or the segment does not follow `before`.
  public func minting(_ amount: Amount, for account: AccountID, over before: ShardRecords) -> SealedSegment? {
    let (table, key): (TableID, [UInt8]) = (Portfolios().tables.accounts.id, AccountKey(account).wireBytes)
    guard let value = (try? before.following(bytes, to: checkpoint))?.value(table: table, key: key),
      var record = try? WireReader.decode(AccountRecord.self, from: value)
    else { return nil }
    record.cash = record.cash.saturatingAdding(amount)
    return altering([RecordChange(table: table, key: key, value: record.wireBytes)], over: before)
  }

  /// Likewise for any records.
  public func altering(_ records: [RecordChange], over before: ShardRecords) -> SealedSegment? {
    guard var segment = try? WireReader.decode(Segment.self, from: bytes) else { return nil }
    var changes: ChangeSet = ChangeSet()
    changes.add(segment.changes + records)
    segment.changes = changes.sorted
    guard let after = try? before.applying(segment.changes) else { return nil }
    var forged: ShardCheckpoint = checkpoint
    forged.stateRoot = after.root
    return SealedSegment(checkpoint: forged, segment: segment)
  }
}
