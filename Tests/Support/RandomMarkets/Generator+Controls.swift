// Traders who hold the risk manager's key and use it whenever they can, and quorums that answer them.

import Clearing
import Governance
import Primitives
import Reference

extension Generator {
  mutating func measures(on model: Model) -> [Wish] {
    let (kind, underlying) = (pick(Measure.Kind.allCases), UInt8(between(0, chance(50) ? 2 : 1)))
    let raise: UInt16 = kind == .margin ? pick([1, 50, 400, 401]) : 0
    let measure = Measure(kind, of: underlying, raisePercent: raise, reason: chance(30) ? "\n" : "a crash")
    let change: MeasureChange =
      chance(300)
      ? .lift(underlying: underlying, kind: chance(500) ? kind : nil) : .impose(measure, seconds: UInt32(between(1, 8)))
    let rogues = Array(cast.traders.prefix(2))
    let signers: [PublicKey] = chance(300) ? rogues : chance(80) ? [cast.authority] : []
    var wishes = signers.map { Wish(signer: $0, actions: [.measure(change)], mode: .bestEffort) }
    guard chance(200) else { return wishes }
    let decision: MarketChange =
      chance(500) ? .measure(change) : .role(.riskManager, pick(rogues + rogues + [PublicKey.zero]))
    for (place, validator) in cast.validators.enumerated() {
      let action: Action = place == 0 ? .proposeChange(.market(decision)) : .approveChange(model.state.nextMotion)
      wishes.append(Wish(signer: validator, actions: [action], mode: .bestEffort))
    }
    return wishes
  }
}
