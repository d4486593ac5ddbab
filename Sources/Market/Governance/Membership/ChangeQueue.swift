// How the committee changes: proposed and approved by validators, in force when its shares are made (rules V1 to V8).
//
// V1  Only a validator of the present committee proposes, approves and withdraws, with its voting key and in its own name.
// V2  A change is approved when Q of the present validators have approved it; to propose is to approve.
// V3  It must fit the committee with everything before it that is decided, that is, approved or scheduled: an unknown
//     validator, a key, name or address that another has, a second change about one validator, fewer than four left and
//     too many are refused, when it is proposed and at each approval. What is not approved stands in nobody's way.
// V4  The validators share `GovernanceLimits.maxChanges` undecided changes, each at least one and at most `GovernanceLimits.maxChangesOfOne`.
// V5  Its proposer may withdraw a change until shares are being made for it. An approved removal of a validator takes the
//     approved changes about it back; what its proposer left behind undecided lapses when that is no validator any more.
// V6  One change is scheduled at a time, as soon as it is approved and if it fits (CHANGE-2): new shares are made for the
//     committee with it. Where that fails, it is approved as before; its third failure drops it, in larger committees a later
//     one (CHANGE-5).
// V7  When the new shares sign, the new committee is in force: it is numbered, and remembered for ever. Observations of
//     prices are made anew.
// V8  A network without a group key has the committee of its genesis.

public import Ledger
public import Primitives

/// What key generation has decided about the committee, before the first transaction of a block.
public enum MembershipStep: Hashable, Sendable {
  /// The scheduled changes are in force.
  case adopt
  /// Shares are being made for everything that is approved. Only earlier rules take this step.
  case schedule
  /// They could not be made.
  case fail
  /// CHANGE-2: the one change whose turn it is has begun.
  case scheduleNext
  /// CHANGE-5: its shares could not be made.
  case failAttempt(ChangeFailure)
  /// CHANGE-5: only these present validators kept its shares from being made, which costs the change no attempt.
  case retry(absent: [PublicKey])
  /// REKEY-4: past validators hold shares of the group key, so a fresh one is due without a vote.
  case requestFreshKey
}

/// The state against which a change is validated.
struct ChangeConstraints {
  let committee: Members
  let version: ProtocolVersion
  /// Consulted only for a change that brings in a key.
  let offences: OffenceRegister
}

/// Holds validator changes, upgrades, parameter changes and market changes from their proposal until they take effect.
public struct ChangeQueue: StateTables {
  public typealias Entry = (id: ChangeID, record: ChangeRecord)

  var records: Table<ChangeKey, ChangeRecord> = Table(id: GovernanceTable.changes)
  public private(set) var outcomes: ChangeOutcomes = ChangeOutcomes()

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (visitor.list(&records), visitor.list(&outcomes))
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  var isEmpty: Bool { records.count == 0 }

  public subscript(id: ChangeID) -> ChangeRecord? { records[ChangeKey(id)] }

  /// What is not in force yet, in the order of proposing.
  public var all: [Entry] {
    var found: [Entry] = []
    records.forEach { key, _, record in found.append((key.id, record)) }
    return found.sorted { $0.id < $1.id }
  }

  /// V13: the upgrade that is decided and not in force yet, if it names a time.
  public var timedUpgrade: TimedUpgrade? {
    all.lazy.filter { $0.record.approvedAt != nil }.compactMap(\.record.change.timedUpgrade).first
  }

  /// The same, if it names a block.
  var upgrade: Upgrade? {
    for (_, record) in all where record.approvedAt != nil {
      if let upgrade = record.change.upgrade { return upgrade }
    }
    return nil
  }

  var decidedMarketChanges: [(id: ChangeID, change: MarketChange)] {
    guard !isEmpty else { return [] }
    return all.compactMap { id, record in record.approvedAt == nil ? nil : record.change.market.map { (id, $0) } }
  }

  /// Of the committee, in the order in which they come into force: those that shares are being made for, then those that wait.
  var decided: [Entry] {
    let changes: [Entry] = all.filter(\.record.change.isOfCommittee)
    return changes.filter { $0.record.scheduledAt != nil } + changes.filter(\.record.isApprovedOnly)
  }

  /// The committee after what is decided, and which approved changes take part in it.
  func folded(into validators: [Validator]) -> (validators: [Validator], waiting: [ChangeID]) {
    var result: (validators: [Validator], waiting: [ChangeID]) = (validators, [])
    for (id, record) in decided where result.validators.take(record.change) == nil && record.scheduledAt == nil {
      result.waiting.append(id)
    }
    return result
  }

