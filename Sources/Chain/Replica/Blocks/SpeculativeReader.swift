// What blocks do before they are final, for somebody outside who wants to know at once.

public import Consensus
public import Execution
public import Primitives

/// A block that is executed, and that a rollback may undo.
public struct SpeculativeBlock: Sendable {
  public var hash: Digest
  public var header: Header
  public var executed: ExecutedBlock
}

/// What somebody was told of a replica's speculation, so that it is told once, and taken back when it comes to nothing. The
/// replica knows nothing of its readers: each looks by itself after a step, so that it costs nothing where there is none.
public struct SpeculativeReader: Sendable {
  public enum Change: Sendable {
    case executed(SpeculativeBlock)
    case undone(SpeculativeBlock)
  }

  /// Told and not ended, oldest first, each on top of the one before.
  public private(set) var blocks: [SpeculativeBlock] = []

  public init() {}

  /// A block is final; in the order of `Effect.finalized`. Returns what it undoes: blocks that it takes the place of.
  public mutating func settle(_ final: Digest) -> [Change] {
    guard blocks.first?.hash == final else { return undo(downTo: 0) }
    blocks.removeFirst()
    return []
  }

  /// What is executed and undone since the last time; after `settle` for all that has become final since.
  public mutating func follow(_ replica: Replica) -> [Change] {
    let shared = zip(blocks, replica.blocks.speculative).prefix { $0.hash == $1 }.count
    var changes = undo(downTo: shared)
    for hash in replica.blocks.speculative.dropFirst(shared) {
      guard let block = replica.blocks[hash], let executed = block.executed else { break }
      blocks.append(SpeculativeBlock(hash: hash, header: block.header, executed: executed))
      changes.append(.executed(blocks[blocks.count - 1]))
    }
    return changes
  }

  /// The last one first, as the replica does it.
  private mutating func undo(downTo count: Int) -> [Change] {
    var changes: [Change] = []
    while blocks.count > count, let block = blocks.popLast() { changes.append(.undone(block)) }
    return changes
  }
}
