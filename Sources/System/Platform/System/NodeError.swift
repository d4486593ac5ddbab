// The error that ends a node or a maintenance command.

/// Why a node cannot start or go on; the text is for the operator.
public struct NodeError: Error, CustomStringConvertible {
  public var description: String
  public init(_ text: String) { description = text }
}
