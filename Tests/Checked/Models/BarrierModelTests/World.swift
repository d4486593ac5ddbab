// One state of the model: the final chain, a notarised branch above it, and what the validators hold and have sent.

import Threshold

enum Move {
  /// A block on the notarised branch. It may make that branch final.
  case extend(Block, isFinal: Bool)
  case finalize, undo
  case release(Validators)
  /// Loses the validator's bundle if it is not ordered yet.
  case crash(Validators)
  case lose(Validators, key: UInt8)
}

/// Every stored property is one byte or a struct of such, so the bytes of a value identify it.
struct World: Hashable {
  var final = Chain()
  /// The state after the notarised branch; equal to `final` if there is none.
  var tip = Chain()
  var lost = PerKey()
  /// One bit for each key whose shares the honest validators have wiped.
  var wiped: UInt8 = 0
  /// Honest validators whose lanes hold a bundle for the batch that `final` locks.
  var posted: Validators = 0
  /// Honest validators that will not send that bundle again.
  var silent: Validators = 0
  /// Whether the adversary can read that batch, and what was final and executed when it first could.
  var isRead = false
  var promised: Items = 0

  func hash(into hasher: inout Hasher) { withUnsafeBytes(of: self) { hasher.combine(bytes: $0) } }

  /// The honest validators that hold a share of `key` and have a lane.
  func holders(of key: UInt8, in chain: Chain) -> Validators {
    wiped.has(1 << key) ? 0 : chain.keyMembers[key] & chain.members & ~chain.faulty & ~lost[key]
  }

  /// The honest validators that report a missing share of `key`.
  func deniers(of key: UInt8, flaw: Flaw?) -> Validators {
    if flaw == .deniesOnlyActiveKey, key != final.activeKey { return 0 }
    return final.keyMembers[key] & final.members & ~final.faulty & ~holders(of: key, in: final)
  }

  /// Makes the move and checks properties 1 to 3. `sought` is an admitted abandonment to report as well.
  mutating func make(_ move: Move, in scenario: Scenario, sought: Finding? = nil) throws(Finding) {
    switch move {
    case .extend(let block, let isFinal):
      switch try tip.apply(block, flaw: scenario.flaw) {
      case .none: break
      case .opened(let ahead): guard isRead, ahead == promised else { throw .executedAhead }
      case .abandoned(let lock): try judgeAbandonment(of: lock, in: scenario, sought: sought)
      }
      if scenario.flaw == .wipesBeforeFinality { wipe(by: tip, flaw: nil) }
      if isFinal { finalize(flaw: scenario.flaw) }
    case .finalize: finalize(flaw: scenario.flaw)
    case .undo: tip = final
    case .release(let validator): try release(by: validator, in: scenario)
    case .crash(let validator): posted &= ~validator
    case .lose(let validator, let key): lost[key] |= validator
    }
  }

  private mutating func finalize(flaw: Flaw?) {
    if tip.batch != final.batch { (posted, silent, isRead, promised) = (0, 0, false, 0) }
    // RECONF-2: a new committee starts with empty lanes.
    if tip.members != final.members { posted = 0 }
    final = tip
    posted &= ~final.bundles
    wipe(by: final, flaw: flaw)
    for key: UInt8 in 0...1 where !final.needs(key: key) { lost[key] = 0 }
  }

  private mutating func wipe(by chain: Chain, flaw: Flaw?) {
    for key in 0..<min(chain.activeKey, 2) where !chain.needs(key: key) || flaw == .wipesLockedKey { wiped |= 1 << key }
  }

  /// SEAL-7. A validator sees a closing block that can still be undone either as notarised, or as final on the strength
  /// of a vote of its own that a crash would lose.
  private mutating func release(by validator: Validators, in scenario: Scenario) throws(Finding) {
    let flaw = scenario.flaw
    let isEarly =
      BarrierRule.mayRelease(isFinal: flaw == .releasesOnNotarization, ownVotesAreDurable: true)
      || BarrierRule.mayRelease(isFinal: true, ownVotesAreDurable: flaw == .releasesBeforeVotesAreDurable)
    let seen = isEarly ? tip : final
    guard seen.isLocked, holders(of: seen.lockedKey, in: seen).has(validator),
      !(silent | final.bundles).has(validator), BarrierRule.mayRelease(isFinal: true, ownVotesAreDurable: true)
    else { return }
    posted |= validator
    if flaw == .sendsBundleOnce { silent |= validator }
    // The adversary sees all traffic and adds its own f shares.
    guard posted.count + faults >= faults + 1 else { return }
    let all = Items(1 << scenario.envelopes - 1)
    let readable = flaw == .sharesOpenEverythingUnderTheKey ? all & seen.envelopes(under: seen.lockedKey) : seen.batch
    guard final.batch.has(readable) else { throw .readOutsideFinalBatch }
    if !isRead { (isRead, promised) = (true, final.executed) }
  }

