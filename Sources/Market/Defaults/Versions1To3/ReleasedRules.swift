// The default rules of protocol versions 1 to 3. Stored blocks replay under them, so nothing in this folder may change its behaviour.

import Ledger
import Primitives

struct ReleasedRules {
  static let million: Int128 = 1_000_000

  let house: any DefaultHost
  let terms: MarketTerms
  let rules: ProtocolRules
  @Lent var portfolios: Portfolios
  @Lent var tables: DefaultManagement
  @Lent var budget: DefaultBudget
  @Lent var totals: TotalsRecord

  init(_ house: any DefaultHost) {
    (self.house, terms, rules) = (house, house.terms, house.rules)
    (_portfolios, _tables, _budget, _totals) = house.parts
  }

  func read<Result>(_ body: (inout Portfolios) -> Result) -> Result { _portfolios(body) }
  var rates: [MarginRates] { read { $0.marks.rates } }

  subscript(account: AccountIndex) -> LiveAccount { read { $0[account] } }
  subscript(number: InstrumentIndex) -> LiveInstrument { read { $0.marks[number] } }
  func find(_ id: AccountID) -> AccountIndex? { read { $0.find(id) } }
  func cash(_ account: AccountIndex) -> Amount { read { $0.cash(account) } }
  func hasRoom(_ account: AccountIndex) -> Bool { read { $0.hasRoom(account) } }
  func isFlat(_ account: AccountIndex) -> Bool { read { $0.isFlat(account) } }
  func isCollateralised(_ account: AccountIndex) -> Bool { read { $0.isCollateralised(account) } }
  func positions(of account: AccountIndex) -> [Holding] { read { $0.positions(of: account) } }
  func heldLots(_ holder: AccountIndex, _ of: InstrumentIndex) -> Quantity { read { $0.held(holder, of) } }
  func change(of: InstrumentIndex, in slot: Int) -> Amount { read { $0.marks.lots.change(of: of, in: slot) } }

  func perform(_ step: DefaultStep) throws(Rejection) {
    switch step {
    case .liquidate: liquidate()
    case .beforePrices: endReliefOfCovered()
    case .review(let account, let state): review(account, state)
    case .judgeFund: judgeFund()
    case .bid(let offer, let account): try bid(offer, account: account)
    case .backstop(let limit, let account): try setBackstop(limit, account: account)
    case .fund(let amount, let account): try changeFund(amount, account: account)
    }
  }

  func view(of account: AccountIndex) -> LiquidationView? {
    guard let record = progress(of: account) else { return nil }
    let state = standing(account)
    return LiquidationView(
      account: self[account].id, stage: record.stage, found: record.found, equity: state.equity,
      maintenance: state.maintenance, reward: reward(account, record, state))
  }

  /// DOUBT-6: rounds in doubt or in the grace also put an account into liquidation, although the house does not act on them.
  func isShortfallCertain(_ account: AccountIndex) -> Bool {
    guard let record = tables.liquidations[self[account].key], record.stage != .warned else { return false }
    guard rules.refusesDoubt, record.turns == 0, record.insolventTurns == 0 else { return true }
    return !isSpared(account, record, portfolios.requirement(account)) && isCertain(account)
  }
}
