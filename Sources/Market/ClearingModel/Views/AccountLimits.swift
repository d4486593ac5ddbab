// What binds an account beyond its margin figures: how much can leave it, and its part in the gap allowances.

public import Primitives

public struct AccountLimits: Hashable, Sendable {
  /// An account's gap debts in one underlying, and what all accounts together have left of its allowance.
  public struct Gap: Hashable, Sendable {
    public let underlying: UnderlyingID
    public let allowance: Amount
    /// What the account would owe after a fall, or a rise, of up to a third (GAP-1).
    public let fallDebt: Amount
    public let riseDebt: Amount
    /// By how much the gap debts of all accounts may still grow. It is zero where the allowance is full.
    public let fallRoom: Amount
    public let riseRoom: Amount

    package init(
      underlying: UnderlyingID, allowance: Amount, debts: (fall: Amount, rise: Amount),
      room: (fall: Amount, rise: Amount)
    ) {
      self.underlying = underlying
      self.allowance = allowance
      (fallDebt, riseDebt) = debts
      (fallRoom, riseRoom) = room
    }
  }

  /// The most that the account can withdraw or transfer now. The custody terms, such as the daily limits, apply to a
  /// withdrawal on top of this.
  public let withdrawable: Amount
  /// The rule that would refuse one unit more.
  public let limitedBy: BindingRule
  /// Ascending by underlying. Empty before version 4, and without liquidation.
  public let gaps: [Gap]

  package init(withdrawable: Amount, limitedBy: BindingRule, gaps: [Gap]) {
    self.withdrawable = withdrawable
    self.limitedBy = limitedBy
    self.gaps = gaps
  }
}
