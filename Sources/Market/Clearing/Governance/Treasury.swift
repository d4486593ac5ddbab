// Money into the house's own funds, and earned fees out of its fee account (GOV-6, GOV-7).

import Governance
import Ledger
public import Primitives

extension AccountID {
  /// The house's capital or the insurance fund.
  var isHouseFund: Bool { self == SystemAccount.houseCapital.id || self == SystemAccount.insurance.id }
}

extension MarketChange {
  /// Whether it pays money to somebody, and so needs Cover 2 to be funded.
  var leavesHouse: Bool { if case .payment(_, let payee) = self { !payee.isHouseFund } else { false } }
}

extension ClearingHouse {
  /// GOV-7, without Cover 2.
  func faultInPayment(_ amount: Amount, to payee: AccountID) -> MarketChangeFault? {
    guard payee.isHouseFund || !payee.isReserved, let number = portfolios.find(payee) else {
      return MarketChangeFault(.unknownAccount, "the payee has no account; its first deposit opens one")
    }
    guard amount > 0, amount <= min(portfolios.cash(.fees), Limits.maxTransfer), portfolios.hasRoom(number) else {
      return MarketChangeFault(
        .badAmount,
        "the amount is \(Self.usd(amount)), but must be above 0 and at most the \(Self.usd(portfolios.cash(.fees))) earned"
      )
    }
    guard totals.claims > 0, !payee.isHouseFund else { return nil }
    return MarketChangeFault(.fundLocked, "nothing is paid out while claims of \(Self.usd(totals.claims)) are open")
  }

  /// GOV-7: what the default fund lacks for LIQ-12. It goes through all holdings.
  var missingCover: Amount { max(0, stressLoss() - max(0, portfolios.cash(.defaultFund))) }

  func faultInCover(of change: MarketChange) -> MarketChangeFault? {
    guard change.leavesHouse, case let missing = missingCover, missing > 0 else { return nil }
    return MarketChangeFault(
      .fundLocked, "nothing is paid out while Cover 2 is unfunded: the default fund lacks \(Self.usd(missing))")
  }

  /// Whether every position has a price that permits an irreversible step, so that Cover 2 can be trusted.
  var arePositionsPriced: Bool {
    marks.numbers.allSatisfy { record(of: $1).openInterest == 0 || pricesPermit(.irreversible, for: $0) }
  }

  /// LIQ-12, by one pass over all accounts.
  public func stressLoss() -> Amount {
    var pass = StressPass()
    _ = advance(&pass, by: .max)
    return pass.loss
  }

  /// See `StressPass.add`.
  public func advance(_ pass: inout StressPass, by count: Int) -> Bool {
    pass.add(count, of: portfolios, ranges: marks.rates.indices.map { priceRange(UnderlyingID($0)) })
  }

  mutating func payFees(_ amount: Amount, to payee: AccountID) {
    apply([.transfer(amount, from: SystemAccount.fees.id, to: payee)])
    emit(.transfer(from: SystemAccount.fees.id, to: payee, amount: amount))
  }

  private static func usd(_ amount: Amount) -> String { MarketParameter.Unit.money.format(amount) + " USD" }
}
