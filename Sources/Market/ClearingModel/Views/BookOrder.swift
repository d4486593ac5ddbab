// An entry of an order book. Views of a book share the engine's arrays of these.

public import Primitives

/// A resting order as the matching loop needs it; public is what everybody may see of it (OB1).
public struct BookOrder: Hashable, Sendable {
  public var id: OrderID
  /// The smallest is served first at a price.
  public var priority: UInt64
  @usableFromInline package var remaining: Quantity
  /// How much of it the book shows, and trades at its place in the queue.
  public var shown: Quantity
  @usableFromInline package var account: AccountIndex

  @inlinable package init(id: OrderID, priority: UInt64, remaining: Quantity, shown: Quantity, account: AccountIndex) {
    self.id = id
    self.priority = priority
    self.remaining = remaining
    self.shown = shown
    self.account = account
  }
}
