public import Primitives

/// GAP-1, GAP-2: what all accounts would owe after one underlying moved by a third, and the most that actions may raise it to.
public struct GapView: Hashable, Sendable {
  public let allowance: Amount
  public let fall: Amount
  public let rise: Amount

  package init(allowance: Amount, fall: Amount, rise: Amount) {
    (self.allowance, self.fall, self.rise) = (allowance, fall, rise)
  }
}
