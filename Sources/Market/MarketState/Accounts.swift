// Opening accounts and sub-accounts, and who owns which.
//
// An *owner* is a key with its main account. It can open sub-accounts, which are margined apart but obey the same key.

import Ledger
public import Primitives

extension MarketState {
  /// Returns the account, and opens it first if it does not exist.
  @discardableResult public mutating func openAccount(_ id: AccountID) -> AccountIndex {
    if let known = portfolios.find(id) { return known }
    log.countAccount()
    emit(.accountOpened(id))
    return portfolios.open(id)
  }

  /// The same for an account that a trader asks for, which is refused when the house has all that it may have.
  public mutating func admitAccount(_ id: AccountID) throws(Rejection) -> AccountIndex {
    guard totals.nextAccount < Limits.maxAccounts || portfolios.find(id) != nil else { throw Rejection(.limitReached) }
    return openAccount(id)
  }

  /// Opens a sub-account and returns its identifier. Money that was deposited to that identifier before is in it (U1).
  public mutating func openSubAccount(_ number: SubAccountNumber, of account: AccountIndex) throws(Rejection)
    -> AccountID
  {
    guard portfolios[account].owner == account else { throw Rejection(.notAuthorized) }
    guard number > 0, number <= Limits.maxSubAccounts else { throw Rejection(.badTerms) }
    let owner = portfolios[account].id
    let id = AccountID(subAccount: number, of: owner)
    guard subAccount(id) == nil else { throw Rejection(.alreadyOpen) }
    guard !SystemAccount.isReserved(id) else { throw Rejection(.badTerms) }
    let opened = try admitAccount(id)
    portfolios.make(opened, subAccount: number, of: account)
    emit(.subAccountOpened(owner: owner, number: number, account: id))
    return id
  }

  /// Whether two accounts obey the same key (U4).
  public func isSameOwner(_ first: AccountIndex, _ second: AccountIndex) -> Bool {
    portfolios[first].owner == portfolios[second].owner
  }

  /// The main account of the key that commands an account.
  public func ownerID(of id: AccountID) -> AccountID { subAccount(id)?.owner ?? id }

  /// Which sub-account of whom this is, or nil for a main account.
  public func subAccount(_ id: AccountID) -> SubAccountRecord? { portfolios.tables.subAccounts[AccountKey(id)] }

  /// The numbers of an owner's sub-accounts, ascending.
  public func subAccounts(of owner: AccountID) -> [SubAccountNumber] {
    // Each number costs a hash, and most networks and accounts have none.
    guard portfolios.tables.subAccounts.count > 0, subAccount(owner) == nil else { return [] }
    return (1...Limits.maxSubAccounts).filter { subAccount(AccountID(subAccount: $0, of: owner)) != nil }
  }

  /// The account under which the nonce and the client id of a transaction count. An owner has one sequence for all its
  /// accounts, and delegated keys use that of the account for which they act (U2).
  public func nonceHolder(signer: PublicKey, account: AccountIndex) -> AccountIndex {
    let owner = portfolios[account].owner
    return portfolios[owner].id == AccountID(signer) ? owner : account
  }

  /// Whether the house's accounts for futures' variation and for fees can take one more fill without overflow.
  public func houseHasRoom() -> Bool { portfolios.hasRoom(.variation) && portfolios.hasRoom(.fees) }

  /// Ends a margin call, if there is one. The caller has made sure that the account covers its initial margin.
  public mutating func endMarginCall(of account: AccountIndex) {
    guard portfolios.record(account).marginCall else { return }
    portfolios.setMarginCall(false, of: account)
    emit(.marginRestored(account: portfolios[account].id))
  }
}
