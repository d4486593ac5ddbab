// What a validator may try with changes of the committee: to stay one, to stand in the way, to take another's place.

import TestSupport
import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct MembershipAttackTests {
  /// A change about itself that nobody approves does not protect a validator.
  @Test(arguments: [0, 1, 2]) func noValidatorPreventsItsOwnRemoval(kind: Int) {
    let chamber = Chamber(5)
    let rogue = chamber.validators[4]
    let shield: ValidatorChange =
      [
        .data(rogue, OperatorData(version: "1")), .address(rogue, host: "h", port: 1), .replaceKey(rogue, by: key(300)),
      ][kind]
    #expect(chamber.propose(shield, by: 4) == nil)
    #expect(chamber.propose(.remove(rogue)) == nil)
    chamber.approveAll(2)
    chamber.enact()
    #expect(chamber.keys == Array(chamber.validators.prefix(4)))
    #expect(chamber.house.changes.isEmpty, "nor does it stay behind")
  }

  /// Nor does one that a quorum approved before it knew better.
  @Test func aRemovalTakesApprovedChangesBack() {
    let chamber = Chamber(5)
    let rogue = chamber.validators[4]
    chamber.agree(.replaceKey(rogue, by: key(300)), by: 4, 1)
    chamber.agree(.remove(rogue), 2)
    #expect(chamber.record(1) == nil)
    #expect(chamber.propose(.data(rogue, OperatorData()), by: 4) == .validatorConflict)
    chamber.enact()
    #expect(chamber.keys == Array(chamber.validators.prefix(4)))
  }

  /// What the folded committee frees is not free before it is folded: another order of adoption gives two one address.
  @Test func anAddressThatIsNotFreeYetIsNotGivenAway() {
    let chamber = Chamber()
    #expect(chamber.propose(.address(chamber.validators[0], host: "moved", port: 1)) == nil)
    let usurper = Chamber.new(200, host: "10.0.0.0")
    if chamber.propose(.add(usurper), by: 1) == nil {
      chamber.approveAll(2)
      chamber.enact()
    }
    #expect(Set(chamber.house.validators.map { "\($0.host):\($0.port)" }).count == chamber.house.validators.count)
  }

  @Test func aNameThatIsNotFreeYetIsNotGivenAway() {
    let chamber = Chamber(5)
    #expect(chamber.propose(.remove(chamber.validators[4])) == nil)
    if chamber.propose(.add(Chamber.new(200, name: "v4")), by: 1) == nil {
      chamber.approveAll(2)
      chamber.enact()
    }
    #expect(Set(chamber.house.validators.map(\.name)).count == chamber.house.validators.count)
  }

  /// A removal that an addition makes possible waits for it, whatever fails on the way: never fewer than four, nothing lost.
  @Test func aRemovalThatWaitsForAnAdditionIsNotLost() {
    let chamber = Chamber()
    #expect(chamber.propose(.add(Chamber.new(200))) == nil)
    #expect(chamber.propose(.remove(chamber.validators[3]), by: 1) == .tooFewValidators, "an open addition is no fifth")
    chamber.approveAll(1)
    chamber.block([.scheduleNext])
    chamber.agree(.remove(chamber.validators[3]), by: 1, 2)
    chamber.block([.failAttempt(.tooFewDealings)])
    chamber.enact()
    #expect(chamber.keys == Array(chamber.validators.prefix(3)) + [key(200)])
    #expect(chamber.house.changes.isEmpty)
  }

  /// Whoever left leaves nothing behind that nobody can take back.
  @Test func changesOfWhoLeftAreNotOpenForEver() {
    let chamber = Chamber(5)
    let left = chamber.validators[4]
    #expect(chamber.propose(.data(chamber.validators[0], OperatorData(country: "XX")), by: 4) == nil)
    chamber.agree(.remove(left), 2)
    chamber.enact()
    #expect(chamber.market.act(left, .withdrawChange(1)).rejection == .notAuthorized)
    #expect(chamber.record(1) == nil)
  }

  /// f Byzantine validators leave room for the others.
  @Test func aMinorityDoesNotTakeEveryPlace() {
    let chamber = Chamber(25)
    for number in 0..<32 as Range<UInt64> {
      _ = chamber.propose(.add(Chamber.new(200 + number)), by: Int(number) / 4)
    }
    #expect(chamber.propose(.add(Chamber.new(300)), by: 8) == nil)
  }

  /// What key generation can decide in the next block.
  private func possibleSteps(in house: ClearingHouse) -> [[MembershipStep]] {
    if house.changes.contains(where: { $0.record.scheduledAt != nil }) {
      return [[], [.adopt], [.failAttempt(.tooFewDealings)]]
    }
    return house.validatorsAfterNextChange == nil ? [[]] : [[], [.scheduleNext]]
  }

  /// Byzantine approvals, refused ones and those of strangers, in any order: only Q present validators approve.
  @Test(arguments: TestVolume.first(2, of: 0..<4 as Range<UInt64>))
  func noOrderOfCommandsGetsPastQ(seed: UInt64) {
    var random = SeededRandom(seed: 50 + seed)
    let chamber = Chamber(5)
    var pool = (0..<8).map { key(400 + UInt64($0)) }
    pool += chamber.validators + [Market.alice, Market.custodian]
    for _ in 0..<300 {
      let signer = pool[Int(random.below(UInt64(pool.count)))]
      let other = pool[Int(random.below(UInt64(pool.count)))]
      let id = 1 + random.below(20)
      let action: Action =
        switch random.below(6) {
        case 0: .proposeChange(.add(Chamber.new(400 + random.below(8))))
        case 1: .proposeChange(.remove(other))
        case 2 where random.below(2) == 0:
          .proposeChange(.replace(other, by: Chamber.new(400 + random.below(8))))
        case 2: .proposeChange(.replaceKey(other, by: pool[Int(random.below(8))]))
        case 3: .withdrawChange(id)
        default: .approveChange(id)
        }
      let possible = possibleSteps(in: chamber.house)
      let steps = possible[Int(random.below(UInt64(possible.count)))]
      chamber.market.time += second / 10
      let before = (keys: chamber.keys, number: chamber.house.committeeNumber)
      chamber.block(steps, [chamber.market.transaction(signer, [action])])
      let (keys, changes) = (chamber.keys, chamber.house.changes)
      #expect(keys.count >= 4 && Set(keys).count == keys.count && keys.count <= 16)
      #expect((keys != before.keys) == (chamber.house.committeeNumber != before.number))
      #expect(chamber.house.committeeKeys(chamber.house.committeeNumber) == keys)
      #expect(
        changes.count <= 2 * GovernanceLimits.maxChanges && changes.allSatisfy { $0.record.approvals.count <= 16 })
      #expect(Set(chamber.house.committees.map(\.record.since)).count == chamber.house.committees.count)
      if let next = chamber.house.nextValidators {
        #expect(next.count >= 4 && Set(next.map(\.key)).count == next.count)
      }
    }
  }
}
