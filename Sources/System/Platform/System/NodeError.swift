// The error that ends a node or a maintenance command.

/// Why a node cannot start or go on; the text is for the operator.
public struct NodeError: Error, CustomStringConvertible {
  public var description: String
  /// Whether the cause is that a disk failed a read, which it may do better the next time.
  public let isUnreadable: Bool

  public init(_ text: String, isUnreadable: Bool = false) {
    description = text
    self.isUnreadable = isUnreadable
  }
}
