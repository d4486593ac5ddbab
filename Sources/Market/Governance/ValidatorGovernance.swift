// Validator governance: membership, protocol upgrades, parameters, health, standby, bonds and slashing.
//
// It is pure and deterministic, and holds no balances or prices. The engine that owns it must:
//
// 1. Include its tables when it seals, rolls back or loads state, and call `rebuild` after loading or undoing a block.
// 2. Call `beginBlock` before the transactions of a block and `endBlock` after them.
// 3. Apply the returned effects before its next call, and store `GovernanceContext.nextChange`.
//
// An action that throws has changed nothing. Actions write only to tables, so a table rollback undoes them completely.

public import Ledger
public import Primitives

/// Wires together the parts of governance. Each part owns its tables, and only this type can change a part.
public struct ValidatorGovernance: StateTables {
  public private(set) var validatorSet: ValidatorSet = ValidatorSet()
  public private(set) var changes: ChangeQueue = ChangeQueue()
  public private(set) var bonds: BondBook = BondBook()
  public private(set) var offences: OffenceRegister = OffenceRegister()
  public private(set) var health: HealthMonitor = HealthMonitor()
  public private(set) var standbys: StandbyPool = StandbyPool()
  public private(set) var operatorKeys: OperatorKeys = OperatorKeys()
  public private(set) var attestationKeys: AttestationKeys = AttestationKeys()
  public private(set) var deadlines: VoteDeadlines = VoteDeadlines()
  public private(set) var upgradeGate: UpgradeGate = UpgradeGate()
  public private(set) var protocolState: ProtocolState
  /// Never read. An existential makes the compiler pass this large struct by address instead of copying it.
  private let byAddress: any Sendable = 0

  // MARK: Tables

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (
      visitor.list(&validatorSet), visitor.list(&changes), visitor.list(&bonds), visitor.list(&offences),
      visitor.list(&health), visitor.list(&standbys), visitor.list(&operatorKeys), visitor.list(&attestationKeys),
      visitor.list(&deadlines), visitor.list(&upgradeGate), visitor.list(&protocolState)
    )
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  /// Loads the version record into an empty state, for a scratch engine that needs only the protocol rules.
  public mutating func load(_ version: VersionRecord) { protocolState.load(version) }

  /// Derives the committee and the protocol rules from the tables.
  public mutating func rebuild() {
    protocolState.rebuild()
    validatorSet.rebuild()
  }

  // MARK: Reading

  @inlinable public var committee: Members { validatorSet.committee }

  /// OPERATOR-1: the committee with each validator's voting key in place of its identity key.
  public var voters: Members { operatorKeys.voters(of: committee) }

  /// V6: the committee with everything that is scheduled or approved; nil where nothing waits to be scheduled.
  public var nextValidators: [Validator]? {
    let fold: (validators: [Validator], waiting: [ChangeID]) = changes.folded(into: committee.validators)
    return fold.waiting.isEmpty ? nil : fold.validators
  }

  /// CHANGE-2: the committee after the one change whose turn it is; nil if none waits, or one is under way.
  public var validatorsAfterNextChange: [Validator]? { changes.next(for: committee.validators)?.validators }

  /// REKEY-7: whether that change is a vote for a fresh group key, which needs a hand-over although the set stays.
  public var isNextChangeForNewGroupKey: Bool {
    changes.next(for: committee.validators).flatMap { changes[$0.id]?.change } == .newGroupKey
  }

  /// ATTEST-2
  public var attesters: Attesters { Attesters(voters: voters, keys: attestationKeys) }

  /// Of a validator, a standby or an approved candidate, by its identity key.
  public func attestationKey(of identity: PublicKey) -> PublicKey? { attestationKeys[votingKey(of: identity)] }

  /// Who is decided to become a validator, or stands by to take one's place.
  public var expectedValidators: [PublicKey] {
    changes.decided.compactMap(\.record.change.newKey)
      + standbys.all.filter { $0.approvedAt != nil }.map(\.validator.key)
  }

