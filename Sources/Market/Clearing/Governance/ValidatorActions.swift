// Connects `ValidatorGovernance`, which knows no accounts, to the market: supplies its inputs and applies its effects.

import Governance
import Primitives

enum ValidatorActions {
  // MARK: Blocks

  static func beginBlock(_ input: BlockInput, in market: inout MarketState) {
    var context = context(in: market)
    let effects = market.rulebook.governance.beginBlock(input.membership, conduct: input.conduct, in: &context)
    market.log.setNextChangeNumber(context.nextChange)
    apply(effects, in: &market)
  }

  static func endBlock(_ input: BlockInput, in market: inout MarketState) {
    var context = context(in: market)
    let effects = market.rulebook.governance.endBlock(conduct: input.conduct, in: &context)
    market.log.setNextChangeNumber(context.nextChange)
    apply(effects, in: &market)
  }

  /// Compares each validator's observation with a completed round of an index, and slashes for outliers (H6, J7).
  static func judge(_ round: IndexRound, in market: inout MarketState) {
    // Slashing is refused only where the key has lost as much as it can for one committee (J4).
    for offence in market.rulebook.governance.judge(round) { try? punish(offence, in: &market) }
  }

  // MARK: Proposals

  static func propose(
    _ change: ValidatorChange, _ signer: PublicKey, _ account: AccountIndex, custody: Custody,
    in market: inout MarketState
  ) throws(Rejection) {
    try checkMarketChange(change, signer, account, custody: custody, in: market)
    let sender = sender(signer, account, in: market)
    var context = context(in: market)
    try perform(in: &market) { governance throws(GovernanceError) in
      try governance.propose(change, by: sender, in: &context)
    }
    market.log.setNextChangeNumber(context.nextChange)
  }

  static func approve(
    _ id: ChangeID, _ signer: PublicKey, _ account: AccountIndex, custody: Custody, in market: inout MarketState
  ) throws(Rejection) {
    try checkMarketChange(market.rulebook.governance.changes[id]?.change, signer, account, custody: custody, in: market)
    let sender = sender(signer, account, in: market)
    let context = context(in: market)
    try perform(in: &market) { governance throws(GovernanceError) in try governance.approve(id, by: sender, in: context)
    }
  }

  static func withdraw(_ id: ChangeID, _ signer: PublicKey, _ account: AccountIndex, in market: inout MarketState)
    throws(Rejection)
  {
    let sender = sender(signer, account, in: market)
    do { try market.rulebook.governance.withdraw(id, by: sender) } catch { throw Rejection(governance: error) }
  }

  static func declare(
    _ version: ProtocolVersion, _ signer: PublicKey, _ account: AccountIndex, in market: inout MarketState
  ) throws(Rejection) {
    let sender = sender(signer, account, in: market)
    let time = market.block.time
    do { try market.rulebook.governance.declare(version, by: sender, at: time) } catch {
      throw Rejection(governance: error)
    }
  }

  /// Governance counts the votes for a market change, but cannot read it.
  private static func checkMarketChange(
    _ change: ValidatorChange?, _ signer: PublicKey, _ account: AccountIndex, custody: Custody, in market: MarketState
  ) throws(Rejection) {
    guard let change = change?.market else { return }
    try market.requireValidator(signer, account)
    if let fault = MarketChanges.fault(of: change, custody: custody, in: market) { throw Rejection(fault.code) }
  }

  // MARK: Health

  static func standby(_ step: StandbyStep, _ signer: PublicKey, _ account: AccountIndex, in market: inout MarketState)
    throws(Rejection)
  {
    let sender = sender(signer, account, in: market)
    let context = context(in: market)
    try perform(in: &market) { governance throws(GovernanceError) in
      try governance.standby(step, by: sender, in: context)
    }
  }

  static func reportLateness(
    _ report: LatenessReport, _ signer: PublicKey, _ account: AccountIndex, in market: inout MarketState
  ) throws(Rejection) {
    let sender = sender(signer, account, in: market)
    do { try market.rulebook.governance.report(report, by: sender) } catch { throw Rejection(governance: error) }
  }

  // MARK: Bonds and slashing

