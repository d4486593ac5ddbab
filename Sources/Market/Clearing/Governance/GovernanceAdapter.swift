// Connects the engine to `ValidatorGovernance`: supplies its inputs and applies its effects.

public import Governance
public import Ledger
public import Primitives

extension ClearingHouse {
  // MARK: Blocks

  mutating func beginGovernance(_ input: BlockInput) {
    let context: GovernanceContext = governanceContext
    apply(tables.governance.beginBlock(input.membership, conduct: input.conduct, in: context))
  }

  mutating func endGovernance(_ input: BlockInput) {
    var context: GovernanceContext = governanceContext
    tables.governance.endBlock(conduct: input.conduct, in: &context)
    totals.nextChange = context.nextChange
  }

  /// H6, J7: a round of an index is complete, with this median.
  mutating func judgeObservations(of feed: FeedKey, round: Round, median: Price) {
    guard feed.expiry == 0 else { return }
    var observations: [IndexObservation?] = Array(repeating: nil, count: validators.count)
    for place in observations.indices {
      guard let record = tables.observations[ObservationKey(feed, ValidatorIndex(truncatingIfNeeded: place))] else {
        continue
      }
      observations[place] = IndexObservation(round: record.round, price: record.price)
    }
    let completed: IndexRound = IndexRound(
      underlying: Int(feed.underlying), number: round, median: median, observations: observations)
    // Refused only where this key was punished for as much as one committee can be (J4).
    for offence in tables.governance.judge(completed) { try? punish(offence) }
  }

  /// V9: after all records of the former chain were loaded and the indices rebuilt: as after its last block, but with these
  /// validators, numbered as the next committee. What the former ones had begun about the committee, whom they let stand by,
  /// their health, and what they said of prices in the round under way, is void, and sealed envelopes are refunded (SEAL-11).
  /// Everything else stays as it is. Appends what changed.
  ///
  /// `height`: of the block that stands for the new genesis. `attempt`: as the genesis has it (RESUME-5).
  public mutating func resume(
    with validators: [Validator], at height: Height, attempt: UInt8? = nil, into changes: inout [RecordChange]
  ) {
    if let attempt { PayoutHold.begin(attempt: attempt, in: &self) }
    let nextEvent: UInt64 = totals.nextEvent
    apply(tables.governance.resume(with: validators, at: height, time: totals.timestamp))
    refundSealQueue()
    block.events.removeAll()
    totals.nextEvent = nextEvent
    totals.height = height
    block.parent = height
    seal(into: &changes)
    releaseBlock()
    rebuildIndices()
  }

  // MARK: Actions

  mutating func propose(_ change: ValidatorChange, signer: PublicKey, account: AccountIndex) throws(Rejection) {
    try check(change, signer, account)
    let sender: ActionSender = sender(signer, account)
    var context: GovernanceContext = governanceContext
    do { apply(try tables.governance.propose(change, by: sender, in: &context)) } catch {
      throw Rejection(governance: error)
    }
    totals.nextChange = context.nextChange
  }

  mutating func approve(_ id: ChangeID, signer: PublicKey, account: AccountIndex) throws(Rejection) {
    try check(tables.governance.changes[id]?.change, signer, account)
    let (sender, context): (ActionSender, GovernanceContext) = (sender(signer, account), governanceContext)
    do { apply(try tables.governance.approve(id, by: sender, in: context)) } catch {
      throw Rejection(governance: error)
    }
  }

  /// Governance cannot read a market change.
  private func check(_ change: ValidatorChange?, _ signer: PublicKey, _ account: AccountIndex) throws(Rejection) {
    guard let change = change?.market else { return }
    _ = try placeOfMember(signer, account)
    if let fault = fault(of: change) { throw Rejection(fault.code) }
  }

  mutating func withdraw(_ id: ChangeID, signer: PublicKey, account: AccountIndex) throws(Rejection) {
    let sender: ActionSender = sender(signer, account)
    do { try tables.governance.withdraw(id, by: sender) } catch { throw Rejection(governance: error) }
  }

  mutating func standby(_ step: StandbyStep, signer: PublicKey, account: AccountIndex) throws(Rejection) {
    let (sender, context): (ActionSender, GovernanceContext) = (sender(signer, account), governanceContext)
    do { apply(try tables.governance.standby(step, by: sender, in: context)) } catch {
      throw Rejection(governance: error)
    }
  }

  mutating func report(_ report: LatenessReport, signer: PublicKey, account: AccountIndex) throws(Rejection) {
    let sender: ActionSender = sender(signer, account)
    do { try tables.governance.report(report, by: sender) } catch { throw Rejection(governance: error) }
  }