  /// In the order of proposing. The engine enacts or refuses each, and then calls `finishMarketChange`.
  public var decidedMarketChanges: [(id: ChangeID, change: MarketChange)] { changes.decidedMarketChanges }

  /// V13: the upgrade that is decided and not in force yet, once its activation block is known.
  public var upgrade: Upgrade? { upgradeGate.upgrade ?? changes.upgrade }

  /// UPGRADE-2: the newest version that a validator has said it runs. Without its word, the version in force.
  public func declaredVersion(of identity: PublicKey) -> ProtocolVersion {
    upgradeGate.declaredVersion(of: identity) ?? protocolState.rules.version
  }

  /// The version that executes the block after the one at `height`.
  public func version(after height: Height) -> ProtocolVersion {
    guard let upgrade, upgrade.from <= height &+ 1 else { return protocolState.rules.version }
    return upgrade.version
  }

  /// V14: what a program cannot follow that runs `newest` at most, in force or to come.
  public func upgrade(beyond newest: ProtocolVersion) -> Upgrade? {
    protocolState.upgrade(beyond: newest, decided: upgrade)
  }

  /// Of any key, whether a validator's or not.
  public func standing(of key: PublicKey, at height: Height) -> StandingView {
    let isJailed: Bool = offences.isJailed(key, at: height)
    return StandingView(
      bond: bonds.amount(of: AccountID(key)), isBondLocked: isBondLocked(of: key, at: height), isJailed: isJailed,
      jailedThrough: isJailed ? offences.jailedThrough(key) : nil,
      offences: offences.all.count { $0.key.offender == key })
  }

  /// G3
  private func isBondLocked(of key: PublicKey, at height: Height) -> Bool {
    if committee.place(of: key) != nil { return true }
    if changes.all.contains(where: { $0.record.approvedAt != nil && $0.record.change.newKey == key }) { return true }
    return validatorSet.isAccountable(key, at: height)
  }

  private var constraints: ChangeConstraints {
    ChangeConstraints(committee: committee, version: protocolState.rules.version, offences: offences)
  }

  /// Of validators, standbys and those who are decided to join.
  private var identities: [PublicKey] { committee.validators.map(\.key) + expectedValidators }

  /// OPERATOR-1
  private func votingKey(of identity: PublicKey) -> PublicKey { operatorKeys[identity] ?? identity }

  /// OPERATOR-5, ATTEST-3: ends the operator keys and attestation keys of everybody else.
  private mutating func keepKeys(of identities: [PublicKey]) {
    operatorKeys.keep(only: identities)
    attestationKeys.keep(only: identities.map(votingKey))
  }

  /// Those who act for the market have accounts, so that their commands have nonces.
  private var memberAccounts: [GovernanceEffect] {
    committee.validators.map { AccountID($0.key) }.filter { !$0.isReserved }.map { .ensureAccount($0) }
  }

  // MARK: Genesis

  /// Installs the first committee and protocol version.
  public mutating func found(_ validators: [Validator], version: ProtocolVersion) -> [GovernanceEffect] {
    invariant(committee.validators.isEmpty, "governance was founded twice")
    protocolState.found(version)
    validatorSet.install(validators, number: 0, at: 0)
    return memberAccounts
  }

  /// V9: installs the committee of a resumed chain. Pending changes, standbys and health records are deleted.
  public mutating func resume(with validators: [Validator], at height: Height, time: Timestamp) -> [GovernanceEffect] {
    changes.removeAll()
    // Else whoever held the former keys could send somebody after the new validators (H8).
    standbys.removeAll()
    health.removeAll()
    deadlines.removeAll()
    upgradeGate.removeAll()
    keepKeys(of: validators.map(\.key))
    validatorSet.install(validators, number: committee.number &+ 1, at: height)
    holdFormerCommitteeAccountable(from: time)
    return [.discardObservations] + memberAccounts
  }

