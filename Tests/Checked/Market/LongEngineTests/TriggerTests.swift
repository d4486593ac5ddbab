import Clearing
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct TriggerTests {
  typealias Setup = TriggerMarket

  // MARK: Firing

  @Test func `TRIG-4: at most 1024 triggers fire in a block, and many old ones do not keep others waiting`() {
    let setup = TriggerMarket()
    let stop = Setup.stop(.sell, 1, at: 90_000, level: 95_000)
    for signer in [Market.bob, Market.authority] + Market.validators {
      setup.market.submit(setup.market.transaction(signer, Array(repeating: .trigger(stop), count: 200)))
    }
    let last = setup.place(stop)
    setup.market.price(95_000)
    #expect(setup.fired.count == 1_024 && setup.fired.contains(last))
    #expect(setup.fired == setup.fired.sorted())
    setup.market.block([])
    #expect(setup.fired.count == 177)
    setup.market.block([])
    #expect(setup.fired.isEmpty)
  }
}
