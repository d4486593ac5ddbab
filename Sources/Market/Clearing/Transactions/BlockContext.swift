// State that lasts for one block. None of it is stored, and no block depends on what an earlier one left here.

import Primitives

struct BlockContext: Sendable {
  /// An expiry can have far more events than other blocks, so its buffer is handed over instead of copied and kept.
  private static let keptEventsMax: Int = 1 << 15

  private(set) var isOpen: Bool = false
  /// The height of the previous block. The audits read it after the block has closed.
  var parent: Height = 0
  /// The engine's time and its count of rounds before this block.
  var timeBefore: Timestamp = 0
  var roundsBefore: UInt64 = 0
  /// PERIOD-2: how much of the time since `timeBefore` is not running time.
  var outage: Timestamp = 0
  /// PERIOD-4: in all that time positions were open, and nobody could close one.
  var wasMarketStopped: Bool = false
  /// RESUME-6: the block began during the hold.
  var isHeld: Bool = false
  /// RESUME-7: that, or the hold goes on for a debtor.
  var holdsAnyAccount: Bool = false
  /// The block's own height and time. While a sealed batch executes, the engine's are those of the closing block.
  private(set) var height: Height = 0
  private(set) var time: Timestamp = 0
  /// SEAL-5: the active sealing key, if any.
  private(set) var sealingKey: PublicKey?
  /// The sequence number of the first event that follows time-driven work and liquidation. The audits read this too.
  var firstOfCommands: UInt64 = 0
  /// For the audits: the events of the house's turns in liquidation.
  var forcedEvents: [Range<UInt64>] = []
  var events: [Event] = []
  /// Feeds with observations whose rounds have not yet been examined.
  var touchedFeeds: [FeedKey] = []
  /// SHARD-2: delivered, and not yet applied.
  var anchorNews: [AnchorNews] = []
  /// HALT-9: instruments whose state the listing authority has set, even if that was rolled back.
  var restated: Set<InstrumentID> = []
  /// Set by `HousePort.refuse`, and cleared before each request.
  var refusal: RejectionCode?
  /// Delegations as of the start of the block, for accounts that have changed them since.
  var earlierDelegations: [AccountID: [Delegation]] = [:]
  var defaults: DefaultBudget = DefaultBudget()
  var findings: PriceFindings = PriceFindings()
  /// GOV-3: new terms have changed the margins, or what follows from them.
  var hasNewMargins: Bool = false

  // Budgets. A savepoint does not restore them, because the work was done.
  private var rolledBackWork: [AccountIndex: Int] = [:]
  private var workBesideEvents: Int = 0

  /// Resets every field. Buffers keep their capacity.
  mutating func open(height: Height, time: Timestamp, parent: Height, sealingKey: PublicKey?) {
    invariant(!isOpen, "a block is already open")
    isOpen = true
    self.height = height
    self.time = time
    self.parent = parent
    self.sealingKey = sealingKey
    firstOfCommands = 0
    (outage, wasMarketStopped) = (0, false)
    if !forcedEvents.isEmpty { forcedEvents = [] }
    events.removeAll(keepingCapacity: true)
    // `touchedFeeds` was drained by the previous block; `close` checks that.
    earlierDelegations.removeAll()
    restated.removeAll()
    (defaults, findings) = (DefaultBudget(), PriceFindings())
    hasNewMargins = false
    rolledBackWork.removeAll(keepingCapacity: true)
    workBesideEvents = 0
  }

  /// Copies the block's events into an empty buffer. Hosts keep the events of many blocks, so these get no spare capacity, and
  /// the next block writes into memory that needs no growing.
  mutating func close(copyingEventsTo buffer: inout [Event]) {
    invariant(isOpen, "no block is open")
    invariant(touchedFeeds.isEmpty && anchorNews.isEmpty, "observations arrived after the rounds were completed")
    isOpen = false
    guard events.count <= Self.keptEventsMax else { return swap(&events, &buffer) }
    buffer.append(contentsOf: events)
    events.removeAll(keepingCapacity: true)
  }

  func isForced(_ event: UInt64) -> Bool { forcedEvents.contains { $0.contains(event) } }

  // MARK: Rolled-back work

  func mayRollBack(owner: AccountIndex) -> Bool { rolledBackWork[owner, default: 0] < Limits.maxTakenBack }

  mutating func chargeRollback(_ work: Int, to owner: AccountIndex) {
    invariant(isOpen && work >= 0, "rolled-back work is negative or outside a block")
    rolledBackWork[owner, default: 0] += work
    workBesideEvents += work
  }

  /// SHARD-5: what the block has cost so far, in the units of rolled-back work.
  var work: Int { workBesideEvents + Limits.eventWork * events.count }

  mutating func charge(work: Int) { workBesideEvents += work }

  mutating func forgiveRollbacks() { rolledBackWork.removeAll(keepingCapacity: true) }
}
