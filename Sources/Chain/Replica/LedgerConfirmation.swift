// Whether a node may take its ledger for the true chain (JOIN-2 to JOIN-4 of docs/spec/protocol/consensus.md).

public import Clearing
import Consensus
public import Execution
import Governance
public import Ledger
public import Primitives
public import Sodium

/// Judges the ledger when the node starts, and then each block that goes into it, until something trusted has vouched for it.
///
/// A node is confirmed or unconfirmed for the whole life of its replica. An unconfirmed one only fetches blocks and states. When its
/// ledger has been vouched for, it starts again, and only then takes its role, its journal and its key shares into use.
public struct LedgerConfirmation: Sendable {
  public enum Status: Hashable, Sendable {
    case confirmed
    /// The node fetches the chain until this point vouches for its ledger.
    case awaiting(TrustPoint)
    /// The node knows nothing recent, so it fetches nothing.
    case uninvited
    /// The ledger has another block or state than this point, so the node stops.
    case contradicted(TrustPoint)
  }

  /// What a host finds outside the ledger.
  public struct Sources: Sendable {
    /// That of the operator's invitation, even if it has expired.
    public var invitation: TrustPoint?
    /// The point that this node last saved for itself. It outlasts the loss of the ledger.
    public var remembered: TrustPoint?
    /// The block of the invitation that had confirmed the node when it saved that point, if there was one.
    public var rememberedOrigin: Digest?
    /// The operator has shown that a recent ledger or genesis is not enough, by naming a group key that it lacks, for example.
    public var doubtsLedger: Bool = false

    public init(invitation: TrustPoint? = nil) { self.invitation = invitation }

    /// Whether the invitation is one that the node has not met before. What it remembers may then be a false chain.
    public var hasNewInvitation: Bool { invitation.map { $0.block != rememberedOrigin } ?? false }
  }

  public private(set) var status: Status = .confirmed
  /// What each commit, and a ledger that is made of a fetched state, must record.
  public private(set) var note: TrustNote?
  /// RESUME-3: the ledger is empty, and its first state cannot be derived from the genesis. So no block can be executed.
  public private(set) var lacksState: Bool = false
  /// The last block of the commit that confirms the ledger, once that has begun.
  private var confirmedThrough: Height?
  /// The note that the awaited point will give. A remembered point speaks for the invitation that it goes back to.
  private var awaitedNote: TrustNote?

  /// For a host that trusts its ledger.
  public init() {}

  /// JOIN-2. `clearing` is the state of `store`, `recovery` what was read of it and the journal, and `key` the node's identity.
  public init(
    of store: any LedgerStore, clearing: ClearingHouse, recovery: Recovery, key: PublicKey, sources: Sources,
    now: Timestamp, scheme: SignatureScheme
  ) throws(StoreError) {
    note = try TrustNote(in: store)
    let head = try store.head()
    lacksState = head == nil
    let isOwn = note != .unconfirmed && !lacksState
    let isSeated = isOwn && Role.isSeatIntact(in: Committee(of: clearing), key: key, recovery: recovery)
    // A ledger with blocks of its own is newer than what the node remembers.
    let needsMemory = !isSeated && (!isOwn || recovery.head == nil)
    let memory = sources.remembered.flatMap { needsMemory && Self.isRecent($0.madeAt, at: now) ? $0 : nil }
    let invitation = sources.invitation.flatMap { Self.isRecent($0.madeAt, at: now) ? $0 : nil }
    guard let point = sources.hasNewInvitation ? invitation ?? memory : memory ?? invitation else {
      let isRecent = head.map { Self.isRecent($0.timestamp, at: now) } ?? false
      status = isSeated || (isOwn && isRecent && !sources.doubtsLedger) ? .confirmed : .uninvited
      return
    }
    awaitedNote = .confirmed(by: point == memory ? sources.rememberedOrigin ?? point.block : point.block)
    guard note != awaitedNote else { return }
    var verdict = TrustPoint.Verdict.earlier
    if let head {
      let votes = recovery.head?.stateCertificate
      let voters = clearing.committees.first { $0.number == votes?.epoch }?.record.keys ?? []
      verdict = point.verdict(
        height: head.height, block: head.hash, stateRoot: head.stateRoot, votes: votes, voters: voters, scheme: scheme)
    }
    // A damaged block is left to the scrub.
    if let held = try? store.block(at: point.height) {
      if held.hash != point.block || held.stateRoot != point.stateRoot {
        verdict = .conflicting
      } else if isOwn {
        // The node has executed every later block itself. In a restored ledger, anybody may have added them.
        verdict = .vouched
      }
    }
    switch verdict {
    case .vouched: note = awaitedNote
    case .conflicting: (status, note) = (.contradicted(point), .unconfirmed)
    case .earlier, .unvouched: (status, note) = (.awaiting(point), .unconfirmed)
    }
  }

  /// A clock that is far in the past must not make everything recent.
  private static func isRecent(_ time: Timestamp, at now: Timestamp) -> Bool {
    now <= time.saturatingAdding(TrustPoint.lifetime) && time <= now.saturatingAdding(TrustPoint.lifetime)
  }

  /// JOIN-3: writes the verdict of the start into the ledger. A false or a halted chain may never bring another commit.
  public func record(in store: any LedgerStore) throws(StoreError) {
    guard let note, !lacksState, note != (try TrustNote(in: store)), !Mutant.has(.unconfirmedLedgerUnmarked) else {
      return
    }
    try store.commit(note.commit)
  }

  public var isConfirmed: Bool { status == .confirmed }

  /// The point for which an unconfirmed node waits; nil if it has none.
  public var awaited: TrustPoint? { if case .awaiting(let point) = status { point } else { nil } }

  var takesBlocks: Bool { isConfirmed || (awaited != nil && !lacksState) }

  /// Why the node must stop, as a sentence; nil if it may go on.
  var conflict: String? {
    guard case .contradicted(let point) = status else { return nil }
    return """
      this node's ledger conflicts with its invitation, which has block \(point.block.hex) with the state root \
      \(point.stateRoot.hex) at height \(point.height). The ledger comes from a false chain or an edited backup: \
      put it aside with `novation restore --from-peers`, or restore another backup
      """
  }

  /// A node must not wait for longer than it may trust the point's committee.
  mutating func expire(at now: Timestamp) {
    if confirmedThrough == nil, awaited?.isExpired(at: now) == true { status = .uninvited }
  }

  /// JOIN-3: call it for each block of a commit, oldest first, and then write `note` with that commit.
  mutating func judge(_ block: Block, stateRoot: Digest, orderedBy committee: Committee, scheme: SignatureScheme) {
    guard let point = awaited, confirmedThrough == nil else { return }
    let height = block.header.height
    switch point.verdict(
      height: height, block: block.hash, stateRoot: stateRoot, votes: block.stateCertificate, voters: committee.keys,
      scheme: scheme)
    {
    case .earlier, .unvouched: break
    case .conflicting where !Mutant.has(.invitedBlockNotCompared): status = .contradicted(point)
    case .conflicting, .vouched: (confirmedThrough, note) = (height, awaitedNote)
    }
  }

  /// Whether the ledger, which now ends at `height`, has just been confirmed. It is true only once.
  mutating func isComplete(committed height: Height) -> Bool {
    guard let through = confirmedThrough, through <= height else { return false }
    confirmedThrough = .max
    return true
  }
}
