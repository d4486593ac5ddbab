// What another part needs to keep an index of all positions: one pass over them, and then their changes.

public import Primitives

/// One change of a position, in signed lots.
public struct PositionChange: Sendable {
  public let account: AccountIndex
  public let instrument: InstrumentIndex
  public let before: Quantity
  public let after: Quantity
}

extension Portfolios {
  /// Visits every position, in an order that differs between nodes.
  public func forEachPosition(_ body: (Holding) -> Void) {
    for held in store.all where held.quantity != 0 { body(held) }
  }

  /// Returns the changes since the last call, oldest first, and notes further ones only if `more` is true.
  ///
  /// Returns nil if they are not known: the last call did not ask for them, or a large expiry has removed its positions at once.
  public mutating func takePositionChanges(more: Bool) -> [PositionChange]? {
    defer { positionChanges = more ? [] : nil }
    return positionChanges
  }
}
