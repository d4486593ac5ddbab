// The scripted defaults, on the engine and the model together.

import RandomMarkets
import Testing

@Suite struct DefaultRuleTests {
  private func check(_ scenarios: DefaultScenario...) {
    for scenario in scenarios {
      #expect(scenario.violation() == nil, "\(scenario)")
      #expect(scenario.violation(version: 2)?.hasPrefix("expected") == true, "\(scenario) under version 2")
    }
  }

  @Test func `DEFAULT-1: a small debt pays its owner little, however it bids`() { check(.ownerBids, .partialBids) }

  @Test func `DEFAULT-2: the fund pays the cheapest buyer's slippage`() {
    check(.cheapestBuyer, .noEquityToSell, .emptyFunds)
  }

  @Test func `DEFAULT-3: a barely solvent account pays for its own sale`() { check(.barelySolvent) }

  @Test func `DEFAULT-4: nothing is torn up while it sells`() { check(.thinBook, .upgradeBeforeTearUp) }

  @Test func `DEFAULT-5: unhedged holders are closed first`() { check(.unhedgedHolder, .collateralisedHolder) }

  @Test func `DEFAULT-6: losses are shared by position`() {
    check(.resetBeforeTearUp, .resetBeforeHaircut, .worthlessOptions, .hedgeWithSecondKey)
  }

  @Test func `DEFAULT-7: a holder has time to replace what it lost, and no more`() {
    check(.hedgeAgain, .dustTearUp, .lossDuringRelief, .riskAfterRelief)
  }

  @Test func `DEFAULT-8: a holder that does not react keeps its equity`() { check(.absentHolder) }
}
