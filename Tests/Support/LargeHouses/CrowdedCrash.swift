// The adversary of WATCH-2 to WATCH-4: more accounts breach their margins than a block reviews, and they try to profit from the wait.
// Meanwhile the engine rolls blocks back, and its twin restarts.

import Audits
import Clearing
import Ledger
import Primitives

package final class CrowdedCrash {
  private static let traderCount: Int = 40
  /// A block reviews so many by their cover, and one more by age.
  private static let reviewsPerBlock: Int = 4
  private static let dollar: Amount = 1_000_000

  private let market: LargeHouse
  private let twin: Twin
  private let future: InstrumentID

  /// Each trader is long 0.1 BTC, and has 10 USD less than the one before it. So the youngest is covered worst.
  private init() {
    market = LargeHouse(funds: (0..<Self.traderCount).map { 2_400 - 10 * Int64($0) })
    market.house.workLimits = WorkLimits(reviewsPerBlock: Self.reviewsPerBlock...Self.reviewsPerBlock)
    future = market.contracts[22]
    for trader in market.traders { market.block(market.trade(trader, [(100, future)])) }
    market.block([market.input(LargeHouse.maker, [.fund(amount: 1_000_000 * Self.dollar)])])
    // The member could leave the fund after these rounds.
    for _ in 0..<4 { market.round() }
    // A rollback makes the engine forget its queue, so only some blocks are rolled back.
    var blocks = 0
    twin = Twin(of: market) {
      blocks += 1
      return blocks.isMultiple(of: 5)
    }
  }

  /// Plays every story in a house of its own, and returns the first fault.
  package static func fault() -> String? {
    let stories = [
      waitGainsNothing, restingOrderGainsNothing, stalePricesConfirmNothing, outlivedWarningEndsFirst,
      lateWarningKeepsItsRound, stopDoesNotWait, callsEndWithTheRecovery, recoveredSenderDoesNotWait,
      tearUpExcusesNoEarlierBreach,
    ]
    for story in stories {
      let crash = CrowdedCrash()
      story(crash)()
      for broken in crash.market.house.checkInvariants() { crash.twin.require(false, broken.detail) }
      if let fault = crash.twin.fault { return fault }
    }
    return nil
  }

  // MARK: The stories

  private func waitGainsNothing() {
    fall(to: 88_000)
    twin.require(called == [0, 36, 37, 38, 39], "the first block calls \(called)")

    let transfer = Action.transfer(to: AccountID(LargeHouse.maker), amount: Self.dollar)
    market.block([
      market.input(market.traders[10], [transfer, market.order(1, future)]),
      market.input(LargeHouse.maker, [.fund(amount: -Self.dollar)]),
    ])
    let refusals = market.result.outcomes.flatMap(\.errors).map(\.code)
    twin.require(
      refusals == [.insufficientMargin, .insufficientMargin, .fundLocked],
      "somebody gets money out or risk in while accounts wait")
    // Trader 10 has kept its place, although it is a sender.
    twin.require(called == [0, 1] + Array(32...39), "the second block leaves \(called) called")

    // Two traders get money without sending anything themselves. One has enough to end its call. The other would be called in the
    // next block, and now falls back in the queue.
    let gifts = [(39, 5_000), (27, 100)].map { (trader: Int, dollars: Int64) in
      Action.transfer(to: AccountID(market.traders[trader]), amount: dollars * Self.dollar)
    }
    market.block([market.input(LargeHouse.maker, gifts)])
    workOffBacklog()
    twin.require(called == Array(0..<39), "the backlog ends with \(called) called")
    twin.require(!market.house.hasDeferredWork, "blocks stay due without work")
  }

  private func restingOrderGainsNothing() {
    let trader = market.traders[10]
    let bid = PlaceOrder(instrument: future, side: .buy, quantity: 1, price: 88_000 * Self.dollar)
    market.block([market.input(trader, [.place(bid)])])
    twin.require(market.result.outcomes.allSatisfy(\.errors.isEmpty), "the order does not rest")
    fall(to: 88_000)
    let offer = PlaceOrder(instrument: future, side: .sell, quantity: 1, price: bid.price, timeInForce: .ioc)
    market.block([market.input(LargeHouse.maker, [.place(offer)])])
    let isCancelled = market.result.events.contains {
      if case .orderCancelled(_, _, _, _, .margin) = $0.kind { true } else { false }
    }
    twin.require(!called.contains(10) && isCancelled, "an account that waits for its call adds risk")
  }

  /// Blocks without prices go on until the prices are stale. Calls are still made, and no warning is confirmed.
  private func stalePricesConfirmNothing() {
    fall(to: 88_000)
    workOffBacklog()
    market.round()
    market.round()
    let confirmed = inLiquidation
    market.time += 5 * Duration64.second
    workOffBacklog()
    twin.require(confirmed.count == 10 && inLiquidation == confirmed, "\(inLiquidation) are liquidated on stale prices")
  }

  /// Most warnings would end last by their cover, and the second dip would confirm them at once.
  private func outlivedWarningEndsFirst() {
    fall(to: 88_000)
    let first = called
    // The oldest trader recovers, and the younger ones that still lack margin are more than a block reviews.
    fall(to: 90_000)
    let isWarned = market.house.defaults.liquidations.contains(AccountKey(AccountID(market.traders[0])))
    twin.require(first.contains(0) && market.house.defaults.hasReviewBacklog, "the story has no backlog")
    twin.require(!isWarned, "a warning outlives its breach")
  }

  private func lateWarningKeepsItsRound() {
    fall(to: 88_000)
    let first = called
    market.time += 900 * Duration64.millisecond
    workOffBacklog()
    market.time -= 900 * Duration64.millisecond
    market.round()
    workOffBacklog()
    twin.require(inLiquidation == first, "\(inLiquidation) are liquidated, and only \(first) have had a round's notice")
    market.round()
    workOffBacklog()
    twin.require(inLiquidation.count == Self.traderCount, "only \(inLiquidation) are liquidated in the end")
  }

  /// The youngest traders are then in debt, and the others below their stop levels.
  private func stopDoesNotWait() {
    fall(to: 79_000)
    for trader in market.traders {
      let view = market.house.account(AccountID(trader))
      twin.require(view?.margin.equity ?? -1 >= 0, "a debt outlives its block")
      twin.require(view?.margin.equity ?? -1 >= view?.margin.stopLevel ?? 0, "a cure waits for a review")
    }
  }

  /// Prices creep back, so only the drift can tell that a call has to end.
  private func callsEndWithTheRecovery() {
    fall(to: 88_000)
    workOffBacklog()
    for dollars: Int64 in stride(from: 93_000, through: 100_000, by: 500) {
      fall(to: dollars)
      workOffBacklog()
    }
    twin.require(called.isEmpty, "\(called) stay called")
  }

  /// A well covered account comes last in the queue, but the end of its call does not keep its orders waiting.
  private func recoveredSenderDoesNotWait() {
    fall(to: 88_000)
    workOffBacklog()
    // The first gift ends the warning, and only the second is enough for the call.
    give(200, to: 0)
    // The second round confirms the others' warnings, which makes a backlog again.
    for _ in 0..<2 { market.round() }
    give(5_000, to: 0)
    twin.require(called.contains(0) && market.house.defaults.hasReviewBacklog, "the story has no call that waits")
    market.block([market.input(market.traders[0], [market.order(1, future)])])
    let isAccepted = market.result.outcomes.allSatisfy(\.errors.isEmpty)
    twin.require(isAccepted && !called.contains(0), "a recovered account is refused for its call")
  }

  /// Trader 1 has the only position against a small defaulter, and lacks margin for its own reasons.
  private func tearUpExcusesNoEarlierBreach() {
    let (holder, defaulter, nearFuture) = (market.traders[1], market.traders[39], market.contracts[11])
    market.block(market.trade(defaulter, [(-100, future)]))
    let spare = (market.house.account(AccountID(defaulter))?.cash ?? 0) - 41 * Self.dollar
    market.block([market.input(defaulter, [.transfer(to: AccountID(LargeHouse.maker), amount: spare)])])
    market.block(market.trade(defaulter, [(2, nearFuture)]))
    market.block(market.trade(holder, [(-2, nearFuture)]))
    twin.require(lots(of: holder, in: nearFuture) == -2, "the story has no holder")

    fall(to: 83_000)
    twin.require(lots(of: holder, in: nearFuture) > -2, "the story has no tear-up")
    twin.require(market.house.defaults.hasReviewBacklog, "the story has no backlog")
    // The repair may close the lots that the lost ones had hedged, and no others (STOP-16).
    let netLots = lots(of: holder, in: future) + lots(of: holder, in: nearFuture)
    twin.require(netLots >= 98, "a breach of its own is cured as a victim's")
  }

  // MARK: Acting and reading

  private func give(_ dollars: Int64, to trader: Int) {
    let gift = Action.transfer(to: AccountID(market.traders[trader]), amount: dollars * Self.dollar)
    market.block([market.input(LargeHouse.maker, [gift])])
  }

  private func lots(of trader: PublicKey, in contract: InstrumentID) -> Quantity {
    market.house.market.portfolios.tables.positions[PositionKey(AccountID(trader), contract)]?.quantity ?? 0
  }

  private func fall(to dollars: Int64) {
    market.prices[0] = dollars * Self.dollar
    market.round()
  }

  /// Each account needs at most one review at the same prices, so the blocks are bounded.
  private func workOffBacklog() {
    for _ in 0...Self.traderCount / Self.reviewsPerBlock where market.house.hasDeferredWork { market.block() }
    twin.require(!market.house.defaults.hasReviewBacklog, "the backlog does not end")
  }

  private var called: [Int] {
    market.traders.indices.filter {
      market.house.market.portfolios.tables.accounts[AccountKey(AccountID(market.traders[$0]))]?.marginCall == true
    }
  }

  private var inLiquidation: [Int] {
    market.traders.indices.filter { market.house.defaults.isInLiquidation(AccountKey(AccountID(market.traders[$0]))) }
  }
}
