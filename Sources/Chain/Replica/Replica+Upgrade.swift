// A node executes no block of a protocol version that it cannot run (V14): it stops in front of the first one, when all
// before it is in its ledger, and another program goes on from there. A validator also says on the chain which version it runs, so
// that a timed upgrade can wait for a quorum (UPGRADE-2).

import Clearing
import Consensus
import Execution
import Gossip
public import Governance
public import Primitives

extension Upgrade {
  /// What the operator of a program has to know that runs `newest` at most.
  public func demand(on newest: ProtocolVersion) -> String {
    "block \(from) and those after it follow version \(version) of the protocol, and this program runs version \(newest) at most"
  }

  /// Why a node stands still, and what to do.
  public func haltReason(on newest: ProtocolVersion) -> String {
    demand(on: newest)
      + ": install a newer novation and restart it; nothing is lost, and the node resumes where it stopped"
  }
}

extension Replica {
  /// UPGRADE-2, after each final block.
  mutating func declareVersion(at height: Height, _ now: Moment) {
    guard committee.protocolRules.schedulesUpgradesByTime, role.isValidator, !ordering.isLaneSuspended, !isBehind
    else { return }
    let recorded = clearing.declaredVersion(of: identity.key)
    let own = settings.newestVersion
    let isAwaited = own > clearing.protocolVersion && clearing.awaitsDeclarations
    guard declarations.takeTurn(toDeclare: own, recorded: recorded, isAwaited: isAwaited, at: now.monotonic)
    else { return }
    let bytes = identity.transaction(.declareVersion(own), random: height, at: now.wall)
    if laneAccepts(transactionBytes: bytes.count) {
      ordering.stepLanes(.submit(transaction: bytes, isMoreComing: false), at: now)
    }
  }

  /// V14: what was decided ends here for this program. A node that is behind may have missed what proves the state of the last
  /// blocks, and then has them fetched again by the other program.
  mutating func stopIfOutdated(into effects: inout [Effect]) {
    guard executor.nextProtocolVersion > settings.newestVersion, blocks.speculative.isEmpty,
      committed == finalHeight || (!commits.isCommittingBlocks && isBehind),
      let upgrade = clearing.upgrade(beyond: settings.newestVersion)
    else { return }
    effects.append(.halt(upgrade.haltReason(on: settings.newestVersion)))
  }
}
