// Explains a refusal that has to do with who signed, or for which account.
//
// The codes `unknownAccount` and `notAuthorized` have many causes, and each has another remedy: a forgotten
// --on-behalf-of, a sub-account that is not open, a delegation that is too narrow, or the key of the wrong role.

import APIModel
import Clearing
import Governance
import Ledger
import Platform
import Primitives

struct SignerAdvice {
  private let signer: PublicKey
  private let account: AccountID
  /// The action that was refused. The first one, if the transaction was refused as a whole.
  private let action: Action

  /// Nil if the transaction has no action at `place`.
  init?(_ transaction: Transaction, actionAt place: Int) {
    guard transaction.actions.indices.contains(place) else { return nil }
    signer = transaction.signer
    account = transaction.account
    action = transaction.actions[place]
  }

  /// Nil if the signer and the account are not the cause, as far as the state shows now.
  func advice(on code: RejectionCode, in clearing: borrowing ClearingHouse) -> RefusalAdvice? {
    guard var advice = cause(of: code, in: clearing) else { return nil }
    // This code's own sentence is true whatever the cause is, and scripts may look for it.
    if code == .notAuthorized, !advice.message.hasPrefix(code.message) {
      advice.message = "\(code.message) \(advice.message)"
    }
    return advice
  }

  private func cause(of code: RejectionCode, in clearing: borrowing ClearingHouse) -> RefusalAdvice? {
    switch code {
    case .unknownAccount, .notAuthorized:
      guard clearing.market.maySign(signer, for: account) else { return withoutRight(in: clearing) }
      guard clearing.market.portfolios.find(account) != nil else {
        if let advice = wrongRole(in: clearing) { return advice }
        return withoutAccount(in: clearing)
      }
      guard code == .notAuthorized else { return nil }
      if let advice = beyondDelegation(code, in: clearing) { return advice }
      return wrongRole(in: clearing)
    case .tooLarge: return beyondDelegation(code, in: clearing)
    default: return nil
    }
  }

  /// For a key that has an account of its own, and may have meant its owner's.
  func reminder(after code: RejectionCode, in clearing: borrowing ClearingHouse) -> String? {
    guard [.unknownOrder, .insufficientMargin, .notReducing, .badAmount].contains(code), account == AccountID(signer)
    else { return nil }
    return KeyAdvice(about: account, in: clearing).delegationHint
  }

  private func withoutAccount(in clearing: borrowing ClearingHouse) -> RefusalAdvice? {
    if case .postBond = action {
      return RefusalAdvice(
        message: "A bond comes from the key's own account, and this key has none.",
        hint: "Deposit or transfer the amount to \(account.address), and post the bond again.")
    }
    return KeyAdvice(about: account, in: clearing).missingAccountHint.map {
      RefusalAdvice(message: "The key signed for itself, and has no account of its own.", hint: $0)
    }
  }

  private func withoutRight(in clearing: borrowing ClearingHouse) -> RefusalAdvice {
    let own = AccountID(signer)
    if let number = (1...Limits.maxSubAccounts).first(where: { AccountID(subAccount: $0, of: own) == account }) {
      let opening = "Open it with `novation account sub open \(number)`."
      let isDelegate = clearing.market.portfolios.find(own) == nil
      let hint = isDelegate ? KeyAdvice(about: own, in: clearing).missingAccountHint : nil
      return RefusalAdvice(message: "Sub-account \(number) of this key is not open.", hint: hint ?? opening)
    }
    let others = KeyAdvice(about: own, in: clearing).delegationHint.map { " " + $0 } ?? ""
    guard clearing.market.portfolios.find(account) != nil else {
      return RefusalAdvice(
        message: "The key signed for \(account.address), which does not exist.",
        hint: "Check the address. A sub-account must be opened by its owner, and has its own delegations." + others)
    }
    return RefusalAdvice(
      message: "The account \(account.address) has not delegated to this key, or the delegation has ended.",
      hint: "Sign with the owner's key, or have the owner delegate to this one." + others)
  }

  private func beyondDelegation(_ code: RejectionCode, in clearing: borrowing ClearingHouse) -> RefusalAdvice? {
    guard let delegation = clearing.market.delegation(of: account, to: signer),
      let index = clearing.market.portfolios.find(account)
    else { return nil }
    do throws(Rejection) {
      try clearing.trading.permit(action, delegation, account: index, in: clearing.market)
      return nil
    } catch {
      guard error.code == code else { return nil }
    }
    guard code == .notAuthorized else {
      let limit = HumanText.decimal(money(delegation.orderNotional))
      return RefusalAdvice(
        message: "The delegation limits an order to \(limit) USD, valued at the index price.",
        hint: "Reduce the size, or have the owner raise the limit.")
    }
    var scope = DelegationScope.names.filter { delegation.scope.contains($0.scope) }.map(\.name).joined(separator: ", ")
    let symbols = clearing.terms.underlyings.enumerated().filter { place, _ in
      delegation.underlyings.contains { Int($0) == place }
    }
    if !symbols.isEmpty { scope += "; only " + symbols.map(\.element.symbol).joined(separator: ", ") }
    return RefusalAdvice(
      message: "The delegation to this key (\(scope)) does not cover this action.",
      hint: "Sign with the owner's key. The owner can also delegate more, but only cancels, trading and payments.")
  }

  /// Nil unless the action is reserved for a role that the signer lacks.
  private func wrongRole(in clearing: borrowing ClearingHouse) -> RefusalAdvice? {
    let hasSources = clearing.terms.hasSources
    switch action {
    case .list, .setState, .setListingRule:
      return reserved(for: "the listing authority", clearing.terms.listingAuthority)
    case .deposit where hasSources, .closeWithdrawal where hasSources:
      return RefusalAdvice(
        message: "On this network the validators attest deposits and payments, and the custodian books none.",
        hint: "Each validator must send `novation attest` with its own key.")
    case .attest where hasSources, .proposeChange, .approveChange, .withdrawChange:
      guard clearing.voters.place(of: signer) == nil else { return nil }
      return RefusalAdvice(
        message: RefusalReason(to: signer, in: copy clearing).message(for: .notAuthorized, of: action),
        hint: "Sign with a validator's key; see `novation validator list`.")
    case .deposit, .closeWithdrawal, .attest: return reserved(for: "the custodian", clearing.terms.custodian)
    case .measure:
      guard signer != clearing.terms.listingAuthority, let manager = clearing.terms.controls.manager else { return nil }
      return reserved(for: "the risk manager", manager)
    case .observe, .report, .declareVersion:
      guard !clearing.validators.contains(where: { $0.key == signer }) else { return nil }
      return RefusalAdvice(
        message: "Only a validator's identity key can sign this action.",
        hint: "Send prices through a validator's node with `novation oracle feed`.")
    default: return nil
    }
  }

  private func reserved(for role: String, _ holder: PublicKey) -> RefusalAdvice? {
    guard signer != holder else { return nil }
    return RefusalAdvice(
      message: "This action is for \(role), and the signer does not have that role.",
      hint: "Sign with the key of \(role), \(AccountID(holder).address).")
  }
}
