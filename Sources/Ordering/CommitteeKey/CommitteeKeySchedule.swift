// Which committee key of one purpose is in use, and when the next one is made (ASYNC-9 of docs/spec/cryptography/committee-keys.md). A pure
// function of the chain, without secrets.

public import Primitives
public import Sodium
public import Threshold
import Wire

/// What one block tells a schedule.
public struct CommitteeKeyBlock: Sendable {
  public var moment: ChainMoment
  /// Who should hold a key after this block. Nil while the purpose needs none.
  public var members: KeyMembers?
  /// Who is about to take over from `members`.
  public var successors: KeyMembers?
  /// A key that the state before this block still needs, whether or not it is active.
  public var lockedKey: PublicKey?
  /// Ceremony messages in chain order.
  public var messages: [LaneKeyMessage] = []
  /// Reports in chain order, each with the identity of its lane's owner.
  public var reports: [(sender: PublicKey, report: LostShareReport)] = []

  public init(moment: ChainMoment, members: KeyMembers?, successors: KeyMembers? = nil, lockedKey: PublicKey? = nil) {
    self.moment = moment
    self.members = members
    self.successors = successors
    self.lockedKey = lockedKey
  }
}

public struct CommitteeKeySchedule: Sendable {
  /// Failed attempts in a row, and when the next may start.
  struct Backoff: Hashable, Sendable {
    var failures: UInt8 = 0
    var retryAt: Timestamp = 0

    mutating func noteFailure(at time: Timestamp) {
      failures = failures.saturatingAdding(1)
      retryAt = time.saturatingAdding(KeyTiming.pause(failures: failures))
    }
  }

  /// Everything but the ceremony. It keeps its initial value until the purpose first needs a key.
  struct Record: Hashable, Sendable {
    var active: ThresholdKey?
    /// The successors' key.
    var upcoming: ThresholdKey?
    /// A key that is no longer active and that a lock names.
    var former: ThresholdKey?
    /// The numbers of ceremonies started and of keys activated.
    var ceremonies: UInt64 = 0
    var generations: UInt64 = 0
    /// Until then, fewer than f + 1 lost shares cause no renewal.
    var reportsWaitUntil: Timestamp = 0
    /// Keys that were lost soon after they were made, since the last one that served its time.
    var earlyLosses: UInt8 = 0
    /// Kept apart, so that absent successors never delay the members' key.
    var membersBackoff: Backoff = Backoff()
    var successorsBackoff: Backoff = Backoff()
  }

  public let purpose: KeyPurpose
  private let chain: Digest
  private let scheme: SignatureScheme
  private(set) var record: Record = Record()
  /// At most one runs at a time.
  public private(set) var ceremony: KeyCeremony?

  public init(purpose: KeyPurpose, chain: Digest, scheme: SignatureScheme) {
    self.purpose = purpose
    self.chain = chain
    self.scheme = scheme
  }

  // MARK: Queries

  /// The usable key. Nil while the purpose needs none, before the first is made, and between a retirement and the renewal.
  public var active: ThresholdKey? { record.active }

  /// The key that the successors have made for when they take office.
  public var upcoming: ThresholdKey? { record.upcoming }

  /// The active key, and the key that a lock names if that is another. Their members owe a share or a report.
  public var keysInUse: [ThresholdKey] { [record.active, record.former].compactMap { $0 } }

  /// How many keys have been active.
  public var generation: UInt64 { record.generations }

  /// The members' failed attempts since their last key.
  public var failuresInARow: Int { Int(record.membersBackoff.failures) }

  /// Whether a ceremony has ever started. Until then the state has no record of this purpose.
  public var hasStarted: Bool { record.ceremonies > 0 }

  /// Whether it holds no key and runs no ceremony.
  public var isIdle: Bool { ceremony == nil && record.active == nil && record.upcoming == nil && record.former == nil }

  /// The active key or the locked one, whichever is `publicKey`.
  public func key(_ publicKey: PublicKey) -> ThresholdKey? {
    if record.active?.publicKey == publicKey { return record.active }
    return record.former?.publicKey == publicKey ? record.former : nil
  }

  /// PACE-3: whether an idle network should make blocks for a ceremony that runs or is about to. `isNeeded` says whether the
  /// purpose needs a key.
  public func needsBlocks(isNeeded: Bool) -> Bool {
    if let ceremony { return ceremony.record.failures < KeyTiming.hurriedAttempts }
    return isNeeded && record.active == nil && record.membersBackoff.failures < KeyTiming.hurriedAttempts
  }

