public import ClearingModel
public import Primitives

/// Where a transaction stands in the chain and what it did.
public struct Receipt: Sendable {
  public var transaction: Digest
  public var height: Height
  /// Place in the order of execution of its block.
  public var index: UInt32
  public var stateRoot: Digest
  public var outcome: TransactionOutcome

  public init(
    transaction: Digest, height: Height, index: UInt32, stateRoot: Digest, outcome: TransactionOutcome
  ) {
    self.transaction = transaction
    self.height = height
    self.index = index
    self.stateRoot = stateRoot
    self.outcome = outcome
  }
}
