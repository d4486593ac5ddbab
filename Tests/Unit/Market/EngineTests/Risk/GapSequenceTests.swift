// Every way of moving risk or cash, in random order and down to single lots, against full gap allowances.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct GapSequenceTests: RiskSuite {
  /// The second schedule gives the maker all of the taker's fee, and the third a part of it.
  private static let schedules = [
    FeeSchedule(taker: 0, maker: 0), FeeSchedule(tiers: [FeeTier(turnover: 1, taker: 300, maker: -300)]),
    FeeSchedule(tiers: [FeeTier(turnover: 1, taker: 300, maker: -100)]),
  ]

  @Test(arguments: schedules.indices)
  func `GAP-6: no step takes an exposure past its allowance by more than twice what the house earns`(number: Int) throws
  {
    var traders = try RandomTraders(fees: Self.schedules[number], seed: UInt64(number) + 7)
    let market = traders.venue.market
    var refusals = 0
    for step in 0..<90 {
      let (before, earned) = (market.house.gapExposures(), market.house.funds(required: 0).earnedFees)
      traders.take(step < 9 ? .payment : RandomTraders.Way.allCases[step % RandomTraders.Way.allCases.count])
      let slack = 2 * (market.house.funds(required: 0).earnedFees - earned)
      for (old, new) in zip(before, market.house.gapExposures()) {
        #expect(new.fall <= max(new.allowance, old.fall + slack) && new.rise <= max(new.allowance, old.rise + slack))
      }
      refusals += market.result.outcomes.flatMap(\.errors).count { $0.note.rule == .gapAllowance }
    }
    #expect(refusals >= 5, "the run came nowhere near the allowances")
  }
}

/// Three traders with a sub-account each. One is long, one is short, and one holds ETH and has sold straddles.
private struct RandomTraders: RiskSuite {
  enum Way: CaseIterable { case payment, book, comboBook, legBooks, firmQuote, positionTransfer }

  let venue: RiskMarket
  private let options = [Market.option(100_000), Market.option(100_000, .put)]
  private let roll: InstrumentID
  private var random: SeededRandom

  private var traders: [PublicKey] { [alice, bob, carol] }

  init(fees: FeeSchedule, seed: UInt64) throws {
    let futures = [Market.future(), Market.future(expiry: Market.friday + Duration64.day)]
    let venue = RiskMarket.protected(
      funds: [900_000, 900_000, 900_000], listing: [futures[1]] + options, limitsGaps: true
    ) { $0.fees = fees }
    venue.act(venue.maker, .createCombo(zip(futures, [1, -1]).map { ComboLeg(instrument: $0, ratio: $1) }))
    roll = try #require(venue.market.result.outcomes[0].combos.first)
    self.venue = venue
    random = SeededRandom(seed: seed)

    venue.trade(alice, 12_000, btc, with: bob)
    venue.trade(carol, 200_000, eth)
    for id in options { venue.trade(carol, -3_000, id) }
    for trader in traders { venue.act(trader, .openSubAccount(1)) }
    // Everybody is in the tier from the second day on.
    venue.price(100_000, every: 86_400)
    venue.price(100_000, rounds: 31, every: 2)
  }

  /// One block, in which a random account tries this way.
  mutating func take(_ way: Way) {
    let owner = pick(traders)
    let other = pick(traders.filter { $0 != owner } + [maker])
    let accounts = [AccountID(owner), AccountID(subAccount: 1, of: AccountID(owner))]
    let account = pick([accounts[0]] + accounts)
    let id = pick([btc, laterBTC, eth] + options)
    let lots: Quantity = pick([1, 300, 2_000]) * (id == eth ? 25 : 1)
    let side: Side = pick([.buy, .sell])
    let spread: Price = side.sign * pick([0, 0, 1_000, usd(20)])

    let market = venue.market
    func mark(_ id: InstrumentID) -> Price { market.house.instrument(id)?.markPrice ?? 0 }
    func offer(_ id: InstrumentID, _ side: Side, at price: Price) -> Action {
      var order = PlaceOrder(instrument: id, side: side, quantity: lots, price: price)
      (order.timeInForce, order.goodTill) = (.gth, Int64(market.height + 2))
      return .place(order)
    }
    func order(_ id: InstrumentID) -> Action {
      .place(PlaceOrder(instrument: id, side: side, quantity: lots, price: mark(id) + spread, timeInForce: .ioc))
    }

    var offers: [Action] = []
    let action: Action
    switch way {
    case .payment:
      action = .transfer(to: AccountID(maker), amount: max(1, market.house.limits(of: account)?.withdrawable ?? 0))
    case .book, .comboBook:
      let traded = way == .book ? id : roll
      offers = [offer(traded, side.opposite, at: mark(traded) + spread)]
      action = order(traded)
    case .legBooks:
      offers = [offer(btc, side.opposite, at: mark(btc) + spread), offer(laterBTC, side, at: mark(laterBTC))]
      action = order(roll)
    case .firmQuote:
      let quote = FirmQuote(
        chain: Market.chain, signer: other, taker: account, legs: [ComboLeg(instrument: id, ratio: 1)],
        side: side.opposite, price: mark(id) + spread, quantity: lots,
        number: Nonce.make(time: market.time, random: 9_999 + UInt64(market.height)), expiry: market.time + second)
      action = .negotiate([QuoteUse(quote: quote, quantity: lots)])
    case .positionTransfer:
      let held = market.house.account(account)?.positions.first { $0.instrument == id }?.quantity ?? 0
      let moved = MovedPosition(instrument: id, quantity: held.signum() * min(abs(held), lots))
      let cash = abs(moved.quantity) * usd(id == eth ? 4 : 100) * pick([20, 30, 33, 34]) / 100
      action = .transferPositions(
        PositionTransfer(account: accounts[account == accounts[0] ? 1 : 0], positions: [moved], cash: cash))
    }
    var transaction = market.transaction(owner, [action])
    transaction.account = account
    venue.block((offers.isEmpty ? [] : [market.transaction(other, offers)]) + [transaction])
  }

  private mutating func pick<Choice>(_ choices: [Choice]) -> Choice {
    choices[Int(random.below(UInt64(choices.count)))]
  }
}
