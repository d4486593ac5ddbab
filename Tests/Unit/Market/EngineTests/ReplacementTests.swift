// Changes that swap a validator, or its key and address, with one vote (CHANGE-1).

import Clearing
import Governance
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct ReplacementTests {
  private let newcomer: Validator = Chamber.new(200)

  @Test(arguments: [1, 4, 7]) func `CHANGE-1: the newcomer takes the leaver's seat in one step`(count: Int) {
    let chamber = Chamber(count)
    let leaver = chamber.validators[count / 2]
    chamber.agree(.replace(leaver, by: newcomer), 1)
    #expect(chamber.house.expectedValidators == [newcomer.key] && chamber.house.standing(of: newcomer.key).isBondLocked)
    chamber.enact()
    #expect(chamber.keys == chamber.validators.map { $0 == leaver ? newcomer.key : $0 })
    #expect(chamber.house.validators[count / 2] == newcomer && chamber.house.committeeNumber == 1)
    #expect(chamber.house.standbys.isEmpty, "only a rule puts a leaver on standby")
    let proposal = Action.proposeChange(.add(Chamber.new(201)))
    #expect([leaver, newcomer.key].map { chamber.market.act($0, proposal).rejection } == [.notAuthorized, nil])
  }

  @Test func `CHANGE-1 V3: the newcomer may have the leaver's name and address, and nobody else's`() {
    let chamber = Chamber()
    let leaver = chamber.validators[3]
    func replace(by validator: Validator) -> RejectionCode? { chamber.propose(.replace(leaver, by: validator)) }
    #expect(replace(by: Chamber.new(200, name: "v2")) == .validatorConflict)
    #expect(replace(by: Chamber.new(200, host: "10.0.0.2")) == .validatorConflict)
    #expect(replace(by: Chamber.new(200, name: "")) == .badTerms)
    for taken in [leaver, chamber.validators[2], Market.custodian] {
      #expect(replace(by: Validator(name: "new", key: taken, host: "new", port: 1)) == .validatorConflict)
    }
    #expect(chamber.propose(.replace(key(201), by: newcomer)) == .unknownValidator)
    let heir = Chamber.new(200, name: "v3", host: "10.0.0.3")
    chamber.agree(.replace(leaver, by: heir), 1)
    chamber.enact()
    #expect(chamber.house.validators[3] == heir)
  }

  @Test func `CHANGE-1 V5: a replacement supersedes approved changes to the leaver, but not one that is under way`() {
    let chamber = Chamber()
    let leaver = chamber.validators[3]
    chamber.agree(.replaceKey(leaver, by: key(300)), 1)
    chamber.agree(.replace(leaver, by: Chamber.new(201)), 2)
    chamber.agree(.replace(leaver, by: newcomer), 3)
    #expect([1, 2].map(chamber.outcome) == [.dropped(.superseded(by: 2)), .dropped(.superseded(by: 3))])
    #expect(chamber.propose(.data(leaver, OperatorData())) == .validatorConflict)
    chamber.block([.scheduleNext])
    #expect(chamber.propose(.replace(leaver, by: Chamber.new(202))) == .validatorConflict)
    chamber.block([.adopt])
    #expect(chamber.keys[3] == newcomer.key)
  }

  @Test func `CHANGE-1 OPERATOR-5: a rotation moves the address and keeps the operator key, which a replacement ends`()
  {
    let chamber = Chamber()
    let (former, next, held) = (chamber.validators[3], key(300), key(700))
    #expect(chamber.propose(.operatorKey(held, of: former), by: 3) == nil)
    #expect(
      chamber.propose(.replaceKeyAndAddress(former, by: next, host: "10.0.0.1", port: 7000)) == .validatorConflict)
    #expect(chamber.propose(.replaceKeyAndAddress(former, by: next, host: "", port: 7000)) == .badTerms)
    chamber.agree(.replaceKeyAndAddress(former, by: next, host: "elsewhere", port: 9), 1)
    chamber.enact()
    #expect(chamber.house.validators[3] == Validator(name: "v3", key: next, host: "elsewhere", port: 9))
    #expect(chamber.house.operatorKey(of: next) == held && chamber.house.operatorKey(of: former) == nil)
    chamber.agree(.replace(next, by: newcomer), 2)
    chamber.enact()
    #expect(chamber.house.operatorKey(of: newcomer.key) == nil && chamber.house.operatorKey(of: next) == nil)
  }

  @Test func `CHANGE-1 OPERATOR-2: a key that is being rotated out with its address names no operator key`() {
    let chamber = Chamber()
    let stolen = chamber.validators[3]
    chamber.agree(.replaceKeyAndAddress(stolen, by: key(300), host: "elsewhere", port: 9), 1)
    #expect(chamber.propose(.operatorKey(key(700), of: stolen), by: 3) == .validatorConflict)
  }

  @Test func `CHANGE-1 J5: the jail follows a rotation with an address`() {
    let chamber = Chamber(5)
    let rogue = chamber.validators[4]
    chamber.agree(.replaceKeyAndAddress(rogue, by: key(300), host: "elsewhere", port: 9), 1)
    chamber.block([.scheduleNext])
    #expect(chamber.accuse(rogue) == nil)
    chamber.block([.adopt])
    #expect(chamber.house.isJailed(key(300)))
    chamber.enact()
    #expect(chamber.keys == Array(chamber.validators.prefix(4)))
  }

  @Test func `CHANGE-1 J5: a jailed member of four is replaced by an innocent one, and replaces nobody`() {
    let chamber = Chamber()
    let rogue = chamber.validators[3]
    #expect(chamber.accuse(rogue) == nil)
    chamber.agree(.replace(rogue, by: newcomer), 1)
    chamber.enact()
    #expect(chamber.keys[3] == newcomer.key && !chamber.house.isJailed(newcomer.key))
    let back = Validator(name: "back", key: rogue, host: "back", port: 1)
    #expect(chamber.propose(.replace(chamber.validators[2], by: back)) == .jailed)
  }

  @Test func `CHANGE-1 J5: a replacement that is dropped does not save a jailed validator`() {
    let chamber = Chamber(5)
    let rogue = chamber.validators[4]
    #expect(chamber.accuse(rogue) == nil)
    chamber.agree(.replace(rogue, by: newcomer), 2)
    #expect(chamber.house.changes.map(\.id) == [2], "it supersedes the removal")
    for _ in 0..<3 { chamber.failNext(.absent([newcomer.key])) }
    #expect(chamber.house.changes.map(\.record.change) == [.remove(rogue)])
    chamber.enact()
    #expect(chamber.keys == Array(chamber.validators.prefix(4)))
  }

  @Test func `REKEY-7: a vote for a group key takes its turn among the changes, and keeps the set`() {
    let chamber = Chamber()
    chamber.agree(.add(newcomer), 1)
    chamber.agree(.newGroupKey, 2)
    #expect(!chamber.house.isNextChangeForNewGroupKey)
    chamber.block([.scheduleNext])
    chamber.block([.adopt])
    let members = chamber.house.validators
    #expect(chamber.house.isNextChangeForNewGroupKey && chamber.house.validatorsAfterNextChange == members)
    chamber.block([.scheduleNext])
    chamber.block([.failAttempt(.tooFewDealings)])
    #expect(chamber.outcome(of: 2) == .retrying(.tooFewDealings) && chamber.house.isNextChangeForNewGroupKey)
    chamber.enact()
    #expect(chamber.outcome(of: 2) == .inForce && chamber.house.validators == members)
    #expect(!chamber.house.isNextChangeForNewGroupKey)
  }

  @Test func `REKEY-7: version 6 cannot decode a vote for a group key`() {
    let error = #expect(throws: WireError.self) {
      try WireReader.decode(ValidatorChange.self, from: ValidatorChange.newGroupKey.wireBytes, rules: .init(version: 6))
    }
    #expect(error?.reason == .needsVersion(7))
  }

  @Test func `CHANGE-1 ATTEST-1: version 4 cannot decode the new kinds of change`() {
    let changes: [ValidatorChange] = [
      .replace(key(1), by: newcomer), .replaceKeyAndAddress(key(1), by: key(2), host: "h", port: 1),
      .attestationKey(key(1)), .attestationKey(nil),
    ]
    let chamber = Chamber(version: 4)
    let market = chamber.market
    for change in changes {
      let bytes = market.transaction(chamber.validators[0], [.proposeChange(change)]).wireBytes
      let error = #expect(throws: WireError.self) {
        try WireReader.decode(Transaction.self, from: bytes, rules: chamber.house.rules)
      }
      #expect(error?.reason == .needsVersion(5))
    }
  }
}
