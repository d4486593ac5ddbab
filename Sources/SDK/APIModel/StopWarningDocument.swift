// Stop and take-profit orders that outlast a position. A node looks them up after the block, so no proof covers them.

public struct StopWarningDocument: Codable, Sendable {
  public enum Kind: String, Codable, Sendable {
    /// The position is closed or reversed, and the orders go on waiting.
    case remains
    /// The position is new, and orders from before it would close it.
    case applies
  }

  public var instrument: String
  /// remains: the position is closed, and the orders go on waiting. applies: the position is new, and the orders are
  /// older.
  public var kind: Kind
  /// True if that happens only once the transaction's resting order has filled.
  public var onceFilled: Bool
  /// The IDs of the stop and take-profit orders, ascending.
  public var orders: [IntegerText]
  /// The same for people, with the way to cancel them.
  public var message: String

  public init(instrument: String, kind: Kind, onceFilled: Bool, orders: [String], message: String) {
    self.instrument = instrument
    self.kind = kind
    self.onceFilled = onceFilled
    self.orders = orders
    self.message = message
  }
}
