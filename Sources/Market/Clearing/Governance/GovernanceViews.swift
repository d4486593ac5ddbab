// Read access to governance, at the engine's height. Nothing here changes replicated state.

public import Governance
public import Primitives

extension ClearingHouse {
  // MARK: Membership

  /// The present committee, in its order.
  public var validators: [Validator] { market.rulebook.validators }
  /// OPERATOR-1: the same with each validator's voting key in place of its identity key.
  public var voters: Members { market.rulebook.governance.voters }
  /// Counts committees from 0.
  public var committeeNumber: Epoch { market.rulebook.committee.number }
  /// Every committee that there was, in order.
  public var committees: [(number: Epoch, record: CommitteeRecord)] {
    market.rulebook.governance.validatorSet.committees
  }
  /// What is not in force yet, in the order of proposing.
  public var changes: [(id: ChangeID, record: ChangeRecord)] { market.rulebook.governance.changes.all }
  /// V6: the committee with everything that is scheduled or approved; nil where nothing waits to be scheduled.
  public var nextValidators: [Validator]? { market.rulebook.governance.nextValidators }
  /// Whether a change is scheduled, or an approved change of the validators waits for its turn.
  public var isChangeUnderWay: Bool { nextValidators != nil || changes.contains { $0.record.scheduledAt != nil } }
  /// CHANGE-2: the committee after the one change whose turn it is; nil if none waits, or one is under way.
  public var validatorsAfterNextChange: [Validator]? { market.rulebook.governance.validatorsAfterNextChange }
  /// REKEY-7: whether that change is a vote for a fresh group key.
  public var isNextChangeForNewGroupKey: Bool { market.rulebook.governance.isNextChangeForNewGroupKey }
  /// CHANGE-6: what became of the latest changes of the validators, oldest first.
  public var changeOutcomes: [ChangeOutcome] { market.rulebook.governance.changes.outcomes.all }
  /// VOTE-1: when an open vote lapses; nil if it is not open, or the rules let it stay open.
  public func deadline(of vote: OpenVote) -> Timestamp? { market.rulebook.governance.deadlines[vote] }
  /// VOTE-1: the latest nominations and dismissals that have lapsed, oldest first.
  public var lapsedVotes: [(vote: OpenVote, outcome: LapsedVote)] { market.rulebook.governance.deadlines.lapsed }
  /// Who is decided to become a validator, or stands by to take one's place.
  public var expectedValidators: [PublicKey] { market.rulebook.governance.expectedValidators }

  /// Nil unless this validator or standby has one.
  public func operatorKey(of identity: PublicKey) -> PublicKey? { market.rulebook.governance.operatorKeys[identity] }

  /// ATTEST-1: nil unless this validator or standby has one.
  public func attestationKey(of identity: PublicKey) -> PublicKey? {
    market.rulebook.governance.attestationKey(of: identity)
  }

  /// ATTEST-2: for which validator a key attests.
  public var attesters: Attesters { market.rulebook.governance.attesters }

  /// Whether the block at `height` installed the present committee.
  public func isCommitteeInstalled(at height: Height) -> Bool {
    market.rulebook.governance.validatorSet.isInstalled(at: height)
  }

  /// REKEY-4: whether a block above `height` has taken a key out of the set.
  public func hasValidatorLeft(after height: Height) -> Bool {
    market.rulebook.governance.validatorSet.hasKeyLeft(after: height)
  }

  /// Identity keys of a committee, present or past.
  public func committeeKeys(_ number: Epoch) -> [PublicKey]? {
    market.rulebook.governance.validatorSet.keys(ofCommittee: number)
  }

  /// Why V1 to V8 would refuse a proposal, an approval or a withdrawal in the next block; nil where they would not, and
  /// for every other action. Judged on a copy, which shares all tables but the one of changes.
  public func refusal(of action: Action, by signer: PublicKey) -> RejectionCode? {
    // Every voting key has an account.
    guard let account = market.portfolios.find(AccountID(signer)) else { return .notAuthorized }
    var copy = market
    do throws(Rejection) {
      switch action {
      case .proposeChange(let change):
        try ValidatorActions.propose(change, signer, account, custody: custody, in: &copy)
      case .approveChange(let id): try ValidatorActions.approve(id, signer, account, custody: custody, in: &copy)
      case .withdrawChange(let id): try ValidatorActions.withdraw(id, signer, account, in: &copy)
      default: break
      }
      return nil
    } catch { return error.code }
  }

  /// Why a market change would be refused if its turn came now. For a payout it goes through all holdings.
  public func refusal(of change: MarketChange) -> MarketChangeFault? {
    MarketChanges.fault(of: change, custody: custody, in: market) ?? Treasury.faultInCover(of: change, in: market)
  }

  // MARK: The market's terms

