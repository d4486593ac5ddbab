// What an unconfirmed node may do (JOIN-4), and the trust points that a confirmed one gives.

import Consensus
public import Execution
public import Primitives
import Threshold

extension Replica {
  /// The ledger's last block, which peers can supply, with the committee that follows it. Nil on an unconfirmed node.
  ///
  /// - Parameter now: When the caller knows this block to be the newest. Nil means the block's own time.
  public func trustPoint(madeAt now: Timestamp?) -> TrustPoint? {
    let hash = blocks.finalChain.first.flatMap { blocks[$0]?.header.parentHash } ?? blocks.finalTip.hash
    guard confirmation.isConfirmed, let block = blocks[hash], let root = block.executed?.stateRoot else { return nil }
    let retired = system.finalKeys.successions.suffix(TrustPoint.groupKeysMax - 1).map(\.succession.oldKey)
    let groupKeys = retired + [groupKey].compactMap(\.self)
    return TrustPoint(
      chain: chain, height: block.header.height, block: hash, stateRoot: root, epoch: committee.epoch,
      validators: members, groupKeys: groupKeys, madeAt: now ?? block.header.timestamp)
  }

  /// CKPT-1: what has to vouch for a fetched state. Nil for a node that knows nothing recent.
  var syncTrust: TrustPoint? { confirmation.awaited ?? trustPoint(madeAt: nil) }

  /// How far this node tells others that its ledger is.
  var servedHeight: Height { confirmation.isConfirmed ? committed : 0 }

  /// JOIN-4: refuses every question to an unconfirmed node, and returns whether the input is to be routed.
  mutating func admitWhileUnconfirmed(_ input: Input, at now: Moment, into effects: inout [Effect]) -> Bool {
    confirmation.expire(at: now.wall)
    switch input {
    case .start:
      if let conflict = confirmation.conflict { effects.append(.halt(conflict)) }
      return true
    case .message(_, let bytes): return bytes.first.map(PeerMessage.isForUnconfirmed) ?? false
    case .submit(_, _, let ticket, _), .read(let ticket):
      effects.append(.refused(ticket: ticket, .noLane))
      return false
    default: return true
    }
  }
}
