// SEAL-12: executes the stored blocks once more, without any secret, so that checkers can look at the state after each.

import Clearing
import Consensus
import Execution
import Gossip
import Ledger
import Primitives

final class ChainReplay {
  struct Block {
    let header: Header
    let leader: PublicKey
    /// Each lane entry that is a validly signed transaction, with the owner of its lane and its size.
    let transactions: [(hash: Digest, lane: PublicKey, bytes: Int)]
    /// Every lane entry, with the verdict of its check.
    let entries: [(bytes: [UInt8], input: TransactionInput)]
    let result: BlockResult
  }

  private var replay: BlockReplay

  init(_ genesis: LedgerState) { replay = BlockReplay(after: genesis) }

  var executor: BlockExecutor { replay.executor }
  var height: Height { replay.header.height }

  /// `stored` is the block after `height`. Nil if it does not give the root that it was stored with.
  func apply(_ stored: StoredBlock, _ simulation: Simulation) -> Block? {
    let committee = replay.committee
    var transactions: [(hash: Digest, lane: PublicKey, bytes: Int)] = []
    var entries: [(bytes: [UInt8], input: TransactionInput)] = []
    let executed = replay.apply(stored) { held in
      let checked = simulation.checked(held.hash, held.batch.transactions, committee.protocolRules)
      for (bytes, input) in zip(held.batch.transactions, checked) where input.signatureValid {
        transactions.append((input.hash, committee.keys[Int(held.batch.lane)], bytes.count))
      }
      entries += zip(held.batch.transactions, checked).map { ($0, $1) }
      return checked
    }
    guard let executed else { return nil }
    let leader = committee.keys[Int(committee.proposer(of: replay.header))]
    return Block(
      header: replay.header, leader: leader, transactions: transactions, entries: entries, result: executed.result)
  }
}
