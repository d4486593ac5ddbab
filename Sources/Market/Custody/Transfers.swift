// Cash transfers from one account to another, inside the house. They need no table of their own.

public import Defaults
public import MarketState
public import Primitives

extension Custody {
  /// Moves free cash that the sender's margin does not need (rule 3) to an existing account, or to one of the house's funds.
  public func transfer(
    _ amount: Amount, to id: AccountID, account: AccountIndex, defaults: DefaultManagement, in market: inout MarketState
  ) throws(Rejection) {
    let use = Self.priceUse(ofTransferFrom: account, to: id, in: &market)
    try defaults.requireFree(amount, account, for: use, in: &market)
    guard Self.mayReceiveTransfer(id, in: market), let receiver = market.portfolios.find(id) else {
      throw Rejection(.unknownAccount)
    }
    guard receiver != account else { throw Rejection(.sameAccount) }
    guard market.portfolios.hasRoom(receiver) else { throw Rejection(.badAmount) }

    market.portfolios.move(amount, from: account, to: receiver)
    let sender = market.portfolios[account].id
    market.emit(.transfer(from: sender, to: id, amount: amount))
  }

  /// Anybody may add to the house's capital or the insurance fund. The house's other accounts take no transfers.
  private static func mayReceiveTransfer(_ id: AccountID, in market: MarketState) -> Bool {
    guard market.era.rules.governsMarket else { return !id.isReserved }
    return !id.isReserved || id.isHouseFund
  }

  /// How good the sender's prices have to be. A transfer normally counts as irreversible. But the grace after an outage is there
  /// for topping up, so prices that allow trading are enough if the receiver cannot pay the cash out either (DOUBT-2).
  private static func priceUse(ofTransferFrom account: AccountIndex, to id: AccountID, in market: inout MarketState)
    -> PriceUse
  {
    if market.pricesPermit(.irreversible, account: account) { return .irreversible }
    guard let receiver = market.portfolios.find(id) else { return .irreversible }
    return market.pricesPermit(.irreversible, account: receiver) ? .irreversible : .trade
  }
}

extension AccountID {
  /// Whether this is the house's capital or the insurance fund.
  public var isHouseFund: Bool { self == SystemAccount.houseCapital.id || self == SystemAccount.insurance.id }
}
