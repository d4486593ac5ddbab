// PERIOD-1: the evidence window and the bond lock last at least a day, however fast blocks come.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct SafetyPeriodTests {
  private let window: Height = GovernanceLimits.evidenceWindow
  private let day: Timestamp = Duration64.day

  /// Returns the bonded validator that has just left.
  private func leave(_ chamber: Chamber) -> PublicKey {
    let rogue = chamber.bonded(4)
    chamber.agree(.remove(rogue), 1)
    chamber.enact()
    return rogue
  }

  @Test func `PERIOD-1: evidence that comes within a day finds the bond`() {
    let chamber = Chamber(5)
    let rogue = leave(chamber)
    chamber.skip(to: chamber.market.height + window + 1, after: day - 1)
    chamber.market.house = restarted(&chamber.market.house)
    #expect(chamber.release(rogue, 100) == .bondLocked)
    #expect(chamber.accuse(rogue) == nil)
    #expect(chamber.bond(rogue) == usd(750))
    chamber.market.time += 1
    #expect(chamber.accuse(rogue, at: 8) == .lateEvidence)
    #expect(chamber.release(rogue, 750) == nil)
  }

  @Test func `PERIOD-3: an outage does not use up the day for evidence`() {
    let chamber = Chamber(5)
    let rogue = leave(chamber)
    chamber.market.detectsOutages = true
    chamber.market.height += window
    chamber.market.price(after: 2 * day)
    chamber.market.detectsOutages = false
    chamber.market.time += day - 2 * second - 1
    #expect(chamber.release(rogue, 100) == .bondLocked)
    chamber.market.time += 1
    #expect(chamber.release(rogue, 100) == nil)
  }

  @Test func `PERIOD-1: an offence is remembered for as long as its evidence counts`() {
    let chamber = Chamber(6)
    let rogue = leave(chamber)
    #expect(chamber.accuse(rogue) == nil)
    chamber.skip(to: chamber.market.height + window + 1, after: Duration64.hour)
    chamber.agree(.remove(chamber.validators[5]), chamber.house.statistics.nextChange)
    chamber.enact()
    #expect(chamber.accuse(rogue) == .punishedBefore)
  }

  @Test(arguments: [false, true])
  func `PERIOD-1: an upgrade extends an open window and leaves a closed one closed`(isOpen: Bool) {
    let chamber = Chamber(5, version: 2)
    let rogue = leave(chamber)
    chamber.skip(to: chamber.market.height + window - (isOpen ? 100 : 0), after: Duration64.hour)
    chamber.market.upgradeNow()
    chamber.skip(to: chamber.market.height + 200, after: Duration64.hour)
    #expect(chamber.release(rogue, 1) == (isOpen ? .bondLocked : nil))
    #expect(chamber.accuse(rogue) == (isOpen ? nil : .lateEvidence))
    chamber.market.time += day
    #expect(chamber.accuse(rogue, at: 8) == .lateEvidence && chamber.release(rogue, 1) == nil)
  }

  @Test func `PERIOD-1: a period that a rolled-back block ended runs again`() {
    let chamber = Chamber(5)
    let rogue = leave(chamber)
    chamber.skip(to: chamber.market.height + window + 1, after: 0)
    chamber.market.time += day
    chamber.block([], release: false)
    #expect(!chamber.house.standing(of: rogue).isBondLocked)
    var undone: [RecordChange] = []
    chamber.market.house.rollbackBlock(into: &undone)
    #expect(chamber.house.standing(of: rogue).isBondLocked)
  }
}
