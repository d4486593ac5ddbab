public import FoundationEssentials
@_exported public import NovationTypes

/// A final block and the state after it, as the validators' group key signed them.
public struct CertifiedBlock: Sendable, Hashable {
  /// The block's height.
  public let height: UInt64
  /// The root of the state after it, in hexadecimal.
  public let stateRoot: String
  /// The block's time. A proof says nothing about later blocks, so check this if the value must be recent.
  public let time: Date
}

/// A value that was computed from signed bytes, and not copied from what a node printed.
public struct Proven<Value: Sendable>: Sendable {
  /// What was proven.
  public let value: Value
  /// The block at which it holds.
  public let block: CertifiedBlock
}

/// Why a document proves nothing, or why a chain id or group key is invalid.
public struct VerificationError: Error, Hashable, CustomStringConvertible {
  /// One sentence for people. Its wording can change.
  public let description: String
}
