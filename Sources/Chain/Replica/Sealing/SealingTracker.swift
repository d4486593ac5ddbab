// What the final state holds back: queued and locked envelopes, and the transactions behind the barrier (SEAL-5, SEAL-8).

import Clearing
public import Execution
import Primitives
import Threshold

/// Follows final blocks only, because the executor's own state may be rolled back.
public struct SealingTracker: Sendable {
  /// Nil while nothing is queued or locked.
  public private(set) var status: SealingStatus?
  /// Counted since this node started.
  public private(set) var batchesOpened: UInt64 = 0
  public private(set) var batchesAbandoned: UInt64 = 0
  public private(set) var waitingBlocks: UInt64 = 0
  /// Whether the last final block was a waiting block.
  private(set) var isWaiting: Bool = false
  /// SEAL-8: bytes that the own lane must leave free, so that its transactions can all be held.
  private(set) var laneReserve: Int = 0

  private let owner: PublicKey
  /// By how much the lane's own limit exceeds its share of held bytes; usually zero.
  private let laneExcess: Int
  private var envelopes: Set<Digest> = []
  private var held: Set<Digest>
  /// DSR-1: tickets of the probes that waiting blocks ordered.
  private var probes: [UInt64] = []

  /// `executor` must hold a final state. `laneBytesMax` is the most that the lane of `owner` holds above the ledger.
  init(_ executor: borrowing BlockExecutor, owner: PublicKey, laneBytesMax: Int) {
    self.owner = owner
    laneExcess = laneBytesMax - SealBarrier.heldBytesMax
    held = Set(executor.system.tables.barrier.heldTransactions.map(\.hash))
    take(executor.sealing)
  }

  public var isLocked: Bool { status?.batch != nil }
  public var heldTransactions: Int { held.count }
  public var heldBytes: Int { status?.heldBytes ?? 0 }

  /// Whether the transaction is ordered and certain to get its outcome in a later block.
  func isDeferred(_ transaction: Digest) -> Bool { held.contains(transaction) || envelopes.contains(transaction) }

  /// Takes the report of the next final block.
  mutating func noteFinal(_ report: BarrierReport) {
    isWaiting = report.decision == .wait
    switch report.decision {
    case .wait: waitingBlocks &+= 1
    case .open: batchesOpened &+= 1
    case .abandon: batchesAbandoned &+= 1
    case nil: break
    }
    if isWaiting { held.formUnion(report.held) } else { held = [] }
    take(report.status)
  }

  /// DSR-1: a probe stands for an order, so one in a waiting block succeeds only when an order in its place would execute.
  mutating func deferProbes(in traffic: inout BlockTraffic) {
    if isWaiting {
      probes += traffic.withholdProbes()
    } else {
      traffic.add(probes: probes)
      probes = []
    }
  }

  private mutating func take(_ next: SealingStatus?) {
    if !isWaiting { envelopes = Set(next?.envelopes ?? []) }
    status = next
    laneReserve = max(0, (next?.heldBytes(of: owner) ?? 0) + laneExcess)
  }
}
