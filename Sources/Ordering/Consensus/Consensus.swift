// Agreement on the order of blocks and on the state after them: Simplex with an equivocation-aware two-delay path, as
// one validator's (or observer's) pure state machine.
//
// SPECIFICATION. n validators, at most f = floor((n-1)/3) Byzantine, partial synchrony. A view has one leader. Order is
// final after two message delays when n - p validators vote, after three otherwise. Rules CONS-1 to CONS-17 stand as
// numbers at their code; docs/spec/protocol/consensus.md has them in full, with liveness.
//   CONS-1 enter, timers: +Timers                  CONS-2, CONS-13 propose: +Propose
//   CONS-3, CONS-10 first vote, casting: +Vote     CONS-4 headers, evidence: +Messages
//   CONS-5 to CONS-8 certificates: +Certificates, +Finality
//   CONS-9 fallback: +Fallback, VoteRules          CONS-11 standstill: +Status
//   CONS-12 leaders: Committee                     CONS-14, CONS-15 validity: +Validity
//   amnesia, restart: +Recovery                    ASYNC-10 void blocks: +LastBlock
//   CONS-16 relay: CertificateRelay                CONS-17 state votes: StateVoteQueue
//   TUNE-5 D: DelayEstimate                        TIME-1 old timestamps: +Backdating
//   ASYNC-1 to ASYNC-8 elections: Elections/     CLOCK-1 clock jumps: ClockGuard
//
// SAFETY, per view. If h is fast-final, at most p honest and f Byzantine validators first-voted otherwise. Each fallback
// threshold of CONS-9 is one above what those can muster (f+p without known equivocation, f+p-1 non-leaders with it),
// so no honest validator whose first vote was h casts another vote; everybody else is f+p < Q. Hence neither a
// nullification nor another notarization exists in the view, and by CONS-2 every later block descends from h. If h is
// final by Q Finalize votes, Q-f honest validators cast nothing else and the remaining n-(Q-f) < Q. Nothing here
// depends on time.
//
// READINGS of the specification where it leaves a choice:
//  - A certificate that proves more serves as one that proves less: a fast final or final block is notarised.
//  - Notarizations and nullifications are passed on once by everybody who enters a view through them, not only by those
//    who complete them: a Byzantine validator cannot give one to a single node and leave the others behind.
//  - Consecutive non-final views (for D) leave out the view whose finality is still in flight.
//  - FROST shares are outside the signed bytes of a vote, because certificates are gathered without them.
//
// HOST'S DUTIES: see Input and Effect. Effects are ordered; `persist` is a barrier.

public import Primitives
public import Sodium

public struct Consensus: Sendable {
  let committee: Committee
  let index: ValidatorIndex?
  let signer: Signer
  let scheme: SignatureScheme
  let settings: ConsensusSettings
  let bootId: UInt64
  var rules: VoteRules { committee.rules }

  /// The view this node is in; 1 at genesis. Views are counted on from one committee to the next.
  public internal(set) var view: View = 1
  public internal(set) var statistics = Statistics()
  /// Highest certificate that a view was entered by.
  @Boxed var entry: Certificate?
  /// Highest proof of finality.
  @Boxed var highestFinal: Certificate?

  /// The last state-final block (or the ledger's head): everything below is the host's.
  var head: Anchor
  /// The last block that `.final` was emitted for.
  var lastFinal: Anchor
  /// Known to be final, but with blocks missing below it.
  @Boxed var finalTarget: Certificate?
  @Boxed var stateTarget: Certificate?
  /// Where the last walk down from `finalTarget` ended.
  var finalityGap: FinalityGap?
  /// Roots of final blocks by height, the last few (CONS-15).
  var finalRoots: [(height: Height, root: Digest)] = []
  /// Height of the ledger's head at the start: the states before it may be unknown for good, so they are not waited for.
  let rootsKnownFrom: Height
  /// ASYNC-10: executed blocks that end the committee, and when the own state votes for them are sent again.
  var lastBlocks: [LastBlock] = []
  var lastBlockResend: Resend = Resend()
  /// ASYNC-10: a notarised block that the host should execute, because a vote of the current view waits for a root on its branch.
  public internal(set) var branchAwaited: Digest?

  var views: ViewTable
  /// View of every block held: for lookups only.
  var viewOf: [Digest: View] = [:]
  /// Views to evaluate before the step ends.
  private var dirty: DirtyViews = DirtyViews()
  /// Those of them whose turn it is; kept for its memory.
  private var evaluating: [View] = []

  // CONS-1: timers of the current view.
  var enteredAt: Instant = 0
  var hasWork = false
  var workSince: Instant?
  var wantProposalSent: (view: View, parent: Digest)?
  var resend = Resend()
  /// Waiting for the clock to reach a header's timestamp (CONS-14), or for the end of a grace period (TIME-1).
  var clockWait: Instant?
  /// TIME-1: when CONS-9 first allowed a fallback to a late block of the current view.
  var graceSince: Instant?
  /// Last moment at which anything advanced (CONS-11).
  var progressAt: Instant = 0
  var standstillAt: Instant = 0
  var statusAt: Instant = 0
  var timerAt: Instant?
  var started = false

  var delay: DelayEstimate
  /// TUNE-11: the latest view whose leader the host does not wait for.
  var passedOverView: View?
  var peers: [PeerState]
  var fetches: [Fetch] = []
  var certificateGap: CertificateGap?
  var relay: CertificateRelay
  var stateVotes: StateVoteQueue = StateVoteQueue()
  var elections: ElectionTable

  // CONS-10 and amnesia.
  var floor: View = 0
  var amnesia: Amnesia = .none
  /// This node must not vote any more: its state or its finality contradicts the others'.
  var halted = false
  public internal(set) var highestVotedView: View = 0
  /// The same without votes to nullify, which make no block final.
  var highestBlockVoteView: View = 0

