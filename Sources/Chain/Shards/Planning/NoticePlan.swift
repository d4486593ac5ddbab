// When attesters and watchers start a shard's halt clock (SHARD-10), as a pure function of the anchor's records.

public import Interchain
import Primitives

/// Read `wanted` under one certificate, and send the action if there is one:
///
///     if let plan = NoticePlan(shard), let action = plan.action(from: anchor.certified(plan.wanted)) { send(action) }
public struct NoticePlan: Sendable {
  private let shard: Digest
  /// The messages that are neither answered in a posted checkpoint nor covered by a notice.
  private let numbers: ClosedRange<UInt64>
  /// A healthy shard answers within a segment. A further tick keeps notices rare.
  private let patience: Timestamp

  /// Nil if there is nothing to give notice of.
  public init?(_ record: ShardRecord) {
    guard record.status == .open, record.messagesNoticed < record.messagesSent else { return nil }
    shard = record.id
    numbers = record.messagesNoticed...(record.messagesSent - 1)
    patience = record.terms.periods.segment.saturatingAdding(record.terms.periods.tick)
  }

  public var wanted: [RecordName] { [.totals, oldest] + (numbers.count > 1 ? [newest] : []) }

  private var oldest: RecordName { .homeMessage(shard, number: numbers.lowerBound) }
  private var newest: RecordName { .homeMessage(shard, number: numbers.upperBound) }

  /// A notice of all these messages if the oldest is overdue; otherwise nil.
  public func action(from records: CertifiedRecords) -> ShardAction? {
    guard let now = records.time, let first = records[oldest]?.decode(HomeMessage.self), let last = records[newest],
      last.value != nil, now >= first.sentAt.saturatingAdding(patience)
    else { return nil }
    let proof: CertifiedRecords = CertifiedRecords(certificate: records.certificate, entries: [last])
    return .notice(shard: shard, number: numbers.upperBound, proof)
  }
}
