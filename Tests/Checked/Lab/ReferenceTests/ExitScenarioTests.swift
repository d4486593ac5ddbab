// Exits and market stops, on the engine and the model together.

import RandomMarkets
import Testing

@Suite struct ExitScenarioTests {
  @Test(arguments: [
    ExitScenario.stopBesideOffer, .closeBesideQuote, .ladder, .orderThatDoesNotTrade, .marginHeldByOrders, .marginCall,
    .auction, .collateralised, .linkedOffer, .restingBesideBracket, .amendedExit, .bidAboveBand,
  ])
  func `REDUCE-1: an exit wins over its account's resting orders`(scenario: ExitScenario) {
    #expect(scenario.violation() == nil)
  }

  @Test(arguments: [
    ExitScenario.gap, .wideSpread, .loneBid, .haltAndAuction, .closedByHand, .reversal, .refusal, .liquidation, .ownEnd,
  ])
  func `REDUCE-2: a market stop lasts until its position is closed`(scenario: ExitScenario) {
    #expect(scenario.violation() == nil)
  }

  @Test(arguments: [ExitScenario.nextPosition, .fallingTarget, .untradedTarget, .entryBeyondMark])
  func `REDUCE-4 to REDUCE-6, TRIG-5: a trigger trades only what its owner meant`(scenario: ExitScenario) {
    #expect(scenario.violation() == nil)
  }

  @Test(arguments: [ExitScenario.takenCombo, .sweptCombo])
  func `SPREAD-7: a reduce-only combo flips no leg`(scenario: ExitScenario) {
    #expect(scenario.violation() == nil)
  }

  @Test(arguments: [ExitScenario.deadQuoter, .absentOwner])
  func `Q3: a lease ends its own key's orders, and no stop`(scenario: ExitScenario) {
    #expect(scenario.violation() == nil)
  }
}
