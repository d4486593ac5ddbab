// What the validators of the test market decide together.

import Clearing
import Governance
import Primitives
import Testing

extension Market {
  /// A quorum approves the next protocol version. Returns its activation block, which is some blocks away.
  @discardableResult func scheduleUpgrade() -> Height {
    let from: Height = height + 10
    decide(.upgrade(Upgrade(version: house.protocolVersion + 1, from: from)))
    return from
  }

  /// Runs empty blocks through the activation of the next protocol version.
  func upgradeNow() {
    let from: Height = scheduleUpgrade()
    while height < from { block([]) }
  }

  /// A quorum approves a change, in one block for each validator.
  func decide(_ change: ValidatorChange) {
    let id: ChangeID = house.statistics.nextChange
    #expect(act(Self.validators[0], .proposeChange(change)).rejection == nil)
    for validator in Self.validators[1...2] { #expect(act(validator, .approveChange(id)).rejection == nil) }
  }
}
