// SEAL-8 to SEAL-10, checked on a replay of the chain: a batch does exactly what it would have done at the moment it closed,
// nothing executes in between, nothing held is lost, and a batch is abandoned only when the rules allow it.

import Clearing
import CommitteeKey
import Consensus
import Execution
import Governance
import Ledger
import Primitives
import SealQueue

final class BarrierChecker {
  private struct Lock {
    let close: SealLock
    let key: ThresholdKey?
    /// What the batch does if it is opened at once, alone, with the bodies that its senders sealed.
    let outcomes: [TransactionOutcome]
    let trades: [TradeEvent]
    /// Transactions of waiting blocks that are owed an outcome, and the bytes that each lane has put into them.
    var held: [Digest] = []
    var heldBytes: [PublicKey: Int] = [:]
    var lateLeaders: Set<PublicKey> = []
  }

  /// The limits again, from the specification.
  static let heldBytesMax: Int = 8 << 20
  private static let patience: Timestamp = 10 * Duration64.second

  private let envelopes: EnvelopeMaker
  private let replay: ChainReplay
  private var lock: Lock?
  /// The closing blocks that honest nodes have executed above the replay, whether or not they become final.
  private var executedCloses: Set<SealLock> = []
  /// Transactions that were written after reading an envelope, with that envelope.
  private var informed: [Digest: Digest] = [:]
  private var answered: Set<Digest> = []

  init(_ envelopes: EnvelopeMaker, genesis: LedgerState) {
    self.envelopes = envelopes
    replay = ChainReplay(genesis)
  }

  /// The last block that was checked.
  var height: Height { replay.height }

  func sees(executed close: SealLock) { if close.height > height { executedCloses.insert(close) } }

  func sees(_ transaction: Digest, writtenAfterReading envelope: Digest) { informed[transaction] = envelope }

  /// What an honest node is about to store.
  func sees(_ commit: LedgerCommit, of host: SimulatedHost, _ simulation: Simulation) {
    for stored in commit.blocks where stored.height == height + 1 {
      let who: Witness = Witness(node: host.number, height: stored.height)
      guard let block: ChainReplay.Block = replay.apply(stored, simulation) else {
        return simulation.violate("SEAL-12: a replay without secrets gives the same state", who)
      }
      requireNothingAhead(in: block, who, simulation)
      requireKeyOfMembers(who, simulation)
      let close: SealLock? = replay.executor.clearing.sealLock
      if let lock, lock.close == close {
        wait(block, who, simulation)
      } else {
        if let lock { end(lock, in: block, who, simulation) }
        lock = close.map(predict)
      }
      noteUndoneCloses(beside: close, simulation)
    }
  }

  // MARK: Closing

  private func predict(_ close: SealLock) -> Lock {
    var engine: ClearingHouse = replay.executor.clearing
    let bodies: [[UInt8]?] = (engine.sealedBatch?.envelopes ?? []).map { envelopes[$0.transaction]?.body }
    var result: BlockResult = BlockResult()
    let input: BlockInput = BlockInput(
      height: close.height + 1, timestamp: close.time, transactions: [],
      sealing: SealingInput(key: close.key, mayClose: false, verdict: .opened(bodies)))
    engine.apply(input, into: &result)
    return Lock(
      close: close, key: replay.executor.system.sealingKeys.key(close.key), outcomes: result.outcomes,
      trades: Array(Self.trades(in: result).prefix(result.outcomes.reduce(0) { $0 + $1.fills.count })))
  }

  private static func trades(in result: BlockResult) -> [TradeEvent] {
    result.events.compactMap { if case .trade(let trade) = $0.kind { trade } else { nil } }
  }

  private func noteUndoneCloses(beside close: SealLock?, _ simulation: Simulation) {
    simulation.note(.closingBlockUndone, times: UInt64(executedCloses.count { $0.height == height && $0 != close }))
    executedCloses = executedCloses.filter { $0.height > height }
  }

  /// SEAL-1
  private func requireKeyOfMembers(_ who: Witness, _ simulation: Simulation) {
    guard let key: ThresholdKey = replay.executor.system.sealingKeys.active else { return }
    let members: [PublicKey] = replay.executor.clearing.validators.map(\.key)
    if key.members != members || key.threshold != Checker.Sizes(n: members.count).f + 1 {
      simulation.violate("SEAL-1: the sealing key belongs to the present members", who)
    }
  }

  // MARK: Waiting

