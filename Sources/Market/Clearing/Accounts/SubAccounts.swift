// Opening sub-accounts, and who commands which account.

import Ledger
public import Primitives

extension ClearingHouse {
  /// U4: whether two accounts obey the same key.
  func isSameOwner(_ a: AccountIndex, _ b: AccountIndex) -> Bool { portfolios[a].owner == portfolios[b].owner }

  /// The key that commands an account by itself, as its main account.
  func ownerID(of id: AccountID) -> AccountID { tables.subAccounts[AccountKey(id)]?.owner ?? id }

  /// U2: by which account nonces and client ids of a transaction count: the owner's own commands by the owner, those of
  /// delegated keys by the account that they are for.
  func numbering(_ transaction: Transaction, account: AccountIndex) -> AccountIndex {
    let owner = portfolios[account].owner
    return portfolios[owner].id == AccountID(transaction.signer) ? owner : account
  }

  /// U1: opens a sub-account. Money that came before, to nobody's account, is in it.
  mutating func openSubAccount(_ number: SubAccountNumber, account: AccountIndex) throws(Rejection) {
    guard portfolios[account].owner == account else { throw Rejection(.notAuthorized) }
    guard number > 0, number <= Limits.maxSubAccounts else { throw Rejection(.badTerms) }
    let owner = portfolios[account].id
    let id = AccountID(subAccount: number, of: owner)
    guard !tables.subAccounts.contains(AccountKey(id)) else { throw Rejection(.alreadyOpen) }
    guard !SystemAccount.isReserved(id) else { throw Rejection(.badTerms) }
    portfolios.make(try admitAccount(id), subAccount: number, of: account)
    tables.reversals.claim(id)
    emit(.subAccountOpened(owner: owner, number: number, account: id))
  }

  /// Which sub-account of whom this is; nil for a main account.
  public func subAccount(_ id: AccountID) -> SubAccountRecord? { tables.subAccounts[AccountKey(id)] }

  /// The numbers of an owner's sub-accounts, ascending.
  public func subAccounts(of owner: AccountID) -> [SubAccountNumber] {
    // Each number costs a hash, and most networks and accounts have none.
    guard tables.subAccounts.count > 0, subAccount(owner) == nil else { return [] }
    return (1...Limits.maxSubAccounts).filter {
      tables.subAccounts.contains(AccountKey(AccountID(subAccount: $0, of: owner)))
    }
  }

  /// INV-24: a sub-account has the identifier of its owner and number, its owner is a main account, and who may command
  /// what is known as it is stored.
  func checkOwners() -> [Violation] {
    var found: [Violation] = []
    tables.subAccounts.forEach { key, _, record in
      guard let account = portfolios.find(key.id), let owner = portfolios.find(record.owner) else {
        return found.append(Violation(invariant: 24, detail: "sub-account \(key.id) of nobody"))
      }
      if key.id != AccountID(subAccount: record.number, of: record.owner) {
        found.append(Violation(invariant: 24, detail: "\(key.id) is not number \(record.number) of \(record.owner)"))
      }
      if tables.subAccounts.contains(AccountKey(record.owner)) || portfolios[account].owner != owner {
        found.append(Violation(invariant: 24, detail: "the owner of \(key.id) is not \(owner.offset)"))
      }
    }
    for account in portfolios.all
    where portfolios[account].owner != account && subAccount(portfolios[account].id) == nil {
      found.append(Violation(invariant: 24, detail: "\(portfolios[account].id) has an owner and is no sub-account"))
    }
    return found
  }
}
