// Shows readers the final state while execution is ahead of it. Only the executor moves: votes, shares and the blocks' results
// stay as they are, so consensus and speculative streams notice nothing.

import Execution
import Ledger
import Primitives

extension Replica {
  /// The speculative blocks that `rewind` took out of the state, and the root that they led to.
  public struct Rewound {
    fileprivate let blocks: [OrderedBlock]
    fileprivate let root: Digest
  }

  /// Brings the state back to the last final block. The replica must not be stepped before `replay`. The cost of both follows
  /// what the speculative blocks did, and not the size of the state.
  public mutating func rewind() -> Rewound {
    let root = tree.root
    return Rewound(blocks: executor.rollBackAll(), root: root)
  }

  /// Executes the blocks again. False if they lead to another root than before, in which case the node must stop.
  public mutating func replay(_ rewound: Rewound) -> Bool {
    invariant(
      executor.undoableBlocks == 0 && rewound.blocks.count == blocks.speculative.count,
      "nothing is executed or released between a rewind and its replay")
    for block in rewound.blocks { _ = executor.apply(block, orderedBy: committee) }
    return tree.root == rewound.root
  }
}
