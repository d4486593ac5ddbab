// Gathers the view of an account from the parts that know something about it.

import Ledger
import Primitives

extension AccountView {
  /// Nil if there is no such account. It may bring the account's risk arrays up to date.
  init?(of id: AccountID, trading: borrowing Trading, in market: inout MarketState) {
    guard let account = market.portfolios.find(id) else { return nil }
    let requirement = market.portfolios.statement(account)
    self = Self.view(of: account, requirement, trading: trading, in: market)
  }

  /// It is no initializer, because those own their arguments, and every read would copy the market.
  private static func view(
    of account: AccountIndex, _ requirement: Requirement, trading: Trading, in market: MarketState
  ) -> AccountView {
    let id = market.portfolios[account].id
    let record = market.portfolios.record(account)
    // Cash and positions are as the records and events have them, so that a client that follows those counts no payoff twice.
    let held = market.portfolios.positions(of: account) + market.portfolios.unpaidPositions(of: account)
    let positions = held.map { PositionView($0, trading: trading, in: market) }.sorted { $0.instrument < $1.instrument }
    let orderIDs = market.portfolios.orders(of: account).flatMap(\.ids).sorted()
    let acceptances = trading.tables.acceptances[AccountKey(id)]?.acceptances ?? []
    let subAccount = market.subAccount(id)

    var margin = MarginView(
      mode: MarginMode(record), equity: requirement.equity, initial: requirement.initial,
      maintenance: requirement.maintenance, excess: requirement.excess, outageAddOn: requirement.outageAddOn)
    margin.stopLevel = requirement.stop
    margin.raise = requirement.raise

    // Keys and acceptances that end with the last block are of no use in the next.
    var view = AccountView(
      account: id, cash: record.cash, positions: positions,
      orders: orderIDs.compactMap { trading.order($0, in: market) }, triggers: trading.triggers(of: id), margin: margin,
      fees: trading.feeView(account, in: market),
      delegations: market.validDelegations(of: id).filter { $0.until > market.height }, owner: subAccount?.owner,
      subAccount: subAccount?.number, subAccounts: market.subAccounts(of: id),
      acceptances: acceptances.filter { $0.until > market.now }, protections: trading.protections(of: id, in: market),
      lease: trading.tables.keyLeases[AccountKey(id)]?.next ?? trading.tables.leases[AccountKey(id)])
    view.leases = trading.tables.keyLeases[AccountKey(id)]?.leases ?? []
    if let expiries = market.delegations.tables.keyExpiries[AccountKey(id)] { view.keyExpiries = expiries.times }
    return view
  }
}

extension PositionView {
  /// A position whose payoff is fixed and not yet booked shows that payoff as its mark.
  fileprivate init(_ holding: Holding, trading: borrowing Trading, in market: borrowing MarketState) {
    let number = holding.instrument
    let total = market.funding.total(of: market.marks[number].id)
    let average = total.breakEvenPrice(of: PositionRecord(quantity: holding.quantity, entry: holding.entry))
    var markPrice = market.marks[number].price
    if market.portfolios.isUnpaid(number) {
      let settlementPrice = trading.record(of: number, in: market).settlementPrice
      markPrice = market.payoff(of: number, at: settlementPrice) &* Limits.pricePerLot
    }
    self.init(
      instrument: market.marks[number].id, quantity: holding.quantity,
      averagePrice: average, markPrice: markPrice)
    fundingTotal = total
  }
}
