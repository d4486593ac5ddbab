// SEAL-12: executes the stored blocks once more, without any secret, so that checkers can look at the state after each.

import Clearing
import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import Wire

final class ChainReplay {
  struct Block {
    let header: Header
    let leader: PublicKey
    /// Each lane entry that is a validly signed transaction, with the owner of its lane and its size.
    let transactions: [(hash: Digest, lane: PublicKey, bytes: Int)]
    let result: BlockResult
  }

  private(set) var executor: BlockExecutor
  private(set) var height: Height = 0
  private var committee: Committee
  private var parent: (header: Header, cut: LaneCut) = (Proposal.genesis(chain: .zero).header, LaneCut())

  init(_ genesis: LedgerState) {
    executor = BlockExecutor(clearing: genesis.clearing, system: genesis.system, tree: genesis.tree)
    committee = Committee(of: genesis.clearing)
  }

  /// `stored` is the block after `height`. Nil if it does not give the root that it was stored with.
  func apply(_ stored: StoredBlock, _ simulation: Simulation) -> Block? {
    guard let block: FinalBlock = FinalBlock(stored),
      let cut: LaneCut = try? WireReader.decode(LaneCut.self, from: block.proposal.cut)
    else { return nil }
    let header: Header = block.proposal.header
    var ordered: OrderedBlock = OrderedBlock(
      header: header, cut: cut, parentView: parent.header.view, parentCut: parent.cut,
      followsCandidate: parent.header.isCandidate(under: committee.protocolRules))
    var transactions: [(hash: Digest, lane: PublicKey, bytes: Int)] = []
    for batch in block.batches {
      let held: HeldBatch = HeldBatch(batch, chain: Committee.laneChain(simulation.chain, committee.epoch))
      let checked: [TransactionInput] = simulation.checked(held.hash, batch.transactions, committee.protocolRules)
      ordered.append(held, checked: checked, validators: committee.n)
      for (bytes, input) in zip(batch.transactions, checked) where input.signatureValid {
        transactions.append((input.hash, committee.keys[Int(batch.lane)], bytes.count))
      }
    }
    let leader: PublicKey = committee.keys[Int(committee.proposer(of: header))]
    let executed: ExecutedBlock = executor.apply(ordered, orderedBy: committee)
    executor.release()
    (height, parent) = (header.height, (header, executed.endsCommittee ? LaneCut() : cut))
    if executed.endsCommittee { committee = Committee(of: executor.clearing) }
    guard executed.stateRoot == stored.stateRoot else { return nil }
    return Block(header: header, leader: leader, transactions: transactions, result: executed.result)
  }
}