  /// Evidence against the committee that has just ended counts for a minimum of time, however fast blocks come (PERIOD-1).
  private mutating func holdFormerCommitteeAccountable(from time: Timestamp) {
    guard protocolState.rules.safetyPeriodsHaveMinimumTime, !Mutant.has(.periodCountsBlocksOnly) else { return }
    validatorSet.startEvidencePeriod(at: time)
  }

  // MARK: Blocks

  /// Measures the committee that ordered the block, then applies the upgrade and the changes that take effect in it.
  public mutating func beginBlock(
    _ steps: [MembershipStep], conduct: BlockConduct?, in context: inout GovernanceContext
  ) -> [GovernanceEffect] {
    let height: Height = context.height
    health.watch(context.canChangeValidators ? conduct : nil, of: committee)
    let orderedBy: Epoch = committee.number
    let isActivation: Bool = protocolState.stepVersion(to: changes.isEmpty ? nil : upgrade, &changes, at: height)
    changes.beginBlock(at: height, under: protocolState.rules)
    lapseOverdueVotes(in: context)
    let effects: [GovernanceEffect] = steps.isEmpty ? [] : stepMembership(steps, in: &context)
    adjustHealth(to: steps, orderedBy: orderedBy)
    if protocolState.needsMigration {
      // VER-3. A validator change in the same block has ended the committee already.
      if isActivation, committee.number == orderedBy { validatorSet.beginCommittee(at: height) }
      protocolState.migrate(committee: committee.number, at: height)
    }
    protocolState.stepParameters(&changes, at: height)
    validatorSet.noteSeats()
    stepPeriods(isActivation: isActivation, in: context)
    if validatorSet.isInstalled(at: height) { offences.forgetOffences(of: validatorSet, at: height) }
    return effects
  }

  /// Drops what has not found a quorum in time, before this block's transactions could complete it (VOTE-1).
  private mutating func lapseOverdueVotes(in context: GovernanceContext) {
    for vote in deadlines.takeOverdue(at: context.time) {
      switch vote {
      case .change(let id):
        // An activation in this block has dropped the open upgrades.
        if changes[id] != nil { changes.drop(id, because: .lapsed) }
      case .nomination(let key):
        noteLapse(of: vote, about: key, at: context.height)
        standbys.dropNomination(of: key)
      case .dismissal(let key):
        noteLapse(of: vote, about: key, at: context.height)
        standbys.dropDismissal(of: key)
      }
    }
  }

  private mutating func noteLapse(of vote: OpenVote, about key: PublicKey, at height: Height) {
    guard let name = standbys[key]?.validator.name else { return }
    deadlines.note(LapsedVote(name: name, at: height), of: vote)
  }

  /// Keeps a change of the validators from counting against their health. Reports about the committee `orderedBy` end with
  /// it, and nobody is blamed for silence while a change is under way (CHANGE-7).
  private mutating func adjustHealth(to steps: [MembershipStep], orderedBy: Epoch) {
    guard protocolState.rules.changesValidatorsPromptly else { return }
    if committee.number != orderedBy { health.forgetReports() }
    if !steps.isEmpty || changes.isAnyScheduled, !Mutant.has(.changeSilencesValidators) {
      health.excuseSilence(in: committee)
    }
  }

  /// Ends the minimum times of evidence windows and jail terms that have passed, and starts those that begin in this block
  /// (PERIOD-1).
  private mutating func stepPeriods(isActivation: Bool, in context: GovernanceContext) {
    guard protocolState.rules.safetyPeriodsHaveMinimumTime, !Mutant.has(.periodCountsBlocksOnly) else { return }
    let reached = timeReachedByPeriods(in: context)
    validatorSet.expireEvidencePeriods(at: reached)
    offences.expireJailPeriods(at: reached)
    if isActivation {
      validatorSet.restartEvidencePeriods(at: context.height, time: context.time)
      offences.restartJailPeriods(at: context.height, time: context.time)
    } else if validatorSet.isInstalled(at: context.height) {
      validatorSet.startEvidencePeriod(at: context.time)
    }
  }

