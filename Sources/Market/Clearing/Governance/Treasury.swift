// Payments out of the house's earned fees, which a quorum decides (GOV-7).
//
// Money may always go to the house's own funds. It may leave the house only while no claim is open and the default fund
// meets *Cover 2*: it could pay for the default of the two largest owners in a stress scenario (LIQ-12).

import Governance
import Primitives

extension MarketChange {
  /// Whether it pays money to somebody, and so needs Cover 2 to be funded.
  var leavesHouse: Bool { if case .payment(_, let payee) = self { !payee.isHouseFund } else { false } }
}

enum Treasury {
  /// The house's capital and the insurance fund together.
  static func funds(in market: MarketState) -> Amount {
    market.portfolios.cash(.houseCapital).saturatingAdding(market.portfolios.cash(.insurance))
  }

  /// Everything but Cover 2, which takes a pass over all holdings.
  static func fault(inPaying amount: Amount, to payee: AccountID, in market: MarketState) -> MarketChangeFault? {
    guard payee.isHouseFund || !payee.isReserved, let account = market.portfolios.find(payee) else {
      return MarketChangeFault(.unknownAccount, "the payee has no account; its first deposit opens one")
    }
    let earned = market.portfolios.cash(.fees)
    guard amount > 0, amount <= min(earned, Limits.maxTransfer), market.portfolios.hasRoom(account) else {
      return MarketChangeFault(
        .badAmount, "the amount is \(usd(amount)), but must be above 0 and at most the \(usd(earned)) earned")
    }
    guard market.totals.claims > 0, !payee.isHouseFund else { return nil }
    return MarketChangeFault(.fundLocked, "nothing is paid out while claims of \(usd(market.totals.claims)) are open")
  }

  static func faultInCover(of change: MarketChange, in market: MarketState) -> MarketChangeFault? {
    guard change.leavesHouse else { return nil }
    let missing = missingCover(in: market)
    guard missing > 0 else { return nil }
    return MarketChangeFault(
      .fundLocked, "nothing is paid out while Cover 2 is unfunded: the default fund lacks \(usd(missing))")
  }

  /// What the default fund lacks for Cover 2.
  static func missingCover(in market: MarketState) -> Amount {
    max(0, stressLoss(in: market) - max(0, market.portfolios.cash(.defaultFund)))
  }

  /// Whether every position has a price that permits an irreversible step, so that Cover 2 can be trusted.
  static func arePositionsPriced(trading: Trading, in market: MarketState) -> Bool {
    market.marks.numbers.allSatisfy { id, number in
      trading.record(of: number, in: market).openInterest == 0 || market.pricesPermit(.irreversible, for: id)
    }
  }

  /// What Cover 2 requires, by one pass over all accounts.
  static func stressLoss(in market: MarketState) -> Amount {
    var pass = StressPass()
    _ = advance(&pass, by: .max, in: market)
    return pass.loss
  }

  static func advance(_ pass: inout StressPass, by count: Int, in market: MarketState) -> Bool {
    let ranges = market.marks.rates.indices.map { market.priceRange(UnderlyingID($0)) }
    return pass.add(count, of: market.portfolios, ranges: ranges)
  }

  static func payFees(_ amount: Amount, to payee: AccountID, in market: inout MarketState) {
    ValidatorActions.transfer(amount, from: SystemAccount.fees.id, to: payee, in: &market)
    market.emit(.transfer(from: SystemAccount.fees.id, to: payee, amount: amount))
  }

  private static func usd(_ amount: Amount) -> String { MarketParameter.Unit.money.format(amount) + " USD" }
}
