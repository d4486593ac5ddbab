// Who may take a validator's place: nominated by Q, or put on standby by a rule, and ready by its own word (H7 to H10).

public import Ledger
public import Primitives

/// Holds the standby validators, from nomination until they join the committee or are dismissed.
public struct StandbyPool: StateTables {
  private var records: Table<HealthKey, StandbyRecord> = Table(id: GovernanceTable.standbys)

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = visitor.list(&records)
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  /// Nominated, resting and ready, ascending by key.
  public var all: [StandbyRecord] {
    var found: [StandbyRecord] = []
    records.forEach { _, _, record in found.append(record) }
    return found.sorted { $0.validator.key < $1.validator.key }
  }

  /// Of somebody who stands by; nil for anybody else.
  public subscript(key: PublicKey) -> StandbyRecord? { records[HealthKey(key)] }

  /// H8, H10: the best first: who failed to come in least often, was put on standby least often, and is ready longest.
  var ready: [StandbyRecord] {
    all.filter { $0.readySince != nil }.sorted {
      ($0.failures, $0.removals, $0.readySince ?? 0, $0.validator.key)
        < ($1.failures, $1.removals, $1.readySince ?? 0, $1.validator.key)
    }
  }

  /// H8: the validators that a rule has removed and that are not replaced yet, in the order in which they left.
  var vacated: [Validator] {
    all.filter(\.leavesSeat).sorted { ($0.approvedAt ?? 0, $0.validator.key) < ($1.approvedAt ?? 0, $1.validator.key) }
      .map(\.validator)
  }

  /// VOTE-1: the nominations and dismissals that lack a quorum, in no particular order.
  var openVotes: [OpenVote] {
    var found: [OpenVote] = []
    records.forEach { owner, _, record in
      if record.approvedAt == nil { found.append(.nomination(owner.key)) }
      if !record.dismissers.isEmpty { found.append(.dismissal(owner.key)) }
    }
    return found
  }

  // MARK: Actions

  /// H7
  mutating func nominate(
    _ new: Validator, by sender: ActionSender, of voters: Members, for committee: Members, in context: GovernanceContext
  ) throws(GovernanceError) -> [GovernanceEffect] {
    _ = try voters.authorize(sender)
    guard context.canChangeValidators else { throw .fixedValidators }
    guard var record = self[new.key] else {
      try judge(nomination: new, by: sender.key, of: committee, in: context)
      return settleNomination(StandbyRecord(new, nominators: [sender.key]), of: voters, at: context.height)
    }
    guard record.approvedAt == nil, record.validator == new, !record.nominators.contains(sender.key) else {
      throw .standbyDecided
    }
    record.nominators.append(sender.key)
    return settleNomination(record, of: voters, at: context.height)
  }

  private func judge(
    nomination new: Validator, by signer: PublicKey, of committee: Members, in context: GovernanceContext
  ) throws(GovernanceError) {
    guard new.isComplete else { throw .badTerms }
    guard !context.isReserved(new.key), committee.place(of: new.key) == nil else { throw .validatorConflict }
    let known: [StandbyRecord] = all
    let others: [Validator] = committee.validators + known.map(\.validator)
    guard !others.contains(where: { $0.name == new.name || $0.isAt(new.host, new.port) }) else {
      throw .validatorConflict
    }
    let open: [StandbyRecord] = known.filter { $0.approvedAt == nil }
    let share: Int = max(
      1, min(HealthRules.maxNominatedOfOne, HealthRules.maxNominated / max(1, committee.validators.count)))
    guard open.count < HealthRules.maxNominated, open.count(where: { $0.nominators.first == signer }) < share else {
      throw .limitReached
    }
  }

  private mutating func settleNomination(
    _ record: StandbyRecord, of voters: Members, at height: Height
  ) -> [GovernanceEffect] {
    invariant(record.approvedAt == nil, "a standby was approved twice")
    var record: StandbyRecord = record
    var effects: [GovernanceEffect] = []
    if voters.hasQuorum(among: record.nominators) {
      record.approvedAt = height
      makeRoom()
      // It speaks for itself from now on, and its commands have nonces.
      effects = [.ensureAccount(AccountID(record.validator.key))]
    }
    records.put(record, for: HealthKey(record.validator.key))
    return effects
  }

  mutating func dismiss(_ key: PublicKey, by sender: ActionSender, of voters: Members) throws(GovernanceError) {
    _ = try voters.authorize(sender)
    guard var record = self[key] else { throw .unknownStandby }
    if record.approvedAt == nil, record.nominators.first == sender.key {
      records.remove(HealthKey(key))
      return
    }
    guard !record.dismissers.contains(sender.key) else { throw .standbyDecided }
    record.dismissers.removeAll { voters.place(of: $0) == nil }
    record.dismissers.append(sender.key)
    if record.dismissers.count >= voters.quorum {
      records.remove(HealthKey(key))
    } else {
      records.put(record, for: HealthKey(key))
    }
  }