  /// A period does not run during an outage, so none can end in the one before this block (PERIOD-3).
  private func timeReachedByPeriods(in context: GovernanceContext) -> Timestamp {
    guard protocolState.rules.pausesPeriods else { return context.time }
    return context.time - context.outage
  }

  /// PERIOD-3: after `beginBlock`, once for each outage.
  public mutating func prolongPeriods(by outage: Timestamp, at time: Timestamp) {
    validatorSet.prolongEvidencePeriods(by: outage, at: time)
    offences.prolongJailPeriods(by: outage, at: time)
  }

  public mutating func finishMarketChange(_ id: ChangeID) { changes.drop(id) }

  /// H6, J7: scores the observations of a completed round. Pass each returned offence to `punish`.
  public mutating func judge(_ round: IndexRound) -> [OffenceKey] {
    invariant(round.observations.count == committee.validators.count, "a round needs one entry for each validator")
    health.judgeObservations(round, of: committee)
    return offences.judgePrices(round, of: committee)
  }

  /// J5, H2, H8: queues the removal of jailed validators and, at the end of an epoch, the replacement of a faulty one.
  /// Returns the outcomes of changes in this block (CHANGE-6).
  public mutating func endBlock(conduct: BlockConduct?, in context: inout GovernanceContext) -> [GovernanceEffect] {
    let rules = protocolState.rules
    offences.enforceJail(on: committee, changes: &changes, version: rules.version, in: &context)
    changes.dropUnfit(for: committee, under: rules)
    if health.isWatched, conduct?.endsEpoch == true {
      health.endEpoch(of: committee)
      standbys.rest()
      heal(in: &context)
    }
    setDeadlines(at: context.time)
    stepTimedUpgrade(in: context)
    return changes.endBlock().map(GovernanceEffect.changeOutcome)
  }

  private mutating func setDeadlines(at time: Timestamp) {
    guard protocolState.rules.lapsesOpenVotes else { return }
    deadlines.endBlock(changes: changes, standbys: standbys, at: time)
  }

  /// UPGRADE-3. The set that a change is about to bring in must be ready too, because it may take over at the activation.
  private mutating func stepTimedUpgrade(in context: GovernanceContext) {
    let committee = committee
    upgradeGate.keepDeclarations(of: committee, beyond: protocolState.rules.version)
    let decided = changes.isEmpty ? nil : changes.timedUpgrade
    let successors = decided == nil ? committee : Members(changes.afterScheduled(committee.validators))
    upgradeGate.endBlock(awaiting: decided, committee: committee, successors: successors, in: context)
  }

  /// Changes of the committee come into force or fail, and with them those who stand by.
  private mutating func stepMembership(_ steps: [MembershipStep], in context: inout GovernanceContext)
    -> [GovernanceEffect]
  {
    let height = context.height
    let former: Members = committee
    let scheduled: [ChangeQueue.Entry] = changes.all.filter { $0.record.scheduledAt != nil }
    var effects: [GovernanceEffect] = []
    for step in steps {
      switch step {
      case .adopt: effects += adopt(at: height)
      case .schedule:
        // Today's key generation never reports this step.
        EarlierRules.schedule(&changes, for: committee, at: height)
      case .scheduleNext: changes.scheduleNext(for: committee, at: height)
      case .fail: changes.failScheduled(for: committee, because: .resharingFailed)
      case .failAttempt(let failure): changes.failScheduled(for: committee, because: failure)
      case .retry(let absent): changes.retryScheduled(because: .absent(absent))
      case .requestFreshKey:
        let constraints = self.constraints
        _ = changes.changeByRule(.newGroupKey, cause: .departure, under: constraints, in: &context)
      }
    }
    let records: [ChangeRecord] = scheduled.map(\.record)
    let left: [Validator] = former.validators.filter { committee.place(of: $0.key) == nil }
    for validator in left {
      let removals: UInt32 = health.remove(validator.key)
      standbys.leave(validator, removals: removals, by: records, at: height)
    }
    for validator in committee.validators where former.place(of: validator.key) == nil {
      let removals: UInt32 = standbys.join(validator, by: records)
      health.admit(validator.key, removals: removals)
    }
    if !left.isEmpty { standbys.forgetNominations(outside: voters) }
    for (id, record) in scheduled where record.cause == .health { settleEntry(id, record, after: steps) }
    keepKeys(of: identities)
    return effects
  }

