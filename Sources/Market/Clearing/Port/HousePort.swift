// The only way in which swaps, links, shards and private books read or change the clearing house: the block, accounts and cash.

import Governance
import Ledger
public import Primitives

/// Valid only during the `PortStep` that it came with. A method that throws has changed nothing.
public struct HousePort {
  let house: UnsafeMutablePointer<ClearingHouse>
  /// The account that pays for rolled-back work (rule 5); nil outside a request.
  let sender: Int32?

  // MARK: The block

  public var height: Height { house.pointee.totals.height }
  public var time: Timestamp { house.pointee.totals.timestamp }
  /// The time of the block before.
  public var previousTime: Timestamp { house.pointee.block.timeBefore }
  /// Read from the genesis, because calling the house's own method would copy the house.
  public var marketTime: Timestamp { genesis.marketTime(atRealTime: time) }
  public var chain: Digest { house.pointee.chain }
  public var genesis: MarketGenesis { house.pointee.genesis }
  public var terms: MarketTerms { house.pointee.terms }
  public var rules: ProtocolRules { house.pointee.rules }
  public var isShard: Bool { house.pointee.isShard }
  /// The identity keys of the current validators.
  public var validators: [PublicKey] { house.pointee.validators.map(\.key) }
  public var quorum: Int { house.pointee.quorum }

  public func emit(_ event: InterchainEvent) { house.pointee.emit(.interchain(event)) }

  /// Runs `body` all or nothing in the house, and returns why it failed. The caller's own tables are not rolled back.
  public func attempt(_ body: () throws(Rejection) -> Void) -> RejectionCode? {
    let point: Savepoint = house.pointee.savepoint()
    do {
      try body()
      return nil
    } catch {
      chargeRollback(to: point)
      if let sender { house.pointee.takeBack(to: point, of: sender) } else { house.pointee.restore(point) }
      return error.code
    }
  }

  /// Reports the request as refused although its handler returns, so that its changes stay: the fee for a costly check.
  public func refuse(_ code: RejectionCode) { house.pointee.block.refusal = code }

  // MARK: Accounts

  /// False for the house's own accounts.
  public func hasAccount(_ id: AccountID) -> Bool { !id.isReserved && house.pointee.accountNumber(id) != nil }

  /// The main account of whoever controls `id`.
  public func owner(of id: AccountID) -> AccountID { house.pointee.ownerID(of: id) }

  public func cash(of id: AccountID) -> Amount { house.pointee.tables.accounts[AccountKey(id)]?.cash ?? 0 }

  /// Does nothing if the account exists.
  public func openAccount(_ id: AccountID) throws(Rejection) {
    guard !id.isReserved else { throw Rejection(.unknownAccount) }
    _ = try open(id)
  }

  // MARK: Cash

  /// Moves free cash (rule 3) between two existing accounts.
  public func pay(_ amount: Amount, from payer: AccountID, to payee: AccountID) throws(Rejection) {
    let account: Int32 = try number(of: payer)
    try house.pointee.transfer(amount, to: payee, account: account)
  }

  /// Moves free cash (rule 3) into escrow. The amount must be positive.
  public func escrow(_ amount: Amount, from payer: AccountID) throws(Rejection) {
    let account: Int32 = try number(of: payer)
    try house.pointee.requireFree(amount, account)
    let escrow: Int32 = try open(.escrow)
    guard house.pointee.hasRoom(escrow) else { throw Rejection(.tooLarge) }
    move(amount, from: account, to: escrow)
  }

  /// Pays an existing account out of escrow, whatever its margin and the prices are.
  public func release(_ amount: Amount, to payee: AccountID) {
    guard amount != 0 else { return }
    guard let escrow = house.pointee.accountNumber(.escrow), let account = house.pointee.accountNumber(payee),
      amount > 0, amount <= house.pointee.cash(escrow)
    else { return invariant(false, "escrow was released that nobody had paid in, or to a missing account") }
    move(amount, from: escrow, to: account)
  }

  /// Pays the insurance fund out of escrow.
  public func forfeit(_ amount: Amount) { release(amount, to: SystemAccount.insurance.id) }

  // MARK: Within the engine

  func number(of id: AccountID) throws(Rejection) -> Int32 {
    guard !id.isReserved, let number = house.pointee.accountNumber(id) else { throw Rejection(.unknownAccount) }
    return number
  }

  func open(_ id: AccountID) throws(Rejection) -> Int32 {
    if let number = house.pointee.accountNumber(id) { return number }
    guard Int(house.pointee.totals.nextAccount) < Limits.maxAccounts else { throw Rejection(.limitReached) }
    return house.pointee.openAccount(id)
  }

  func move(_ amount: Amount, from payer: Int32, to payee: Int32) {
    let (from, to): (AccountID, AccountID) = (
      house.pointee.live.accounts[Int(payer)].id, house.pointee.live.accounts[Int(payee)].id
    )
    house.pointee.move(amount, from: payer, to: payee)
    house.pointee.emit(.transfer(from: from, to: to, amount: amount))
  }
}
