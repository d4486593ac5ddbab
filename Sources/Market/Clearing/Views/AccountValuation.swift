// An account at its present marks, copied out so that its P&L and Greeks can be computed on another thread.

public import MarketState
public import Primitives

public struct AccountValuation: Sendable {
  public let view: AccountView
  /// Cash and all positions at their marks.
  public let value: Amount
  /// Those in which it has positions or orders, ascending.
  public let underlyings: [Portfolio.Exposure]
  /// What each position has cost, which is negative for a short one.
  private var costs: [InstrumentID: Amount] = [:]
  private let greeksInputs: GreeksInputs

  /// Nil if there is no such trader or pool. It may bring the account's risk arrays up to date, which no outcome sees.
  public init?(of id: AccountID, in house: inout ClearingHouse) {
    guard !id.isReserved || id.isPool, let account = house.market.portfolios.find(id),
      let view = house.account(id, withLimits: true)
    else { return nil }
    self.view = view
    value = house.market.portfolios.equity(account)
    underlyings = Portfolio.Exposure.all(of: account, in: house.market)
    greeksInputs = GreeksInputs(of: account, in: house)
    let held = house.market.portfolios.positions(of: account) + house.market.portfolios.unpaidPositions(of: account)
    costs.reserveCapacity(held.count)
    for holding in held { costs[house.market.marks[holding.instrument].id] = holding.entry }
  }

  /// It prices every position.
  public var greeks: AccountGreeks { greeksInputs.greeks }

  /// The marked value of one of the view's positions, less its cost and its funding. Nil if it has no mark.
  public func unrealised(_ position: PositionView) -> Amount? {
    guard let mark = position.markPrice, let cost = costs[position.instrument] else { return nil }
    let booked = position.fundingTotal.book(mark / Limits.pricePerLot)
    return Amount(clamping: Int128(booked.perLot) * Int128(position.quantity) - Int128(cost))
  }
}
