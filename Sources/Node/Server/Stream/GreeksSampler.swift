// Copies the option chain out of the final state, once for all streams. It prices and encodes nothing on the replica's loop.

import Clearing
import Consensus
import NIOCore
import Node
import Platform
import Primitives
import Replica
import Synchronization

/// Its variables are confined to the replica's loop.
final class GreeksSampler: @unchecked Sendable {
  /// Between samples it rests this many times as long as one took, and at least `restMin`.
  private static let restFactor: Int64 = 50
  private static let restMin: Instant = 100 * Duration64.millisecond
  /// Prices become stale without an event.
  private static let ageMax: Timestamp = Duration64.second

  private let host: ReplicaHost
  private let catalog: InstrumentCatalog
  private let sample: Mutex<ChainSample?> = Mutex(nil)
  /// The replica's loop never takes this lock.
  private let chain: Mutex<ChainGreeks?> = Mutex(nil)
  private let watchers: Mutex<(newest: UInt64, all: [UInt64: @Sendable () -> Void])> = Mutex((0, [:]))

  private var noted: Height = 0
  private var staleAt: Timestamp = 0
  private var restsUntil: Instant = 0
  private var isScheduled: Bool = false

  init(host: ReplicaHost, catalog: InstrumentCatalog) { (self.host, self.catalog) = (host, catalog) }

  // MARK: Off the loop

  /// Of the latest sample, which is old if no stream has wanted one since.
  var latest: ChainGreeks? {
    chain.withLock { chain in
      if let sample = sample.withLock({ $0 }), sample.height != chain?.height {
        chain = ChainGreeks(sample, after: chain)
      }
      return chain
    }
  }

  /// Asks for a sample of the present state.
  func refresh() { host.loop.execute { [self] in schedule() } }

  /// `wake` runs on the replica's loop after each sample, until `unwatch` is given the result.
  func watch(_ wake: @escaping @Sendable () -> Void) -> UInt64 {
    watchers.withLock { watchers in
      watchers.newest += 1
      let id = watchers.newest
      watchers.all[id] = wake
      return id
    }
  }

  func unwatch(_ id: UInt64) { watchers.withLock { $0.all[id] = nil } }

  // MARK: On the loop

  /// Only the first call for a block does anything.
  func note(_ block: StreamBlock) {
    guard block.height != noted else { return }
    noted = block.height
    guard block.header.timestamp >= staleAt || block.hasPrices || block.changesInstruments else { return }
    staleAt = block.header.timestamp.saturatingAdding(Self.ageMax)
    schedule()
  }

  private func schedule() {
    guard !isScheduled else { return }
    isScheduled = true
    host.loop.scheduleTask(in: .nanoseconds(max(0, restsUntil - Clock.monotonic))) { [self] in
      host.whenFinal { [self] in takeSample() }
    }
  }

  private func takeSample() {
    let began = Clock.threadTime
    let new = host.withReplica { ChainSample($0.clearing, height: $0.finalHeight, root: $0.finalRoot, catalog) }
    sample.withLock { $0 = new }
    isScheduled = false
    restsUntil = Clock.monotonic + max(Self.restMin, Self.restFactor * (Clock.threadTime - began))
    for wake in watchers.withLock({ $0.all }).values { wake() }
  }
}
