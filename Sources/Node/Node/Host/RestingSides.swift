// A sealed order's receipt has no side unless it traded. The book events of the receipt's block have it.

public import Clearing
public import Primitives
import Synchronization

/// The sides of the orders that a few recent blocks put into the books. Any thread may use it.
public final class RestingSides: Sendable {
  private static let blocksMax: Int = 16
  private let blocks: Mutex<[(height: Height, sides: [OrderID: Side])]> = Mutex([])

  /// Nil unless that block is among those noted last.
  public subscript(height: Height) -> [OrderID: Side]? {
    blocks.withLock { blocks in blocks.last { $0.height == height }?.sides }
  }

  @discardableResult
  public func note(_ events: [Event], at height: Height) -> [OrderID: Side] {
    var sides: [OrderID: Side] = [:]
    for event in events { if case .book(let book) = event.kind { sides[book.order] = book.side } }
    blocks.withLock { [sides] blocks in
      if blocks.count == Self.blocksMax { blocks.removeFirst() }
      blocks.append((height, sides))
    }
    return sides
  }
}
