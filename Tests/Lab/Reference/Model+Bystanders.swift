// When the rules of version 5 begin, and what makes the house wait under them: STOP-10, STOP-12 and STOP-14.

import Clearing
import Primitives

extension Model {
  package var protectsBystanders: Bool { state.protectsBystanders }

  /// STOP-14. A chain that was founded with the rules has them from the start, and records that in its first block.
  mutating func beginBystanderRules() {
    guard protocolRules.protectsBystanders, state.bystanderRulesBegan == nil, checksSolvency else { return }
    if !protectsBystanders {
      guard !state.graces.keys.contains(where: isInGrace) else { return reach(.activationAwaitsGrace) }
      if !state.liquidations.isEmpty { reach(.activationDuringLiquidation) }
    }
    state.protectsBystanders = true
    state.bystanderRulesBegan = state.timestamp
  }

  /// STOP-10: what the house counts and sells of an account that is above its stop level.
  func outsideGraces(_ firm: Firm) -> Firm {
    var outside = firm
    outside.usable.removeAll { protectsBystanders && isInGrace($0.underlying) }
    return outside
  }

  /// STOP-12: the usable positions that the house may sell or tear up.
  func closable(_ firm: Firm) -> [InstrumentID] { firm.usable.filter { !protectsBystanders || !hasPendingSmile($0) } }

  func awaitsSmile(_ firm: Firm) -> Bool { closable(firm) != firm.usable }
}
