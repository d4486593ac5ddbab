// The limit behind a rejection. A node looks it up after the block, so no proof covers it.

/// The limit that the first rejected order, withdrawal or transfer broke. The node looks it up after the block, so it
/// is not proven, and only the answer to the submission has it. See docs/spec/operations/http.md.
public struct RejectionFiguresDocument: Codable, Sendable {
  /// The index of the rejected action.
  public var action: UInt16
  /// The state that the figures are from.
  public var height: UInt64
  /// With badPrice, badQuantity and outsideBand, as are tick, lot and `markPrice`.
  public var instrument: String?
  public var tick: DecimalText?
  public var lot: DecimalText?
  public var markPrice: DecimalText?
  /// With insufficientMargin: initial margin plus outage add-on, with the order resting or the cash gone. With
  /// marginCall: the present initial margin.
  public var requiredMargin: DecimalText?
  /// On the same assumption. Without `requiredMargin`, the present equity.
  public var equity: DecimalText?
  /// `requiredMargin` minus equity, and at least 0.
  public var shortfall: DecimalText?
  /// For a withdrawal, a transfer or a bond: the account's cash.
  public var balance: DecimalText?
  /// For a withdrawal, a transfer or a bond: the most that can leave the account now.
  public var withdrawable: DecimalText?
  /// The figures as text for people.
  public var summary: String?

  public init(action: UInt16, height: UInt64) { (self.action, self.height) = (action, height) }
}
