// Passes work from one event loop to another in batches, so that a busy loop wakes its neighbour once and not for each item.

public import NIOCore

/// An ordered queue of work from one event loop to another. Confined to the source loop.
///
/// For example, a loop that reads twenty requests in one pass posts twenty submissions, and the replica's loop gets them as
/// one task. What is posted leaves with the next `flush`, and at the latest when the source has finished its present work.
///
/// Where both loops are the same, `post` simply runs the work. So code that is written against a handoff serves a node with
/// few processors at no cost. The queue has no bound of its own: each user limits what it has under way.
public final class Handoff: @unchecked Sendable {
  public typealias Work = @Sendable () -> Void

  /// Whether source and target are one loop.
  public let isDirect: Bool
  private let source: any EventLoop
  private let target: any EventLoop
  private var waiting: [Work] = []
  private var isFlushScheduled: Bool = false
  private var isClosed: Bool = false

  public init(from source: any EventLoop, to target: any EventLoop) {
    self.source = source
    self.target = target
    isDirect = source === target
  }

  /// Runs `work` on the target, after everything that was posted before it.
  public func post(_ work: @escaping Work) {
    guard !isDirect else { return work() }
    guard !isClosed else { return }
    waiting.append(work)
    guard !isFlushScheduled else { return }
    isFlushScheduled = true
    source.execute { [self] in
      isFlushScheduled = false
      flush()
    }
  }

  /// Hands over what is waiting. Call it before long work that the target should not have to wait for.
  public func flush() {
    guard !waiting.isEmpty else { return }
    let batch: [Work] = waiting
    waiting = []
    waiting.reserveCapacity(batch.count)
    target.execute { for work in batch { work() } }
  }

  /// Hands over what is waiting, and drops whatever is posted later, because the target is about to shut down.
  public func close() {
    flush()
    isClosed = true
  }
}
