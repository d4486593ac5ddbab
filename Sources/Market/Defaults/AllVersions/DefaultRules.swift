// What the rules of every version are written with. Stored blocks replay through this folder, so its behaviour is fixed too.

import Ledger
import Primitives

/// The house, for the length of one `DefaultStep`.
final class HouseAccess {
  fileprivate let house: any DefaultHost
  fileprivate let terms: MarketTerms
  fileprivate let rules: ProtocolRules
  fileprivate let parts: DefaultHost.Parts

  init(_ house: any DefaultHost) { (self.house, terms, rules, parts) = (house, house.terms, house.rules, house.parts) }
}

protocol DefaultRules {
  var access: HouseAccess { get }
}

extension DefaultRules {
  static var million: Int128 { 1_000_000 }
  var house: any DefaultHost { access.house }
  var terms: MarketTerms { _read { yield access.terms } }
  var rules: ProtocolRules { access.rules }

  var portfolios: Portfolios {
    @_transparent unsafeAddress { UnsafePointer(access.parts.0.pointer) }
    @_transparent nonmutating unsafeMutableAddress { access.parts.0.pointer }
  }
  var tables: DefaultManagement {
    @_transparent unsafeAddress { UnsafePointer(access.parts.1.pointer) }
    @_transparent nonmutating unsafeMutableAddress { access.parts.1.pointer }
  }
  var budget: DefaultBudget {
    @_transparent unsafeAddress { UnsafePointer(access.parts.2.pointer) }
    @_transparent nonmutating unsafeMutableAddress { access.parts.2.pointer }
  }
  var totals: TotalsRecord {
    @_transparent unsafeAddress { UnsafePointer(access.parts.3.pointer) }
    @_transparent nonmutating unsafeMutableAddress { access.parts.3.pointer }
  }

  func read<Result>(_ body: (inout Portfolios) -> Result) -> Result { access.parts.0(body) }
  func owesWaterfall(_ key: AccountKey) -> Bool { access.parts.1 { $0.owesWaterfall(key) } }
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

  func performShared(_ step: DefaultStep) throws(Rejection) {
    switch step {
    case .judgeFund: judgeFund()
    case .backstop(let limit, let account): try setBackstop(limit, account: account)
    case .fund(let amount, let account): try changeFund(amount, account: account)
    case .liquidate, .beforePrices, .review, .payDebts, .takeTurns, .bid: break
    }
  }

  /// Whether all that an account holds has a fresh price.
  func isFresh(_ account: AccountIndex) -> Bool {
    positions(of: account).allSatisfy { hasFreshPrice($0.instrument) }
  }

  /// LIQ-2: at most 3 s old, not in doubt, and not within the grace after an outage. The house lets no position change
  /// hands at another price.
  func hasFreshPrice(_ number: InstrumentIndex) -> Bool { mayAct(on: house.priceStanding(of: number)) }

  func mayAct(on standing: PriceStanding?) -> Bool {
    standing?.permits(.liquidation, at: totals.timestamp, under: rules) == true
  }

  /// LIQ-3: the rounds that mark an account's positions.
  func prices(of account: AccountIndex) -> [PriceReference] {
    var keys: [FeedKey] = []
    for id in positions(of: account).map({ self[$0.instrument].id }) {
      for key in [FeedKey(id.underlying), FeedKey(id.underlying, id.expiry)] where !keys.contains(key) {
        keys.append(key)
      }
    }
    keys.sort { ($0.underlying, $0.expiry) < ($1.underlying, $1.expiry) }
    return keys.compactMap { key in
      house.feed(key).map {
        PriceReference(underlying: key.underlying, expiry: key.expiry, round: $0.round, time: $0.time, price: $0.price)
      }
    }
  }

  /// Fees, rewards and what goes back: money that no other event names.
  func moveInLiquidation(_ amount: Amount, from: AccountIndex, to: AccountIndex) {
    guard amount > 0 else { return }
    portfolios.move(amount, from: from, to: to)
    house.emit(.transfer(from: self[from].id, to: self[to].id, amount: amount))
  }

  func forgetLiquidation(_ key: AccountKey) {
    tables.liquidations.remove(key)
    if tables.closeOuts.contains(key) { tables.closeOuts.remove(key) }
  }

  /// A fifth of the position, or 100,000 USD of the index, or what is there. In whole lots of the instrument.
  func sliceLots(_ number: InstrumentIndex, _ held: Quantity) -> Quantity {
    let rules = terms.liquidation
    let index = max(1, rates[self[number].underlying].price / Limits.lotsPerContract)
    let share = Int128(held.magnitude) * Int128(rules.sliceShare) / Self.million
    let amount = Int128(rules.sliceAmount / index)
    return wholeLots(min(Int128(held.magnitude), max(1, share, amount)), number, held)
  }

  /// Rounded up to the instrument's lot, at most what is held.
  func wholeLots(_ lots: Int128, _ number: InstrumentIndex, _ held: Quantity) -> Quantity {
    let lot = Int128(self.lot(number))
    return Int64(clamping: min(Int128(held.magnitude), (lots + lot - 1) / lot * lot))
  }

  func lot(_ number: InstrumentIndex) -> Quantity { max(1, house.record(of: number).lot) }

  /// MARK-1: the index, or its open share in the settlement window. A slice's cost must shrink with the margin that it frees.
  func openIndex(_ number: InstrumentIndex) -> Price {
    let index = rates[self[number].underlying].price
    return self[number].forecast?.open(index) ?? index
  }

  /// LIQ-5, before the limit by equity.
  func liquidationFee(_ number: InstrumentIndex, lots: Quantity, premium: Int128) -> Int128 {
    let notional = Int128(openIndex(number)) * Int128(lots)
    let fee = notional * Int128(terms.liquidation.fee) / (Self.million * Int128(Limits.lotsPerContract))
    return self[number].kind.isOption ? min(fee, premium * Int128(terms.liquidation.feeCap) / Self.million) : fee
  }

  /// `amount`, or as much as there is, in proportion to the weights, none above its own. The parts sum exactly: each is
  /// the difference of two rounded sums, so none is a unit off its due.
  static func split(_ amount: Amount, over weights: [Amount]) -> [Amount] {
    let total = weights.reduce(Int128(0)) { $0 + Int128(max(0, $1)) }
    guard total > 0, amount > 0 else { return weights.map { _ in 0 } }
    let wanted = min(Int128(amount), total)
    var sum: Int128 = 0
    var given: Int128 = 0
    return weights.map { weight in
      sum += Int128(max(0, weight))
      let due = product(wanted, sum, over: total)
      defer { given = due }
      return Int64(clamping: due - given)
    }
  }

  /// a x b / c, rounded down, for 0 <= a, b <= c without overflow: the factors can each be near 2^96.
  private static func product(_ a: Int128, _ b: Int128, over c: Int128) -> Int128 {
    if a == c { return b }
    let wide = UInt128(a).multipliedFullWidth(by: UInt128(b))
    return Int128(UInt128(c).dividingFullWidth(wide).quotient)
  }
}