  /// A block that is settled.
  struct Anchor: Sendable {
    var hash: Digest
    @Indirect var header: Header
    @Boxed var proposal: Proposal?
    var root: Digest?
    /// The certificate that made it final, which may be a descendant's. Only kept for the last final block.
    @Boxed var finality: Certificate?

    var view: View { $header.value.view }
    var height: Height { $header.value.height }
    var epoch: Epoch { $header.value.epoch }
  }

  public init(
    committee: Committee, index: ValidatorIndex?, signer: Signer, scheme: SignatureScheme,
    settings: ConsensusSettings = ConsensusSettings(), recovered: Recovered, bootId: UInt64
  ) {
    precondition(index.map { Int($0) < committee.n } ?? true, "a validator's index is in its committee")
    self.committee = committee
    self.index = index
    self.signer = signer
    self.scheme = scheme
    self.settings = settings
    self.bootId = bootId
    let proposal =
      recovered.head.map { Self.provenProposal($0.proposal, committee, scheme) } ?? recovered.genesis
      ?? Proposal.genesis(chain: committee.chain)
    let hash = recovered.head == nil ? committee.chain : proposal.header.hash(chain: committee.chain)
    head = Anchor(hash: hash, header: proposal.header, proposal: proposal, root: recovered.genesisRoot)
    lastFinal = head
    finalRoots = [(proposal.header.height, recovered.genesisRoot)]
    rootsKnownFrom = proposal.header.height
    views = ViewTable(validators: committee.n)
    delay = DelayEstimate(settings: settings, rules: committee.rules, own: index)
    peers = [PeerState](repeating: PeerState(budget: settings.answerBytesPerSecond), count: committee.n)
    relay = CertificateRelay(validators: committee.n)
    elections = ElectionTable(rules: committee.rules)
    if let certificate = recovered.head?.certificate {
      entry = certificate
      highestFinal = certificate
      lastFinal.finality = certificate
      view = certificate.view + 1
    } else {
      view = head.view + 1
    }
    restore(recovered)
  }

  /// The one door.
  public mutating func step(_ input: Input, at now: Moment, into effects: inout [Effect]) {
    let (before, firstEffect) = (Assertions.areEnabled ? progress : nil, effects.count)
    defer { if let before { checkStep(from: before, effects[firstEffect...]) } }
    switch input {
    case .start: start(now, &effects)
    case .message(let peer, let message): receive(message, from: peer, now, &effects)
    case .connected(let peer): greet(peer, now, &effects)
    case .tick: break
    case .work(let work): setWork(work, now)
    case .passOver(let view): passedOverView = view
    case .coin(let coin): elections.use(committee.protocolRules.electsLeaders ? coin : nil)
    case .proposalContent(let view, let parent, let cut, let height, let root, let history, let plan):
      propose(
        view: view, parent: parent, cut: cut, executedHeight: height, executedRoot: root, historyRoot: history,
        frostPlan: plan, now, &effects)
    case .verdict(let block, let verdict): take(verdict, on: block)
    case .executed(let block, let root, let share): executed(block, root, share, &effects)
    case .lastBlock(let proposal, let root, let isFinal, let rules):
      noteLastBlock(proposal, root: root, isFinal: isFinal, rules: rules, now)
    case .finalRoot(let height, let root):
      note(root: root, at: height)
      markDirty(awaitingRootFrom: head.view)
    case .caughtUp(let proposal, let certificate): caughtUp(proposal, certificate, now, &effects)
    }
    guard started else { return }
    fireTimers(now, &effects)
    settle(now, &effects)
    schedule(now, &effects)
  }

  /// Applies the rules until nothing moves. Ends because every change adds a vote, a certificate or a final block, all
  /// of which are bounded.
  private mutating func settle(_ now: Moment, _ effects: inout [Effect]) {
    repeat {
      while !dirty.isEmpty {
        dirty.take(into: &evaluating)
        for place in evaluating.indices { evaluate(evaluating[place], now, &effects) }
        evaluating.removeAll(keepingCapacity: true)
      }
      advanceFinality(now, &effects)
      advanceElection(now, &effects)
      if let deadline = stateVoteDeadline, deadline <= now.monotonic {
        decideStateVotes(now, &effects)
        sendHeldAttests(&effects)
      }
    } while !dirty.isEmpty
    relayCertificates(now, &effects)
    proposeIfDue(now, &effects)
    fetchMissing(now, &effects)
  }

  /// What the rules say about one view.
  private mutating func evaluate(_ view: View, _ now: Moment, _ effects: inout [Effect]) {
    guard view > head.view, views.place(of: view) != nil else { return }
    if view == self.view { branchAwaited = nil }
    tellHost(of: view, &effects)
    measureDelay(in: view, now)
    formCertificates(in: view, now, &effects)
    guard view > head.view else { return }
    castFirst(in: view, now, &effects)
    castFallbacks(in: view, now, &effects)
    castState(in: view, now, &effects)
  }

  mutating func markDirty(_ view: View) { dirty.mark(view) }

  /// A change whose consequences reach later views.
  mutating func markDirty(from view: View) { dirty.mark(from: view, of: views) }

  /// A state root has become known. Besides the state vote of its own view, only ballots above the highest final view wait for one
  /// (CONS-15). So the views far below that are left out, of which a lagging validator holds thousands.
  mutating func markDirty(awaitingRootFrom view: View) {
    let recent: View = highestFinalView.subtracting(Self.viewsEvaluatedBelowFinal) ?? 0
    if view < recent { markDirty(view) }
    markDirty(from: max(view, recent))
  }

  private static let viewsEvaluatedBelowFinal: View = 128
}
