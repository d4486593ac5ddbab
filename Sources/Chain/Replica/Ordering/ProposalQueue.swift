// What consensus has asked the replica about proposals, and is still waiting for.

import Primitives

/// Holds the request for this node's own proposal (CONS-2) and the proposals of others that await a verdict (CONS-3).
struct ProposalQueue {
  /// Most verdicts that may wait for data, apart from `candidates`: one per open view is the honest need.
  private static let verdictsWaitingMax: Int = 64

  /// The proposal that agreement asked for and execution is not far enough to give (CONS-15).
  private(set) var wanted: (view: View, parent: Digest)?
  private var verdictsWaiting: [Digest] = []
  var candidates: CandidateQueue = CandidateQueue()
  private var pacer: BlockPacer = BlockPacer()
  /// Whether consensus was last told that a block is due.
  private var workTold: Bool = false

  // MARK: The own proposal

  /// The open request, unless the pacer is holding it back (PACE-2).
  var answerable: (view: View, parent: Digest)? { pacer.isHoldingProposal ? nil : wanted }

  /// When the work that is waiting becomes due.
  var dueAt: Instant? { pacer.dueAt }

  mutating func request(in view: View, over parent: Digest) {
    wanted = (view, parent)
    pacer.proposalRequested()
  }

  /// The request was answered, or its view is over.
  mutating func closeRequest() {
    invariant(wanted != nil, "only an open request can be closed")
    wanted = nil
  }

  /// Whether `work` calls for a block now, and whether that differs from the last answer.
  mutating func pace(
    _ work: BlockPacer.Work, notBefore earliest: Instant?, in view: View, under rules: ProtocolRules, at now: Instant
  ) -> (isDue: Bool, hasChanged: Bool) {
    let isDue: Bool = pacer.isDue(work, notBefore: earliest, in: view, under: rules, at: now)
    defer { workTold = isDue }
    return (isDue, isDue != workTold)
  }

  /// Whether a request that was held back is to be answered now.
  mutating func releasesRequest(isDue: Bool) -> Bool { pacer.releasesProposal(isDue: isDue) }

  // MARK: Verdicts

  var hasVerdictsWaiting: Bool { !verdictsWaiting.isEmpty }

  /// Queues a block for a verdict; false if it is queued already. `leader` gives the proposer of a block.
  mutating func awaitVerdict(on block: Digest, leader: (Digest) -> ValidatorIndex?) -> Bool {
    guard !verdictsWaiting.contains(block) else { return false }
    if verdictsWaiting.count >= Self.verdictsWaitingMax { forgetVerdict(leader: leader) }
    keepWaiting(block)
    return true
  }

  /// Empties the queue. Blocks that still cannot be judged come back through `keepWaiting`.
  mutating func takeVerdictsWaiting() -> [Digest] {
    defer { verdictsWaiting = [] }
    return verdictsWaiting
  }

  mutating func keepWaiting(_ block: Digest) {
    invariant(!verdictsWaiting.contains(block), "a block waits for one verdict")
    invariant(verdictsWaiting.count < Self.verdictsWaitingMax, "the verdict queue is bounded")
    verdictsWaiting.append(block)
  }

  /// Agreement does not ask again, so what goes is of the leader with the most proposals: whoever makes many that name no
  /// data loses his own.
  private mutating func forgetVerdict(leader: (Digest) -> ValidatorIndex?) {
    let leaders = verdictsWaiting.map(leader)
    let shares = leaders.map { leader in leaders.count { $0 == leader } }
    if let most = shares.max(), let place = shares.firstIndex(of: most) { verdictsWaiting.remove(at: place) }
  }
}
