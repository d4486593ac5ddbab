// What the funding total grows by: the periods, the carry and the premium, and traders who try to move them.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct FundingRateTests: RiskSuite {
  /// Two forwards that are 73 days apart and differ by 1 %, which is a carry of 5 % a year.
  private var carrying: RiskMarket { perpetualMarket(forwards: [future(inDays: 400): 0, future(inDays: 473): 1_000]) }

  /// What that carry costs in a period of 40 hours.
  private let periodOfCarry: Price = 22_831_000

  // MARK: Periods

  @Test func `PERP-4: the total grows with every fifth round, announces that, and writes no account`() {
    let venue = carrying
    venue.trade(alice, 1_000, perpetual, with: bob)
    venue.price(100_000, rounds: 4)
    #expect(venue.fundingTotal == 0 && venue.funding?.periodEnd == venue.market.time + second)

    venue.price(100_000)
    let expected = FundingEvent(
      instrument: perpetual, total: FundingTotal(perLot: 22_831), previous: .zero, mark: usd(100_000),
      rate: FundingRate(carryPpb: 50_000_000, premiumPpb: 0))
    #expect(venue.fundingEvents == [expected] && expected.rate.totalPpb == 45_662)
    #expect(
      venue.equity(alice) == usd(1_000_000) - periodOfCarry && venue.equity(bob) == usd(1_000_000) + periodOfCarry)
    let tables = Set(venue.market.result.changes.map(\.table))
    #expect(tables.isDisjoint(with: [ClearingTable.accounts, ClearingTable.positions]))
  }

  @Test func `PERP-4: what a period leaves to rounding is not lost`() {
    let venue = carrying
    // Each period pays 22.83105 USD.
    venue.endPeriods(20)
    #expect(venue.fundingTotal == 20 * periodOfCarry + 1_000)
  }

  @Test(arguments: ["stale", "doubt", "halt"])
  func `PERP-4: a period adds nothing if the price was unusable or the underlying halted at any time in it`(
    cause: String
  ) {
    let venue = carrying
    switch cause {
    case "stale": venue.price(100_000, every: 4)
    case "doubt":
      venue.disputed = [FeedKey(0)]
      venue.price(100_000)
      venue.disputed = []
    default:
      venue.enact(.measure(.impose(Measure(.halt, of: 0, reason: "a fork"), seconds: 0)))
      venue.enact(.measure(.lift(underlying: 0, kind: nil)))
    }
    venue.endPeriods()
    #expect(venue.fundingTotal == 0 && venue.fundingEvents == [])
    venue.endPeriods()
    #expect(venue.fundingTotal == periodOfCarry)
  }

  @Test(arguments: [1, -1] as [Int64]) func `PERP-4: the total stops at the highest price`(sign: Int64) {
    var record = FundingRecord()
    let rate = FundingRate(carryPpb: sign * 250_000_000, premiumPpb: sign * 10_000_000)
    for _ in 0..<3 { record.accrue(rate, on: Limits.maxPrice, over: .max) }
    #expect(record.total.perContract == sign * Limits.maxPrice)
  }

  // MARK: Carry

  @Test(
    arguments: [(73, 1_000, 50), (73, -1_000, -50), (14, 2_000, 250), (14, -2_000, -250), (13, 1_000, 0)]
      as [(Int64, Int64, Int64)])
  func `PERP-5: the carry is that of two forwards at least two weeks apart, up to a quarter a year`(
    days: Int64, basis: Int64, permille: Int64
  ) {
    let venue = perpetualMarket(forwards: [future(inDays: 400): 0, future(inDays: 400 + days): basis])
    #expect(venue.funding?.expectedRate == FundingRate(carryPpb: permille * 1_000_000, premiumPpb: 0))
  }

  @Test func `PERP-5: the carry ignores the next week's expiries, and is zero without two usable prices`() {
    let far = future(inDays: 81)
    let forwards: [InstrumentID: Int64] = [
      future(inDays: 6): 200, future(inDays: 8): 0, future(inDays: 15): -100, far: 1_000, future(inDays: 99): 0,
    ]
    let venue = perpetualMarket(forwards: forwards) { $0.clockRate = 1 }
    #expect(venue.funding?.expectedRate.carryPpb == 50_000_000)
    venue.spoilPrices(of: far)
    venue.price(100_000)
    #expect(venue.funding?.expectedRate.carryPpb == 0)
  }

  // MARK: Premium

  @Test(
    arguments: [
      (1_000, 100_130, 1_000_000), (500, 100_130, 500_000), (5_000, 100_080, 500_000), (1_000, 100_030, 0),
      (1_000, 104_000, 1_000_000), (-1_000, 99_920, -500_000), (-1_000, 99_970, 0),
    ] as [(Quantity, Int64, Int64)])
  func `PERP-6: the premium is what a hundredth of the open interest pays beyond the index and the fee`(
    lots: Quantity, price: Int64, premiumPpb: Int64
  ) {
    let venue = perpetualMarket(funds: [10_000_000]) { $0.fees = FeeSchedule() }
    venue.trade(alice, 100_000, perpetual)
    let before = venue.equity(alice)
    venue.order(maker, lots, perpetual, at: price)
    #expect(venue.nextPremium() == premiumPpb)
    // She holds 10 million USD of it, for five times eight hours.
    #expect(before - venue.equity(alice) == 5 * usd(10_000_000) / 1_000_000_000 * premiumPpb)
  }

  @Test func `PERP-6: a bid that is withdrawn before anybody can take it earns nothing`() {
    let venue = perpetualMarket()
    let bid = venue.place(1_000, perpetual, at: 100_100)
    let postOnly = PlaceOrder(instrument: perpetual, side: .buy, quantity: 1_000, price: usd(100_100), postOnly: true)
    func send(_ action: Action) -> Transaction { venue.market.transaction(maker, [action]) }

    // It comes last in each block, and goes first in the next.
    for _ in 0..<10 { venue.price(100_000, with: [send(.cancel(.all)), send(bid)]) }
    // It is there at every index, and gone for a moment between two.
    for _ in 0..<10 {
      venue.block([send(.cancel(.all)), send(.place(postOnly))])
      venue.price(100_000)
    }
    #expect(venue.fundingTotal == 0 && venue.market.house.instrument(perpetual)?.bestBid == usd(100_100))

    // A replacement within one transaction leaves a taker no such moment.
    for _ in 0..<5 {
      venue.act(maker, .cancel(.all), bid)
      venue.price(100_000)
    }
    #expect(venue.fundingTotal == usd(500))
  }

  @Test func `PERP-6: a taker ends the period's premium, however quickly the bid returns`() {
    let venue = perpetualMarket()
    let bid = venue.place(100, perpetual, at: 100_100)
    venue.act(maker, bid)
    venue.endPeriods()
    let sale = venue.place(-100, perpetual, at: 100_100)
    venue.block([venue.market.transaction(alice, [sale]), venue.market.transaction(maker, [bid])])
    venue.endPeriods()
    #expect(venue.fundingTotal == 0 && venue.equity(alice) == usd(1_000_010))
    venue.endPeriods()
    #expect(venue.fundingTotal == usd(500))
  }

  @Test func `PERP-6: a fill that is rolled back does not lower the premium`() {
    let venue = perpetualMarket()
    venue.order(maker, 100, perpetual, at: 100_100)
    venue.endPeriods()
    let sale = PlaceOrder(instrument: perpetual, side: .sell, quantity: 200, price: usd(100_100), timeInForce: .fok)
    venue.act(alice, .place(sale))
    venue.endPeriods()
    #expect(venue.held(alice, perpetual) == 0 && venue.fundingTotal == usd(500))
  }

  @Test(arguments: [(1, 10_000), (70, 640_000)] as [(Int, Int64)])
  func `PERP-6: dust counts with its share of the least depth, and only 64 orders count`(orders: Int, premiumPpb: Int64)
  {
    let venue = perpetualMarket()
    let dust = Array(repeating: venue.place(1, perpetual, at: 100_100), count: orders)
    venue.block([venue.market.transaction(maker, dust)])
    #expect(venue.nextPremium() == premiumPpb)
  }

  @Test func `PERP-6: hidden lots and reduce-only orders earn nothing`() {
    let venue = perpetualMarket()
    venue.trade(alice, -1_000, perpetual)
    let closing = PlaceOrder(instrument: perpetual, side: .buy, quantity: 1_000, price: usd(100_200), reduceOnly: true)
    let iceberg = PlaceOrder(instrument: perpetual, side: .buy, quantity: 1_000, price: usd(100_100), display: 10)
    #expect(venue.act(alice, .place(closing)) == nil && venue.act(bob, .place(iceberg)) == nil)
    #expect(venue.nextPremium() == 100_000)
  }

  @Test func `PERP-6: a bid earns nothing while one beyond the band keeps takers from it`() {
    let venue = perpetualMarket { $0.trading.bandOfIndex = 10_000 }
    venue.order(maker, 1_000, perpetual, at: 100_100)
    #expect(venue.order(maker, 1, perpetual, at: 102_000) == nil)
    let sale = PlaceOrder(instrument: perpetual, side: .sell, quantity: 100, price: usd(100_100), timeInForce: .ioc)
    venue.act(alice, .place(sale))
    #expect(venue.held(alice, perpetual) == 0 && venue.nextPremium() == 0)
  }

  @Test func `PERP-6: a bid that a gap allowance could refuse earns nothing`() {
    // All of her bids together would lose 33,333 in a gap, and they pay 100 more than the mark.
    for (funds, premiumPpb) in [(33_400, 0), (33_500, 1_000_000)] as [(Int64, Int64)] {
      let venue = perpetualMarket(funds: [funds])
      for _ in 0..<10 { #expect(venue.order(alice, 100, perpetual, at: 100_100) == nil) }
      #expect(venue.nextPremium() == premiumPpb)
    }
  }

  @Test func `PERP-6: a bid earns nothing if the money behind it is away between two rounds`() {
    let venue = perpetualMarket(funds: [40_000, 1_000_000])
    venue.order(alice, 1_000, perpetual, at: 100_100)
    venue.endPeriods()
    #expect(venue.act(alice, .transfer(to: AccountID(bob), amount: usd(20_000))) == nil)
    #expect(venue.act(bob, .transfer(to: AccountID(alice), amount: usd(20_000))) == nil)
    venue.endPeriods()
    #expect(venue.fundingTotal == 0)
    venue.endPeriods()
    #expect(venue.fundingTotal == usd(500))
  }

  @Test func `PERP-6: a quote counts less once a fill in another book has used up its protection`() {
    let dated = future(inDays: 400)
    let venue = perpetualMarket(forwards: [dated: 0])
    let limits = Protection(underlying: 0, window: Duration64.minute, quantity: 1_000)
    let quotes = [dated, perpetual].map {
      Quote(instrument: $0, bidPrice: usd(100_100), bidQuantity: 1_000, askPrice: usd(101_000), askQuantity: 1_000)
    }
    #expect(venue.act(maker, .protect(limits), .quote(quotes)) == nil)
    venue.endPeriods()
    venue.order(alice, -990, dated, at: 100_100)
    // This clears the count before the next index.
    venue.act(maker, .protect(limits))
    venue.endPeriods()
    #expect(venue.funding?.rate.premiumPpb == 100_000)
  }

  @Test func `PERP-6: dust that hides a bid for a moment counts in its place`() {
    let venue = perpetualMarket()
    venue.order(maker, 1_000, perpetual, at: 100_100)
    venue.endPeriods()
    let dust = Array(repeating: venue.place(1, perpetual, at: 100_101), count: 64)
    venue.block([venue.market.transaction(alice, dust)])
    venue.act(alice, .cancel(.all))
    venue.endPeriods()
    #expect(venue.funding?.rate.premiumPpb == 646_400)
  }

  @Test func `PERP-6: a bid whose owner lacks the margin for it earns nothing`() {
    let venue = perpetualMarket(funds: [20_000])
    #expect(venue.order(alice, 1_000, perpetual, at: 100_100) == nil)
    #expect(venue.nextPremium(at: 98_000) == 0 && venue.market.house.instrument(perpetual)?.bestBid == usd(100_100))
  }

  @Test func `PERP-6: a quote counts as far as its protection lets it trade, even if that is set only for a moment`() {
    let venue = perpetualMarket()
    let quote = Quote(
      instrument: perpetual, bidPrice: usd(100_100), bidQuantity: 1_000, askPrice: usd(101_000), askQuantity: 1_000)
    #expect(venue.act(maker, .quote([quote])) == nil)
    #expect(venue.nextPremium() == 1_000_000)
    for lots in [10, 0] as [Quantity] {
      venue.act(maker, .protect(Protection(underlying: 0, window: second, quantity: lots)))
    }
    venue.endPeriods()
    #expect(venue.funding?.rate.premiumPpb == 100_000)
  }

  @Test func `PERP-6: there is no premium unless the instrument was open throughout`() {
    let venue = perpetualMarket()
    venue.order(maker, 1_000, perpetual, at: 100_100)
    venue.endPeriods()
    for state in [InstrumentState.postOnly, .open] {
      #expect(venue.act(Market.authority, .setState(perpetual, state)) == nil)
    }
    venue.endPeriods()
    #expect(venue.fundingTotal == 0)
  }

  @Test func `PERP-6: a quorum lowers the premium's limit at once, and raises it after the notice`() {
    let venue = perpetualMarket()
    venue.order(maker, 1_000, perpetual, at: 105_000)
    venue.enact(.settings([MarketSetting(.premiumLimit, .number(0))]))
    #expect(venue.nextPremium() == 0)

    venue.enact(.settings([MarketSetting(.premiumLimit, .number(10_000))]))
    venue.price(100_000, rounds: 59)
    #expect(venue.fundingTotal == 0)
    #expect(venue.nextPremium() == 10_000_000 && restarted(&venue.market.house).terms.premiumLimitPpm == 10_000)
    let excessive = MarketChange.settings([MarketSetting(.premiumLimit, .number(10_001))])
    #expect(venue.act(Market.validators[0], .proposeChange(.market(excessive))) == .badTerms)
  }
}