  /// Whether a node may wipe what it keeps from the ceremony with this number. A restarted node replays blocks, and so may
  /// hold secrets of ceremonies that its state has not reached. Those are not obsolete.
  func isObsolete(_ kind: CeremonySecrets.Kind, ofCeremony number: UInt64) -> Bool {
    guard number <= record.ceremonies, number != ceremony?.number else { return false }
    return kind == .seed || ![record.active, record.upcoming, record.former].contains { $0?.keys.epoch == number }
  }

  // MARK: Blocks

  public mutating func advance(_ block: CommitteeKeyBlock) {
    let successors: KeyMembers? = block.members == nil || block.successors == block.members ? nil : block.successors
    take(block.reports)
    follow(block.members, successors: successors, lockedKey: block.lockedKey)
    runCeremony(in: block)
    retireIfLost(at: block.moment.time, lockedKey: block.lockedKey)
    if record.former?.publicKey != block.lockedKey { record.former = nil }
    if let members = block.members { startIfDue(members, successors: successors, at: block.moment) }
  }

  /// Lets go of whatever belongs to neither the members nor their successors, and hands over to a key made in advance.
  private mutating func follow(_ members: KeyMembers?, successors: KeyMembers?, lockedKey: PublicKey?) {
    let isKept: Bool = members != nil && Mutant.has(.committeeKeyOutlivesMembers)
    if record.active?.members != members?.keys, !isKept { deactivate(keeping: lockedKey) }
    if let next = record.upcoming, next.members != successors?.keys {
      record.upcoming = nil
      if next.members == members?.keys, record.active == nil { activate(next) }
    }
    if let running = ceremony?.members, running != members, running != successors { ceremony = nil }
    if members == nil { record.membersBackoff = Backoff() }
    if successors == nil { record.successorsBackoff = Backoff() }
  }

  private mutating func retireIfLost(at time: Timestamp, lockedKey: PublicKey?) {
    guard record.active?.isLost == true, let createdAt = record.active?.createdAt else { return }
    deactivate(keeping: lockedKey)
    let isEarly: Bool = time < createdAt.saturatingAdding(KeyTiming.earlyLoss)
    record.earlyLosses = isEarly ? record.earlyLosses.saturatingAdding(1) : 0
  }

  /// A block costs one signature check for each report that counts, and at most two more for each lane.
  private mutating func take(_ reports: [(sender: PublicKey, report: LostShareReport)]) {
    var forgeries: [PublicKey: Int] = [:]
    for (sender, report) in reports where report.purpose == purpose && forgeries[sender, default: 0] < 2 {
      guard key(report.key)?.acceptsReport(from: sender) == true else { continue }
      if !scheme.verify(report.signature, report.signingBytes, by: sender) {
        forgeries[sender, default: 0] += 1
      } else if record.active?.publicKey == report.key {
        record.active?.noteLostShare(of: sender)
      } else {
        record.former?.noteLostShare(of: sender)
      }
    }
  }

  private mutating func runCeremony(in block: CommitteeKeyBlock) {
    guard var running = ceremony.take() else { return }
    var budget: KeyMessageBudget = KeyMessageBudget(participants: running.members.keys.count)
    for said in block.messages where said.message.ceremony == running.state.ceremony.id && budget.allows(said) {
      budget.charge(said, refusal: running.apply(said.message))
    }
    let time: Timestamp = block.moment.time
    switch (running.endBlock(at: block.moment), running.members == block.members) {
    case (nil, _): ceremony = running
    case (.failed, true): record.membersBackoff.noteFailure(at: time)
    case (.failed, false): record.successorsBackoff.noteFailure(at: time)
    case (.made(let keys), false):
      record.upcoming = ThresholdKey(keys: keys, members: running.members.keys, createdAt: time)
    case (.made, true) where purpose.renewalKeepsHolders && leavesOutHolder(running.state):
      record.membersBackoff.noteFailure(at: time)
    case (.made(let keys), true):
      if record.active?.lostShares.isEmpty == true { record.earlyLosses = 0 }
      if record.active?.lostShares.isEmpty == false {
        record.reportsWaitUntil = time.saturatingAdding(KeyTiming.reportedRenewalInterval)
      }
      deactivate(keeping: block.lockedKey)
      activate(ThresholdKey(keys: keys, members: running.members.keys, createdAt: time))
    }
  }

