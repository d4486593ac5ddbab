// Executes the blocks of a ledger once more, without consensus and without any secret.

public import Clearing
public import Consensus
public import Gossip
public import Ledger
import Primitives
import Wire

public struct BlockReplay {
  public private(set) var executor: BlockExecutor
  /// Orders the next block.
  public private(set) var committee: Committee
  private var parent: (header: Header, cut: LaneCut)

  /// Starts after the last block of `state`.
  public init(after state: LedgerState) {
    executor = BlockExecutor(clearing: state.clearing, system: state.system, tree: state.tree)
    committee = Committee(of: state.clearing)
    let last = state.head?.proposal ?? state.genesis ?? Proposal.genesis(chain: committee.chain)
    // RECONF-2: a committee starts with empty lanes.
    let cut = last.header.epoch == committee.epoch ? try? WireReader.decode(LaneCut.self, from: last.cut) : nil
    parent = (last.header, cut ?? LaneCut())
  }

  /// Of the last block that was applied.
  public var header: Header { parent.header }
  /// What the lanes had contributed up to that block.
  public var cut: LaneCut { parent.cut }

  /// Applies the next block. `check` gives the result of `TransactionCheck` for each entry of a batch. Nil if the block does not
  /// decode or does not give the root that it was stored with; the replay cannot go on then.
  public mutating func apply(_ stored: StoredBlock, check: (HeldBatch) -> [TransactionInput]) -> ExecutedBlock? {
    guard let block = FinalBlock(stored), let cut = try? WireReader.decode(LaneCut.self, from: block.proposal.cut)
    else { return nil }
    let laneChain = Committee.laneChain(committee.chain, committee.epoch)
    let batches = block.batches.map { HeldBatch($0, chain: laneChain) }
    let executed = apply(block.proposal.header, cut: cut, batches: batches, check: check)
    return executed.stateRoot == stored.stateRoot ? executed : nil
  }

  /// The same for a next block whose root is not known. `batches` are those that its cut adds, in the order of execution.
  public mutating func apply(
    _ header: Header, cut: LaneCut, batches: [HeldBatch], check: (HeldBatch) -> [TransactionInput]
  ) -> ExecutedBlock {
    var ordered = OrderedBlock(
      header: header, cut: cut, parentView: parent.header.view, parentCut: parent.cut,
      followsCandidate: parent.header.isCandidate(under: committee.protocolRules))
    for held in batches { ordered.append(held, checked: check(held), validators: committee.n) }
    let executed = executor.apply(ordered, orderedBy: committee)
    executor.release()
    parent = (header, executed.endsCommittee ? LaneCut() : cut)
    if executed.endsCommittee { committee = Committee(of: executor.clearing) }
    return executed
  }

  /// Why a running node would have stopped after the last block that was applied (VER-7); nil if that state is sound.
  public mutating func fault() -> String? {
    let height: Height = parent.header.height
    return executor.fault(at: height, sumsEvery: 1)
  }
}
