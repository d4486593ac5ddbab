// Checks and executes a shard's blocks one after the other, as its replicas do (SEG-4 of docs/spec/networks/shards.md).

import Clearing
import Consensus
public import Execution
import Gossip
import Ledger
import Primitives
import Shards
public import Sodium

/// Checks what decides a block's outcome, and nothing that an honest committee could get wrong.
public struct ShardExecutor: Sendable {
  public private(set) var executor: BlockExecutor {
    _read { yield box[0] }
    _modify { yield &box[0] }
  }
  /// One element. Stored inline, the executor adds 80 kB of copying code to every type that contains it.
  private var box: [BlockExecutor]
  /// Orders the next block.
  private(set) var committee: Committee
  /// The last executed block, without its batches, and its hash.
  private(set) var tip: SegmentBlock
  private(set) var tipHash: Digest
  private var tipCut: LaneCut
  private let scheme: SignatureScheme
  private var deliveries: DeliveryLog

  /// Loads the checkpoint's whole state. `tip` is its last block, without batches.
  public init(
    genesis: Genesis, records: ShardRecords, after checkpoint: ShardCheckpoint, tip: SegmentBlock,
    scheme: SignatureScheme
  ) throws(SegmentFault) {
    guard genesis.chain == checkpoint.chain, genesis.market.fault() == nil, records.root == checkpoint.stateRoot else {
      throw .wrongState
    }
    guard tip.isLast(of: checkpoint) else { throw .wrongParent }
    var clearing: ClearingHouse = ClearingHouse(
      restoring: genesis.market, chain: checkpoint.chain, parameters: genesis.initialParameters)
    var system: SystemState = SystemState(genesis: genesis, chain: checkpoint.chain, scheme: scheme)
    var loader: LoadTables = LoadTables(from: records.list)
    clearing.visitTables(&loader)
    system.visitTables(&loader)
    guard loader.loaded == records.count,
      Int(clearing.market.log.table[SingletonKey()]?.nextAccount ?? .max)
        == clearing.market.portfolios.tables.accounts.count
    else { throw .unusableState }
    clearing.rebuildIndices()
    system.rebuild()
    guard (1...ConsensusLimits.validators).contains(clearing.validators.count) else { throw .unusableState }
    committee = Committee(of: clearing)
    deliveries = DeliveryLog(held: system.tables.barrier.heldTransactions)
    box = [BlockExecutor(clearing: clearing, system: system, tree: records.tree)]
    (self.tip, tipHash, self.scheme) = (tip, checkpoint.header, scheme)
    // RECONF-2: a new committee starts with empty lanes.
    tipCut = tip.header.epoch == committee.epoch ? LaneCut(canonical: tip.cut) ?? LaneCut() : LaneCut()
  }

  /// Changes nothing if it throws. `work` counts towards `SegmentLimits.work`.
  public mutating func apply(_ block: SegmentBlock) throws(SegmentFault) -> (executed: ExecutedBlock, work: Int) {
    guard executor.nextProtocolVersion <= newestProtocolVersion else {
      throw .needsVersion(executor.nextProtocolVersion)
    }
    try check(block.header)
    let laneChain: Digest = Committee.laneChain(committee.chain, committee.epoch)
    let cut: LaneCut = try checkedCut(of: block, laneChain: laneChain)
    var ordered: OrderedBlock = OrderedBlock(
      header: block.header, cut: cut, parentView: tip.header.view, parentCut: tipCut,
      followsCandidate: tip.header.isCandidate(under: committee.protocolRules))
    var work: Int = 0
    for batch in block.batches {
      let inputs: [TransactionInput] = verify(batch)
      for (bytes, input) in zip(batch.transactions, inputs) { work += SegmentWork.of(bytes, checked: input) }
      deliveries.note(inputs)
      ordered.append(HeldBatch(batch, chain: laneChain), checked: inputs, validators: committee.n)
    }
    let actions: UInt64 = executor.clearing.market.log.table[SingletonKey()]?.actions ?? 0
    let executed: ExecutedBlock = executor.apply(ordered, orderedBy: committee)
    executor.release()
    deliveries.note(executed.result.outcomes)
    tip = SegmentBlock(header: block.header, cut: block.cut, batches: [])
    tipHash = block.header.hash(chain: committee.chain)
    tipCut = executed.endsCommittee ? LaneCut() : cut
    if executed.endsCommittee { committee = Committee(of: executor.clearing) }
    return (executed, work + SegmentWork.of(executed.result, actionsBefore: actions, leaving: executor.clearing))
  }

  /// SHARD-13: what the deliveries since the last call have said of the anchor.
  mutating func takeClaims() -> [AnchorClaim] {
    defer { deliveries = DeliveryLog(held: executor.system.tables.barrier.heldTransactions) }
    return deliveries.claims
  }

  private func check(_ header: Header) throws(SegmentFault) {
    let (parent, rules): (Header, ProtocolRules) = (tip.header, committee.protocolRules)
    guard header.parentHash == tipHash, header.height == parent.height + 1, header.parentView == parent.view,
      header.view > parent.view
    else { throw .badHeader(header.height) }
    guard header.timestamp > parent.timestamp else { throw .badTimestamp(header.height) }
    guard header.epoch == committee.epoch, header.validatorSetHash == committee.setHash,
      !rules.marksHeaders || header.extensionSlot == Header.extensionSlot(under: rules)
        || header.isCandidate(under: rules)
    else { throw .wrongCommittee(header.height) }
    guard committee.proposer(of: header) == header.leader else { throw .badHeader(header.height) }
  }

  private func checkedCut(of block: SegmentBlock, laneChain: Digest) throws(SegmentFault) -> LaneCut {
    let header: Header = block.header
    guard block.batches.count <= BlockLoad.batchesMax,
      block.batches.reduce(0, { $0 + $1.encodedBytes }) <= SegmentLimits.blockBytesMax
    else { throw .blockTooLarge(header.height) }
    guard Proposal.hash(ofCut: block.cut) == header.cutHash, let cut = LaneCut(canonical: block.cut),
      cut.tips.allSatisfy({ Int($0.lane) < committee.n }),
      cut.isExtended(from: tipCut, by: block.batches, chain: laneChain, view: header.view, lanes: committee.n)
    else { throw .badCut(header.height) }
    return cut
  }

  /// A forged transaction does not make its block invalid: any lane may hold one, and the engine rejects it.
  private func verify(_ batch: LaneBatch) -> [TransactionInput] {
    var inputs: [TransactionInput] = TransactionCheck.run(
      all: batch.transactions, chain: committee.chain, scheme: scheme, rules: committee.protocolRules)
    if Mutant.has(.replaySkipsSignatures) {
      for index in inputs.indices { inputs[index].signatureValid = inputs[index].transaction != nil }
    }
    return inputs
  }
}