  public var amendments: MarketAmendments { market.rulebook.amendments }
  /// SAFE-1: a sentence for each value in force or announced that is outside its safe range.
  public var unsafeValues: [String] { market.rulebook.unsafeValues }
  /// The real time at which the first running notice of new margins ends: the floor's, or that of risk parameters (GOV-2).
  public var marginNoticeEnd: Timestamp? { market.rulebook.marginNoticeEnd }

  /// GOV-2: when settings would apply if they were decided in the last block.
  public func start(of settings: [MarketSetting]) -> Timestamp { MarketChanges.start(of: settings, in: market) }

  // MARK: Protocol

  /// VER-1: of the open block, or of the last one.
  public var rules: ProtocolRules { market.rulebook.governance.protocolState.rules }
  /// V10: the version by which the last block was executed.
  public var protocolVersion: ProtocolVersion { rules.version }
  /// The version by which the next block is executed.
  public var nextProtocolVersion: ProtocolVersion {
    let height: Height = market.height
    return market.rulebook.governance.version(after: height)
  }
  /// V13: the upgrade that is decided and not in force yet, once its activation block is known.
  public var upgrade: Upgrade? { market.rulebook.governance.upgrade }
  /// UPGRADE-1: the upgrade that is decided for a time and not in force yet.
  public var timedUpgrade: TimedUpgrade? { market.rulebook.governance.changes.timedUpgrade }
  /// The version that every node needs now or soon: that of the decided upgrade, or else the one in force.
  public var neededProtocolVersion: ProtocolVersion { timedUpgrade?.version ?? upgrade?.version ?? protocolVersion }
  /// The versions after 1 that this chain has run, oldest first.
  public var activations: [(version: ProtocolVersion, record: ActivationRecord)] {
    market.rulebook.governance.protocolState.activations
  }

  /// UPGRADE-2: the newest version that a validator has said it runs. Without its word, the version in force.
  public func declaredVersion(of identity: PublicKey) -> ProtocolVersion {
    market.rulebook.governance.declaredVersion(of: identity)
  }

  /// UPGRADE-3: whether the time of a decided upgrade has come, and it waits for recent declarations of a quorum.
  public var awaitsDeclarations: Bool { timedUpgrade.map { $0.time <= timestamp && upgrade == nil } ?? false }

  /// UPGRADE-3: whether a validator counts as ready for a version.
  public func isReady(_ identity: PublicKey, for version: ProtocolVersion) -> Bool {
    market.rulebook.governance.upgradeGate.hasDeclared(
      version, identity, recentAt: awaitsDeclarations ? timestamp : nil)
  }

  /// V14: what a program cannot follow that runs `newest` at most, in force or to come.
  public func upgrade(beyond newest: ProtocolVersion) -> Upgrade? { market.rulebook.governance.upgrade(beyond: newest) }

  /// VER-6: the version under which a present or past committee signed.
  public func version(ofCommittee number: Epoch) -> ProtocolVersion {
    market.rulebook.governance.protocolState.version(ofCommittee: number)
  }

  /// The present value. Before the migration has stored the parameter, the value that it will store.
  public func parameter(_ parameter: Parameter) -> Int64 {
    market.rulebook.governance.protocolState.value(of: parameter)
  }

  /// Nil until the migration has stored the parameter.
  public func parameterRecord(_ parameter: Parameter) -> ParameterRecord? {
    market.rulebook.governance.protocolState.record(of: parameter)
  }

  // MARK: Health and standby

  /// Nominated, resting and ready, ascending by key.
  public var standbys: [StandbyRecord] { market.rulebook.governance.standbys.all }

  /// Of somebody who stands by; nil for anybody else.
  public func standby(_ key: PublicKey) -> StandbyRecord? { market.rulebook.governance.standbys[key] }

  /// Of a validator of the present committee; nil for anybody else.
  public func health(of key: PublicKey) -> HealthRecord? {
    market.rulebook.governance.health.record(of: key, in: market.rulebook.committee)
  }

  /// The faults of a present validator that count (H7).
  public func faults(of key: PublicKey) -> HealthFaults {
    market.rulebook.governance.health.faults(of: key, in: market.rulebook.committee)
  }

  // MARK: Bonds and offences

  /// Everything that is posted.
  public var bonded: Amount { market.bonded }
  /// Those that are remembered, by committee and key.
  public var offences: [(key: OffenceKey, record: OffenceRecord)] { market.rulebook.governance.offences.all }

  /// Nil where it was not punished, or is forgotten (J4).
  public func offence(_ key: OffenceKey) -> OffenceRecord? { market.rulebook.governance.offences[key] }

  /// J5: no change may bring this key among the validators.
  public func isJailed(_ key: PublicKey) -> Bool {
    market.rulebook.governance.offences.isJailed(key, at: market.height)
  }

  /// Of any key, whether a validator's or not.
  public func standing(of key: PublicKey) -> StandingView {
    market.rulebook.governance.standing(of: key, at: market.height)
  }
}
