// POOL-1 and POOL-2: the pools of private books. The house margins and settles a pool like any account, but no key controls
// it and no action can name it. Its money and positions move through the port, or by settlement and liquidation.

import Ledger
public import Primitives

/// A pool at the present marks.
public struct PoolState: Hashable, Sendable {
  public var cash: Amount = 0
  public var equity: Amount = 0
  public var initialMargin: Amount = 0
  public var maintenanceMargin: Amount = 0
  public var portfolio: NetPortfolio = NetPortfolio(positions: [], netCash: 0)
  /// Its shortfall is confirmed (STOP-3) on prices that the house may act on (DOUBT-6); a warning is not enough.
  public var isInLiquidation: Bool = false
  /// MARGIN-5: while the notice is running, what the floor adds to its initial margin.
  public var newMargin: Amount = 0
  /// CHARGE-2: the part of its equity that covers no transfer or payment.
  public var openGain: Amount = 0

  public var isFlat: Bool { portfolio.positions.isEmpty }
}

extension ClearingHouse {
  /// All zeros unless the pool is open. Mutating because it may bring the risk arrays up to date.
  public mutating func state(ofPool pool: AccountID) -> PoolState {
    guard let account = poolAccount(pool) else { return PoolState() }
    let margin = market.portfolios.statement(account).base
    let isLiquidated = defaults.isShortfallCertain(of: account, trading: trading, in: &market)
    return PoolState(
      cash: market.portfolios.cash(account), equity: margin.equity, initialMargin: margin.initial,
      maintenanceMargin: margin.maintenance,
      portfolio: netPortfolio(of: account), isInLiquidation: isLiquidated,
      newMargin: market.marks.notices.ofFloor ? margin.floorAddition : 0,
      openGain: max(0, market.portfolios.openGain(account)))
  }

  func poolAccount(_ pool: AccountID) -> AccountIndex? { pool.isPool ? market.portfolios.find(pool) : nil }
}

extension HousePort {
  public func isListingAuthority(_ key: PublicKey) -> Bool { key == market.rulebook.terms.listingAuthority }

  public mutating func emit(_ event: PrivateBookEvent) { market.emit(.privateBook(event)) }

  public mutating func openPool(_ pool: AccountID) throws(Rejection) {
    guard pool.isPool else { throw Rejection(.unknownAccount) }
    guard portfolios.find(pool) == nil else { throw Rejection(.alreadyExists) }
    _ = try open(pool)
  }

  public mutating func state(ofPool pool: AccountID) -> PoolState { house.state(ofPool: pool) }

  /// Rule 3, with nothing leaving.
  public mutating func requireMargin(ofPool pool: AccountID) throws(Rejection) {
    try requireMargin(try number(ofPool: pool), without: 0, withRaise: false)
  }

  // MARK: Cash

  /// A top-up under DUTY-1. The amount must be positive.
  public mutating func pay(_ amount: Amount, from payer: AccountID, toPool pool: AccountID) throws(Rejection) {
    _ = try number(ofPool: pool)
    try pay(amount, from: payer, for: .topUp(pool: pool))
  }

  /// Moves the pool's free cash (rule 3). The amount must be positive. RAISE-3: a book that cannot pay its clients would close.
  public mutating func pay(_ amount: Amount, fromPool pool: AccountID, to payee: AccountID, withRaise: Bool = false)
    throws(Rejection)
  {
    let (from, to) = (try number(ofPool: pool), try number(of: payee))
    try market.checkFree(from, amount)
    try requireMargin(from, without: amount, withRaise: withRaise)
    guard portfolios.hasRoom(to) else { throw Rejection(.tooLarge) }
    move(amount, from: from, to: to)
  }

  /// Pays the house's fees under DUTY-1. A fee of zero needs no cash.
  public mutating func payFee(_ amount: Amount, from payer: AccountID) throws(Rejection) {
    _ = try number(of: payer)
    if amount != 0 { try pay(amount, from: payer, for: .bookFee) }
  }

  // MARK: Positions

  /// POOL-2: the pool buys the signed lots from the member at their marks, without fees, and receives the signed cash. The
  /// member need not hold them. P2 and P3 apply to both.
  public mutating func transfer(
    _ positions: [MovedPosition], cash: Amount = 0, from member: AccountID, toPool pool: AccountID
  ) throws(Rejection) {
    let (giver, taker) = (try number(of: member), try number(ofPool: pool))
    guard cash.magnitude <= Limits.maxTransfer.magnitude else { throw Rejection(.badAmount) }
    guard !positions.isEmpty else {
      if cash > 0 { try pay(cash, from: member, toPool: pool) }
      if cash < 0 { try pay(-cash, fromPool: pool, to: member, withRaise: true) }
      return
    }
    try exchange(try lines(of: positions, givenBy: giver), cash: cash, from: giver, to: taker)
  }

  // MARK: Closure

  /// POOL-4: begins the forced sale of a pool, or changes what it reserves for the clients. Only equity above that amount pays
  /// for the sale. Does nothing for a pool without positions, or on a network without liquidation.
  public mutating func sell(pool: AccountID, reserving reserved: Amount) {
    guard market.rulebook.terms.liquidation.isOn, let account = house.poolAccount(pool),
      !portfolios.isFlat(account)
    else { return }
    house.defaults.sell(pool: AccountKey(pool), reserving: reserved, in: market.currentRound)
  }

  private func number(ofPool pool: AccountID) throws(Rejection) -> AccountIndex {
    guard let account = house.poolAccount(pool) else { throw Rejection(.unknownAccount) }
    return account
  }

  private mutating func requireMargin(_ pool: AccountIndex, without amount: Amount, withRaise: Bool) throws(Rejection) {
    if !Mutant.has(.bookPoolMarginUnchecked) {
      try house.defaults.requireMargin(pool, without: amount, withRaise: withRaise, in: &house.market)
    }
  }
}
