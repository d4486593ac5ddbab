// Scripted scenarios for clearing rules that random markets seldom or never reach.

import Clearing
import Ledger
import Primitives
import Wire

private let alice: PublicKey = ScriptedMarket.alice
private let bob: PublicKey = ScriptedMarket.bob
private let carol: PublicKey = ScriptedMarket.carol
private let call: InstrumentID = ScriptedMarket.call
private let tick: Price = ScriptedMarket.tick

enum ClearingScenario: CaseIterable, Sendable {
  case narrowBand, largeAuction, repricedAuction, firmQuoteOnDegradedSurface, proRataSelfTrade
  case hiddenBasis, marginNotice, movedQuote
  case addOnAdmission, addOnPace, fastSettlement

  /// The first expectation that does not hold.
  func violation() -> String? {
    do throws(ScenarioFailure) {
      switch self {
      case .narrowBand: try bandIsAtLeastOneTickWide()
      case .hiddenBasis: try expiriesHideNoLossFromEachOther()
      case .marginNotice: try anUpgradeAnnouncesItsMargin()
      case .largeAuction: try auctionsBeyondTheOrderLimitWaitOneBlock()
      case .repricedAuction: try auctionIsPricedAtMostEightTimes()
      case .firmQuoteOnDegradedSurface: try firmQuotesNeedExtraEquityOnADegradedSurface()
      case .proRataSelfTrade: try decrementTakesOnlyTheProRataShare()
      case .movedQuote: try aQuoteMovesAcrossItsOwnSpread()
      case .addOnAdmission: try addOnAppliesOnlyToNewRisk()
      case .addOnPace: try addOnKeepsItsPace()
      case .fastSettlement: try aFastClockSettlesWithinTheWindow()
      }
      return nil
    } catch {
      return error.expectation
    }
  }
}

private func aQuoteMovesAcrossItsOwnSpread() throws(ScenarioFailure) {
  let market = ScriptedMarket()
  for bid: Int64 in [2_400, 2_500] {
    let quote = Quote(instrument: call, bidPrice: usd(bid), bidQuantity: 100, askPrice: usd(bid + 50), askQuantity: 100)
    try require(market.submit(bob, [.quote([quote])]).orders.map(\.state) == [.open, .open], "both sides stand")
  }
}

private func aFastClockSettlesWithinTheWindow() throws(ScenarioFailure) {
  let market = ScriptedMarket { $0.clockRate = 3_600 }
  for hour in 2...96 { market.publishPrices(volatility: 600_000, index: hour < 90 ? 100_000 : 90_000) }
  try require(market.house.instrument(call)?.settlementPrice == usd(90_000), "earlier hours do not count")
}

private func bandIsAtLeastOneTickWide() throws(ScenarioFailure) {
  // One millionth of volatility is worth less than a cent here.
  let market: ScriptedMarket = ScriptedMarket { $0.trading.bandOfVolatility = 1 }
  let mark: Price = market.house.instrument(call)?.markPrice ?? 0
  let nextTick: Price = (mark / tick + 1) * tick
  try require(nextTick - mark > 100_000, "the next tick is more than ten cents above the mark")
  market.place(bob, .sell, 100, at: nextTick)
  market.place(bob, .sell, 100, at: nextTick + tick)
  let order: OrderOutcome? = market.place(alice, .buy, 200, at: nextTick + tick)
  try require(order?.filled == 100, "the band admits the tick next to the mark, and no other")
}

private func auctionsBeyondTheOrderLimitWaitOneBlock() throws(ScenarioFailure) {
  let market: ScriptedMarket = ScriptedMarket()
  let instruments: [InstrumentID] = [call, ScriptedMarket.otherCall].sorted { bytesPrecede($0.wireBytes, $1.wireBytes) }
  func states() -> [InstrumentState?] { instruments.map { market.house.instrument($0)?.state } }
  market.submit(ScriptedMarket.authority, instruments.map { .setState($0, .auction) })
  // 20,000 orders in the first auction use up the block's allowance.
  let sides: [(trader: PublicKey, side: Side, price: Price)] = [(alice, .buy, tick), (bob, .sell, usd(9_000))]
  for (trader, side, price) in sides {
    let order: Action = .place(PlaceOrder(instrument: instruments[0], side: side, quantity: 1, price: price))
    for _ in 0..<10 { market.submit(trader, Array(repeating: order, count: 1_000)) }
  }
  try require(market.house.trading.tables.orders.count == 20_000, "all orders rest")
  market.submit(ScriptedMarket.authority, instruments.map { .setState($0, .open) })
  market.applyBlock()
  try require(states() == [.open, .auction], "only the first auction ends in the first block")
  market.applyBlock()
  try require(states() == [.open, .open], "the second auction ends in the next block")
}

private func auctionIsPricedAtMostEightTimes() throws(ScenarioFailure) {
  /// Each auction price matches Alice's offer with the best of her own bids, which is cancelled. Bob's bid comes last.
  func lotsBoughtByBob(afterOwnBids count: Int64) -> Quantity {
    let market: ScriptedMarket = ScriptedMarket()
    market.submit(ScriptedMarket.authority, [.setState(call, .auction)])
    market.place(bob, .buy, 100, at: usd(2_100))
    for level in 1...count { market.place(alice, .buy, 100, at: usd(2_100) + level * tick) }
    market.place(alice, .sell, 100, at: usd(2_000), selfTrade: .cancelMaker)
    market.submit(ScriptedMarket.authority, [.setState(call, .open)])
    market.applyBlock()
    return market.position(of: bob)
  }
  try require(lotsBoughtByBob(afterOwnBids: 7) == 100, "the eighth price trades")
  try require(lotsBoughtByBob(afterOwnBids: 8) == 0, "there is no ninth price")
}

private func firmQuotesNeedExtraEquityOnADegradedSurface() throws(ScenarioFailure) {
  func makeMarket() -> ScriptedMarket { ScriptedMarket(funds: 20_000) { $0.risk.surfaceMove = 150_000 } }
  let price: Price = usd(2_500)
  let sound: ScriptedMarket = makeMarket()
  try require(
    sound.negotiate(maker: alice, .sell, 1_000, at: price, taker: bob) == nil,
    "the initial margin is enough on a sound surface")

  // An unconfirmed jump in volatility degrades the surface and leaves the last one in use.
  let market: ScriptedMarket = makeMarket()
  market.publishPrices(volatility: 900_000)
  try require(
    market.negotiate(maker: alice, .sell, 1_000, at: price, taker: bob) == .degradedSurface,
    "the maker needs 125% of its initial margin")
  try require(
    market.negotiate(maker: bob, .buy, 1_000, at: price, taker: alice) == .degradedSurface,
    "the taker needs 125% of its initial margin")
  try require(market.negotiate(maker: alice, .sell, 500, at: price, taker: bob) == nil, "half the size is accepted")
}

private func decrementTakesOnlyTheProRataShare() throws(ScenarioFailure) {
  let market: ScriptedMarket = ScriptedMarket { $0.trading.firstShare = 0 }
  let price: Price = usd(2_500)
  market.place(alice, .sell, 500, at: price)
  market.place(bob, .sell, 500, at: price)
  let order: OrderOutcome? = market.place(alice, .buy, 400, at: price, selfTrade: .decrement)
  try require(order?.filled == 200 && market.position(of: bob) == -200, "the other maker keeps its share")
  try require(market.place(carol, .buy, 1_000, at: price)?.filled == 600, "both offers are 200 lots smaller")
}
