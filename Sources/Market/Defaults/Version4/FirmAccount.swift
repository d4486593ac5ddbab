// STOP-2: an account as far as the house may act on it, which is at the last usable prices.

import Governance
import Ledger
import Primitives

struct FirmAccount: DefaultRules {
  let access: HouseAccess
  let account: AccountIndex
  /// The contracts that it holds and whose prices are usable, ascending.
  private(set) var usable: [InstrumentIndex] = []
  /// No open step can change its equity.
  let isComplete: Bool
  /// POOL-4
  let isOnSale: Bool
  /// A bit for each underlying with a usable position.
  private var underlyings: UInt64 = 0
  /// What the house adds to the equity at the marks, and the part of the result that the account may not have.
  private var adjustment: Amount = 0
  private var unsure: Amount = 0

  init(_ account: AccountIndex, _ rules: some DefaultRules) {
    (access, self.account) = (rules.access, account)
    var others: [Holding] = []
    for held in rules.positions(of: account) {
      if rules.house.isUsable(held.instrument) { usable.append(held.instrument) } else { others.append(held) }
    }
    // A flat account is sure of its gain, but its loss waits for the winners' step to end.
    let deferred = rules.portfolios.tables.steps.deferred(of: rules[account].key)
    let gain = min(rules.isFlat(account) ? 0 : .max, rules.portfolios.openGain(account) &- max(0, deferred))
    let sale = rules.tables.poolSales[rules[account].key]
    (isComplete, isOnSale) = (others.isEmpty && gain | deferred == 0, sale != nil && !rules.isFlat(account))
    usable = read { $0.marks.sorted(usable) }
    for number in usable { underlyings |= 1 << self[number].underlying }
    others.removeAll { house.record(of: $0.instrument).state.hasExpired }
    var credit: Int128 = 0
    for (underlying, positions) in Dictionary(grouping: others, by: { self[$0.instrument].underlying })
    where underlyings & 1 << underlying != 0 {
      credit += self.credit(for: positions, in: underlying)
    }
    let firm = Int128(portfolios.equity(account)) - Int128(gain)
    let reserved = isOnSale && !Mutant.has(.poolSaleUnbounded) ? min(max(0, firm), Int128(sale?.reserved ?? 0)) : 0
    adjustment = Amount(clamping: credit - Int128(gain) - reserved)
    unsure = Amount(clamping: credit - Int128(gain) + max(0, Int128(gain) + Int128(max(0, deferred))))
  }

  var key: AccountKey { self[account].key }

  /// As it is, or after some lots have changed hands at the mark. See `Portfolios.cover`.
  func cover(after trade: Portfolios.Lots? = nil, _ precision: Precision = .maintenance, findsStop: Bool = true)
    -> Cover
  {
    var cover = portfolios.cover(account, after: trade, in: underlyings, precision, findsStop: findsStop)
    cover.equity = cover.equity.saturatingAdding(adjustment)
    return cover
  }

  /// The equity that it has at both the firm and the present marks.
  var means: Amount { max(0, portfolios.equity(account).saturatingAdding(adjustment).saturatingAdding(-unsure)) }

  /// HALT-8: the usable positions that a bidder or the backstop may take over.
  var transferable: [InstrumentIndex] {
    let controls = terms.controls
    return usable.filter {
      !controls.suspends(house.record(of: $0).state, in: self[$0].id.underlying) || Mutant.has(.takeoverInHalt)
    }
  }

  /// HALT-8: whether most of its margin is for underlyings that are halted or reduce-only.
  var isMostlyRestricted: Bool {
    let controls = terms.controls
    guard controls.restrictsAny else { return false }
    var restricted: UInt64 = 0
    for number in usable where controls.restricts(self[number].id.underlying) {
      restricted |= 1 << self[number].underlying
    }
    let part = portfolios.cover(account, in: restricted, .maintenance, findsStop: false).maintenance
    return restricted != 0 && part > cover(findsStop: false).maintenance / 2
  }

  /// HALT-8: whether the risk manager alone may have kept makers out of a book in which it has to close.
  var isUnderUnconfirmedRaise: Bool {
    let controls = terms.controls
    // A second is enough to empty a book, so every raise counts for the longest time, and a minute for makers to return.
    let horizon = totals.timestamp.saturatingAdding(RiskControls.cooldown - RiskControls.lifetime - Duration64.minute)
    return usable.contains { controls.cooldownEnd(of: .margin, in: self[$0].id.underlying) ?? .min > horizon }
      || controls.measures.contains {
        $0.source == .riskManager && $0.measure.kind == .margin && underlyings >> $0.measure.underlying & 1 != 0
      }
  }

  /// It keeps no position, whatever its equity.
  var mustClose: Bool { isOnSale || owesWaterfall(key) }

  /// What it lacks to leave liquidation.
  func shortfall(_ cover: Cover) -> Amount {
    mustClose ? cover.maintenance : cover.shortfall(to: terms.liquidation.buffer)
  }

  func mustStop(_ cover: Cover) -> Bool {
    if Mutant.has(.stopLevelIgnored), cover.equity > 0 { return false }
    return cover.isBelowStop || isOnSale && (cover.equity <= 0 || Mutant.has(.poolTornUpEarly))
  }

  /// Positions without a usable price may have gained with the index. They may also hedge the others better than their marks show.
  private func credit(for positions: [Holding], in underlying: Int) -> Int128 {
    func sum(_ perLot: (InstrumentIndex) -> Amount) -> Int128 {
      positions.reduce(0) { $0 + Int128($1.quantity) * Int128(perLot($1.instrument)) }
    }
    let firm = sum { number in read { $0.firmMark(of: number) } }
    let (index, range) = (rates[underlying].price, house.priceRange(UnderlyingID(underlying)))
    func payoff(_ number: InstrumentIndex, after move: Int64 = 0) -> Amount {
      self[number].kind.payoff(strike: self[number].id.strike, price: index + index * move / 1_000_000)
    }
    let payoffs = [-range, 0, range].map { move in
      var hedged = sum { payoff($0) }
      for number in usable where self[number].underlying == underlying {
        hedged += Int128(heldLots(account, number)) * Int128(payoff(number) - payoff(number, after: move))
      }
      return min(hedged, sum { payoff($0, after: move) })
    }
    let loss = (0..<Marks.scenarios).map { slot in -sum { change(of: $0, in: slot) } }
    return payoffs.reduce(firm, max) - firm + loss.reduce(0, max)
  }
}
