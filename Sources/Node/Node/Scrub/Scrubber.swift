// The thread that reads a running node's files slowly and repairs them, and what it has to tell the operator (SCRUB-1 to SCRUB-4
// of docs/spec/operations/storage.md).

import Dispatch
import Execution
import Ledger
public import Logging
import Platform
public import Primitives
public import ServiceKit
public import Storage
import Synchronization

public final class Scrubber: Sendable {
  /// How every warning about damage begins.
  public static let damagePrefix: String = "damage: "

  private struct State {
    /// Nil until the start.
    var restore: RestoreAdvice?
    var accounts: IndexFile?
    var lostBlocks: Set<Height> = []
    var passes: Int = 0
    var steps: Int = 0
    var repairs: Int = 0
  }

  /// When to look again at the pages of a file that could not be read.
  private struct RetrySchedule {
    private var backoff: Backoff = Backoff()
    private var due: Instant = 0

    mutating func isDue(hasDamage: Bool) -> Bool {
      if !hasDamage { self = RetrySchedule() }
      guard hasDamage, Clock.monotonic >= due else { return false }
      due = Clock.monotonic + backoff.next(in: Duration64.second...4 * Duration64.minute)
      return true
    }
  }

  /// The thread works this long at a time, which is little beside a block's finality.
  private static let slice: Instant = Duration64.millisecond / 4
  private static let pauseMax: Instant = 5 * Duration64.second
  /// Old receipts have no proofs until their history marks are there, so this work does not wait for `ledger.scrub_percent`.
  private static let backfillPercent: Int64 = 25
  private static let secondsBetweenPasses: Int = 60
  /// Keeps an observer within what validators let it ask.
  private static let repairPause: Instant = 20 * Duration64.millisecond

  let fetcher: BlockFetcher = BlockFetcher()
  private let store: LMDBStore
  private let ledger: String
  private let state: Mutex<State> = Mutex(State())
  private let queue: DispatchQueue = DispatchQueue(label: "scrub")
  private let stopping: DispatchSemaphore = DispatchSemaphore(value: 0)

  init(store: LMDBStore, ledger: String) { (self.store, self.ledger) = (store, ledger) }

  public func start(on host: ReplicaHost, setup: NodeSetup, log: Logger) {
    state.withLock { $0.restore = RestoreAdvice(setup) }
    queue.async { [self] in
      var healer = LedgerHealer(host: host, genesis: setup.genesis, log: log)
      var accountRetries = RetrySchedule()
      var hasLoggedRemedy = false
      run(percent: setup.configuration.ledger.scrubPercent, base: setup.genesis.base, log: log) {
        surviving { try healer.heal { sleep(Self.repairPause) } }
        let lost = healer.lostBlocks
        state.withLock { $0.lostBlocks = lost }
        if healer.hasLastingDamage, !hasLoggedRemedy { for warning in warnings { log.error("\(warning)") } }
        hasLoggedRemedy = healer.hasLastingDamage
        let accounts = state.withLock { $0.accounts }
        if accountRetries.isDue(hasDamage: accounts?.damage.sites.isEmpty == false) { accounts?.clearReadableSites() }
      }
    }
  }

  /// Call it while the host's loop still runs.
  public func stop() async {
    stopping.signal()
    fetcher.stop()
    await withCheckedContinuation { caller in queue.async { caller.resume() } }
  }

  /// The account history's file while it is open. Its owner repairs it.
  public func watch(accounts file: IndexFile?) { state.withLock { $0.accounts = file } }

  public func noteRepair() { state.withLock { $0.repairs += 1 } }

  /// Whether the block is damaged, and not expected back soon.
  public func isLost(_ height: Height) -> Bool { state.withLock { $0.lostBlocks.contains(height) } }

  // MARK: Scrubbing

  private func run(percent: Int64, base: Height, log: Logger, heal: () -> Void) {
    deriveHistoryMarks(percent: Self.backfillPercent, base: base, log: log, heal)
    var secondsLeft = 0
    while sleep(Duration64.second) {
      heal()
      secondsLeft -= 1
      // Only a pass rebuilds an index.
      guard secondsLeft <= 0, percent > 0 || store.damage.sites.keys.contains(where: \.isIndex) else { continue }
      if let accounts = state.withLock({ $0.accounts }) {
        var key: [UInt8]? = []
        pace(percent, heal) {
          key = key.flatMap(accounts.scrub(from:))
          return counted(key != nil)
        }
      }
      surviving {
        var scrub = try LedgerScrub(store)
        try pace(percent, heal) { counted(try scrub.step()) }
      }
      heal()
      deriveHistoryMarks(percent: percent, base: base, log: log, heal)
      state.withLock { $0.passes += 1 }
      secondsLeft = Self.secondsBetweenPasses
    }
  }

