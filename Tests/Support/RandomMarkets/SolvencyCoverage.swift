// What a block has reached of the rules for solvency, cures and charges.

import Clearing
import Primitives
import Reference

public enum SolvencyCase: CaseIterable, Sendable {
  case tradeBesideOpenStep, turnInOpenStep, feeOrRecovery, cure, tearUp, charge, orderBeyondAllowance

  static func all(from before: Model, to model: Model) -> [SolvencyCase] {
    var found: [SolvencyCase] = []
    if model.gapRefusals > before.gapRefusals { found.append(.orderBeyondAllowance) }
    var seller: AccountID?
    for event in model.events {
      switch event.kind {
      case .liquidation(let turn):
        seller = turn.account
        if model.openGain(turn.account) != 0 { found.append(.turnInOpenStep) }
        if turn.stage == .backstop { found.append(.cure) }
        if turn.stage == .tearUp { found.append(.tearUp) }
      case .trade(let trade):
        if model.openGain(trade.taker) != 0 || model.openGain(trade.maker) != 0 { found.append(.tradeBesideOpenStep) }
      case .transfer(let from, let to, _):
        if from == seller, to == SystemAccount.insurance.id { found.append(.feeOrRecovery) }
      case .waterfall(_, 7, _, _): found.append(.charge)
      default: break
      }
    }
    return found
  }
}
