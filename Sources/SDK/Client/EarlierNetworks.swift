// Rewrites JSON actions for a network before protocol version 7, or refuses what it cannot do.
//
// Such a network's mass cancels always take the stops too, and its amendments need a price and cannot name a trigger.

import ClearingModel
package import Platform
package import Primitives

extension ActionDocument {
  /// Whether a network before version 7 would not take the actions as they are.
  package var needsVersion7: Bool {
    actions.contains { action in
      switch action {
      case .cancel(.resting): true
      case .amend(let amendment): amendment.tag == .amendNamed
      default: false
      }
    }
  }

  package func suited(to rules: ProtocolRules) throws(CommandFailure) -> ActionDocument {
    guard !rules.amendsNamedTerms else { return self }
    var suited = self
    for (place, action) in actions.enumerated() {
      switch action {
      case .cancel(.resting(let scope)): suited.actions[place] = .cancel(scope.withTriggers)
      case .amend(let amendment) where amendment.level != nil:
        throw CommandFailure(
          .failed, "actions[\(place)].level: before protocol version 7 a trigger cannot be amended",
          hint: "cancel it, and place another")
      case .amend(let amendment) where amendment.price == nil:
        throw CommandFailure(
          .failed, "actions[\(place)].price: missing", hint: "before protocol version 7 every amendment needs a price")
      default: break
      }
    }
    return suited
  }
}
