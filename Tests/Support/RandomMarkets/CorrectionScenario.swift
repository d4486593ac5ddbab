// Scripts for late custody limits (CUSTODY-10), reversed deposits (CUSTODY-11), corrected ones (CORRECT-1) and a revoked key's
// orders (KEY-2). The engine runs beside the model, and rolls each block back once.

import Clearing
import Governance
import Ledger
import Primitives

public enum CorrectionScenario: CaseIterable, Sendable {
  case lateLimits, reversal, attestedReversal, claimedAccounts, revocation, spentDeposit

  /// The first expectation that fails.
  public func violation() -> String? {
    let market = DefaultMarket(
      traders: 3,
      custody: [.attestedReversal, .spentDeposit].contains(self) ? CustodyTerms(sources: ["bank"]) : nil)
    let script = Script(market: market, future: market.instrument(.future))
    switch self {
    case .lateLimits: script.lateLimits()
    case .reversal, .attestedReversal: script.reversal()
    case .claimedAccounts: script.claimedAccounts()
    case .spentDeposit: script.spentDeposit()
    case .revocation: script.revocation()
    }
    return market.fault
  }
}

private func usd(_ dollars: Int64) -> Amount { dollars * DefaultMarket.usd }
private func id(_ trader: Int) -> AccountID { DefaultMarket.id(trader) }

private struct Script {
  let market: DefaultMarket
  let future: InstrumentID
  let custodian: Int = DefaultMarket.custodian
  let owner: Int = 1
  let bot: Int = 20
  let typo: Int = 30

  private func act(_ signer: Int, _ action: Action, gets code: RejectionCode? = nil) {
    let found = market.act(signer, action)
    market.expect(found == code, "\(code?.name ?? "success") of \(action), not \(found?.name ?? "success")")
  }

  // MARK: Limits

  private func withdrawal(_ dollars: Int64) -> Action { .withdraw(amount: usd(dollars), destination: [1]) }

  func lateLimits() {
    let values = [("custody.accountDaily", usd(500_000)), ("custody.delaySeconds", 30)]
    let limits = ValidatorChange.market(
      .settings(
        values.compactMap { name, value in MarketParameter(name: name).map { MarketSetting($0, .number(value)) } }))
    for dollars: Int64 in [400_000, 7] { act(owner, withdrawal(dollars)) }
    market.decide(limits)
    market.expect(market.engine.terms.custody == nil, "the limits wait for their notice")
    market.run(1, every: 60)
    act(owner, withdrawal(200_000), gets: .dailyLimit)
    act(custodian, .closeWithdrawal(number: 1, paid: false))
    act(custodian, .closeWithdrawal(number: 2, paid: true))
    act(owner, withdrawal(500_000), gets: .dailyLimit)
    for _ in 0..<2 { act(owner, withdrawal(200_000)) }
    act(custodian, .closeWithdrawal(number: 3, paid: true), gets: .notDue)
    act(custodian, .closeWithdrawal(number: 4, paid: false))
    market.run(1, every: 30)
    act(DefaultMarket.validators.lowerBound, .attest(.payment(withdrawal: 3, paid: true)), gets: .notAuthorized)
    act(custodian, .closeWithdrawal(number: 3, paid: true))
    book(1, 5, id(owner))
  }

  // MARK: Deposits

  private func deposit(_ number: UInt64, _ dollars: Int64, _ account: AccountID) -> Action {
    .deposit(Deposit(account: account, amount: usd(dollars), reference: Digest(words: (0, 0, 0, number))))
  }

  private func book(_ number: UInt64, _ dollars: Int64, _ account: AccountID, gets code: RejectionCode? = nil) {
    guard market.engine.terms.hasSources else { return act(custodian, deposit(number, dollars, account), gets: code) }
    let before = market.engine.statistics.deposits
    for validator in DefaultMarket.validators.prefix(code == nil ? 3 : 1) {
      market.expect(market.engine.statistics.deposits == before, "nothing moves before the quorum")
      act(validator, .attest(.deposit(source: 0, number: number, account: account, amount: usd(dollars))), gets: code)
    }
  }

  func reversal() {
    let (held, cash) = (market.engine.statistics.deposits, market.equity(owner))
    book(1, 500, id(typo))
    act(0, .transfer(to: id(typo), amount: usd(700)))
    act(owner, deposit(1, -500, id(typo)), gets: .notAuthorized)
    book(1, -1_200, id(typo), gets: .duplicateReference)
    book(1, -500, SystemAccount.insurance.id, gets: .duplicateReference)
    book(2, -500, id(typo), gets: .badAmount)
    book(1, 500, id(owner), gets: .duplicateReference)
    book(1, -500, id(typo))
    market.expect(market.equity(typo) == usd(700) && market.engine.statistics.deposits == held, "only the deposit goes")
    for dollars: Int64 in [-500, 500] { book(1, dollars, id(typo), gets: .duplicateReference) }
    book(1, 500, id(owner))
    book(1, 500, id(2), gets: .duplicateReference)
    book(1, -500, id(owner), gets: .duplicateReference)
    market.expect(market.equity(owner) == cash + usd(500), "the right account is credited once")
  }