  private func wait(_ block: ChainReplay.Block, _ who: Witness, _ simulation: Simulation) {
    guard var lock else { return }
    simulation.note(.waitingBlock)
    if block.result.outcomes.contains(where: { $0.status == .executed }) || !Self.trades(in: block.result).isEmpty
      || replay.executor.clearing.timestamp != lock.close.time
    {
      simulation.violate("SEAL-8: a waiting block executes nothing", who)
    }
    let isLeaderByzantine: Bool = simulation.machines(of: block.leader).contains { !simulation.hosts[$0].isHonest }
    if isLeaderByzantine, block.transactions.contains(where: { informed[$0.hash] != nil }) {
      simulation.note(.leaderInsertedAfterReading)
    }
    for (hash, lane, bytes) in block.transactions {
      lock.heldBytes[lane, default: 0] += bytes
      // An honest lane has to stay below the limit, so all that it orders is owed an outcome.
      let isExcess: Bool =
        lock.heldBytes[lane, default: 0] > Self.heldBytesMax
        && simulation.machines(of: lane).contains { !simulation.hosts[$0].isHonest }
      if !isExcess { lock.held.append(hash) }
      simulation.note(isExcess ? .heldShareExceeded : .transactionHeld)
    }
    if block.header.timestamp - lock.close.time >= Self.patience { lock.lateLeaders.insert(block.leader) }
    self.lock = lock
  }

  // MARK: Opening and abandoning

  private func end(_ lock: Lock, in block: ChainReplay.Block, _ who: Witness, _ simulation: Simulation) {
    let keys: CommitteeKeySchedule = replay.executor.system.sealingKeys
    let hasOtherMembers: Bool = lock.key?.members != replay.executor.clearing.validators.map(\.key)
    if hasOtherMembers { simulation.note(.handOverWhileLocked) }
    if !hasOtherMembers, let key = keys.active, key.publicKey != lock.close.key {
      simulation.note(.keyRenewedWhileLocked)
    }
    if block.result.outcomes.contains(where: { $0.sealed?.state == .abandoned }) {
      judgeAbandonment(of: lock, in: block, isExcused: hasOtherMembers, who, simulation)
    } else {
      compare(lock, with: block, who, simulation)
    }
    let settled: Set<Digest> = Set(block.result.outcomes.map(\.hash))
    for hash in lock.held where !settled.contains(hash) && replay.executor.clearing.queuedEnvelope(hash) == nil {
      return simulation.violate("SEAL-9: no held transaction is lost", "\(who): \(hash)")
    }
  }

  private func compare(_ lock: Lock, with block: ChainReplay.Block, _ who: Witness, _ simulation: Simulation) {
    let expected: [TransactionOutcome] = lock.outcomes.map { predicted in
      var outcome: TransactionOutcome = predicted
      outcome.sealed?.openedHeight = block.header.height
      return outcome
    }
    guard block.result.outcomes.starts(with: expected), Self.trades(in: block.result).starts(with: lock.trades) else {
      return simulation.violate(
        "SEAL-9: a batch does what it would have done at its close", "\(who), closed at \(lock.close.height)")
    }
    if !lock.trades.isEmpty { simulation.note(.sealedOrderFilled) }
  }

  private func judgeAbandonment(
    of lock: Lock, in block: ChainReplay.Block, isExcused: Bool, _ who: Witness, _ simulation: Simulation
  ) {
    let members: [PublicKey] = replay.executor.clearing.validators.map(\.key)
    let faults: Int = min(Checker.Sizes(n: members.count).f, (lock.key?.threshold ?? 1) - 1)
    let isLost: Bool = replay.executor.system.sealingKeys.key(lock.close.key)?.isLost == true
    guard lock.lateLeaders.count > faults, isLost || isExcused else {
      return simulation.violate(
        "SEAL-10: only a batch whose shares are lost is abandoned", "\(who), \(lock.lateLeaders.count) late leaders")
    }
  }

  // MARK: Readers

  /// Whoever has read an envelope gets nothing executed before it.
  private func requireNothingAhead(in block: ChainReplay.Block, _ who: Witness, _ simulation: Simulation) {
    for outcome in block.result.outcomes {
      if outcome.sealed != nil { answered.insert(outcome.hash) }
      if let envelope: Digest = informed[outcome.hash], !answered.contains(envelope) {
        simulation.violate("SEAL-8: nothing gets ahead of an envelope that was read", who)
      }
    }
  }
}
