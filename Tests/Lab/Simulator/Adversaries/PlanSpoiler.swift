// Leads with valid blocks whose signing plan is noise. The other leaders must not take those for signed (TSS-12).

import Consensus
import Primitives
import Replica
import Sodium
import Wire

final class PlanSpoiler: Adversary {
  private static let plan: [UInt8] = [1]

  private let tools: AdversaryTools
  private var spoiled: Proposal?

  init(_ tools: AdversaryTools) { self.tools = tools }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    switch message {
    case .consensus(.proposal(var own)) where own.header.leader == tools.index:
      if spoiled?.header.view != own.header.view {
        own.frostPlan = Self.plan
        own.header.frostPlanHash = Blake2b.hash(domain: "novation/frost-plan/v1", Self.plan)
        spoiled = tools.signed(own, header: own.header)
      }
      if let spoiled { lies.append(Lie(bytes: PeerMessage.consensus(.proposal(spoiled)).wireBytes, to: peer)) }
    // Its replica votes for the block that it made itself, which would expose a second header of that view.
    case .consensus(.vote(let vote)) where vote.view == spoiled?.header.view: break
    default: lies.append(Lie(bytes: message.wireBytes, to: peer))
    }
  }
}