  /// CHANGE-2: the change whose turn it is, and the committee after it. Nil while another is under way.
  ///
  /// One that has failed goes behind the others, so it holds them up for one attempt at most.
  func next(for validators: [Validator]) -> (id: ChangeID, validators: [Validator])? {
    guard !isEmpty, !isAnyScheduled else { return nil }
    let waiting = decided.sorted { ($0.record.failures, $0.id) < ($1.record.failures, $1.id) }
    for (id, record) in Mutant.has(.failingChangeGoesFirst) ? decided : waiting {
      var after = validators
      if after.take(record.change) == nil { return (id, after) }
    }
    return nil
  }

  /// The committee once the change that shares are being made for is in force.
  func afterScheduled(_ validators: [Validator]) -> [Validator] {
    var after = validators
    for (_, record) in all where record.scheduledAt != nil { _ = after.take(record.change) }
    return after
  }

  var isAnyScheduled: Bool { !isEmpty && all.contains { $0.record.scheduledAt != nil } }

  // MARK: Actions

  /// V1 to V4, V8.
  mutating func propose(
    _ change: ValidatorChange, by sender: ActionSender, of voters: Members, under constraints: ChangeConstraints,
    in context: inout GovernanceContext
  ) throws(GovernanceError) {
    _ = try voters.authorize(sender)
    guard context.canChangeValidators || !change.isOfCommittee else { throw .fixedValidators }
    let share: Int = max(
      1, min(GovernanceLimits.maxChangesOfOne, GovernanceLimits.maxChanges / max(1, voters.validators.count)))
    let own: Int = all.count { $0.record.approvedAt == nil && $0.record.proposer == sender.key }
    guard own < share else { throw .limitReached }
    try judge(change, as: context.nextChange, under: constraints, in: context)
    let id: ChangeID = enter(ChangeRecord(change, by: sender.key, at: context.height), in: &context)
    noteApproval(of: id, by: voters, at: context.height)
  }

  /// V2. Judged again: what was proposed may have been overtaken.
  mutating func approve(
    _ id: ChangeID, by sender: ActionSender, of voters: Members, under constraints: ChangeConstraints,
    in context: GovernanceContext
  ) throws(GovernanceError) {
    _ = try voters.authorize(sender)
    guard var record = self[id] else { throw .unknownChange }
    guard record.scheduledAt == nil, !record.approvals.contains(sender.key) else { throw .changeClosed }
    try judge(record.change, as: id, under: constraints, in: context)
    // Whoever is no validator any more makes room.
    record.approvals.removeAll { voters.place(of: $0) == nil }
    record.approvals.append(sender.key)
    records.put(record, for: ChangeKey(id))
    noteApproval(of: id, by: voters, at: context.height)
  }

  /// V5, VOTE-2: the proposer withdraws the whole change, and any other validator its own approval.
  mutating func withdraw(
    _ id: ChangeID, by sender: ActionSender, of voters: Members, under rules: ProtocolRules
  ) throws(GovernanceError) {
    _ = try voters.authorize(sender)
    guard let record = self[id] else { throw .unknownChange }
    guard record.cause == .proposal else { throw .notAuthorized }
    guard record.proposer == sender.key else {
      return try withdrawApproval(of: id, record, by: sender.key, under: rules)
    }
    guard record.scheduledAt == nil else { throw .changeClosed }
    drop(id, because: .withdrawn)
  }

  /// A decision stands, because others have begun to act on it.
  private mutating func withdrawApproval(
    of id: ChangeID, _ record: ChangeRecord, by voter: PublicKey, under rules: ProtocolRules
  ) throws(GovernanceError) {
    guard rules.withdrawsApprovals else { throw .notAuthorized }
    guard record.approvals.contains(voter) else { throw .notAuthorized }
    guard record.approvedAt == nil else { throw .changeClosed }
    if Mutant.has(.withdrawnApprovalCounts) { return }
    records.update(ChangeKey(id)) { $0.approvals.removeAll { $0 == voter } }
  }

