// The present committee and the keys of all earlier ones (rule V7).

public import Ledger
public import Primitives

/// The committee and what follows from it; derived from the tables.
public struct Members: Sendable {
  /// In committee order.
  public fileprivate(set) var validators: [Validator] = []
  /// Counts committees from 0.
  public fileprivate(set) var number: Epoch = 0

  /// Q of the agreement.
  @inlinable public var quorum: Int { (validators.count + max(0, validators.count - 1) / 3) / 2 + 1 }
  var f: Int { max(0, validators.count - 1) / 3 }

  @inlinable public func place(of key: PublicKey) -> Int? { validators.firstIndex { $0.key == key } }

  /// V1: the index of a validator that acts from its own main account.
  public func authorize(_ sender: ActionSender) throws(GovernanceError) -> ValidatorIndex {
    guard let place = place(of: sender.key), sender.isOwner else { throw .notAuthorized }
    return ValidatorIndex(truncatingIfNeeded: place)
  }

  func replacingKeys(_ keys: [PublicKey]) -> Members {
    var members = self
    for (place, key) in zip(validators.indices, keys) { members.validators[place].key = key }
    return members
  }

  /// Whether a quorum of these keys belongs to present validators.
  func hasQuorum(among keys: [PublicKey]) -> Bool { keys.count(where: { place(of: $0) != nil }) >= quorum }
}

extension Members {
  /// A set that need not be the committee, and so has no number.
  init(_ validators: [Validator]) { self.init(validators: validators) }
}

/// The last committee that each key was in; derived from the committees.
private struct Seats: Sendable {
  private(set) var through: Epoch?
  private var numbers: [PublicKey: Epoch] = [:]

  mutating func note(_ number: Epoch, _ keys: [PublicKey]) {
    for key in keys { numbers[key] = number }
    through = number
  }

  func last(of key: PublicKey) -> Epoch? { numbers[key] }
}

/// Records who the validators are and were. `ChangeQueue` decides how they change.
public struct ValidatorSet: StateTables {
  private struct Tables: StateTables {
    var members: Table<MemberKey, Validator> = Table(id: GovernanceTable.members)
    var history: Table<CommitteeKey, CommitteeRecord> = Table(id: GovernanceTable.committees)
    var evidencePeriods: MinimumPeriods<CommitteeKey> = MinimumPeriods(
      table: GovernanceTable.evidencePeriods, length: GovernanceLimits.evidenceTime)

