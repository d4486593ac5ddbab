public import Primitives

/// An account's line in a list of accounts. The amounts are those of its `AccountView`.
public struct AccountSummary: Equatable, Sendable {
  /// Accounts are numbered from 0 as they open.
  public let number: Int
  public let id: AccountID
  public let cash: Amount
  public let equity: Amount
  public let initial: Amount
  public let maintenance: Amount

  /// Nil beyond the last account. It leaves no risk arrays behind, so a pass over all accounts does not fill the memory.
  public init?(number: Int, in house: inout ClearingHouse) {
    guard number >= 0, number < house.market.portfolios.accounts.count else { return nil }
    let account = AccountIndex(number)
    let margin = house.market.portfolios.statement(account)
    house.market.portfolios.leaveCells(of: account)
    self.number = number
    id = house.market.portfolios[account].id
    cash = house.market.portfolios.record(account).cash
    (equity, initial, maintenance) = (margin.equity, margin.initial, margin.maintenance)
  }

  public var excess: Amount { Amount(clamping: Int128(equity) - Int128(initial)) }

  /// Initial margin in millionths of equity, rounded up. Nil for an account that is short of margin and has no equity.
  public var marginUse: Int64? {
    guard equity > 0 else { return excess < 0 ? nil : 0 }
    return Int64(clamping: (Int128(initial) * 1_000_000 + Int128(equity) - 1) / Int128(equity))
  }

  /// A total order: the higher use, then the smaller excess, then the older account.
  public func usesMoreMargin(than other: Self) -> Bool {
    (other.marginUse ?? .max, excess, number) < (marginUse ?? .max, other.excess, other.number)
  }
}
