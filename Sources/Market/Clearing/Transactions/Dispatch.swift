// Which part executes which action, and who may send those that need a role.

import Governance
import Primitives

extension ClearingHouse {
  mutating func dispatch(
    _ action: Action, at place: UInt16, account: AccountIndex, signer: PublicKey
  ) throws(Rejection) {
    switch action {
    // Trading: orders. `run` has taken the first three itself.
    case .place, .amend, .cancel: break
    case .placeInVolatility(let wanted): try trading.place(wanted, at: place, account: account, in: &market)
    case .trigger(let trigger): try trading.placeTrigger(trigger, at: place, account: account, in: &market)
    case .linked(let linked): try trading.placeLinked(linked, at: place, account: account, in: &market)
    case .quote(let quotes): try trading.quote(quotes, at: place, account: account, in: &market)
    case .protect(let limits): try trading.protect(limits, account: account, in: market)
    case .lease(let span): try trading.setLease(span, of: signer, account: account, in: market)
    case .createCombo(let legs): try trading.createCombo(legs, account: account, in: &market)

    // Trading: outside the books.
    case .negotiate(let uses): try trading.negotiate(uses, account: account, in: &market)
    case .acceptPositions(let acceptance): try trading.accept(acceptance, account: account, in: market)
    case .transferPositions(let transfer):
      let receiver = try trading.admitTransfer(transfer, account: account, in: market)
      for party in [account, receiver] { try defaults.requireHealthy(party, in: &market) }
      try trading.transferPositions(transfer, from: account, to: receiver, in: &market)

    // Trading: instruments.
    case .list(let listings):
      try require(signer, toBe: market.terms.listingAuthority)
      try trading.listAll(listings, in: &market)
      if !listings.isEmpty { market.refreshMarks() }
    case .setState(let instrument, let state):
      try require(signer, toBe: market.terms.listingAuthority)
      try trading.setState(instrument, state, in: &market)
    case .setListingRule(let rule):
      try require(signer, toBe: market.terms.listingAuthority)
      try trading.setListingRule(rule, in: market)

    // Custody. Where validators attest deposits and payments, the custodian books neither (CUSTODY-1).
    case .deposit(let deposit):
      let isFormerCustodian = signer == market.genesis.custodian && Mutant.has(.formerRoleKeyAccepted)
      guard signer == market.terms.custodian || isFormerCustodian, !market.terms.hasSources else {
        throw Rejection(.notAuthorized)
      }
      try custody.deposit(deposit, defaults: defaults, in: &market)
    case .closeWithdrawal(let number, let paid):
      guard signer == market.terms.custodian, !market.terms.hasSources else { throw Rejection(.notAuthorized) }
      try custody.closeWithdrawal(number, paid: paid, in: &market)
    case .attest(let attestation):
      try custody.attest(
        attestation, signer: signer, account: account, trading: &trading, defaults: defaults, in: &market)
    case .withdraw(let amount, let destination, let source):
      try custody.withdraw(amount, to: destination, source: source, account: account, defaults: defaults, in: &market)
    case .cancelWithdrawal(let number): try custody.cancelWithdrawal(number, account: account, in: &market)
    case .transfer(let payee, let amount):
      try custody.transfer(amount, to: payee, account: account, defaults: defaults, in: &market)

    // The oracle. Observations are signed with a validator's identity key.
    case .observe(let observation):
      guard let index = market.rulebook.committee.place(of: signer) else { throw Rejection(.notAuthorized) }
      let expiries = market.listedExpiries
      let now = market.now
      try market.oracle.observe(
        observation, from: ValidatorIndex(truncatingIfNeeded: index), expiries: expiries, under: market.rulebook,
        at: now)

    // Default management.
    case .bid(let bid): try defaults.bid(bid, by: account, trading: &trading, in: &market)
    case .backstop(let limit): try defaults.setBackstop(limit, account: account, in: market)
    case .fund(let amount): try defaults.changeFund(amount, account: account, in: &market)

    // Accounts and their keys.
    case .openSubAccount(let number): custody.claimAccount(try market.openSubAccount(number, of: account))
    case .setMarginMode(let collateralised):
      try market.portfolios.setMarginMode(collateralised: collateralised, account: account)
    case .delegate(let delegation, let time): try market.delegate(delegation, expiresAt: time, account: account)
    case .revoke(let key, false): try market.revoke(key, account: account)
    case .revoke(let key, true): try trading.revokeAndCancel(key, at: place, account: account, in: &market)

    // Governance.
    case .measure(let change): try Measures.change(change, signer: signer, trading: &trading, in: &market)
    case .proposeChange(let change):
      try ValidatorActions.propose(change, signer, account, custody: custody, in: &market)
    case .approveChange(let id): try ValidatorActions.approve(id, signer, account, custody: custody, in: &market)
    case .withdrawChange(let id): try ValidatorActions.withdraw(id, signer, account, in: &market)
    case .standby(let step): try ValidatorActions.standby(step, signer, account, in: &market)
    case .declareVersion(let version): try ValidatorActions.declare(version, signer, account, in: &market)
    case .report(let report): try ValidatorActions.reportLateness(report, signer, account, in: &market)
    case .reportEvidence(let report): try ValidatorActions.reportEvidence(report, in: &market)
    case .postBond(let amount): try ValidatorActions.postBond(amount, signer, account, defaults: defaults, in: &market)
    case .releaseBond(let amount): try ValidatorActions.releaseBond(amount, signer, account, in: &market)

    // An envelope is queued instead of run, so this one was inside another.
    case .sealed: throw Rejection(.badSeal)
    // A request for another system is passed on instead of run, and stands alone.
    case .port: throw Rejection(.mixedActions)
    }
  }
}

private func require(_ signer: PublicKey, toBe key: PublicKey) throws(Rejection) {
  guard signer == key else { throw Rejection(.notAuthorized) }
}
