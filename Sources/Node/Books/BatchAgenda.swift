// Which of the pending batches are urgent, and which can wait for idle processor time.

public import Books
public import Primitives

/// Follows the queue of the replica's state. It needs no history, so a restart or a state sync is nothing special.
public struct BatchAgenda {
  /// A batch is urgent from this long before it is due, which is enough to verify the largest book.
  public static let lead: Timestamp = 1500 * Duration64.millisecond

  private var queue: [PendingBatch] = []
  /// By due time, without the void ones.
  private var entries: [(batch: PendingBatch, judged: BatchCase)] = []
  private var urgentCount: Int = 0

  public init() {}

  public var urgent: [BatchCase] { entries[..<urgentCount].map(\.judged) }
  public var later: [BatchCase] { entries[urgentCount...].map(\.judged) }

  /// When the next batch becomes urgent, in block time.
  public var nextChange: Timestamp? { entries[urgentCount...].first.map { $0.batch.due.saturatingAdding(-Self.lead) } }

  /// Returns whether `urgent` or `later` may have changed. `load` is costly, and is called once for each batch.
  public mutating func follow(_ pending: [PendingBatch], at now: Timestamp, load: (PendingBatch) -> BatchCase?) -> Bool
  {
    guard pending != queue || nextChange.map({ $0 <= now }) == true else { return false }
    queue = pending
    entries = pending.compactMap { [entries] batch in
      entries.first { $0.batch == batch } ?? load(batch).map { (batch, $0) }
    }
    urgentCount = entries.prefix { $0.batch.due <= now.saturatingAdding(Self.lead) }.count
    return true
  }
}