  /// Whether a member that holds a share of the active key, as far as the chain knows, has not proven one of `renewal`.
  private func leavesOutHolder(_ renewal: KeyGeneration) -> Bool {
    guard let key = record.active, !key.isLost else { return false }
    return (1...key.members.count).map { Participant(truncatingIfNeeded: $0) }.contains {
      key.keys.publicShare(of: $0) != nil && !key.lostShares.contains($0) && !renewal.isAlive($0)
    }
  }

  /// A missing key comes first, and cancels the successors' ceremony. Then comes their key, which cancels a renewal that has
  /// failed before, and then a renewal.
  private mutating func startIfDue(_ members: KeyMembers, successors: KeyMembers?, at now: ChainMoment) {
    let mayMembersStart: Bool = now.time >= record.membersBackoff.retryAt
    if record.active == nil {
      if mayMembersStart, ceremony?.members != members { start(for: members, record.membersBackoff, at: now) }
      return
    }
    guard ceremony == nil || (ceremony?.members == members && record.membersBackoff.failures > 0) else { return }
    if let successors, record.upcoming == nil, now.time >= record.successorsBackoff.retryAt {
      start(for: successors, record.successorsBackoff, at: now)
    } else if ceremony == nil, mayMembersStart, isRenewalDue(at: now.time) {
      start(for: members, record.membersBackoff, at: now)
    }
  }

  private func isRenewalDue(at time: Timestamp) -> Bool {
    guard let createdAt = record.active?.createdAt else { return false }
    return time >= createdAt.saturatingAdding(KeyTiming.lifetime)
      || (record.active?.lostShares.isEmpty == false && time >= record.reportsWaitUntil)
  }

  private mutating func start(for members: KeyMembers, _ backoff: Backoff, at now: ChainMoment) {
    record.ceremonies = record.ceremonies.saturatingAdding(1)
    // Repeated early losses lengthen the windows too. Otherwise f faulty members and one that is too slow for the first window
    // would retire one key after the other.
    let failures: UInt8 = backoff.failures.saturatingAdding(max(record.earlyLosses, 1) - 1)
    ceremony = KeyCeremony(
      KeyCeremony.Record(number: record.ceremonies, members: members, failures: failures, phaseStart: now),
      purpose: purpose, chain: chain, scheme: scheme)
  }

  private mutating func activate(_ key: ThresholdKey) {
    invariant(record.active == nil, "a committee key replaces another only after that was deactivated")
    record.generations = record.generations.saturatingAdding(1)
    record.active = key
    record.active?.generation = record.generations
    record.membersBackoff = Backoff()
  }

  private mutating func deactivate(keeping lockedKey: PublicKey?) {
    guard let key = record.active.take() else { return }
    if key.publicKey == lockedKey { record.former = key }
  }

  // MARK: Restart

  mutating func restore(_ record: Record, ceremony: KeyCeremony.Record?, transcript: [KeyGenerationMessage]) {
    self.record = record
    self.ceremony = ceremony.flatMap {
      KeyCeremony($0, transcript: transcript, purpose: purpose, chain: chain, scheme: scheme)
    }
  }
}

extension CommitteeKeySchedule.Record: WireCodable {
  func encode(to writer: inout WireWriter) {
    for key in [active, upcoming, former] { writer.write(key) }
    writer.write(ceremonies)
    writer.write(generations)
    writer.write(reportsWaitUntil)
    writer.write(earlyLosses)
    for backoff in [membersBackoff, successorsBackoff] {
      writer.write(backoff.failures)
      writer.write(backoff.retryAt)
    }
  }

  init(from reader: inout WireReader) throws(WireError) {
    active = try reader.readOptional()
    upcoming = try reader.readOptional()
    former = try reader.readOptional()
    ceremonies = try reader.readOrdinal()
    generations = try reader.readOrdinal()
    reportsWaitUntil = try reader.read()
    earlyLosses = try reader.read()
    membersBackoff = CommitteeKeySchedule.Backoff(failures: try reader.read(), retryAt: try reader.read())
    successorsBackoff = CommitteeKeySchedule.Backoff(failures: try reader.read(), retryAt: try reader.read())
  }
}
