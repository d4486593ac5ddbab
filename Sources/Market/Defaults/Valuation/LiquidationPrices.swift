// The prices on which a liquidation may act, and the fees and payments that follow from it.

import Primitives

extension MarketState {
  /// Whether every position of an account has a fresh price.
  func hasFreshPrices(_ account: AccountIndex) -> Bool {
    for position in portfolios.positions(of: account) where !hasFreshPrice(position.instrument) { return false }
    return true
  }

  /// Whether a contract's price is at most 3 s old and not in doubt. While a resumed chain holds payouts, the grace after the outage
  /// has to be over too. The house lets no position change hands at any other price (LIQ-2, STOP-10).
  func hasFreshPrice(_ number: InstrumentIndex) -> Bool { mayLiquidate(on: priceStanding(of: number)) }

  func mayLiquidate(on standing: PriceStanding?) -> Bool {
    standing?.permits(cureUse, at: now, under: era.rules) == true
  }

  /// Whether a contract's price is usable during the grace, but only for a cure (STOP-10).
  func waitsForGrace(_ number: InstrumentIndex) -> Bool {
    guard era.protectsBystanders else { return false }
    return isInGrace(marks[number].id.underlying)
  }

  /// Whether it is an option on carried volatilities. Its mark may miss a spike, so the house tears it up only for an account that
  /// is about to be in debt (CARRY-5).
  func avoidsTearUp(of number: InstrumentIndex) -> Bool {
    marks[number].origin.isCarried && !Mutant.has(.carriedOptionTornUpEarly)
  }

  /// The rounds that mark an account's positions. An event names them so that anybody can audit the decision (LIQ-3).
  func priceReferences(of account: AccountIndex) -> [PriceReference] {
    var keys: [FeedKey] = []
    for position in portfolios.positions(of: account) {
      let id = marks[position.instrument].id
      for key in [FeedKey(id.underlying), FeedKey(id.underlying, id.expiry)] where !keys.contains(key) {
        keys.append(key)
      }
    }
    keys.sort { ($0.underlying, $0.expiry) < ($1.underlying, $1.expiry) }
    var references: [PriceReference] = []
    for key in keys {
      guard let latest = feed(key) else { continue }
      references.append(
        PriceReference(
          underlying: key.underlying, expiry: key.expiry, round: latest.round, time: latest.time, price: latest.price))
    }
    return references
  }

  /// The index under a contract or, in its settlement window, the share of it that is not fixed yet. The margin shrinks with
  /// that share, and the cost of closing has to shrink with the margin that it frees (MARK-1).
  func openIndex(_ number: InstrumentIndex) -> Price {
    let index = marks.index(under: number)
    return marks[number].forecast?.open(index) ?? index
  }

  /// The fee on a forced fill, before the limit by the account's equity. It is a share of the index, and for an option at
  /// most a share of the premium (LIQ-5).
  func liquidationFee(_ number: InstrumentIndex, lots: Quantity, premium: Int128) -> Int128 {
    let notional = Int128(openIndex(number)) * Int128(lots)
    let fee = notional * Int128(terms.liquidation.fee) / (Ppm.million * Int128(Limits.lotsPerContract))
    guard marks[number].kind.isOption else { return fee }
    return min(fee, premium * Int128(terms.liquidation.feeCap) / Ppm.million)
  }

  /// Pays a fee, a reward or a repayment. No other event names that money, so it is reported as a transfer (LIQ-7).
  mutating func moveInLiquidation(_ amount: Amount, from payer: AccountIndex, to payee: AccountIndex) {
    guard amount > 0 else { return }
    portfolios.move(amount, from: payer, to: payee)
    let event = EventKind.transfer(from: portfolios[payer].id, to: portfolios[payee].id, amount: amount)
    emit(event)
  }
}