  /// Passes on whether the scrub has made another step, and counts it.
  private func counted(_ hasStepped: Bool) -> Bool {
    if hasStepped { state.withLock { $0.steps += 1 } }
    return hasStepped
  }

  /// PROOF-6: supplies the marks that an earlier release did not write, or that damage has cost.
  private func deriveHistoryMarks(percent: Int64, base: Height, log: Logger, _ heal: () -> Void) {
    surviving {
      var backfill = try HistoryBackfill(store, base: base)
      try pace(percent, heal) {
        let before = backfill.derived
        let continues = try backfill.step()
        if before == 0, backfill.derived > 0 { log.notice("indexing old blocks for their proofs") }
        if !continues, before > 0 { log.notice("old blocks are indexed", metadata: ["marks": "\(before)"]) }
        return continues
      }
    }
  }

  /// Repeats `step` until it returns false. Waiting for the disk or a processor counts as work, so a busy machine is scrubbed
  /// more slowly.
  private func pace(_ percent: Int64, _ heal: () -> Void, step: () throws -> Bool) rethrows {
    var (began, healed) = (Clock.monotonic, Clock.monotonic)
    while try step() {
      let worked = Clock.monotonic - began
      guard worked >= Self.slice else { continue }
      guard sleep(min(Self.pauseMax, worked * (100 - percent) / max(1, percent))) else { return }
      if Clock.monotonic - healed >= Duration64.second {
        heal()
        healed = Clock.monotonic
      }
      began = Clock.monotonic
    }
  }

  /// Damage that ends `work` is beyond a single entry. Any other failure, such as a full disk, is met again by the next attempt.
  private func surviving(_ work: () throws -> Void) {
    do {
      try work()
    } catch {
      if let error = error as? StoreError, error.isDamage || error.isUnreadable || error.kind == .inputOutput {
        store.damage.note(error, at: .file)
      }
    }
  }

  /// False once the node is stopping.
  private func sleep(_ time: Instant) -> Bool {
    guard stopping.wait(timeout: .now() + .nanoseconds(Int(time))) == .success else { return true }
    stopping.signal()
    return false
  }

  // MARK: Reporting

  /// SCRUB-4: each names its file and the command that fixes it.
  public var warnings: [String] { findings.map { Self.damagePrefix + $0.text } }

  public func render(into text: inout PrometheusText) {
    let (passes, steps, repairs) = state.withLock { ($0.passes, $0.steps, $0.repairs) }
    text.add(
      .gauge("novation_damaged_items", "Damaged blocks, entries and files that are not repaired."),
      Double(findings.reduce(0) { $0 + $1.count }))
    text.add(
      .counter("novation_damage_repaired_total", "Damaged items that were repaired or pruned since start."),
      Double(repairs))
    text.add(.counter("novation_scrub_passes_total", "Passes of the scrub since start."), Double(passes))
    text.add(
      .counter("novation_scrub_entries_total", "Blocks and groups of entries scrubbed since start."), Double(steps))
  }

  private var findings: [(count: Int, text: String)] {
    let (state, sites) = (state.withLock { $0 }, store.damage.sites)
    let fromBackup = "stop the node and run " + (state.restore?.fromBackup ?? "`novation doctor`")
    let fix = state.restore?.fromPeers.map { "stop the node and run \($0)" } ?? fromBackup
    var found: [(count: Int, text: String)] = []
    func add(_ messages: some Collection<String>, _ advice: String) {
      if let first = messages.min() { found.append((messages.count, "\(first) \(advice)")) }
    }
    let heights = sites.keys.compactMap(\.height)
    if let low = heights.min(), let high = heights.max() {
      let blocks = low == high ? "block \(low)" : "\(heights.count) blocks from \(low) to \(high)"
      let advice = state.lostBlocks.isEmpty ? "asking the validators; if this lasts," : "too few peers have a copy;"
      found.append((heights.count, "\(blocks) in \(store.path) cannot be read: \(advice) \(fix)"))
    }
    add(sites.filter(\.key.isIndex).values, "The scrub is rebuilding it; if this lasts, \(fix)")
    add(sites.filter { $0.key.height == nil && !$0.key.isIndex }.values, "To replace the ledger, \(fix)")
    add(
      (state.accounts?.damage.sites ?? [:]).values,
      "Stop the node, and replace the file: `cp BACKUP/state/accounts.mdb \(AccountHistoryFile(ledger: ledger).path)`. "
        + "If this ledger lacks the blocks since that backup, see `novation doctor`")
    guard (try? store.firstHeight()) ?? 0 > 1 else { return found }
    add(
      AccountHistoryFile(ledger: ledger).damagedCopies,
      "is a damaged account history, whose older part this ledger cannot rebuild: to get it back, \(fromBackup); "
        + "then delete the file")
    return found
  }
}
