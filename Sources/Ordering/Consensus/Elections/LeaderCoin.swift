// The source of an election's randomness (ASYNC-5 of docs/spec/protocol/asynchrony.md).

public import Primitives

/// One committee's coin under one key. Any f + 1 valid shares for a view name the same leader, and f shares say nothing about it.
public protocol LeaderCoin: Sendable {
  /// Identifies the coin. Shares under different keys are never combined.
  var key: PublicKey { get }
  /// Whether this node can make shares.
  var hasShare: Bool { get }

  /// This node's share for `view`, with its proof: `ElectionMessage.shareBytes` bytes. Nil unless `hasShare`.
  func share(for view: View) -> [UInt8]?

  /// False for anything but the share of `validator` for `view`.
  func isValid(_ share: [UInt8], from validator: ValidatorIndex, in view: View) -> Bool

  /// The leader that f + 1 valid shares of distinct validators name. Nil if they cannot be combined.
  func leader(from shares: [(validator: ValidatorIndex, share: [UInt8])], in view: View) -> ValidatorIndex?
}