  /// Property 3. These conditions are stated apart from `BarrierRule`, in terms of what really happened.
  private func judgeAbandonment(of lock: Chain, in scenario: Scenario, sought: Finding?) throws(Finding) {
    let losses = lost[lock.lockedKey].count
    let honestLeaderWaited = lock.isLate && lock.lateLeaders & ~lock.faulty != 0
    guard honestLeaderWaited, losses > 0 || lock.membersChanged else { throw .wronglyAbandoned }
    if scenario.isTimely, holders(of: lock.lockedKey, in: lock).count > faults { throw .wronglyAbandoned }
    guard let sought, isRead, lock.batch == final.batch else { return }
    switch (sought, losses, lock.membersChanged) {
    case (.readAndAbandonedAfterOneLoss, 1, false), (.readAndAbandonedAfterTwoLosses, 2, false),
      (.readAndAbandonedAfterHandOver, 0, true):
      throw sought
    default: break
    }
  }

  /// Property 4: the faulty validator falls silent, and the honest ones do what the rules tell them. With f+1 holders
  /// the next block opens the batch; otherwise f+1 late leaders and one more block end the lock.
  func checkRecovery(in scenario: Scenario) throws(Finding) {
    guard tip == final, final.isLocked else { return }
    var world = self
    let leaders = (final.members & ~final.faulty).elements
    let canOpen = (holders(of: final.lockedKey, in: final) | final.bundles).count > faults
    for leader in leaders.prefix(faults + 2) {
      for validator in leaders { try world.make(.release(validator), in: scenario) }
      var block = Block(leader: leader, isLate: !canOpen, bundles: world.posted)
      block.denials[final.lockedKey] = world.deniers(of: final.lockedKey, flaw: scenario.flaw)
      try world.make(.extend(block, isFinal: true), in: scenario)
      if canOpen, !world.final.executed.has(final.batch) { throw .deadlock }
      if !world.final.isLocked { return }
    }
    throw .deadlock
  }

  /// The same state with the three honest founders, who are interchangeable, in a fixed order.
  var canonical: World {
    var copy = self
    var (a, b, c): (UInt32, UInt32, UInt32) = (0, 0, 0)
    copy.mapValidators {
      (a, b, c) = (a << 1 | UInt32($0 & 1), b << 1 | UInt32($0 >> 1 & 1), c << 1 | UInt32($0 >> 2 & 1))
      return $0
    }
    if a >= b, b >= c { return self }
    let ranks: (UInt8, UInt8, UInt8) = (
      (b > a ? 1 : 0) + (c > a ? 1 : 0), (a >= b ? 1 : 0) + (c > b ? 1 : 0), (a >= c ? 1 : 0) + (b >= c ? 1 : 0)
    )
    copy.mapValidators { set in
      let first: UInt8 = (set & 1) << ranks.0
      let second: UInt8 = (set >> 1 & 1) << ranks.1
      let third: UInt8 = (set >> 2 & 1) << ranks.2
      return set & ~0b111 | first | second | third
    }
    return copy
  }

  private mutating func mapValidators(_ change: (Validators) -> Validators) {
    func map(_ sets: inout PerKey) { sets = PerKey(first: change(sets.first), second: change(sets.second)) }
    func map(_ chain: inout Chain) {
      (chain.members, chain.bundles) = (change(chain.members), change(chain.bundles))
      chain.lateLeaders = change(chain.lateLeaders)
      map(&chain.keyMembers)
      map(&chain.denials)
    }
    map(&final)
    map(&tip)
    map(&lost)
    (posted, silent) = (change(posted), change(silent))
  }
}
