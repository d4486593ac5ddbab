// The only way in which swaps, links, shards and private books read or change the clearing house: the block, accounts and cash.

import Governance
public import Primitives

/// The port owns the house for one `PortStep`, and gives it back afterwards. It cannot be copied, so the compiler ensures that
/// nobody keeps it beyond that step. The house is moved into it, because a second copy would make each write duplicate a table.
///
/// A method that throws has changed nothing.
public struct HousePort: ~Copyable {
  var house: ClearingHouse
  /// The account that pays for rolled-back work (rule 5); nil outside a request.
  let sender: AccountIndex?

  init(to house: consuming ClearingHouse, sender: AccountIndex?) {
    self.house = consume house
    self.sender = sender
  }

  /// Ends the step, and returns the house as the step has left it.
  consuming func close() -> ClearingHouse { house }

  var market: MarketState {
    @_transparent _read { yield house.market }
    @_transparent _modify { yield &house.market }
  }

  var portfolios: Portfolios {
    @_transparent _read { yield house.market.portfolios }
    @_transparent _modify { yield &house.market.portfolios }
  }

  // MARK: The block

  public var height: Height { market.height }
  public var time: Timestamp { market.now }
  /// The time of the block before.
  public var previousTime: Timestamp { market.block.timeBefore }
  /// PERIOD-2: how much of the time since then is not running time.
  public var outage: Timestamp { market.block.outage }
  public var marketTime: Timestamp { market.marketNow }
  public var chain: Digest { house.chain }
  public var genesis: MarketGenesis { market.rulebook.genesis }
  public var terms: MarketTerms { market.rulebook.terms }
  public var rules: ProtocolRules { market.era.rules }
  public var isShard: Bool { market.isShard }
  /// RESUME-6
  public var holdsPayouts: Bool { market.block.isHeld }
  /// The identity keys of the current validators.
  public var validators: [PublicKey] { market.rulebook.validators.map(\.key) }
  /// Their voting keys (OPERATOR-1).
  public var voters: [PublicKey] { market.rulebook.voters.validators.map(\.key) }
  public var quorum: Int { market.rulebook.quorum }

  public mutating func emit(_ event: InterchainEvent) { market.emit(.interchain(event)) }

  /// Runs `body` all or nothing in the house, and returns why it failed. The caller's own tables are not rolled back.
  public mutating func attempt(_ body: (inout HousePort) throws(Rejection) -> Void) -> RejectionCode? {
    let point = house.savepoint()
    do {
      try body(&self)
      return nil
    } catch {
      chargeRollback(to: point)
      if let sender { house.takeBack(to: point, of: sender) } else { house.restore(point) }
      return error.code
    }
  }

  /// Reports the request as refused although its handler returns, so that its changes stay: the fee for a costly check.
  public mutating func refuse(_ code: RejectionCode) { house.progress.refusal = code }

  // MARK: Accounts

  /// False for the house's own accounts.
  public func hasAccount(_ id: AccountID) -> Bool { !id.isReserved && portfolios.find(id) != nil }

  /// The main account of whoever controls `id`.
  public func owner(of id: AccountID) -> AccountID { market.ownerID(of: id) }

  public func cash(of id: AccountID) -> Amount { portfolios.cash(of: id) }

  /// Does nothing if the account exists.
  public mutating func openAccount(_ id: AccountID) throws(Rejection) {
    guard !id.isReserved else { throw Rejection(.unknownAccount) }
    _ = try open(id)
  }

  // MARK: Cash

  /// Moves free cash (rule 3) between two existing accounts.
  public mutating func pay(_ amount: Amount, from payer: AccountID, to payee: AccountID) throws(Rejection) {
    let account = try number(of: payer)
    try house.custody.transfer(amount, to: payee, account: account, defaults: house.defaults, in: &house.market)
  }

  /// Moves free cash (rule 3) into escrow. The amount must be positive.
  public mutating func escrow(_ amount: Amount, from payer: AccountID) throws(Rejection) {
    guard !holdsPayouts else { throw Rejection(.tooEarly) }
    let account = try number(of: payer)
    try house.defaults.requireFree(amount, account, in: &house.market)
    let escrow = try open(.escrow)
    guard portfolios.hasRoom(escrow) else { throw Rejection(.tooLarge) }
    move(amount, from: account, to: escrow)
  }

  /// Pays an existing account out of escrow, whatever its margin and the prices are.
  public mutating func release(_ amount: Amount, to payee: AccountID) {
    guard amount != 0 else { return }
    guard let escrow = portfolios.find(.escrow), let account = portfolios.find(payee),
      amount > 0, amount <= portfolios.cash(escrow)
    else { return invariant(false, "escrow was released that nobody had paid in, or to a missing account") }
    move(amount, from: escrow, to: account)
  }

  /// Pays the insurance fund out of escrow.
  public mutating func forfeit(_ amount: Amount) { release(amount, to: SystemAccount.insurance.id) }

  // MARK: Within the engine

  func number(of id: AccountID) throws(Rejection) -> AccountIndex {
    guard !id.isReserved, let number = portfolios.find(id) else { throw Rejection(.unknownAccount) }
    return number
  }

  mutating func open(_ id: AccountID) throws(Rejection) -> AccountIndex { try market.admitAccount(id) }

  mutating func move(_ amount: Amount, from payer: AccountIndex, to payee: AccountIndex) {
    let (from, to) = (portfolios[payer].id, portfolios[payee].id)
    portfolios.move(amount, from: payer, to: payee)
    market.emit(.transfer(from: from, to: to, amount: amount))
  }
}
