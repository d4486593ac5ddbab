// Turns the queue of pending batches into work for the `BackgroundJudge`.

public import Books

/// Follows the queue of the replica's state. It needs no history, so a restart or a state sync is nothing special.
public struct BatchAgenda {
  private var queue: [PendingBatch] = []
  /// By due time, without the void ones.
  private var entries: [(batch: PendingBatch, judged: BatchCase)] = []

  public init() {}

  /// All jobs, or nil if the queue has not changed. `load` is costly, and is called once for each batch.
  public mutating func follow(_ pending: [PendingBatch], load: (PendingBatch) -> BatchCase?) -> [BackgroundJudge.Job]? {
    guard pending != queue else { return nil }
    queue = pending
    entries = pending.compactMap { [entries] batch in
      entries.first { $0.batch == batch } ?? load(batch).map { (batch, $0) }
    }
    return entries.map { BackgroundJudge.Job($0.judged, due: $0.batch.due) }
  }
}
