// Commits to the ledger of a running node, and keeps it within its retention limits and its disk.

public import ClearingModel
import Execution
public import Ledger
import Platform
public import Primitives
public import Storage
import Synchronization
import Wire

/// `commit` is confined to the one thread on which commits run.
public final class LedgerWriter: @unchecked Sendable {
  /// What the checkpoints that this node serves, and its duties, mean for its history.
  public struct Holds: Sendable {
    /// Blocks below this are beyond `keep_blocks`.
    public var countEnd: Height?
    /// Pruning by age stops here, and pruning by size as long as the file has room to spare.
    public var leased: Height?

    public init(countEnd: Height? = nil, leased: Height? = nil) {
      self.countEnd = countEnd
      self.leased = leased
    }
  }

  /// A step removes twice what was added since the last one, so that a long history shrinks, and at least this much.
  private static let stepBytesMin: Int = 512 << 10
  /// Pruning by size removes at least this much, so that not every commit is followed by a second write.
  private static let sizeStepMin: Int = 128 << 10
  private static let stepBlocksMax: Height = 4096
  /// Each step is a durable write, so age is looked at once in this much block time unless there is a backlog.
  private static let agePause: Int64 = Duration64.second
  /// Blocks that one commit reads in search of gaps in time.
  private static let ageStepsMax: Int = 16
  /// Block time between two looks at the disk's free space.
  private static let surveyPause: Int64 = 10 * Duration64.second

  public let policy: RetentionPolicy
  private let store: LMDBStore
  private let market: MarketGenesis?
  private var recorder: CutOffRecorder?
  private var recorderDue: Timestamp = .min
  private var meter: GrowthMeter?
  private var surveyDue: Timestamp = .min
  private var addedSinceStep: Int = 0
  private var ages: BlockAges?
  private var ageDue: Timestamp = 0
  private let heldAgeStart: Atomic<Height> = Atomic(0)

  /// Where the history would begin by age if no checkpoint held it back; measured only while one does.
  var ageStart: Height { heldAgeStart.load(ordering: .relaxed) }

  /// With `market`, commits include the cut-off states that reports need.
  public init(store: LMDBStore, policy: RetentionPolicy, market: MarketGenesis? = nil) {
    self.market = market
    self.store = store
    self.policy = policy
    ages = policy.age.map(BlockAges.init)
  }

  /// Makes `commit` durable, then prunes one bounded step. Throws `full` at the limit of the map, and after a commit that
  /// grew the file into the disk's reserve.
  public func commit(_ commit: LedgerCommit, holds: Holds = Holds()) throws(StoreError) {
    let (before, used): (Int, Int) = (try store.footprint().live, try store.usage().used)
    var noted: LedgerCommit = commit
    noted.keepCertifiedState(of: store)
    noted.addHistoryMarks(following: store)
    if meter == nil { meter = try? GrowthMeter.read(from: store) }
    noted.meta[GrowthMeter.note] = meter?.wireBytes
    if let trend = survey(at: commit.blocks.last?.timestamp) { noted.meta[FreeSpaceTrend.note] = trend.wireBytes }
    let isPlain: Bool = try write(noted, holds)
    let added: Int = isPlain ? try store.footprint().live - before : 0
    if let time = commit.blocks.last?.timestamp ?? meter?.time {
      meter?.add(bytes: added, blocks: commit.blocks.count, through: time)
    }
    addedSinceStep += max(0, added)
    do throws(StoreError) {
      if !commit.blocks.isEmpty { try prune(holds, ageSteps: Self.ageStepsMax) }
    } catch {
      // SCRUB-1: the commit is durable, and the next one prunes again.
      guard error.isDamage else { throw error }
      if store.damage.sites.isEmpty { store.damage.note(error, at: .file) }
    }
    if try store.usage().used > used { try checkReserve() }
  }

  /// The stored trend with the present free space; nil unless a look is due.
  private func survey(at time: Timestamp?) -> FreeSpaceTrend? {
    guard let time, time >= surveyDue else { return nil }
    surveyDue = time.saturatingAdding(Self.surveyPause)
    guard let disk = DiskBudget(at: store.path) else { return nil }
    var trend = FreeSpaceTrend(in: store)
    trend.add(availableBytes: disk.free + FileAccess.size(of: store.path), at: time)
    return trend
  }