  /// G1
  mutating func postBond(_ amount: Amount, signer: PublicKey, account: AccountIndex) throws(Rejection) {
    let sender: ActionSender = sender(signer, account)
    guard sender.isOwner else { throw Rejection(.notAuthorized) }
    try requireFree(amount, account)
    let bonds: BondAccount =
      if let number = portfolios.find(.bonds) {
        .open(hasRoom: portfolios.hasRoom(number))
      } else {
        .missing(canOpen: Int(totals.nextAccount) < Limits.maxAccounts)
      }
    do { apply(try tables.governance.postBond(amount, by: sender, into: bonds)) } catch {
      throw Rejection(governance: error)
    }
  }

  mutating func releaseBond(_ amount: Amount, signer: PublicKey, account: AccountIndex) throws(Rejection) {
    let sender: ActionSender = sender(signer, account)
    let canTransfer = portfolios.find(.bonds) != nil && portfolios.hasRoom(account)
    do {
      apply(try tables.governance.releaseBond(amount, by: sender, canTransfer: canTransfer, at: totals.height))
    } catch { throw Rejection(governance: error) }
  }

  mutating func reportEvidence(_ report: EvidenceReport) throws(Rejection) {
    do {
      try punish(try tables.governance.offence(provenBy: report, verdict: transaction.verdict, at: totals.height))
    } catch { throw Rejection(governance: error) }
  }

  private mutating func punish(_ offence: OffenceKey) throws(GovernanceError) {
    let canSlash = portfolios.find(.bonds) != nil && portfolios.hasRoom(.insurance)
    let context = governanceContext
    apply(try tables.governance.punish(offence, canSlash: canSlash, in: context))
  }

  /// A validator that speaks for itself, with its voting key.
  func placeOfMember(_ signer: PublicKey, _ account: AccountIndex) throws(Rejection) -> ValidatorIndex {
    do { return try voters.authorize(sender(signer, account)) } catch { throw Rejection(governance: error) }
  }

  // MARK: Inputs and effects

  private var governanceContext: GovernanceContext {
    GovernanceContext(
      height: totals.height, time: block.time, outage: block.outage, canChangeValidators: canChangeValidators,
      custodian: terms.custodian,
      listingAuthority: terms.listingAuthority, riskManager: terms.controls.manager, nextChange: totals.nextChange)
  }

  private func sender(_ signer: PublicKey, _ account: AccountIndex) -> ActionSender {
    ActionSender(key: signer, account: portfolios[account].id)
  }

  mutating func apply(_ effects: [GovernanceEffect]) {
    for effect in effects {
      switch effect {
      case .ensureAccount(let id): openAccount(id)
      case .transfer(let amount, let from, let to): transfer(amount, from: from, to: to)
      case .forfeit(let amount): transfer(amount, from: .bonds, to: SystemAccount.insurance.id)
      case .bondChanged(let id, let change, let amount): emit(.bond(account: id, change: change, amount: amount))
      case .offence(let event): emit(.offence(event))
      case .discardObservations:
        var keys: [ObservationKey] = []
        tables.observations.forEach { key, _, _ in keys.append(key) }
        for key in keys { tables.observations.remove(key) }
      }
    }
  }

  private mutating func transfer(_ amount: Amount, from: AccountID, to: AccountID) {
    guard let payer = portfolios.find(from), let payee = portfolios.find(to) else {
      return invariant(false, "governance moved money of a missing account")
    }
    portfolios.move(amount, from: payer, to: payee)
  }
}

extension Rejection {
  fileprivate init(governance error: GovernanceError) {
    let code: RejectionCode =
      switch error {
      case .notAuthorized: .notAuthorized
      case .limitReached: .limitReached
      case .badAmount: .badAmount
      case .badTerms: .badTerms
      case .unknownValidator: .unknownValidator
      case .validatorConflict: .validatorConflict
      case .tooFewValidators: .tooFewValidators
      case .unknownChange: .unknownChange
      case .changeClosed: .changeClosed
      case .fixedValidators: .fixedValidators
      case .badUpgrade: .badUpgrade
      case .unknownStandby: .unknownStandby
      case .standbyRests: .standbyRests
      case .standbyDecided: .standbyDecided
      case .badReport: .badReport
      case .badEvidence: .badEvidence
      case .lateEvidence: .lateEvidence
      case .punishedBefore: .punishedBefore
      case .jailed: .jailed
      case .bondLocked: .bondLocked
      }
    self.init(code)
  }
}
