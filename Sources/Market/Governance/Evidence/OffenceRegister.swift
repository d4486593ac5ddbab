// From proof to punishment: once, in time, and never for what an honest validator can do (rules J1 to J7).
//
// J1  Any account reports, with two signed messages. A report stands in a transaction of its own.
// J2  It counts if both are signed with a key of the committee that it names, and those are that committee's keys.
// J3  What is an offence, what it costs and how long it bars: `OffenceKind`.
// J4  An offence is punished once: by committee, key, kind and view (or place, or round); at most `GovernanceLimits.maxOffences` of
//     one kind, key and committee; and while the committee decides or was replaced at most `GovernanceLimits.evidenceWindow` blocks
//     ago, or its minimum in time has not passed (PERIOD-1).
// J5  Who is jailed leaves the validators by rule, as soon as that fits the set (V3), and no change brings its key in.
// J6  A lane fork is recorded, and costs nothing: an honest validator whose disk was lost can be brought to one (D1).
// J7  Prices: FarPrices.swift.

public import Ledger
public import Primitives

/// Records offences, jail terms and runs of outlier prices.
public struct OffenceRegister: StateTables {
  private var offences: Table<OffenceKey, OffenceRecord> = Table(id: GovernanceTable.offences)
  private var offenders: Table<AccountKey, OffenderRecord> = Table(id: GovernanceTable.offenders)
  private var jailPeriods: MinimumPeriods<AccountKey> = MinimumPeriods(
    table: GovernanceTable.jailPeriods, length: GovernanceLimits.farJailTime)

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (visitor.list(&offences), visitor.list(&offenders), visitor.list(&jailPeriods))
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  /// Nil where it was not punished, or is forgotten (J4).
  public subscript(key: OffenceKey) -> OffenceRecord? { offences[key] }

  /// Those that are remembered, by committee and key.
  public var all: [(key: OffenceKey, record: OffenceRecord)] {
    offences.sortedKeys().compactMap { key in offences[key].map { (key, $0) } }
  }

  /// The number of keys with a jail term or a run of outlier prices.
  public var offenderCount: Int { offenders.count }

  /// J3, J4
  mutating func punish(
    _ offence: OffenceKey, bonds: inout BondBook, canSlash: Bool, at height: Height
  ) throws(GovernanceError) -> [GovernanceEffect] {
    guard !offences.contains(offence) else { throw .punishedBefore }
    guard offenceCount(like: offence) < GovernanceLimits.maxOffences else { throw .limitReached }
    let slashed: Amount = canSlash ? bonds.slash(AccountID(offence.offender), offence.kind.slash) : 0
    offences.put(OffenceRecord(height: height, slashed: slashed), for: offence)
    if let term = offence.kind.jail { jail(offence.offender, for: term, at: height) }
    let event: OffenceEvent = OffenceEvent(
      offence: offence, slashed: slashed, isJailed: isJailed(offence.offender, at: height),
      jailedThrough: jailedThrough(offence.offender))
    return slashed == 0 ? [.offence(event)] : [.forfeit(slashed), .offence(event)]
  }

  /// Of one kind: forks, which cost nothing, must not use up the room for what does.
  private func offenceCount(like offence: OffenceKey) -> Int {
    var count: Int = 0
    offences.forEach { key, _, _ in
      if key.committee == offence.committee, key.offender == offence.offender, key.kind == offence.kind { count += 1 }
    }
    return count
  }

  /// J4: what no evidence can be about any more is forgotten, in the block in which another committee begins to decide.
  mutating func forgetOffences(of validators: ValidatorSet, at height: Height) {
    for key in offences.sortedKeys() where !validators.isAccountable(key.committee, at: height) { offences.remove(key) }
  }

  // MARK: Prices

  /// J7: extends or ends each validator's run of outliers, and returns the offences of completed runs in committee order.
  mutating func judgePrices(_ round: IndexRound, of committee: Members) -> [OffenceKey] {
    guard round.isClear(quorum: committee.quorum) else { return [] }
    var found: [OffenceKey] = []
    for (validator, observation) in zip(committee.validators, round.observations) {
      guard let observation, observation.round >= round.number,
        note(observation.isBeyond(GovernanceLimits.farPrice, of: round.median), of: validator.key, round.underlying)
      else { continue }
      found.append(
        OffenceKey(committee: committee.number, offender: validator.key, kind: .farPrices, place: round.number))
    }
    return found
  }

  /// True if the run has become an offence.
  private mutating func note(_ isFar: Bool, of key: PublicKey, _ underlying: Int) -> Bool {
    let id: AccountKey = AccountKey(AccountID(key))
    guard isFar || offenders[id]?.farRounds.indices.contains(underlying) == true else { return false }
    var record: OffenderRecord = offenders[id] ?? OffenderRecord()
    while record.farRounds.count <= underlying { record.farRounds.append(0) }
    record.farRounds[underlying] = isFar ? record.farRounds[underlying].saturatingAdding(1) : 0
    let isOffence: Bool = record.farRounds[underlying] >= GovernanceLimits.farRounds
    if isOffence { record.farRounds[underlying] = 0 }
    while record.farRounds.last == 0 { record.farRounds.removeLast() }
    store(record, for: id)
    return isOffence
  }

