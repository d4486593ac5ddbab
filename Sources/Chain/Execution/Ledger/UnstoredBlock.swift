// An executed block on its way into the ledger.

import Clearing
public import Consensus
public import Gossip
public import Ledger
public import Primitives
import Wire

/// Holds what a ledger would keep of a block, without having encoded any of it.
public struct UnstoredBlock: Sendable {
  public let hash: Digest
  public let proposal: Proposal
  public let batches: [HeldBatch]
  /// Nil for a block that is not known to be final.
  public let certificates: Certificates?
  public let executed: ExecutedBlock

  public init(
    hash: Digest, proposal: Proposal, batches: [HeldBatch], certificates: Certificates?, executed: ExecutedBlock
  ) {
    self.hash = hash
    self.proposal = proposal
    self.batches = batches
    self.certificates = certificates
    self.executed = executed
  }

  public var height: Height { proposal.header.height }

  public var stored: StoredBlock {
    StoredBlock(
      height: height, hash: hash, timestamp: proposal.header.timestamp, stateRoot: executed.stateRoot,
      proposal: proposal.asStored.wireBytes, batches: batches.map { $0.batch.wireBytes },
      certificates: certificates?.wireBytes ?? [], transactions: executed.result.outcomes.map { $0.hash },
      receipts: executed.receipts, receiptsProof: executed.receiptsProof)
  }
}
