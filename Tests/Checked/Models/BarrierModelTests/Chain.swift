// The replicated state of the model and the rule that applies a block to it. Whether a block waits, opens, abandons or
// may close is decided by the product's `BarrierRule`.

import Threshold

/// A set of validators, one bit each. 0 to 2 are honest and 3 is faulty. 4 joins at the hand-over, and is faulty if it
/// replaces 3.
typealias Validators = UInt8
/// A set of things that execute, one bit each: two envelopes, `plain` and `dueStep`.
typealias Items = UInt8

let founders: Validators = 0b01111
let newcomer: Validators = 0b10000
let plain: Items = 0b0100
/// Anything driven by time or height that a batch could observe: a price, an expiry, a liquidation.
let dueStep: Items = 0b1000
let faults = 1

extension UInt8 {
  var count: Int { nonzeroBitCount }
  var elements: [UInt8] { (0..<8).map { 1 << $0 }.filter(has) }
  func has(_ other: UInt8) -> Bool { self & other == other }
}

/// A set of validators for each of the two keys under which envelopes are sealed. A third key has no envelopes.
struct PerKey: Equatable {
  var first: Validators = 0
  var second: Validators = 0

  subscript(key: UInt8) -> Validators {
    get { key == 0 ? first : key == 1 ? second : 0 }
    set { if key == 0 { first = newValue } else if key == 1 { second = newValue } }
  }
}

/// Everything that a leader, the lanes and the clock contribute to a block.
struct Block {
  var leader: Validators = 0
  var isLate = false
  var bundles: Validators = 0
  var denials = PerKey()
  var items: Items = 0
  var refuses: Items = 0
  var expires: Items = 0
  var closes = false
  var renewsKey = false
  var leaver: Validators = 0
}

struct Chain: Equatable {
  var members = founders
  var activeKey: UInt8 = 0
  var keyMembers = PerKey(first: founders)
  var denials = PerKey()
  /// The key under which the second envelope is sealed. The first is sealed under key 0.
  var secondEnvelopeKey: UInt8 = 0

  var usedNonces: Items = 0
  var queue: Items = 0
  var held: Items = 0
  var resolved: Items = 0
  var executed: Items = 0

  /// Empty unless the state is locked.
  var batch: Items = 0
  var lockedKey: UInt8 = 0
  var bundles: Validators = 0
  var isLate = false
  var lateLeaders: Validators = 0

  var isLocked: Bool { batch != 0 }
  var faulty: Validators { members.has(0b1000) ? 0b01000 : 0b11000 }
  var membersChanged: Bool { members != keyMembers[lockedKey] }

  func needs(key: UInt8) -> Bool { key == activeKey || (isLocked && key == lockedKey) }

  func envelopes(under key: UInt8) -> Items { (key == 0 ? 1 : 0) | (key == secondEnvelopeKey ? 2 : 0) }

  /// What a block did with the batch, for the properties to judge.
  enum Step {
    case none
    case opened(after: Items)
    case abandoned(lock: Chain)
  }

  mutating func apply(_ block: Block, flaw: Flaw?) throws(Finding) -> Step {
    denials.first |= block.denials.first
    denials.second |= block.denials.second
    let decision = isLocked ? decide(block, flaw: flaw) : nil
    let lock = self
    advanceKeys(block, flaw: flaw)
    var step = Step.none
    switch decision {
    case .wait:
      try wait(block, flaw: flaw)
    case .open:
      if flaw == .heldRunBeforeBatch { try execute(held & plain, of: block, flaw: flaw) }
      step = .opened(after: executed)
      executed |= batch
      try unlock()
    case .abandon:
      step = .abandoned(lock: lock)
      if flaw == .abandonmentDropsHeld { held = 0 }
      try unlock()
    case nil:
      break
    }
    if decision != .wait {
      try execute(held | block.items, of: block, flaw: flaw)
      held = 0
      try close(block)
    }
    for key: UInt8 in 0...1 where !needs(key: key) { (denials[key], keyMembers[key]) = (0, 0) }
    guard (held | queue | batch | resolved | executed).has(lock.held) else { throw .heldWithoutOutcome }
    return step
  }

  /// SEAL-8, SEAL-10
  private mutating func decide(_ block: Block, flaw: Flaw?) -> BarrierRule.Decision {
    bundles |= block.bundles
    isLate = isLate || block.isLate
    let elapsed = BarrierRule.patience - (isLate || flaw == .abandonsWithoutDeadline ? 0 : 1)
    let threshold = flaw == .thresholdIsQuorum ? 2 * faults + 1 : faults + 1
    let decision = BarrierRule.decide(
      BarrierRule.Tally(
        threshold: threshold, bundles: bundles.count,
        denials: flaw == .abandonsWithoutDenials ? threshold : denials[lockedKey].count, elapsed: elapsed,
        lateLeaders: lateLeaders.count, faults: flaw == .oneLateLeaderSuffices ? 0 : faults,
        membersChanged: membersChanged && flaw != .ignoresChangeOfMembers))
    if decision == .wait, BarrierRule.isLate(elapsed: elapsed) { lateLeaders |= block.leader }
    return decision
  }

  /// SEAL-1, SEAL-11
  private mutating func advanceKeys(_ block: Block, flaw: Flaw?) {
    if block.leaver != 0 {
      members = members & ~block.leaver | newcomer
      if flaw != .departedLeadersCount { lateLeaders &= members }
    }
    guard block.renewsKey || block.leaver != 0 else { return }
    activeKey += 1
    keyMembers[activeKey] = members
  }

  private mutating func wait(_ block: Block, flaw: Flaw?) throws(Finding) {
    held |= block.items
    if flaw == .waitingBlocksExecute { try execute(held & plain, of: block, flaw: flaw) }
    if flaw == .waitingBlocksApplyDueSteps { executed |= held & dueStep }
  }

  private mutating func unlock() throws(Finding) {
    try resolve(batch)
    (batch, lockedKey, bundles, isLate, lateLeaders) = (0, 0, 0, false, 0)
  }

  /// The envelopes whose key is the active one, unless f+1 denials have retired it.
  private var admissible: Items { denials[activeKey].count > faults ? 0 : envelopes(under: activeKey) }

  /// SEAL-5. A copy of something that has its outcome is a replay, which the nonce stops.
  private mutating func execute(_ items: Items, of block: Block, flaw: Flaw?) throws(Finding) {
    if flaw == .queuedCopyIsAnswered { try resolve(items & queue) }
    let fresh = items & ~usedNonces
    let envelopes = fresh & ~(plain | dueStep)
    let admitted = envelopes & admissible & ~block.refuses
    let refused = envelopes & ~admitted
    usedNonces |= flaw == .refusalKeepsNonce ? fresh & ~refused : fresh
    executed |= fresh & ~envelopes
    queue |= admitted
    try resolve(fresh & ~admitted)
  }

  /// SEAL-6
  private mutating func close(_ block: Block) throws(Finding) {
    try resolve(queue & ~admissible)
    queue &= admissible
    guard block.closes, BarrierRule.mayClose(blocksToHandOver: block.leaver == 0 ? nil : 0, faults: faults) else {
      return
    }
    try resolve(queue & block.expires)
    (batch, queue) = (queue & ~block.expires, 0)
    if isLocked { lockedKey = activeKey }
  }

  private mutating func resolve(_ items: Items) throws(Finding) {
    guard resolved & items == 0 else { throw .resolvedTwice }
    resolved |= items
  }
}