  /// A bond is paid from free cash, like a withdrawal (G1).
  static func postBond(
    _ amount: Amount, _ signer: PublicKey, _ account: AccountIndex, defaults: DefaultManagement,
    in market: inout MarketState
  ) throws(Rejection) {
    let sender = sender(signer, account, in: market)
    guard sender.isOwner else { throw Rejection(.notAuthorized) }
    try defaults.requireFree(amount, account, in: &market)
    let bonds: BondAccount =
      if let number = market.portfolios.find(.bonds) {
        .open(hasRoom: market.portfolios.hasRoom(number))
      } else {
        .missing(canOpen: Int(market.totals.nextAccount) < Limits.maxAccounts)
      }
    try perform(in: &market) { governance throws(GovernanceError) in
      try governance.postBond(amount, by: sender, into: bonds)
    }
  }

  static func releaseBond(_ amount: Amount, _ signer: PublicKey, _ account: AccountIndex, in market: inout MarketState)
    throws(Rejection)
  {
    let sender = sender(signer, account, in: market)
    let canTransfer = market.portfolios.find(.bonds) != nil && market.portfolios.hasRoom(account)
    let height = market.height
    try perform(in: &market) { governance throws(GovernanceError) in
      try governance.releaseBond(amount, by: sender, canTransfer: canTransfer, at: height)
    }
  }

  /// Releases as much of each debtor's bond as its debt needs, if the debtor could do so itself (CHARGE-7).
  static func recallBonds(for debts: [AccountAmount], in market: inout MarketState) {
    let height = market.height
    for (account, debt) in debts {
      let id = market.portfolios[account].id
      let effects = market.rulebook.governance.recallBond(upTo: debt, of: id, at: height)
      apply(effects, in: &market)
    }
  }

  static func reportEvidence(_ report: EvidenceReport, in market: inout MarketState) throws(Rejection) {
    let verdict = market.transaction.verdict
    let height = market.height
    let offence: OffenceKey
    do {
      offence = try market.rulebook.governance.offence(provenBy: report, verdict: verdict, at: height)
    } catch { throw Rejection(governance: error) }
    try punish(offence, in: &market)
  }

  private static func punish(_ offence: OffenceKey, in market: inout MarketState) throws(Rejection) {
    let canSlash = market.portfolios.find(.bonds) != nil && market.portfolios.hasRoom(.insurance)
    let context = context(in: market)
    try perform(in: &market) { governance throws(GovernanceError) in
      try governance.punish(offence, canSlash: canSlash, in: context)
    }
  }

  // MARK: Inputs and effects

  private static func context(in market: MarketState) -> GovernanceContext {
    GovernanceContext(
      height: market.height, time: market.block.time, outage: market.block.outage,
      canChangeValidators: market.rulebook.canChangeValidators, custodian: market.terms.custodian,
      listingAuthority: market.terms.listingAuthority, riskManager: market.terms.controls.manager,
      nextChange: market.totals.nextChange)
  }

  private static func sender(_ signer: PublicKey, _ account: AccountIndex, in market: MarketState) -> ActionSender {
    ActionSender(key: signer, account: market.portfolios[account].id)
  }

  /// Runs one operation of governance, and applies its effects or turns its error into a rejection.
  private static func perform(
    in market: inout MarketState, _ operation: (inout ValidatorGovernance) throws(GovernanceError) -> [GovernanceEffect]
  ) throws(Rejection) {
    let effects: [GovernanceEffect]
    do { effects = try operation(&market.rulebook.governance) } catch { throw Rejection(governance: error) }
    apply(effects, in: &market)
  }

  static func apply(_ effects: [GovernanceEffect], in market: inout MarketState) {
    // Governance may have activated a version.
    let rules = market.rulebook.rules
    market.marks.follow(rules)
    for effect in effects {
      switch effect {
      case .ensureAccount(let id): market.openAccount(id)
      case .transfer(let amount, let payer, let payee): transfer(amount, from: payer, to: payee, in: &market)
      case .forfeit(let amount): transfer(amount, from: .bonds, to: SystemAccount.insurance.id, in: &market)
      case .bondChanged(let id, let change, let amount): market.emit(.bond(account: id, change: change, amount: amount))
      case .offence(let event): market.emit(.offence(event))
      case .changeOutcome(let outcome): market.emit(.validatorChange(outcome))
      case .discardObservations: market.oracle.discardObservations()
      }
    }
  }

  static func transfer(_ amount: Amount, from: AccountID, to: AccountID, in market: inout MarketState) {
    guard let payer = market.portfolios.find(from), let payee = market.portfolios.find(to) else {
      invariant(false, "governance moved money of a missing account")
      return
    }
    market.portfolios.move(amount, from: payer, to: payee)
  }
}
