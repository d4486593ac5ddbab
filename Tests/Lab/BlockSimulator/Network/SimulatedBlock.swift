// A block of a simulated network, and the signed chain of headers and batches that stands in for consensus.

public import Clearing
public import Consensus
public import Execution
public import Gossip
import Ledger
public import Primitives
import Sodium
import Threshold
import Wire

public struct SimulatedBlock: Sendable {
  public let proposal: Proposal
  public let hash: Digest
  public let batches: [LaneBatch]
  /// The transactions among them, as the executor got them.
  let inputs: [TransactionInput]
  public let executed: ExecutedBlock
  /// PERIOD-2: the running time since the last block that did not wait, counted apart from the engine.
  let step: Timestamp

  public var header: Header { proposal.header }
  public var events: [Event] { executed.result.events }
  /// SEAL-8: the engine's clock stood still.
  public var isWaiting: Bool { executed.barrier?.decision == .wait }

  public var interchainEvents: [InterchainEvent] {
    events.compactMap { if case .interchain(let event) = $0.kind { event } else { nil } }
  }

  public var bookEvents: [PrivateBookEvent] {
    events.compactMap { if case .privateBook(let event) = $0.kind { event } else { nil } }
  }

  public func outcome(of transaction: Digest) -> TransactionOutcome? {
    executed.result.outcomes.first { $0.hash == transaction }
  }

  /// Why the transaction, or its first refused action, was refused. It must be in this block.
  public func rejection(of transaction: Digest) -> RejectionCode? {
    guard let outcome = outcome(of: transaction) else { preconditionFailure("the transaction is in another block") }
    return outcome.rejection ?? outcome.errors.first?.code
  }
}

/// What the next proposal builds on. Every view has a block, and its leader's lane carries the block's transactions.
struct ChainTip {
  private(set) var header: Header
  private(set) var hash: Digest
  private var cut: LaneCut = LaneCut()
  private var history: HistoryTree = HistoryTree()

  init(genesis: Genesis, chain: Digest) {
    header = (genesis.block ?? Proposal.genesis(chain: chain)).header
    hash = chain
    history.append(chain)
  }

  /// Moves on to a new block. `root` is that of the state after the present tip. `own` has, by seat, what counts only in
  /// its sender's lane.
  mutating func propose(
    _ entries: [[UInt8]], own: [[[UInt8]]] = [], at time: Timestamp, root: Digest, committee: Committee,
    signers: [Signer]
  ) -> (proposal: Proposal, block: OrderedBlock, batches: [HeldBatch]) {
    // RECONF-2: a new committee starts with empty lanes.
    let (parentView, parentCut): (View, LaneCut) = (header.view, header.epoch == committee.epoch ? cut : LaneCut())
    let leader: ValidatorIndex = committee.leader(of: parentView + 1)
    let signer: Signer = signers[Int(leader)]
    cut = parentCut
    var batches: [HeldBatch] = []
    // D6
    for lane in (0..<committee.n).map({ (Int((parentView + 1) % View(committee.n)) + $0) % committee.n }) {
      for batch in Self.split((own.isEmpty ? [] : own[lane]) + (lane == leader ? entries : [])) {
        batches.append(append(batch, lane: ValidatorIndex(lane), committee: committee, by: signers[lane]))
      }
    }
    let cutBytes: [UInt8] = cut.wireBytes
    header = Header(
      epoch: committee.epoch, view: parentView + 1, height: header.height + 1, parentHash: hash, parentView: parentView,
      cutHash: Proposal.hash(ofCut: cutBytes), executedHeight: header.height, executedRoot: root, timestamp: time,
      validatorSetHash: committee.setHash, extensionSlot: Header.extensionSlot(under: committee.protocolRules),
      historyRoot: history.root, leader: leader)
    hash = header.hash(chain: committee.chain)
    history.append(hash)
    let signature: Signature = signer.sign(Header.signingBytes(of: hash, under: committee.protocolRules))
    return (
      Proposal(header: header, signature: signature, cut: cutBytes),
      OrderedBlock(header: header, cut: cut, parentView: parentView, parentCut: parentCut), batches
    )
  }

  private mutating func append(
    _ entries: [[UInt8]], lane: ValidatorIndex, committee: Committee, by signer: Signer
  ) -> HeldBatch {
    var batch: LaneBatch = LaneBatch(
      lane: lane, sequence: cut.sequence(of: lane) + 1, previousHash: cut.tip(of: lane)?.hash ?? .zero,
      transactions: entries)
    let laneChain: Digest = Committee.laneChain(committee.chain, committee.epoch)
    let hash: Digest = batch.hash(chain: laneChain)
    batch.signature = signer.sign(hash.bytes)
    let tip: LaneTip = LaneTip(point: LanePoint(lane: lane, sequence: batch.sequence, hash: hash))
    cut = LaneCut(tips: (cut.tips.filter { $0.lane != lane } + [tip]).sorted { $0.lane < $1.lane }) ?? cut
    return HeldBatch(batch, chain: laneChain)
  }

  private static func split(_ entries: [[UInt8]]) -> [[[UInt8]]] {
    var batches: [[[UInt8]]] = []
    var bytes: Int = LaneLimits.sealBytes
    for entry in entries {
      if bytes >= LaneLimits.sealBytes {
        batches.append([])
        bytes = 0
      }
      batches[batches.count - 1].append(entry)
      bytes += entry.count
    }
    return batches
  }
}