  /// A change that a rule of the book asks for, not a validator: approved from the start. False where it does
  /// not fit, or the validator is in a change that shares are being made for; then it may be tried in a later block.
  mutating func changeByRule(
    _ change: ValidatorChange, cause: ChangeCause, under constraints: ChangeConstraints,
    in context: inout GovernanceContext
  ) -> Bool {
    invariant(cause != .proposal && change.isOfCommittee, "only a rule changes the committee without a vote")
    guard context.canChangeValidators,
      (try? judge(change, as: context.nextChange, under: constraints, in: context)) != nil
    else { return false }
    var record: ChangeRecord = ChangeRecord(change, by: change.subject ?? .zero, at: context.height)
    record.cause = cause
    record.approvals = []
    let id: ChangeID = enter(record, in: &context)
    decide(id, record, at: context.height)
    return true
  }

  /// Removes a change that has taken effect, has lapsed or is cancelled.
  mutating func drop(_ id: ChangeID) {
    invariant(records.contains(ChangeKey(id)), "a change was dropped twice")
    records.remove(ChangeKey(id))
  }

  /// Removes a change that will not take effect, and notes why (CHANGE-6).
  mutating func drop(_ id: ChangeID, because failure: ChangeFailure) {
    if let record = self[id] { outcomes.note(.dropped(failure), of: id, record) }
    drop(id)
  }

  private mutating func enter(_ record: ChangeRecord, in context: inout GovernanceContext) -> ChangeID {
    let id: ChangeID = context.takeChangeID()
    records.put(record, for: ChangeKey(id))
    return id
  }

  private mutating func noteApproval(of id: ChangeID, by voters: Members, at height: Height) {
    guard let record = self[id], record.approvedAt == nil, voters.hasQuorum(among: record.approvals) else { return }
    decide(id, record, at: height)
  }

  private mutating func decide(_ id: ChangeID, _ record: ChangeRecord, at height: Height) {
    invariant(record.approvedAt == nil, "a change was decided twice")
    var record: ChangeRecord = record
    record.approvedAt = height
    records.put(record, for: ChangeKey(id))
    for (other, earlier) in all where other != id && earlier.isApprovedOnly {
      let isReplaced: Bool =
        switch record.change {
        // V5
        case .remove(let leaver), .replace(let leaver, _): earlier.change.subject == leaver
        // V13
        case .upgrade, .timedUpgrade: earlier.change.isUpgrade
        // VER-8
        case .parameter(let new): earlier.change.parameter == new.parameter
        default: false
        }
      if isReplaced { drop(other, because: .superseded(by: id)) }
    }
  }

  /// V3: as the change `id`, with what is decided before and after it.
  private func judge(
    _ change: ValidatorChange, as id: ChangeID, under constraints: ChangeConstraints, in context: GovernanceContext
  ) throws(GovernanceError) {
    // V11
    if change.isUpgrade {
      let rules = ProtocolRules(version: constraints.version)
      guard change.follows(rules.version), Self.isAhead(change, under: rules, in: context) else { throw .badUpgrade }
      return
    }
    if case .parameter(let new) = change {
      guard new.fault(under: ProtocolRules(version: constraints.version)) == nil else { throw .badTerms }
      return
    }
    // `ValidatorGovernance` has checked it.
    if case .operatorKey = change { return }
    // The engine has checked its content.
    if change.market != nil {
      guard decidedMarketChanges.count < GovernanceLimits.maxChanges else { throw .limitReached }
      return
    }
    let committee: Members = constraints.committee
    var others: [Entry] = decided.filter { $0.id != id }
    guard others.count < GovernanceLimits.maxChanges else { throw .limitReached }
    if let subject = change.subject {
      guard committee.place(of: subject) != nil else { throw .unknownValidator }
      if change.leaver != nil {
        others.removeAll { $0.record.isApprovedOnly && $0.record.change.subject == subject }
      }
      guard !others.contains(where: { $0.record.change.subject == subject }) else { throw .validatorConflict }
    }
    if let key = change.newKey {
      guard !constraints.offences.isJailed(key, at: context.height) else { throw .jailed }
      guard committee.place(of: key) == nil, !context.isReserved(key) else { throw .validatorConflict }
    }
    var before: [Validator] = committee.validators
    var isJudged: Bool = false
    for (other, record) in others {
      if !isJudged, record.scheduledAt == nil, other > id {
        if let error = before.take(change) { throw error }
        isJudged = true
      }
      // What is decided keeps its place.
      if before.take(record.change) != nil, isJudged { throw .validatorConflict }
    }
    if !isJudged, let error = before.take(change) { throw error }
  }

  /// UPGRADE-1: whether an upgrade names a time that is still to come. A trader could bring a height forward by making blocks.
  private static func isAhead(_ change: ValidatorChange, under rules: ProtocolRules, in context: GovernanceContext)
    -> Bool
  {
    guard rules.schedulesUpgradesByTime else { return EarlierRules.namesLaterBlock(change, than: context.height) }
    return change.timedUpgrade.map { $0.time > context.time } ?? false
  }

