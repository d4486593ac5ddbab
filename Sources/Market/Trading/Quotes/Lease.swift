// The dead man's switch: a key that sends nothing for the span of its lease loses the orders that it placed (Q3).
//
// For example, one delegated key quotes with a lease of 5 s, and another hedges in the same account. If the quoting program
// dies, its quotes go 5 s later, however busy the hedger is. The hedger's orders stay, and so do the stops of both.
//
// A renewal changes only the lease's record. The queue of deadlines holds, for every account with leases, some time that is
// not later than the end of the first, and learns the true end when that time comes.

import Ledger
public import MarketState
public import Primitives

extension Trading {
  /// Starts or changes a key's lease in the account. A span of 0 removes it.
  public mutating func setLease(_ span: Timestamp, of signer: PublicKey, account: AccountIndex, in market: MarketState)
    throws(Rejection)
  {
    guard market.era.leasesBelongToKeys else {
      return try EarlierRules.setLease(span, account: account, trading: &self, in: market)
    }
    guard span >= 0, span <= Limits.maxLease else { throw Rejection(.badTime) }
    let key = market.portfolios[account].key
    var leases = tables.keyLeases[key]?.leases.filter { $0.key != signer } ?? []
    if span > 0 {
      guard leases.count < Limits.maxLeases else { throw Rejection(.limitReached) }
      let lease = KeyLease(key: signer, span: span, until: market.now.saturatingAdding(span))
      leases.insert(lease, at: leases.partitionPoint { $0.key < signer })
    }
    storeLeases(leases, of: key)
  }

  /// Restarts the key's lease, if it has one in the account. Every executed transaction that the key signs does this.
  public mutating func renewLease(of signer: PublicKey, account: AccountIndex, in market: MarketState) {
    guard market.era.leasesBelongToKeys else { return EarlierRules.renewLease(account, trading: &self, in: market) }
    guard tables.keyLeases.count > 0 else { return }
    let key = market.portfolios[account].key
    guard
      let index = tables.keyLeases[key]?.leases.firstIndex(where: { $0.key == signer || Mutant.has(.anyKeyRenewsLease) }
      )
    else { return }
    let now = market.now
    tables.keyLeases.update(key) { $0.leases[index].until = now.saturatingAdding($0.leases[index].span) }
  }

  /// Ends the leases that have run out, at the beginning of a block.
  public mutating func endLeases(in market: inout MarketState) {
    let due = deadlines.leases.take(until: market.now)
    guard !due.isEmpty else { return }
    // The queue's times depend on when the node last started, so only the order of accounts is the same on all nodes.
    var accounts: Set<AccountIndex> = []
    for deadline in due {
      if let account = market.portfolios.find(deadline.key) { accounts.insert(account) }
    }
    for account in accounts.sorted() { endLeases(of: account, in: &market) }
  }

  private mutating func endLeases(of account: AccountIndex, in market: inout MarketState) {
    guard market.era.leasesBelongToKeys else {
      return EarlierRules.endLease(ifDueFor: account, trading: &self, in: &market)
    }
    let key = market.portfolios[account].key
    guard let leases = tables.keyLeases[key]?.leases else { return }
    let now = market.now
    let ended = leases.filter { $0.until <= now }
    if !ended.isEmpty { storeLeases(leases.filter { $0.until > now }, of: key) }
    if let next = tables.keyLeases[key]?.next { deadlines.leases.insert(key.id, at: next.until) }
    for lease in ended { withdrawOrders(of: lease.key, in: account, &market) }
  }

  /// Cancels the orders and entries that a key placed or last amended.
  private mutating func withdrawOrders(of signer: PublicKey, in account: AccountIndex, _ market: inout MarketState) {
    let accountID = market.portfolios[account].id
    market.emit(.leaseEnded(account: accountID))
    let all = orderNumbers(of: accountID, in: market)
    market.block.charge(work: all.count)
    // The table of signers has no record of what the owner signed.
    let delegate = AccountID(signer) == market.ownerID(of: accountID) ? nil : signer
    let own = all.filter { tables.signers[$0] == delegate }
    cancelOrders(own, .lease, in: &market)
    keepOnlyExits(among: own, .lease, in: &market)
  }

  mutating func storeLeases(_ leases: [KeyLease], of key: AccountKey) {
    let record = KeyLeasesRecord(leases: leases)
    guard let next = record.next else {
      tables.keyLeases.remove(key)
      return
    }
    let formerEnd = tables.keyLeases[key]?.next?.until ?? .max
    if next.until < formerEnd { deadlines.leases.insert(key.id, at: next.until) }
    tables.keyLeases.put(record, for: key)
  }
}
