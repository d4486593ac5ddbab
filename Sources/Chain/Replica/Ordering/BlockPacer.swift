// Decides when a block is due (the PACE rules of docs/spec/protocol/blocks.md), so that an idle network makes one block per round of prices.

import Clearing
import Gossip
import Primitives

struct BlockPacer: Sendable {
  /// What is waiting for a block.
  enum Work: Equatable, Sendable {
    case none
    /// Price observations only. `isComplete`: this node leads and has every validator's. A voter cannot know that.
    case prices(isComplete: Bool)
    /// PACE-5: share bundles only. `isComplete`: this node leads and has enough to open the batch.
    case bundles(isComplete: Bool)
    /// Nothing new, but the parent holds transactions and is not final. It needs a child if that has not changed by `dueAt`.
    case unfinalParent(dueAt: Instant)
    /// Nothing, but this node leads and a procedure that counts blocks is under way (PACE-3).
    case progress
    /// PACE-7: transactions at a leader that lets more of them gather until `pauseEnd`, as far as the voters' timers allow.
    case transactions(pauseEnd: Instant)
    /// Work that is not due before `dueAt`: queued envelopes (PACE-4) or a signature (PACE-9).
    case paused(dueAt: Instant)
    /// A transaction of a client, a key generation message, a read or a hand-over.
    case urgent

    /// Nil unless the work is gathered for a while.
    fileprivate var isComplete: Bool? {
      switch self {
      case .prices(let isComplete), .bundles(let isComplete): isComplete
      case .none, .unfinalParent, .progress, .transactions, .paused, .urgent: nil
      }
    }
  }

  /// PACE-1: how long observations wait for the rest of their round. Below the time after which a lane asks for acks (D3).
  static let gatherTime: Instant = 30 * Duration64.millisecond
  /// PACE-3: the time between blocks while a procedure counts them.
  static let progressInterval: Instant = 100 * Duration64.millisecond

  /// When the work that is waiting becomes due; nil if there is none or it was due at once.
  private(set) var dueAt: Instant?
  /// When the observations that are waiting become due.
  private var gatherEnd: Instant?
  /// PACE-7: when this leader has kept sealed transactions waiting for as long as it may.
  private var leaderWaitEnd: Instant?
  /// Gathering begins anew in each view, so that no voter's wait ends long before its leader's.
  private var gatherView: View = 0
  /// PACE-2: a request for a proposal is waiting for work or the heartbeat.
  private(set) var isHoldingProposal: Bool = false

  /// Whether `work` calls for a block now. `earliest` is the end of a wait for bundles, beside which the others run (PACE-11).
  mutating func isDue(
    _ work: Work, notBefore earliest: Instant?, in view: View, under rules: ProtocolRules, at now: Instant
  ) -> Bool {
    if view != gatherView { (gatherView, gatherEnd, leaderWaitEnd) = (view, nil, nil) }
    var isDue: Bool = work != .none
    if let isComplete = work.isComplete, rules.gathersObservations {
      let end: Instant = gatherEnd ?? now.saturatingAdding(Self.gatherTime)
      gatherEnd = end
      isDue = isComplete || (now >= end && !Mutant.has(.pricesAwaitEveryValidator))
    } else {
      gatherEnd = nil
    }
    dueAt = gatherEnd
    if case .unfinalParent(let end) = work {
      dueAt = end
      isDue = now >= end && !Mutant.has(.unfinalBlockAwaitsHeartbeat)
    }
    if case .paused(let end) = work { (dueAt, isDue) = (end, now >= end) }
    if case .transactions(let pauseEnd) = work {
      let limit = leaderWaitEnd ?? now.saturatingAdding(BlockInterval.leaderWaitMax)
      leaderWaitEnd = limit
      let end = Mutant.has(.leaderWaitsOutInterval) ? pauseEnd : min(pauseEnd, limit)
      (dueAt, isDue) = (end, now >= end)
    }
    if let earliest, now < earliest { (dueAt, isDue) = (earliest, false) }
    return isDue
  }

  /// PACE-2: consensus asks the next leader for a proposal before it learns that the last block took all the work.
  mutating func proposalRequested() { isHoldingProposal = true }

  /// Whether a held proposal is to be made now.
  mutating func releasesProposal(isDue: Bool) -> Bool {
    guard isHoldingProposal, isDue else { return false }
    isHoldingProposal = false
    return true
  }

  /// Whether a batch holds nothing but price observations.
  static func holdsOnlyPrices(_ batch: LaneBatch) -> Bool {
    batch.transactions.count <= 4 && batch.transactions.allSatisfy { Transaction.soleActionTag(of: $0) == .observe }
  }
}
