// The limit behind a rejection. A node looks it up after the block, so no proof covers it.

public struct RejectionFiguresDocument: Codable, Sendable {
  public var action: UInt16
  /// The state that the figures are from.
  public var height: UInt64
  public var instrument: String?
  public var tick: String?
  public var lot: String?
  public var markPrice: String?
  /// Initial margin plus outage add-on, had the action been accepted.
  public var requiredMargin: String?
  public var equity: String?
  public var shortfall: String?
  /// For a payment: the account's cash, and the most that can leave it now.
  public var balance: String?
  public var withdrawable: String?
  /// The figures in a sentence or two, for people.
  public var summary: String?

  public init(action: UInt16, height: UInt64) { (self.action, self.height) = (action, height) }
}
