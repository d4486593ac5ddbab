// Whether a ledger's blocks lead to its last one. Whatever vouches for that block then vouches for their headers too.

import Clearing
import Consensus
import Execution
import Ledger
import Platform
import Primitives
import Storage
import Wire

enum HeaderAudit {
  static func run(_ store: LMDBStore, genesis: Genesis, progress: (String) -> Void) throws {
    guard let head = try store.head(), let first = try store.firstHeight(), first <= head.height else { return }
    var expected = head.hash
    for height in (first...head.height).reversed() {
      guard let block = try store.block(at: height), block.hash == expected else { throw broken(at: height) }
      // The block that stands for a genesis has no header, and has the chain ID as its hash.
      if height == genesis.base {
        guard block.hash == genesis.chain, block.timestamp == genesis.resume?.timestamp ?? genesis.market.time else {
          throw broken(at: height)
        }
        return
      }
      guard let header = (try? WireReader.decode(Proposal.self, from: block.proposal))?.header,
        header.hash(chain: store.chain) == expected, header.height == height, header.timestamp == block.timestamp
      else { throw broken(at: height) }
      expected = header.parentHash
      if height % 4096 == 0 { progress("checking headers: \(head.height - height) of \(head.height - first) blocks") }
    }
  }

  private static func broken(at height: Height) -> NodeError {
    NodeError("block \(height) of the backup does not lead to its last block, so it was altered; use another backup")
  }
}