  /// A ledger that was full when retention was turned on has to be pruned first; then this returns false.
  private func write(_ commit: LedgerCommit, _ holds: Holds) throws(StoreError) -> Bool {
    let cutOffs = cutOffs(of: commit)
    var commit = commit
    var steps: Int = 0
    while true {
      do throws(StoreError) {
        try store.commit(commit, cutOffs: cutOffs)
        return steps == 0
      } catch {
        // PROOF-3: the note needs neighbouring free pages, and a node must not stop for its sake.
        if error.kind == .full, commit.forgoCertifiedState() { continue }
        ageDue = 0
        steps += 1
        guard error.kind == .full, steps <= 64, try prune(holds, ageSteps: .max) else { throw error }
      }
    }
  }

  /// The store reports damage that keeps the recorder from reading the state. It tries again once a minute.
  private func cutOffs(of commit: LedgerCommit) -> [StoredCutOff] {
    if recorder == nil, let market, let time = commit.blocks.last?.timestamp, time >= recorderDue {
      recorder = CutOffRecorder(following: store, market: market)
      recorderDue = time.saturatingAdding(Duration64.minute)
    }
    return recorder?.follow(commit) ?? []
  }

  /// Whether any block was removed.
  @discardableResult private func prune(_ holds: Holds, ageSteps: Int) throws(StoreError) -> Bool {
    guard policy != RetentionPolicy(), let head = try store.head(), let first = try store.firstHeight() else {
      return false
    }
    let ceiling: Height = min(RetentionPolicy.protectedHeight(head: head.height), first + Self.stepBlocksMax)
    guard first < ceiling else { return false }
    let budget: Int = max(Self.stepBytesMin, 2 * addedSinceStep)
    var wanted: Height = min(holds.countEnd ?? 0, ceiling)
    let footprint: LedgerFootprint = try store.footprint()
    let excess: Int = policy.excess(of: footprint)
    if excess > 0 {
      let bytes: Int = min(budget, max(excess, Self.sizeStepMin))
      let spared: Height = policy.mayDelayPruning(footprint) ? holds.leased ?? .max : .max
      wanted = max(wanted, try store.oldestBlocks(upTo: bytes, below: min(ceiling, spared)).end)
    }
    let isDue: Bool = head.timestamp >= ageDue
    if isDue, let since = try ages?.cutoff(in: store, steps: ageSteps) {
      if holds.leased != nil {
        heldAgeStart.store(try store.firstHeight(since: since, in: first..<head.height), ordering: .relaxed)
      }
      let held: Height = min(ceiling, holds.leased ?? .max, try store.latestCertificate()?.height ?? .max)
      let reach: Height = max(first, try store.oldestBlocks(upTo: budget, below: held).end)
      let end: Height = try store.firstHeight(since: since, in: first..<reach)
      if end < reach || end == first { ageDue = head.timestamp.saturatingAdding(Self.agePause) }
      wanted = max(wanted, end)
    }
    // Also with nothing to prune: such time must not add up to one long step.
    if isDue || wanted > first { addedSinceStep = 0 }
    guard wanted > first else { return false }
    return try remove(from: first, below: try store.oldestBlocks(upTo: budget, below: wanted).end)
  }

  /// Removing needs free pages too: in a map that is nearly full, fewer blocks are tried.
  private func remove(from first: Height, below end: Height) throws(StoreError) -> Bool {
    // A ledger without room for the note must still be pruned.
    try? CommitteeProofs(in: store).keep(below: end)
    var count: Int = Int(end.subtracting(first) ?? 0)
    while count > 0 {
      do throws(StoreError) {
        return try store.prune(below: end, limit: count) > 0
      } catch {
        guard error.kind == .full else { throw error }
        count /= 4
      }
    }
    return false
  }

  private func checkReserve() throws(StoreError) {
    guard let disk = DiskBudget(at: store.path) else { return }
    // The same rule as at the start, or the node would stop and start in turn.
    let needed: Int64 = disk.neededToStart(history: policy == RetentionPolicy() ? .full : .pruned)
    let reserve: Int64 = needed - DiskBudget.reserveMin
    guard disk.free < reserve else { return }
    throw StoreError(
      .full,
      "No space left on device for \(store.path): \(DiskSpace.text(disk.free)) are free, and "
        + "\(DiskSpace.text(reserve)) are reserved for the journal and logs.",
      advice: "Free space on that file system; the node starts again with \(DiskSpace.text(needed)) free.")
  }
}
