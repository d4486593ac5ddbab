// What a final block tells a validator's probe schedule (DSR-1 of docs/spec/operations/reliability.md).

import Clearing
import Execution
import Gossip
import Primitives

/// One pass over the entries of a final block.
public struct BlockTraffic: Sendable {
  /// The newest batch of this node's lane that is final with this block; 0 for an observer, and in a waiting block (SEAL-8).
  public private(set) var ownSequence: UInt64 = 0
  /// The tickets of this node's probes in the block.
  public private(set) var probeTickets: [UInt64] = []
  /// Whether it holds anything but probes, price observations, key generation messages and share bundles.
  public private(set) var hasClientTransactions: Bool = false
  /// The size of all entries except probes.
  private(set) var transactionBytes: Int = 0

  /// Takes the probes' tickets out of `mempool`. A copy of a probe in another validator's lane does not count.
  init(of block: Block, own: ValidatorIndex?, under rules: ProtocolRules, mempool: inout Mempool) {
    if let own { ownSequence = block.cut.sequence(of: own) }
    for held in block.batches ?? [] {
      for bytes in held.batch.transactions {
        if !ProbeMarker.isOne(bytes, under: rules) {
          add(bytes, under: rules)
        } else if held.batch.lane == own {
          probeTickets += mempool.drop(TransactionCheck.hash(of: bytes))
        }
      }
    }
  }

  /// Makes a waiting block report no progress of the own lane, and returns the tickets that it had.
  mutating func withholdProbes() -> [UInt64] {
    defer { (ownSequence, probeTickets) = (0, []) }
    return probeTickets
  }

  /// Adds the tickets that earlier blocks withheld.
  mutating func add(probes: [UInt64]) { probeTickets.insert(contentsOf: probes, at: 0) }

  private mutating func add(_ bytes: [UInt8], under rules: ProtocolRules) {
    transactionBytes += bytes.count
    guard !hasClientTransactions, !BundleEntry.isOne(bytes, under: rules) else { return }
    hasClientTransactions = !KeyMessageEnvelope.isOne(bytes) && Transaction.soleActionTag(of: bytes) != .observe
  }
}