  func claimedAccounts() {
    let accounts = [id(typo), id(typo + 1), AccountID(subAccount: 1, of: id(owner))]
    for (number, account) in zip(UInt64(1)..., accounts) { book(number, 500, account) }
    act(typo, .cancel(.all))
    market.apply([(typo + 1, .cancel(.all)), (custodian, deposit(2, -500, accounts[1]))])
    market.expect(market.equity(typo + 1) == usd(500), "a signature in the same block counts")
    act(owner, .openSubAccount(1))
    // The nonces are forgotten by now.
    market.run(1, every: 300)
    for (number, account) in zip(UInt64(1)..., accounts) { book(number, -500, account, gets: .duplicateReference) }
  }

  func spentDeposit() {
    book(1, 500_000, id(typo))
    market.trade(typo, 1_000, future, with: owner)
    act(typo, .place(bid(99_000)))
    act(typo, withdrawal(200_000))
    act(typo, .transfer(to: id(2), amount: usd(1_000)))
    let correction = BookingCorrection(
      reference: BookingCorrection.reference(ofDeposit: 1), booked: .init(account: id(typo), amount: usd(500_000)),
      corrected: .init(account: id(typo + 1), amount: usd(500)))
    market.decide(.market(.correction(correction)))
    market.expect(market.engine.market.payoutDebts[id(typo)] > usd(15_000), "the margin is owed")
    act(
      DefaultMarket.validators.lowerBound, .proposeChange(.market(.correction(correction))), gets: .duplicateReference)
    for action in [withdrawal(10), .place(bid(99_000))] { act(typo, action, gets: .tooEarly) }

    market.order(owner, 1_000, future)
    var close = PlaceOrder(
      instrument: future, side: .sell, quantity: 1_000, price: usd(98_999), timeInForce: .ioc, reduceOnly: true)
    act(typo, .place(close), gets: .tooEarly)
    close.price = usd(99_000)
    act(typo, .place(close))
    market.run(1)
    market.expect(market.equity(typo) == 0, "the freed margin is collected")
    book(2, 5_000, id(typo))
    market.run(1)
    market.expect(market.engine.market.payoutDebts.isEmpty, "a deposit pays for the gift")
  }

  // MARK: Keys

  private var open: [OrderID] { market.engine.orderNumbers(of: id(owner)).sorted() }

  private func delegate(to key: Int) {
    act(owner, .delegate(Delegation(key: DefaultMarket.key(key), scope: .trade, until: Delegation.anyHeight)))
    market.principals[key] = id(owner)
  }

  private func bid(_ dollars: Int64) -> PlaceOrder {
    PlaceOrder(instrument: future, side: .buy, quantity: 5, price: usd(dollars))
  }

  private func stop(above level: Int64) -> TriggerOrder {
    TriggerOrder(order: bid(98_000), source: .index, condition: .atOrAbove, level: usd(level))
  }

  func revocation() {
    for key in [bot, bot + 1] { delegate(to: key) }
    for signer in [owner, bot + 1, bot, owner, bot] { act(signer, .place(bid(99_000))) }
    act(owner, .amend(AmendOrder(order: .order(3), quantity: 0, price: usd(98_500))))
    act(bot, .amend(AmendOrder(order: .order(4), quantity: 0, price: usd(99_500))))
    let quote = Quote(instrument: future, bidPrice: usd(97_000), bidQuantity: 1, askPrice: usd(103_000), askQuantity: 1)
    act(bot, .quote([quote]))
    act(bot, .linked(LinkedOrders(kind: .oneCancelsOther, order: bid(96_000), triggers: [stop(above: 105_000)])))
    act(bot, .trigger(stop(above: 100_050)))
    market.run(1, at: usd(100_100))
    market.expect(market.events.contains { $0.tag == .triggerFired } && open.count == 10, "a stop has become an order")
    act(2, .revoke(DefaultMarket.key(bot), cancelsOrders: true), gets: .unknownKey)
    act(owner, .revoke(DefaultMarket.key(bot), cancelsOrders: true))
    market.expect(open == [1, 2, 3], "only the key's orders go, not \(open)")
    act(bot, .place(bid(99_000)), gets: .notAuthorized)
    act(owner, .revoke(DefaultMarket.key(bot + 1)))
    market.expect(open == [1, 2, 3], "a plain revocation cancels nothing")
    act(owner, .revoke(DefaultMarket.key(bot + 1), cancelsOrders: true))
    market.expect(
      open == [1, 3] && market.engine.trading.tables.signers.count == 0, "its orders can be cancelled later")
  }

}
