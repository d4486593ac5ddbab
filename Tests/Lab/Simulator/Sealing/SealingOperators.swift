// The validators' operators, who turn sealing on and off by a parameter change.

import Clearing
import Governance
import Primitives
import Replica
import Sodium

package struct SealingOperators {
  /// They wait this long for their transactions to execute before they send more.
  private static let pause: Instant = Duration64.second

  package var wantsSealing: Bool = true
  /// A script acts in their place.
  package var isIdle: Bool = false
  private var nextTurn: Instant = 0

  /// Proposes the wanted value unless it is in force or proposed, and approves what is proposed.
  mutating func tick(_ simulation: Simulation) {
    guard !isIdle, simulation.now >= nextTurn else { return }
    let voters: [SimulatedHost] = simulation.honest.filter { $0.process?.replica.index != nil }
    guard let host: SimulatedHost = voters.max(by: { $0.toldHeight < $1.toldHeight }), host.rules.allowsSealedOrders,
      let clearing: ClearingHouse = host.process?.replica.clearing, clearing.isSealingOn != wantsSealing
    else { return }
    nextTurn = simulation.now + Self.pause
    let change: ValidatorChange = .parameter(ParameterValue(.sealing, wantsSealing ? 1 : 0))
    guard let (id, record) = clearing.changes.last(where: { $0.record.change == change }) else {
      return simulation.order(.proposeChange(change), by: host)
    }
    for voter in voters where record.approvedAt == nil && !record.approvals.contains(voter.signer.publicKey) {
      if voter.isUp { simulation.order(.approveChange(id), by: voter) }
    }
  }
}
