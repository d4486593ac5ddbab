// ZK-8: the batches of private books that a host can judge before they fall due.

public import Books
import Execution

extension Replica {
  /// In the newest executed state, which may still be rolled back. Cheap enough to ask after every step.
  public var pendingBatches: [PendingBatch] { executor.system.tables.interchain.books.pending }

  /// What `SystemState.judge` will be asked about this batch; nil if it is void or has left the queue.
  public func batchCase(of batch: PendingBatch) -> BatchCase? {
    executor.system.tables.interchain.books.batchCase(of: batch, chain: chain)
  }
}
