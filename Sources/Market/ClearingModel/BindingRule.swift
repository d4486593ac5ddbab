// Several rules share the code `insufficientMargin`, and the bytes of a receipt never change. So the name of the rule
// that refused travels beside the code, in memory only.

public import Primitives

/// A rule that limits what an account may pay out or trade.
public enum BindingRule: String, Sendable, CaseIterable {
  /// Only cash can leave an account, and not the value of its positions.
  case cash
  /// Equity must cover the initial margin, which includes a margin raise (RAISE-1).
  case initialMargin
  /// New risk and payments must also leave the outage add-on covered (DSR-7).
  case outageAddOn
  /// On a degraded volatility surface, equity must be five quarters of the initial margin (Y4).
  case reserve
  /// A gain at prices that are not usable yet is no collateral (CHARGE-2).
  case openGain
  /// A price of something that the account holds is too old, in doubt, or in the grace after an outage (INV-17).
  case stalePrice
  /// The account has yet to repay the waterfall (LIQ-9), or a payout of a former chain (RESUME-7).
  case debt
  /// The debts that a price gap would leave must stay within the underlying's allowance (GAP-2).
  case gapAllowance
}

/// The rule behind a refusal, as a remark that is no part of the value that carries it.
///
/// It is never encoded, all notes are equal, and none adds to a hash. So an outcome equals itself after it was stored,
/// and nodes agree on it whichever release they run.
public struct RuleNote: Hashable, Sendable {
  /// Nil where the code says it all, and in an outcome that was decoded.
  public let rule: BindingRule?
  /// Zero stands for none, which keeps every refusal and outcome a word smaller.
  @usableFromInline let depositOrZero: Amount

  /// If a gap allowance has refused the sender: a deposit with which the same request has room (GAP-6).
  public var deposit: Amount? { depositOrZero > 0 ? depositOrZero : nil }

  @inlinable public init(_ rule: BindingRule? = nil, deposit: Amount? = nil) {
    self.rule = rule
    depositOrZero = deposit ?? 0
  }

  public static func == (_: RuleNote, _: RuleNote) -> Bool { true }
  public func hash(into _: inout Hasher) {}
}
