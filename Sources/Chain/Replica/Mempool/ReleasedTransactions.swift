// Transactions that a node passed on and no longer tracks (ANSWER-1 of docs/spec/protocol/bounds.md).

import Primitives

/// Hashes of transactions that left this node on a lane branch that finality passed by, in a former committee's lane, or from an
/// observer's outbox. They may still execute, so the node must not refuse them.
///
/// Holds the latest `generationSize` at least, and twice as many at most.
struct ReleasedTransactions: Sendable {
  private static let generationSize: Int = 65_536

  private var young: Set<Digest> = []
  private var old: Set<Digest> = []

  func contains(_ transaction: Digest) -> Bool { young.contains(transaction) || old.contains(transaction) }

  mutating func insert(_ transaction: Digest) {
    young.insert(transaction)
    if young.count >= Self.generationSize { (old, young) = (young, []) }
  }
}
