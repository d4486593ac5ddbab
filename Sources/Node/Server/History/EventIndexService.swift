// Keeps the event index up to date on a queue of its own. The replica's loop only notes the accounts of each final block, and
// wakes the queue once for thousands of events. A block that the queue misses is read from the ledger.

import DequeModule
import Dispatch
import Execution
import History
import Ledger
import Logging
import Node
import Platform
import Primitives
import Storage
import Synchronization

/// `index`, `failedAt` and `isStopped` are confined to `queue`.
final class EventIndexService: @unchecked Sendable {
  /// The newest final blocks, ascending.
  private struct Inbox {
    private static let wakingWeight: Int = 10_000
    private static let weightMax: Int = 200_000

    private var blocks: Deque<BlockAccounts> = []
    private var weight: Int = 0
    private var weightSinceWaking: Int = 0

    /// Returns whether enough has come to wake the queue.
    mutating func add(_ block: BlockAccounts) -> Bool {
      while weight > Self.weightMax, let oldest = blocks.popFirst() { weight -= oldest.weight }
      blocks.append(block)
      weight += block.weight
      weightSinceWaking += block.weight
      guard weightSinceWaking >= Self.wakingWeight else { return false }
      weightSinceWaking = 0
      return true
    }

    /// Drops the blocks before it.
    mutating func take(_ height: Height) -> BlockAccounts? {
      while let oldest = blocks.first, oldest.height <= height {
        blocks.removeFirst()
        weight -= oldest.weight
        if oldest.height == height { return oldest }
      }
      return nil
    }
  }

  /// Requests get their turn between steps of this length.
  private static let step: Int64 = 10 * Duration64.millisecond
  private static let retryPause: Int64 = Duration64.minute

  private let source: HistorySource
  private let home: String
  private let path: String
  private let diskTask: DiskWaits.Task
  private let log: Logger
  private let queue: DispatchQueue = DispatchQueue(label: "event index")
  private let inbox: Mutex<Inbox> = Mutex(Inbox())
  private let isScheduled: Atomic<Bool> = Atomic(false)
  private var index: EventIndex?
  private var failedAt: Instant?
  private var isStopped: Bool = false

  init(source: HistorySource, home: String, log: Logger) {
    self.source = source
    self.home = home
    self.log = log
    path = NodeHome.databasePath(ledger: home + "/ledger") + "/events.mdb"
    diskTask = DiskWaits.Task("an update of the event index", in: home + "/ledger")
  }

  func stop() async {
    await queue.run { [self] in
      index.take()?.close()
      isStopped = true
    }
  }

  func note(_ block: BlockAccounts) {
    if inbox.withLock({ $0.add(block) }) { schedule() }
  }

  /// The blocks that a search for the account's events has to read. It does not wait for the index to catch up: where that is
  /// behind or broken, every block is selected.
  func blocks(of account: AccountID, in heights: Range<Height>, limit: Int) async -> BlockSelection {
    guard !heights.isEmpty else { return .all }
    return await queue.run { [self] in
      advance()
      do {
        return try index?.blocks(of: account, in: heights, limit: limit) ?? .all
      } catch {
        fail(error)
        return .all
      }
    }
  }

  /// Lets the index catch up in the background.
  func schedule() {
    guard !isScheduled.exchange(true, ordering: .sequentiallyConsistent) else { return }
    queue.async { [self] in
      isScheduled.store(false, ordering: .sequentiallyConsistent)
      advance()
    }
  }

  /// Takes blocks for one step, and schedules another if more may be ready.
  private func advance() {
    guard !isStopped, failedAt.map({ Clock.monotonic - $0 >= Self.retryPause }) ?? true else { return }
    do {
      if try DiskWatch.during(diskTask, { try takeBlocks() }) { schedule() }
    } catch {
      fail(error)
    }
  }

  private func takeBlocks() throws -> Bool {
    var current = try index.take() ?? EventIndex(path: path, chain: source.genesis.chain)
    defer { index = current }
    let began: Instant = Clock.monotonic
    repeat {
      if let block = inbox.withLock({ $0.take(current.height + 1) }) {
        current.add(block)
      } else if !current.readNext(from: source) {
        return false
      }
      if current.isSaveDue {
        try HistoryIndex.requireRoom(home)
        try current.save(following: source)
      }
    } while Clock.monotonic - began < Self.step
    return true
  }

  /// The ledger has all that the file had, so every fault has the same cure.
  private func fail(_ error: any Error) {
    let reason: String = (error as? StoreError)?.message ?? "\(error)"
    log.warning("the event index failed, and is built again in a minute", metadata: ["reason": "\(reason)"])
    index.take()?.close()
    IndexFile.remove(at: path)
    failedAt = Clock.monotonic
  }
}

extension DispatchQueue {
  /// Runs `body` on the queue without blocking the caller's thread.
  func run<Value: Sendable>(_ body: @escaping @Sendable () -> Value) async -> Value {
    await withCheckedContinuation { caller in self.async { caller.resume(returning: body()) } }
  }
}