  /// V7
  private mutating func adopt(at height: Height) -> [GovernanceEffect] {
    let decided = changes.decided
    let new: [Validator] = changes.takeScheduled(for: committee)
    let hasFreshKey = decided.contains { $0.record.scheduledAt != nil && $0.record.change == .newGroupKey }
    let hasOtherKeys = validatorSet.adopt(new, hasFreshKey: hasFreshKey, at: height)
    operatorKeys.followRotations(in: decided, to: committee)
    changes.dropStale(for: committee, voters: voters)
    changes.dropWaitingHealing(under: protocolState.rules)
    return hasOtherKeys ? [.discardObservations] + memberAccounts : []
  }

  /// H10: drops a replacement whose key generation failed, unless it is already being retried, or the state shows that the
  /// standby was not at fault.
  private mutating func settleEntry(_ id: ChangeID, _ record: ChangeRecord, after steps: [MembershipStep]) {
    let standby = record.change.newcomer?.key
    var failure: ChangeFailure = .resharingFailed
    switch steps.first {
    case .failAttempt(let reason) where reason.absentees.contains(where: { $0 == standby }): failure = reason
    case .failAttempt, .retry: return
    default: break
    }
    if let open = changes[id] {
      guard open.scheduledAt == nil else { return }
      changes.drop(id, because: failure)
    }
    if let standby { standbys.noteFailedEntry(of: standby) }
  }

  /// H8, HEAL-1, HEAL-2: one seat at a time, and what operators have decided comes first.
  private mutating func heal(in context: inout GovernanceContext) {
    guard protocolState.rules.healsWithoutConcentrating else {
      return EarlierRules.replaceWorst(by: health, from: standbys, under: constraints, changes: &changes, in: &context)
    }
    guard changes.decided.isEmpty else { return }
    let constraints = self.constraints
    let healing = Healing(of: committee, ready: standbys.ready)
    for change in healing.changes(vacated: standbys.vacated, faulty: health.faultyValidators(of: committee)) {
      if changes.changeByRule(change, cause: .health, under: constraints, in: &context) { return }
    }
  }

  // MARK: Actions

  /// V1 to V4, V8, V11, OPERATOR-2, ATTEST-1.
  public mutating func propose(
    _ change: ValidatorChange, by sender: ActionSender, in context: inout GovernanceContext
  ) throws(GovernanceError) -> [GovernanceEffect] {
    if case .attestationKey(let key) = change { return try name(attestationKey: key, by: sender, at: context.time) }
    if case .operatorKey(let key, let identity) = change {
      try judge(operatorKey: key, of: identity)
      let isFirst = operatorKeys[identity] == nil || Mutant.has(.identityKeyReplacesOperator)
      if isFirst, sender.key == identity, sender.isOwner {
        // Else a thief would outlast the rotation that is meant to shut it out.
        let isRotating = changes.decided.contains { $0.record.change.rotation?.former == identity }
        guard !isRotating else { throw .validatorConflict }
        // ATTEST-2: else one validator could give another's attestation key a vote.
        guard !attestationKeys.contains(key) else { throw .validatorConflict }
        return install(operatorKey: key, of: identity)
      }
    }
    let id = context.nextChange
    try changes.propose(change, by: sender, of: voters, under: constraints, in: &context)
    return enactOperatorKey(id)
  }