    mutating func list(_ visitor: inout some TableVisitor) {
      let listed = (visitor.list(&members), visitor.list(&history), visitor.list(&evidencePeriods))
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  private var tables: Tables = Tables()
  private var seats: Seats = Seats()
  /// The present committee.
  public private(set) var committee: Members = Members()

  public mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  /// Identity keys of a committee, present or past.
  public func keys(ofCommittee number: Epoch) -> [PublicKey]? { tables.history[CommitteeKey(number)]?.keys }

  /// Every committee that there was, in order.
  public var committees: [(number: Epoch, record: CommitteeRecord)] {
    var found: [(number: Epoch, record: CommitteeRecord)] = []
    tables.history.forEach { key, _, record in found.append((key.number, record)) }
    return found.sorted { $0.number < $1.number }
  }

  /// Whether the block at this height installed the present committee.
  public func isInstalled(at height: Height) -> Bool { tables.history[CommitteeKey(committee.number)]?.since == height }

  /// REKEY-4: whether a block above `height` has taken a key out of the set. Reads one record for each committee since then.
  public func hasKeyLeft(after height: Height) -> Bool {
    var number = committee.number
    while number > 0, let later = tables.history[CommitteeKey(number)], later.since > height {
      number -= 1
      if keys(ofCommittee: number)?.allSatisfy(later.keys.contains) == false { return true }
    }
    return false
  }

  /// J4: evidence about this committee still counts.
  func isAccountable(_ number: Epoch, at height: Height) -> Bool {
    if number >= committee.number { return number == committee.number }
    guard let next = tables.history[CommitteeKey(number + 1)] else { return false }
    return height <= next.since.saturatingAdding(GovernanceLimits.evidenceWindow)
      || tables.evidencePeriods.isRunning(CommitteeKey(number))
  }

  /// PERIOD-1, in the block that installed the present committee.
  mutating func startEvidencePeriod(at time: Timestamp) {
    if let former = committee.number.subtracting(1) { tables.evidencePeriods.start(CommitteeKey(former), at: time) }
  }

  /// PERIOD-1, at an upgrade: the state does not say when earlier committees ended, so their minimum begins now. A window that
  /// has closed stays closed, because its bonds may be gone and its offences forgotten.
  mutating func restartEvidencePeriods(at height: Height, time: Timestamp) {
    for number in (0..<committee.number).reversed() {
      guard isAccountable(number, at: height) else { return }
      tables.evidencePeriods.start(CommitteeKey(number), at: time)
    }
  }

  mutating func prolongEvidencePeriods(by outage: Timestamp, at time: Timestamp) {
    tables.evidencePeriods.prolong(by: outage, at: time)
  }

  mutating func expireEvidencePeriods(at time: Timestamp) { tables.evidencePeriods.expire(at: time) }

  /// G3: whether evidence about the last committee that included this key still counts.
  func isAccountable(_ key: PublicKey, at height: Height) -> Bool {
    seats.last(of: key).map { isAccountable($0, at: height) } ?? false
  }

  /// Replaces all validators without a vote: at genesis, and when a stalled chain resumes (V9).
  mutating func install(_ validators: [Validator], number: Epoch, at height: Height) {
    for place in committee.validators.indices { tables.members.remove(MemberKey(place)) }
    for (place, validator) in validators.enumerated() { tables.members.put(validator, for: MemberKey(place)) }
    committee = Members(validators: validators, number: number)
    tables.history.put(CommitteeRecord(since: height, keys: validators.map(\.key)), for: CommitteeKey(number))
  }

  /// V7: true if the keys changed. That begins the next committee, and so does a fresh group key (REKEY-4).
  mutating func adopt(_ new: [Validator], hasFreshKey: Bool, at height: Height) -> Bool {
    let former: [Validator] = committee.validators
    invariant(new.count >= min(former.count, GovernanceLimits.minValidators), "a change left too few validators")
    invariant(new.count <= max(former.count, NetworkLimits.maxValidators), "a change added too many validators")
    for place in former.indices.dropFirst(new.count) { tables.members.remove(MemberKey(place)) }
    for (place, validator) in new.enumerated() where !former.indices.contains(place) || former[place] != validator {
      tables.members.put(validator, for: MemberKey(place))
    }
    committee.validators = new
    let hasOtherKeys = new.map(\.key) != former.map(\.key)
    if hasOtherKeys || hasFreshKey { beginCommittee(at: height) }
    return hasOtherKeys
  }

  /// V7, VER-3: the present validators order the blocks after this one as the next committee.
  mutating func beginCommittee(at height: Height) {
    committee.number &+= 1
    invariant(!tables.history.contains(CommitteeKey(committee.number)), "a committee number was reused")
    let record: CommitteeRecord = CommitteeRecord(since: height, keys: committee.validators.map(\.key))
    tables.history.put(record, for: CommitteeKey(committee.number))
  }

  /// After the committee may have changed.
  mutating func noteSeats() {
    let next: Epoch = seats.through.map { $0 + 1 } ?? 0
    invariant(next <= committee.number + 1, "the seat index is ahead of the committee")
    guard next <= committee.number else { return }
    for number in next...committee.number { seats.note(number, tables.history[CommitteeKey(number)]?.keys ?? []) }
  }

  mutating func rebuild() {
    var found: [(place: UInt16, validator: Validator)] = []
    tables.members.forEach { key, _, record in found.append((key.place, record)) }
    var number: Epoch = 0
    tables.history.forEach { key, _, _ in number = max(number, key.number) }
    committee = Members(validators: found.sorted { $0.place < $1.place }.map(\.validator), number: number)
    seats = Seats()
    noteSeats()
  }
}
