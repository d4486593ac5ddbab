// The only way in which swaps, links, shards and private books read or change the clearing house: the block, accounts and cash.

import Governance
import Ledger
public import Primitives

/// Valid only during the `PortStep` that it came with. A method that throws has changed nothing.
public struct HousePort {
  private let pointer: UnsafeMutablePointer<ClearingHouse>
  // A query on a part that is reached through the house would copy that part, so the two busiest have addresses of their own.
  private let marketPointer: UnsafeMutablePointer<MarketState>
  private let portfoliosPointer: UnsafeMutablePointer<Portfolios>
  /// The account that pays for rolled-back work (rule 5); nil outside a request.
  let sender: AccountIndex?

  init(pointer: UnsafeMutablePointer<ClearingHouse>, sender: AccountIndex?) {
    self.pointer = pointer
    self.sender = sender
    // Only a computed property has no address, and these two are stored.
    marketPointer = pointer.pointer(to: \.market).unsafelyUnwrapped
    portfoliosPointer = marketPointer.pointer(to: \.portfolios).unsafelyUnwrapped
  }

  var market: MarketState {
    @_transparent unsafeAddress { UnsafePointer(marketPointer) }
    @_transparent nonmutating unsafeMutableAddress { marketPointer }
  }

  var portfolios: Portfolios {
    @_transparent unsafeAddress { UnsafePointer(portfoliosPointer) }
    @_transparent nonmutating unsafeMutableAddress { portfoliosPointer }
  }

  var house: ClearingHouse {
    @_transparent unsafeAddress { UnsafePointer(pointer) }
    @_transparent nonmutating unsafeMutableAddress { pointer }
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

  public func emit(_ event: InterchainEvent) { market.emit(.interchain(event)) }

  /// Runs `body` all or nothing in the house, and returns why it failed. The caller's own tables are not rolled back.
  public func attempt(_ body: () throws(Rejection) -> Void) -> RejectionCode? {
    let point = house.savepoint()
    do {
      try body()
      return nil
    } catch {
      chargeRollback(to: point)
      if let sender { house.takeBack(to: point, of: sender) } else { house.restore(point) }
      return error.code
    }
  }

  /// Reports the request as refused although its handler returns, so that its changes stay: the fee for a costly check.
  public func refuse(_ code: RejectionCode) { house.progress.refusal = code }

  // MARK: Accounts

  /// False for the house's own accounts.
  public func hasAccount(_ id: AccountID) -> Bool { !id.isReserved && portfolios.find(id) != nil }

  /// The main account of whoever controls `id`.
  public func owner(of id: AccountID) -> AccountID { market.ownerID(of: id) }

  public func cash(of id: AccountID) -> Amount { portfolios.cash(of: id) }

  /// Does nothing if the account exists.
  public func openAccount(_ id: AccountID) throws(Rejection) {
    guard !id.isReserved else { throw Rejection(.unknownAccount) }
    _ = try open(id)
  }

  // MARK: Cash

  /// Moves free cash (rule 3) between two existing accounts.
  public func pay(_ amount: Amount, from payer: AccountID, to payee: AccountID) throws(Rejection) {
    let account = try number(of: payer)
    try house.custody.transfer(amount, to: payee, account: account, defaults: house.defaults, in: &market)
  }

  /// Moves free cash (rule 3) into escrow. The amount must be positive.
  public func escrow(_ amount: Amount, from payer: AccountID) throws(Rejection) {
    guard !holdsPayouts else { throw Rejection(.tooEarly) }
    let account = try number(of: payer)
    try house.defaults.requireFree(amount, account, in: &market)
    let escrow = try open(.escrow)
    guard portfolios.hasRoom(escrow) else { throw Rejection(.tooLarge) }
    move(amount, from: account, to: escrow)
  }

  /// Pays an existing account out of escrow, whatever its margin and the prices are.
  public func release(_ amount: Amount, to payee: AccountID) {
    guard amount != 0 else { return }
    guard let escrow = portfolios.find(.escrow), let account = portfolios.find(payee),
      amount > 0, amount <= portfolios.cash(escrow)
    else { return invariant(false, "escrow was released that nobody had paid in, or to a missing account") }
    move(amount, from: escrow, to: account)
  }

  /// Pays the insurance fund out of escrow.
  public func forfeit(_ amount: Amount) { release(amount, to: SystemAccount.insurance.id) }

  // MARK: Within the engine

  func number(of id: AccountID) throws(Rejection) -> AccountIndex {
    guard !id.isReserved, let number = portfolios.find(id) else { throw Rejection(.unknownAccount) }
    return number
  }

  func open(_ id: AccountID) throws(Rejection) -> AccountIndex { try market.admitAccount(id) }

  func move(_ amount: Amount, from payer: AccountIndex, to payee: AccountIndex) {
    let (from, to) = (portfolios[payer].id, portfolios[payee].id)
    portfolios.move(amount, from: payer, to: payee)
    market.emit(.transfer(from: from, to: to, amount: amount))
  }
}
