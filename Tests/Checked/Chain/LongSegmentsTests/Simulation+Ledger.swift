// The chain that a run has made, for tests of programs that read final blocks.

import Execution
import Ledger
import Simulator

extension Simulation {
  /// From block 1, out of the longest honest ledger that has all its blocks.
  var finalChain: (genesis: Genesis, blocks: [StoredBlock]) {
    let chains: [[StoredBlock]] = honest.map { host in
      var blocks: [StoredBlock] = []
      while let next = try? host.store.block(at: UInt64(blocks.count + 1)) { blocks.append(next) }
      return blocks
    }
    return (genesis, chains.max { $0.count < $1.count } ?? [])
  }
}
