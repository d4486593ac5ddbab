// What the parts know about the open block. None of it is stored, and no block depends on what an earlier one left here.

public import Primitives

public struct BlockContext: Sendable {
  public private(set) var isOpen: Bool = false
  /// The block's own height and time. While a sealed batch executes, the engine's are those of the closing block.
  public private(set) var height: Height = 0
  public private(set) var time: Timestamp = 0
  /// The height of the previous block. The audits read it after the block has closed.
  public var parent: Height = 0
  /// The engine's time and its count of rounds before this block.
  public private(set) var timeBefore: Timestamp = 0
  public private(set) var roundsBefore: UInt64 = 0
  /// The key that orders are sealed to, if there is one (SEAL-5).
  public private(set) var sealingKey: PublicKey?
  /// How much of the time since `timeBefore` was an outage, in which nobody could act (PERIOD-2).
  public var outage: Timestamp = 0
  /// Whether the block began while a resumed chain was waiting for the custodian's reconciliation (RESUME-6).
  public var isHeld: Bool = false
  /// Whether new terms have changed the margins, so that every account has to be checked (GOV-3).
  public var hasNewMargins: Bool = false

  // These are budgets. A savepoint does not restore them, because the work was done.
  private var rolledBackWork: [AccountIndex: Int] = [:]
  private(set) var workBesideEvents: Int = 0

  /// Resets every field. `totals` are those that the previous block left.
  mutating func open(height: Height, time: Timestamp, after totals: TotalsRecord, sealingKey: PublicKey?) {
    invariant(!isOpen, "a block is already open")
    isOpen = true
    self.height = height
    self.time = time
    self.sealingKey = sealingKey
    parent = totals.height
    timeBefore = totals.timestamp
    roundsBefore = totals.rounds
    outage = 0
    isHeld = false
    hasNewMargins = false
    rolledBackWork.removeAll(keepingCapacity: true)
    workBesideEvents = 0
  }

  public mutating func close() {
    invariant(isOpen, "no block is open")
    isOpen = false
  }

  // MARK: Work

  /// Counts work that no event shows.
  public mutating func charge(work: Int) { workBesideEvents += work }

  /// Work that is rolled back pays no fee, so each owner may cause only so much of it in a block (rule 5).
  func mayRollBack(owner: AccountIndex) -> Bool { rolledBackWork[owner, default: 0] < Limits.maxTakenBack }

  public mutating func chargeRollback(_ work: Int, to owner: AccountIndex) {
    invariant(isOpen && work >= 0, "rolled-back work is negative or outside a block")
    rolledBackWork[owner, default: 0] += work
    workBesideEvents += work
  }

  /// Gives every owner its whole budget again.
  public mutating func forgiveRollbacks() { rolledBackWork.removeAll(keepingCapacity: true) }
}
