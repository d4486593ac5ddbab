// One block on its way from a proposal to the ledger.

public import Consensus
public import Execution
import Gossip
import Ledger
public import Primitives
import Threshold

/// Everything known of one block above the last committed one.
struct Block {
  let hash: Digest
  @Indirect var proposal: Proposal
  let cut: LaneCut
  /// The range over this block and all its ancestors.
  let history: HistoryTree
  /// Batches that came with the block in catch-up or were executed; nil while they are in the lanes alone.
  var batches: [HeldBatch]?
  @Boxed var executed: ExecutedBlock?
  /// This node's share of the signature on the state after it; empty where it has none. Made once a root.
  var share: (root: Digest, bytes: [UInt8])?
  /// CKPT-2: of the state after it, where a checkpoint may be made of that.
  @Boxed var manifest: StateManifest? = nil
  /// Its order is final.
  @Boxed var certificate: Certificate?
  /// How many records the journal has to hold before anybody is shown that: this node's own votes may be among those that
  /// made it final.
  var restsOn: UInt64 = 0
  @Boxed var stateCertificate: Certificate?
  /// The group's signature on the state after it.
  @Boxed var groupCertificate: GroupCertificate? = nil

  var header: Header { $proposal.value.header }
  /// Whether both the group and a quorum have confirmed the state after it.
  var isSignedAndVoted: Bool { $groupCertificate != nil && $stateCertificate != nil }
}

extension Block {
  /// The last block of the ledger that a node starts from. `epoch` is the committee that orders the next one.
  static func base(chain: Digest, root: Digest, epoch: Epoch, recovery: Recovery) -> Block {
    let executed = ExecutedBlock(stateRoot: root)
    if let head = recovery.head {
      // RECONF-2: the lanes of a committee begin anew.
      let isOwn = head.proposal.header.epoch == epoch
      return Block(
        hash: head.proposal.header.hash(chain: chain), proposal: head.proposal,
        cut: isOwn ? LaneCut(canonical: head.proposal.cut) ?? LaneCut() : LaneCut(), history: recovery.history,
        batches: nil, executed: executed,
        certificate: head.certificate, stateCertificate: head.stateCertificate)
    }
    return Block(
      hash: chain, proposal: recovery.genesis ?? Proposal.genesis(chain: chain), cut: LaneCut(),
      history: recovery.history, batches: nil,
      executed: executed, certificate: nil, stateCertificate: nil)
  }

  /// RECONF-2: this last block of a committee as the next committee's starting point.
  var baseOfNextCommittee: Block {
    var base: ExecutedBlock? = executed
    base?.endsCommittee = false
    base?.changesMembers = false
    return Block(
      hash: hash, proposal: proposal, cut: LaneCut(), history: history, batches: nil, executed: base,
      certificate: certificate, stateCertificate: stateCertificate)
  }
}

/// What every step asks of the last final block, which itself is large.
struct FinalTip {
  let hash: Digest
  let height: Height
  let view: View
  /// RECONF-1: another committee orders what follows.
  let endsCommittee: Bool

  init(_ block: Block) {
    hash = block.hash
    height = block.header.height
    view = block.header.view
    endsCommittee = block.executed?.endsCommittee == true
  }
}

/// A block whose order is final and which this node has executed: what clients, streams and metrics are told.
public struct FinalizedBlock: Sendable {
  public var hash: Digest
  public var header: Header
  public var executed: ExecutedBlock
  public var certificate: Certificate
  public var traffic: BlockTraffic
  /// The entries of each of its lane batches.
  public var batches: [[[UInt8]]]

  /// Bytes of its transactions.
  public var transactionBytes: Int { traffic.transactionBytes }
}
