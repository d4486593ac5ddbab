// Who hears of every block: the API's event streams, and the newest blocks, with which a stream may begin.

import Consensus
import Primitives
import Replica

/// Confined to the loop of its host. An object, since those who are told may come back to it.
final class StreamHub {
  private var subscribers: [UInt64: @Sendable (StreamItem) -> Bool] = [:]
  /// Those that hear of blocks before they are final.
  private var speculators: Set<UInt64> = []
  private var told = SpeculativeReader()
  /// Streams that are still reading the ledger.
  private var readers: Set<UInt64> = []
  private var window = EventWindow()
  private var newest: UInt64 = 0

  var count: Int { subscribers.count + readers.count }

  func finalized(_ block: StreamBlock) {
    window.add(block)
    for change in told.settle(block.hash) { tell(.speculation(change)) }
    tell(.block(block))
  }

  /// What was executed since, after what became final was told, so that each block comes on top of the one before.
  /// `inout` only keeps the caller from copying the replica.
  func follow(_ replica: inout Replica) {
    guard !speculators.isEmpty else { return told = SpeculativeReader() }
    for change in told.follow(replica) { tell(.speculation(change)) }
  }

  func tell(_ item: StreamItem) {
    for (id, deliver) in subscribers where !deliver(item) { release(id) }
  }

  /// See `ReplicaHost.subscribe`. `height`: of the last final block.
  func subscribe(
    limit: Int, from: Height?, speculates: Bool, height: Height, snapshot: () -> StreamSnapshot?,
    deliver: @escaping @Sendable (StreamItem) -> Bool
  ) -> StreamStart {
    guard count < limit else { return .full }
    var backlog: [StreamBlock] = []
    if let from {
      guard from <= height + 1 else { return .ahead(last: height) }
      let first = window.last == 0 ? height + 1 : window.first
      guard from >= first, let kept = window.blocks(from: from) else { return .gone }
      backlog = kept
    }
    let found = from == nil ? snapshot() : nil
    newest += 1
    // What is known to the replica may have yet to be told.
    subscribers[newest] = { item in
      if from == nil, case .block(let block) = item, block.height <= height { return true }
      return deliver(item)
    }
    if speculates {
      speculators.insert(newest)
      for block in told.blocks where block.header.height > height { _ = deliver(.speculation(.executed(block))) }
    }
    return .accepted(subscriber: newest, backlog: backlog, snapshot: found, height: height)
  }

  /// A place for a stream that reads the ledger before it subscribes; nil if too many are open.
  func beginReading(limit: Int) -> UInt64? {
    // Each holds a part of the past in memory for as long as its client takes to read it.
    guard count < limit, readers.count < max(4, limit / 8) else { return nil }
    newest += 1
    readers.insert(newest)
    return newest
  }

  /// Frees the slot of a subscriber or reader, if it still has one.
  func release(_ stream: UInt64) {
    subscribers[stream] = nil
    speculators.remove(stream)
    readers.remove(stream)
  }
}

/// A stream's share of `limits.streams`. The last reference releases it at the latest, because the response's body may never
/// be written.
public final class StreamSlot: Sendable {
  public let release: @Sendable () -> Void
  init(release: @escaping @Sendable () -> Void) { self.release = release }
  deinit { release() }
}