  /// V2
  public mutating func approve(
    _ id: ChangeID, by sender: ActionSender, in context: GovernanceContext
  ) throws(GovernanceError) -> [GovernanceEffect] {
    if case .operatorKey(let key, let identity)? = changes[id]?.change { try judge(operatorKey: key, of: identity) }
    try changes.approve(id, by: sender, of: voters, under: constraints, in: context)
    return enactOperatorKey(id)
  }

  /// OPERATOR-2
  private func judge(operatorKey key: PublicKey, of identity: PublicKey) throws(GovernanceError) {
    let known = identities
    guard known.contains(identity) else { throw .unknownValidator }
    guard !AccountID(key).isReserved else { throw .badTerms }
    guard !known.contains(key), !operatorKeys.contains(key) else { throw .validatorConflict }
  }

  /// OPERATOR-3: with the last approval, because the former key may be stolen.
  private mutating func enactOperatorKey(_ id: ChangeID) -> [GovernanceEffect] {
    guard let record = changes[id], record.approvedAt != nil, case .operatorKey(let key, let identity) = record.change
    else { return [] }
    changes.drop(id)
    return install(operatorKey: key, of: identity)
  }

  /// OPERATOR-4. The key gets an account, so that its commands have nonces.
  private mutating func install(operatorKey key: PublicKey, of identity: PublicKey) -> [GovernanceEffect] {
    let former = votingKey(of: identity)
    operatorKeys.set(key, for: identity)
    attestationKeys.keep(only: identities.map(votingKey))
    changes.replaceVoter(former, by: key)
    standbys.forgetVotes(of: former)
    return [.ensureAccount(AccountID(key))]
  }

  /// ATTEST-1, ATTEST-3. The key gets an account, so that its commands have nonces.
  private mutating func name(
    attestationKey key: PublicKey?, by sender: ActionSender, at time: Timestamp
  ) throws(GovernanceError) -> [GovernanceEffect] {
    let known = identities
    guard sender.isOwner, known.map(votingKey).contains(sender.key) else { throw .notAuthorized }
    guard let key else {
      attestationKeys.revoke(for: sender.key)
      return []
    }
    guard attestationKeys[sender.key] != key else { return [] }
    guard !AccountID(key).isReserved else { throw .badTerms }
    guard !known.contains(key), !operatorKeys.contains(key), !attestationKeys.contains(key) else {
      throw .validatorConflict
    }
    try attestationKeys.name(key, for: sender.key, at: time)
    return [.ensureAccount(AccountID(key))]
  }

  /// V5, VOTE-2
  public mutating func withdraw(_ id: ChangeID, by sender: ActionSender) throws(GovernanceError) {
    try changes.withdraw(id, by: sender, of: voters, under: protocolState.rules)
  }

  /// UPGRADE-2. The identity key signs, because only the node knows which release it runs.
  public mutating func declare(_ version: ProtocolVersion, by sender: ActionSender, at time: Timestamp)
    throws(GovernanceError)
  {
    _ = try committee.authorize(sender)
    upgradeGate.declare(version, for: sender.key, under: protocolState.rules.version, at: time)
  }

  /// H7 to H9.
  public mutating func standby(
    _ step: StandbyStep, by sender: ActionSender, in context: GovernanceContext
  ) throws(GovernanceError) -> [GovernanceEffect] {
    switch step {
    case .nominate(let validator):
      return try standbys.nominate(validator, by: sender, of: voters, for: committee, in: context)
    case .dismiss(let key):
      try standbys.dismiss(key, by: sender, of: voters)
      keepKeys(of: identities)
    case .withdrawVote(let key): try standbys.withdrawVote(on: key, by: sender, of: voters)
    case .rejoin:
      try standbys.rejoin(sender, isJailed: offences.isJailed(sender.key, at: context.height), at: context.height)
    }
    return []
  }

