// Reports of misbehaviour and what follows from them (rules J1 to J7). The proof itself is judged outside the engine, by
// `EvidenceCheckTests`; here the verdict is given.

import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct EvidenceTests: EvidenceFixture {
  @Test(arguments: [false, true])
  func `PERIOD-1: fast blocks do not shorten a jail term`(upgrades: Bool) {
    let chamber = upgrades ? Chamber(5, version: 2) : Chamber(5)
    let rogue = chamber.bonded(4)
    prices(chamber, [100_000, 100_000, 100_000, 100_000, 125_000], rounds: 300)
    chamber.enact()
    if upgrades { chamber.market.upgradeNow() }
    chamber.skip(to: chamber.market.height + 100_001, after: GovernanceLimits.farJailTime - Duration64.minute)
    #expect(chamber.house.isJailed(rogue))
    chamber.skip(to: chamber.market.height + 1, after: Duration64.minute)
    #expect(chamber.propose(.add(Validator(name: "back", key: rogue, host: "back", port: 1))) == nil)
  }

  @Test func `J7: one good price ends the row; silence, a torn market and what is near do not count`() {
    let chamber = Chamber(5)
    let some = chamber.bonded(4)
    for _ in 0..<2 {
      prices(chamber, [100_000, 100_000, 100_000, 100_000, 125_000], rounds: 299)
      prices(chamber, [100_000, 100_000, 100_000, 100_000, 100_000])
    }
    prices(chamber, [100_000, 100_000, 100_000, 100_000, 119_000], rounds: 320)
    prices(chamber, [100_000, 100_000, 100_000, 125_000, 125_000], rounds: 320)
    prices(chamber, [100_000, 100_000, 100_000, 100_000, 0], rounds: 320)
    #expect(chamber.house.offences.isEmpty && chamber.bond(some) == usd(1_000) && chamber.house.changes.isEmpty)
    #expect(chamber.house.market.rulebook.governance.offences.offenderCount == 0)
  }
}