  /// VOTE-2. A nomination ends with its first nominator's vote, as a change does with its proposer's.
  mutating func withdrawVote(on key: PublicKey, by sender: ActionSender, of voters: Members) throws(GovernanceError) {
    _ = try voters.authorize(sender)
    guard let before = self[key] else { throw .unknownStandby }
    if before.approvedAt == nil, before.nominators.first == sender.key { return dropNomination(of: key) }
    var record = before
    record.dismissers.removeAll { $0 == sender.key }
    if record.approvedAt == nil { record.nominators.removeAll { $0 == sender.key } }
    guard record != before else { throw record.nominators.contains(sender.key) ? .standbyDecided : .notAuthorized }
    records.put(record, for: HealthKey(key))
  }

  /// H8, H9
  mutating func rejoin(_ sender: ActionSender, isJailed: Bool, at height: Height) throws(GovernanceError) {
    guard sender.isOwner else { throw .notAuthorized }
    guard var record = self[sender.key], record.approvedAt != nil else { throw .unknownStandby }
    guard record.restEpochs == 0 else { throw .standbyRests }
    guard !isJailed else { throw .jailed }
    guard record.readySince == nil else { throw .standbyDecided }
    record.readySince = height
    record.failures = 0
    records.put(record, for: HealthKey(sender.key))
  }

  // MARK: Steps

  mutating func dropNomination(of key: PublicKey) { records.remove(HealthKey(key)) }

  mutating func dropDismissal(of key: PublicKey) { records.update(HealthKey(key)) { $0.dismissers = [] } }

  /// H9: an epoch ends.
  mutating func rest() {
    for record in all where record.restEpochs > 0 {
      var record: StandbyRecord = record
      record.restEpochs -= 1
      records.put(record, for: HealthKey(record.validator.key))
    }
  }

  /// H8, H9: whoever leaves by a rule stands by from then on.
  mutating func leave(_ validator: Validator, removals: UInt32, by changes: [ChangeRecord], at height: Height) {
    guard let change = changes.first(where: { $0.change.leaver == validator.key }), change.cause != .proposal else {
      return
    }
    makeRoom()
    var record: StandbyRecord = StandbyRecord(validator, nominators: [])
    record.approvedAt = height
    record.removals = min(removals &+ 1, HealthRules.most)
    record.restEpochs = HealthRules.restEpochs << min(record.removals - 1, HealthRules.restDoublings)
    invariant(record.restEpochs >= HealthRules.restEpochs, "a removed validator has no cooldown")
    record.leavesSeat = change.change.newcomer == nil
    records.put(record, for: HealthKey(validator.key))
  }

  /// H8: whoever comes in by a rule fills the place that was left first. Returns how often it was put on standby.
  mutating func join(_ validator: Validator, by changes: [ChangeRecord]) -> UInt32 {
    let record: StandbyRecord? = records.remove(HealthKey(validator.key))
    // Its own empty place is filled with that.
    if record?.leavesSeat != true, changes.contains(where: { $0.change == .add(validator) && $0.cause != .proposal }),
      var first = all.filter(\.leavesSeat).min(by: { ($0.approvedAt ?? 0) < ($1.approvedAt ?? 0) })
    {
      first.leavesSeat = false
      records.put(first, for: HealthKey(first.validator.key))
    }
    return record?.removals ?? 0
  }

  /// H10: shares could not be made. Whoever was to come in goes behind the others.
  mutating func noteFailedEntry(of key: PublicKey) {
    guard var standby = self[key] else { return }
    standby.failures = min(standby.failures &+ 1, HealthRules.entryFailures)
    if standby.failures >= HealthRules.entryFailures { standby.readySince = nil }
    records.put(standby, for: HealthKey(key))
  }

  /// Nominations that nobody can take back any more.
  mutating func forgetNominations(outside voters: Members) {
    for record in all where record.approvedAt == nil {
      guard let first = record.nominators.first, voters.place(of: first) == nil else { continue }
      records.remove(HealthKey(record.validator.key))
    }
  }

  /// OPERATOR-4. Dismissals are counted again at each vote.
  mutating func forgetVotes(of key: PublicKey) {
    for record in all where record.approvedAt == nil && record.nominators.contains(key) {
      if record.nominators.first == key {
        records.remove(HealthKey(record.validator.key))
      } else {
        records.update(HealthKey(record.validator.key)) { $0.nominators.removeAll { $0 == key } }
      }
    }
  }

  mutating func removeAll() {
    for key in records.sortedKeys() { records.remove(key) }
  }

  /// Of too many who stand by, the one goes that is not ready for the longest time; else the one that is ready longest.
  private mutating func makeRoom() {
    let known: [StandbyRecord] = all.filter { $0.approvedAt != nil }
    guard known.count >= HealthRules.maxStandbys else { return }
    let out: StandbyRecord? = known.min {
      ($0.leavesSeat ? 1 : 0, $0.readySince == nil ? 0 : 1, $0.approvedAt ?? 0, $0.validator.key)
        < ($1.leavesSeat ? 1 : 0, $1.readySince == nil ? 0 : 1, $1.approvedAt ?? 0, $1.validator.key)
    }
    if let out { records.remove(HealthKey(out.validator.key)) }
  }
}
