// Steps that the tests of a node's reports about validators share.

import Clearing
import Governance
import Primitives
import Testing

@testable import EngineFixtures

extension Chamber {
  /// Has a quorum approve the change, and returns its number.
  @discardableResult func decide(_ change: ValidatorChange) throws -> ChangeID {
    #expect(market.act(keys[0], .proposeChange(change)).rejection == nil)
    let id = try #require(house.changes.last).id
    approveAll(id)
    return id
  }

  /// The first validators declare these operators.
  func declare(_ operators: [String]) throws {
    for (key, name) in zip(keys, operators) {
      try decide(.data(key, OperatorData(operatorName: name)))
      block([house.rules.changesValidatorsPromptly ? .scheduleNext : .schedule, .adopt])
    }
  }

  /// Makes a ready standby of this operator.
  @discardableResult func standBy(_ number: UInt64, of operatorName: String) -> Validator {
    var standby = Chamber.new(number)
    standby.data.operatorName = operatorName
    for signer in keys.prefix(house.voters.quorum) {
      #expect(market.act(signer, .standby(.nominate(standby))).rejection == nil)
    }
    #expect(market.act(standby.key, .standby(.rejoin)).rejection == nil)
    return standby
  }
}