  private mutating func store(_ record: OffenderRecord, for id: AccountKey) {
    invariant(record.farRounds.count <= NetworkLimits.maxUnderlyings, "an offender record would not decode")
    if record == OffenderRecord() { offenders.remove(id) } else { offenders.put(record, for: id) }
  }

  // MARK: Jail

  /// J5: no change may bring this key among the validators.
  public func isJailed(_ key: PublicKey, at height: Height) -> Bool {
    guard let record = offenders[AccountKey(AccountID(key))], record.jailedAt != nil else { return false }
    return record.jailedThrough.map { height <= $0 || jailPeriods.isRunning(AccountKey(AccountID(key))) } ?? true
  }

  /// PERIOD-1: for the offender's term, if the offence carries one that ends.
  mutating func startJailPeriod(for offence: OffenceKey, at time: Timestamp) {
    if case .blocks = offence.kind.jail { jailPeriods.start(AccountKey(AccountID(offence.offender)), at: time) }
  }

  /// PERIOD-1, at an upgrade: for the terms that are being served.
  mutating func restartJailPeriods(at height: Height, time: Timestamp) {
    for id in offenders.sortedKeys() where offenders[id]?.jailedThrough.map({ height <= $0 }) == true {
      jailPeriods.start(id, at: time)
    }
  }

  mutating func prolongJailPeriods(by outage: Timestamp, at time: Timestamp) {
    jailPeriods.prolong(by: outage, at: time)
  }

  mutating func expireJailPeriods(at time: Timestamp) { jailPeriods.expire(at: time) }

  func jailedThrough(_ key: PublicKey) -> Height? { offenders[AccountKey(AccountID(key))]?.jailedThrough }

  private mutating func jail(_ key: PublicKey, for term: JailTerm, at height: Height) {
    let id: AccountKey = AccountKey(AccountID(key))
    var record: OffenderRecord = offenders[id] ?? OffenderRecord()
    let wasJailed: Bool = isJailed(key, at: height)
    let isForEver: Bool = wasJailed && record.jailedThrough == nil
    if !wasJailed { record.jailedAt = height }
    switch term {
    case .forEver: record.jailedThrough = nil
    case .blocks(let blocks):
      if !isForEver { record.jailedThrough = max(record.jailedThrough ?? 0, height.saturatingAdding(blocks)) }
    }
    record.isLeaving = true
    store(record, for: id)
    invariant(isJailed(key, at: height), "a jail term ended before it began")
    invariant(!isForEver || record.jailedThrough == nil, "a permanent jail term was shortened")
  }

  /// J5, last of a block: who is jailed leaves as soon as the set allows it.
  mutating func enforceJail(
    on committee: Members, changes: inout ChangeQueue, version: ProtocolVersion, in context: inout GovernanceContext
  ) {
    guard offenders.count > 0 else { return }
    for id in offenders.sortedKeys() {
      guard var record = offenders[id] else { continue }
      let before: OffenderRecord = record
      let key: PublicKey = PublicKey(words: id.id.words)
      if record.isLeaving {
        record.isLeaving = !hasLeft(key, committee, changes: &changes, version: version, in: &context)
      }
      // Who has served its time may be proposed again; who could not be let go in that time stays.
      if record.jailedAt != nil, !isJailed(key, at: context.height) {
        record.jailedAt = nil
        record.jailedThrough = nil
        record.isLeaving = false
      }
      if record != before { store(record, for: id) }
    }
  }

  /// Enters the removal where it is missing: what was decided before may have stood in its way, and a key generation
  /// that failed three times may have dropped it.
  private mutating func hasLeft(
    _ key: PublicKey, _ committee: Members, changes: inout ChangeQueue, version: ProtocolVersion,
    in context: inout GovernanceContext
  ) -> Bool {
    let about: [ChangeQueue.Entry] = changes.all.filter {
      $0.record.change.subject == key || $0.record.change.newKey == key
    }
    for (id, record) in about where record.scheduledAt == nil && record.change.newKey == key {
      changes.drop(id, because: .keyJailed)
    }
    // Who signs in its place from the next committee on is barred as it is.
    for (_, record) in about where record.scheduledAt != nil {
      if let (former, next) = record.change.rotation, former == key {
        inherit(key, next, at: context.height)
      }
    }
    guard committee.place(of: key) != nil else {
      return !about.contains { $0.record.scheduledAt != nil && $0.record.change.newKey == key }
    }
    if !about.contains(where: { $0.record.approvedAt != nil && $0.record.change.leaver == key }) {
      let constraints: ChangeConstraints = ChangeConstraints(committee: committee, version: version, offences: self)
      _ = changes.changeByRule(.remove(key), cause: .evidence, under: constraints, in: &context)
    }
    return false
  }

  private mutating func inherit(_ key: PublicKey, _ next: PublicKey, at height: Height) {
    guard !isJailed(next, at: height), var record = offenders[AccountKey(AccountID(key))] else { return }
    record.farRounds = []
    offenders.put(record, for: AccountKey(AccountID(next)))
    jailPeriods.copy(AccountKey(AccountID(key)), to: AccountKey(AccountID(next)))
  }
}