  // MARK: Steps

  /// Before any other step of a block.
  mutating func beginBlock(at height: Height, under rules: ProtocolRules) {
    outcomes.beginBlock(at: height, under: rules)
  }

  /// CHANGE-6: last of a block. Returns what became of changes in it.
  mutating func endBlock() -> [ChangeOutcome] { outcomes.endBlock() }

  /// CHANGE-2: the change whose turn it is begins.
  mutating func scheduleNext(for committee: Members, at height: Height) {
    guard let id = next(for: committee.validators)?.id else { return invariant(false, "no change was waiting") }
    records.update(ChangeKey(id)) { $0.scheduledAt = height }
  }

  /// V6: key generation failed.
  mutating func failScheduled(for committee: Members, because failure: ChangeFailure) {
    for (id, record) in all where record.scheduledAt != nil {
      var record: ChangeRecord = record
      record.scheduledAt = nil
      record.failures &+= 1
      if record.failures < GovernanceLimits.changeAttempts(validators: committee.validators.count) {
        records.put(record, for: ChangeKey(id))
        outcomes.note(.retrying(failure), of: id, record)
      } else {
        drop(id, because: failure)
      }
    }
  }

  /// CHANGE-5: the scheduled change is approved as before, and keeps its place in the queue.
  mutating func retryScheduled(because failure: ChangeFailure) {
    for (id, record) in all where record.scheduledAt != nil {
      records.update(ChangeKey(id)) { $0.scheduledAt = nil }
      outcomes.note(.retrying(failure), of: id, record)
    }
  }

  /// V7: removes the scheduled changes and returns the validators that result from them.
  mutating func takeScheduled(for committee: Members) -> [Validator] {
    var new: [Validator] = committee.validators
    for (id, record) in decided where record.scheduledAt != nil {
      _ = new.take(record.change)
      outcomes.note(.inForce, of: id, record)
      drop(id)
    }
    return new
  }

  /// V5: what nobody can take back any more, and what can never fit again.
  mutating func dropStale(for committee: Members, voters: Members) {
    for (id, record) in all where record.scheduledAt == nil {
      let isOrphan: Bool = record.approvedAt == nil && voters.place(of: record.proposer) == nil
      let isVoid: Bool =
        record.change.subject.map { committee.place(of: $0) == nil }
        ?? record.change.newKey.map { committee.place(of: $0) != nil } ?? false
      if isOrphan || isVoid { drop(id, because: isVoid ? .noLongerFits : .proposerLeft) }
    }
  }

  /// CHANGE-5: drops the approved changes that needed one that is gone. Left waiting, they could take effect by surprise much later.
  mutating func dropUnfit(for committee: Members, under rules: ProtocolRules) {
    guard rules.changesValidatorsPromptly else { return }
    guard !isEmpty, !isAnyScheduled else { return }
    var (validators, unfit) = (committee.validators, decided)
    // One can need a later one, which was under way when it was approved and has failed since.
    while let place = unfit.firstIndex(where: { validators.take($0.record.change) == nil }) { unfit.remove(at: place) }
    for (id, _) in unfit { drop(id, because: .noLongerFits) }
  }

  /// HEAL-2: what healing has chosen for one set may concentrate the next. It chooses again at the end of the epoch.
  mutating func dropWaitingHealing(under rules: ProtocolRules) {
    guard rules.healsWithoutConcentrating else { return }
    for (id, record) in all where record.cause == .health && record.scheduledAt == nil {
      drop(id, because: .noLongerFits)
    }
  }

  /// OPERATOR-4
  mutating func replaceVoter(_ key: PublicKey, by next: PublicKey) {
    for (id, record) in all where record.approvedAt != nil && record.cause == .proposal && record.proposer == key {
      records.update(ChangeKey(id)) { $0.proposer = next }
    }
    for (id, record) in all where record.approvedAt == nil && record.approvals.contains(key) {
      if record.proposer == key {
        drop(id, because: .proposerLeft)
      } else {
        records.update(ChangeKey(id)) { $0.approvals.removeAll { $0 == key } }
      }
    }
  }

  mutating func removeAll() {
    for (id, _) in all { drop(id) }
  }
}

extension ChangeRecord {
  /// Waits for its resharing to begin.
  var isApprovedOnly: Bool { approvedAt != nil && scheduledAt == nil }
}