  /// H4
  public mutating func report(_ report: LatenessReport, by sender: ActionSender) throws(GovernanceError) {
    try health.report(report, by: sender, in: committee)
  }

  /// G1: the caller has checked that the sender owns its account, and that the amount is positive and free of margin.
  public mutating func postBond(
    _ amount: Amount, by sender: ActionSender, into account: BondAccount
  ) throws(GovernanceError) -> [GovernanceEffect] {
    invariant(sender.isOwner, "the engine did not authorize a bond")
    return try bonds.post(amount, from: sender.account, into: account)
  }

  /// G3
  ///
  /// - Parameter canTransfer: the bond account exists, and the sender's account can receive money.
  public mutating func releaseBond(
    _ amount: Amount, by sender: ActionSender, canTransfer: Bool, at height: Height
  ) throws(GovernanceError) -> [GovernanceEffect] {
    guard sender.isOwner else { throw .notAuthorized }
    guard canTransfer, amount > 0, amount <= bonds.amount(of: sender.account) else { throw .badAmount }
    guard !isBondLocked(of: sender.key, at: height) else { throw .bondLocked }
    return bonds.release(amount, to: sender.account)
  }

  /// Releases a bond to pay its owner's debt (CHARGE-7). A locked bond stays, or a validator could save it from slashing by losing
  /// it to a friend.
  public mutating func recallBond(upTo debt: Amount, of id: AccountID, at height: Height) -> [GovernanceEffect] {
    let amount = min(debt, bonds.amount(of: id))
    guard amount > 0, !isBondLocked(of: PublicKey(words: id.words), at: height) else { return [] }
    return bonds.release(amount, to: id)
  }

  /// J1, J2, J4: the offence that a report proves. `verdict` is what the host found about the proof.
  public func offence(
    provenBy report: EvidenceReport, verdict: EvidenceVerdict?, at height: Height
  ) throws(GovernanceError) -> OffenceKey {
    guard report.kind.isReported, let verdict, report.keys.contains(verdict.offender),
      validatorSet.keys(ofCommittee: report.committee) == report.keys,
      verdict.versions.contains(protocolState.version(ofCommittee: report.committee))
    else { throw .badEvidence }
    guard validatorSet.isAccountable(report.committee, at: height) else { throw .lateEvidence }
    return OffenceKey(committee: report.committee, offender: verdict.offender, kind: report.kind, place: verdict.place)
  }

  /// J3, J4, G4: records an offence, slashes the bond and jails the key.
  ///
  /// - Parameter canSlash: the bond account exists, and the insurance fund can receive money.
  public mutating func punish(
    _ offence: OffenceKey, canSlash: Bool, in context: GovernanceContext
  ) throws(GovernanceError) -> [GovernanceEffect] {
    let effects = try offences.punish(offence, bonds: &bonds, canSlash: canSlash, at: context.height)
    startJailPeriod(for: offence, at: context.time)
    return effects
  }

  /// A jail term lasts for a minimum of time, however fast blocks come (PERIOD-1).
  private mutating func startJailPeriod(for offence: OffenceKey, at time: Timestamp) {
    guard protocolState.rules.safetyPeriodsHaveMinimumTime, !Mutant.has(.periodCountsBlocksOnly) else { return }
    offences.startJailPeriod(for: offence, at: time)
  }
}

extension ValidatorGovernance {
  /// An empty state. Call `found`, or load stored records and call `rebuild`.
  ///
  /// - Parameter initialParameters: the values that the genesis sets.
  public init(initialParameters: [ParameterValue] = []) {
    self.init(protocolState: ProtocolState(initialParameters: initialParameters))
  }
}
