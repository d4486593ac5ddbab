// Approved changes go one at a time, and each fails alone (CHANGE-2, CHANGE-5).

import Clearing
import Governance
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct ChangeOrderTests {
  private func scheduled(_ chamber: Chamber) -> [ChangeID] {
    chamber.house.changes.filter { $0.record.scheduledAt != nil }.map(\.id)
  }

  @Test func `CHANGE-2: one change is scheduled at a time, the oldest first`() {
    let chamber = Chamber()
    #expect(chamber.propose(.add(Chamber.new(200))) == nil && chamber.house.validatorsAfterNextChange == nil)
    chamber.agree(.add(Chamber.new(201)), 2)
    chamber.approveAll(1)
    #expect(chamber.house.validatorsAfterNextChange?.map(\.key) == chamber.validators + [key(200)])
    chamber.block([.scheduleNext])
    #expect(scheduled(chamber) == [1] && chamber.house.validatorsAfterNextChange == nil)
    chamber.block([.adopt])
    #expect(chamber.keys == chamber.validators + [key(200)] && scheduled(chamber).isEmpty)
    chamber.enact()
    #expect(chamber.keys == chamber.validators + [key(200), key(201)] && chamber.house.committeeNumber == 2)
  }

  @Test func `CHANGE-2: a new address is in force in one block, in the same committee`() {
    let chamber = Chamber()
    chamber.agree(.address(chamber.validators[1], host: "elsewhere", port: 9), 1)
    #expect(chamber.house.validatorsAfterNextChange?.map(\.key) == chamber.validators)
    chamber.block([.scheduleNext, .adopt])
    #expect(chamber.house.validators[1].host == "elsewhere" && chamber.house.committeeNumber == 0)
    #expect(chamber.outcome(of: 1) == .inForce)
  }

  @Test(arguments: [false, true])
  func `CHANGE-2 CHANGE-6: changes that version 4 scheduled together end together`(succeeds: Bool) {
    let chamber = Chamber(version: 4)
    chamber.agree(.add(Chamber.new(200)), 1)
    chamber.agree(.remove(chamber.validators[3]), 2)
    chamber.block([.schedule])
    chamber.market.upgradeNow()
    #expect(scheduled(chamber) == [1, 2] && chamber.house.validatorsAfterNextChange == nil)
    chamber.block([succeeds ? .adopt : .fail])
    let state: ChangeOutcome.State = succeeds ? .inForce : .retrying(.resharingFailed)
    #expect([1, 2].map(chamber.outcome) == [state, state])
    chamber.enact()
    #expect(chamber.keys == Array(chamber.validators.prefix(3)) + [key(200)])
    #expect(chamber.house.committeeNumber == (succeeds ? 2 : 3))
  }

  @Test func `CHANGE-5: a key that never answers holds a sound change up once, and is dropped alone`() {
    let chamber = Chamber()
    let absence = ChangeFailure.absent([key(300)])
    chamber.agree(.replaceKey(chamber.validators[3], by: key(300)), 1)
    chamber.agree(.add(Chamber.new(200)), 2)
    chamber.failNext(absence)
    #expect(chamber.outcome(of: 1) == .retrying(absence) && chamber.record(2)?.failures == 0)
    chamber.block([.scheduleNext])
    #expect(scheduled(chamber) == [2])
    chamber.block([.adopt])
    for _ in 0..<2 { chamber.failNext(absence) }
    #expect([1, 2].map(chamber.outcome) == [.dropped(absence), .inForce])
    #expect(chamber.keys == chamber.validators + [key(200)] && chamber.house.changes.isEmpty)
  }

  @Test(arguments: [(4, 3), (7, 5), (10, 7)])
  func `CHANGE-5: a change has three attempts, or 2f + 1`(count: Int, attempts: Int) {
    let chamber = Chamber(count)
    let absence = ChangeFailure.absent([key(200)])
    chamber.agree(.add(Chamber.new(200)), 1)
    for _ in 1..<attempts { chamber.failNext(absence) }
    #expect(chamber.outcome(of: 1) == .retrying(absence))
    chamber.failNext(absence)
    #expect(chamber.outcome(of: 1) == .dropped(absence) && chamber.house.changes.isEmpty)
  }

  @Test func `CHANGE-5: a holder's absence costs a change neither an attempt nor its turn`() {
    let chamber = Chamber()
    let holder = chamber.validators[3]
    chamber.agree(.add(Chamber.new(200)), 1)
    chamber.agree(.add(Chamber.new(201)), 2)
    for _ in 0..<4 {
      chamber.block([.scheduleNext])
      chamber.block([.retry(absent: [holder])])
    }
    #expect(chamber.record(1)?.failures == 0 && chamber.outcome(of: 1) == .retrying(.absent([holder])))
    chamber.enact()
    #expect(chamber.keys == chamber.validators + [key(200), key(201)])
  }

  @Test func `CHANGE-5: a change waits for one that it needs, and is dropped with it`() {
    let chamber = Chamber()
    let absence = ChangeFailure.absent([key(200)])
    chamber.agree(.add(Chamber.new(200)), 1)
    chamber.agree(.remove(chamber.validators[3]), 2)
    for _ in 0..<2 {
      chamber.failNext(absence)
      #expect(chamber.house.validatorsAfterNextChange?.count == 5 && chamber.record(2)?.failures == 0)
    }
    chamber.failNext(absence)
    #expect([1, 2].map(chamber.outcome) == [.dropped(absence), .dropped(.noLongerFits)])
    // The removal does not come back when there is room for it.
    chamber.agree(.add(Chamber.new(201)), 3)
    chamber.enact()
    #expect(chamber.keys == chamber.validators + [key(201)])
  }

  @Test func `CHANGE-5: an older change is not dropped while a newer one that it needs is tried again`() {
    let chamber = Chamber(5)
    #expect(chamber.propose(.remove(chamber.validators[3])) == nil)
    chamber.agree(.remove(chamber.validators[4]), 2)
    chamber.enact()
    chamber.agree(.add(Chamber.new(200)), 3)
    chamber.block([.scheduleNext])
    chamber.approveAll(1)
    chamber.block([.failAttempt(.absent([key(200)]))])
    chamber.enact()
    #expect(chamber.keys == Array(chamber.validators.prefix(3)) + [key(200)])
  }
}
