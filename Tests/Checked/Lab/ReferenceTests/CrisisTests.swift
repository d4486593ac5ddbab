// Raised margin and the bands of options, on the engine and the model together.

import RandomMarkets
import Testing

@Suite struct CrisisTests {
  @Test func `RAISE-4, RAISE-2: an announced range binds orders and cash at once, and liquidation after its notice`() {
    #expect(CrisisScenario.announcedRange.violation() == nil)
  }

  @Test func `RAISE-1: a bid far below the mark does not avoid a raise`() {
    #expect(CrisisScenario.bargainOrder.violation() == nil)
  }

  @Test func `RAISE-2: a spread can be closed`() { #expect(CrisisScenario.closingSpread.violation() == nil) }

  @Test func `RAISE-3: a liquidation is the same with a raise`() {
    #expect(CrisisScenario.liquidation.violation() == nil)
  }

  @Test func `BAND-1: an option's widths follow its value`() { #expect(CrisisScenario.optionBands.violation() == nil) }

  @Test func `BAND-1: a forced sale keeps the general band`() {
    #expect(CrisisScenario.saleBeyondBand.violation() == nil)
  }
}
