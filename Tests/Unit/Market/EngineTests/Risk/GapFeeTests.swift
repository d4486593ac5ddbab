// Only fees take the exposure past the allowance, and a full allowance lets a trader close, roll and hedge.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct GapFeeTests: RiskSuite {
  private let dave = key(13)
  private let call = Market.option(100_000)
  private let put = Market.option(100_000, .put)

  /// The allowance is 105,000. Dave has two million.
  private func market(
    funds: Int64, version: ProtocolVersion = newestProtocolVersion, configure: (inout MarketGenesis) -> Void = { _ in }
  ) -> RiskMarket {
    .protected(
      funds: [funds, 1_000_000, 1_000_000, 2_000_000], listing: [laterBTC, call, put], version: version,
      limitsGaps: true, configure: configure)
  }

  /// Dave trades futures, and takes out as much as the allowance lets him.
  private func fillAllowance(of venue: RiskMarket, lots: Quantity = 20_000, of id: InstrumentID? = nil) {
    venue.trade(dave, lots, id ?? btc)
    let limits = venue.market.house.limits(of: AccountID(dave))
    #expect(limits?.limitedBy == .gapAllowance)
    #expect(venue.act(dave, .transfer(to: AccountID(maker), amount: limits?.withdrawable ?? 0)) == nil)
  }

  private func exposure(_ venue: RiskMarket) -> GapView { venue.market.house.gapExposures()[0] }

  /// Moves positions and cash between Alice and one of her sub-accounts.
  @discardableResult private func move(
    _ positions: [(InstrumentID, Quantity)], cash: Int64, sub number: SubAccountNumber, isBack: Bool = false,
    in venue: RiskMarket
  ) -> RejectionCode? {
    let sub = AccountID(subAccount: number, of: AccountID(alice))
    let transfer = PositionTransfer(
      account: isBack ? AccountID(alice) : sub,
      positions: positions.map { MovedPosition(instrument: $0, quantity: $1) }, cash: usd(cash))
    var transaction = venue.market.transaction(alice, [.transferPositions(transfer)])
    if isBack { transaction.account = sub }
    venue.block([transaction])
    return venue.market.result.outcomes[0].rejection
  }

  /// Alice sells her futures for later ones in one combo order, `spread` below the marks. Returns that order's outcome.
  @discardableResult private func roll(_ lots: Quantity, spread: Int64 = 0, in venue: RiskMarket) throws -> OrderOutcome
  {
    venue.act(maker, .createCombo([ComboLeg(instrument: btc, ratio: 1), ComboLeg(instrument: laterBTC, ratio: -1)]))
    let combo = try #require(venue.market.result.outcomes[0].combos.first)
    let marks = [btc, laterBTC].map { venue.market.house.instrument($0)?.markPrice ?? 0 }
    let price = marks[0] - marks[1] - usd(spread)
    venue.act(maker, .place(PlaceOrder(instrument: combo, side: .buy, quantity: lots, price: price)))
    venue.act(alice, .place(PlaceOrder(instrument: combo, side: .sell, quantity: lots, price: price)))
    return try #require(venue.market.result.outcomes[0].orders.first)
  }

  // MARK: No free way past the allowance

  @Test func `GAP-6: moving futures through sub-accounts adds nothing beyond the allowance`() {
    let venue = market(funds: 5_000_000)
    venue.trade(alice, 140_000, btc)
    for number in 1...8 as ClosedRange<SubAccountNumber> {
      venue.act(alice, .openSubAccount(number))
      move([(btc, 92_000)], cash: 3_067_000, sub: number, in: venue)
      if move([(btc, 86_000)], cash: 2_950_000, sub: number, isBack: true, in: venue) != nil {
        move([(btc, 92_000)], cash: 3_067_000, sub: number, isBack: true, in: venue)
      }
    }
    #expect(wholeDollars(exposure(venue).fall) == 83_000)
  }

  /// ETH futures come with less cash than they leave with. The debt that they bring has room in ETH's allowance, and must not
  /// stay behind in BTC's when they leave.
  @Test func `GAP-6: the room in one coin's allowance cannot be moved into another's`() {
    let venue = market(funds: 9_000_000)
    venue.trade(alice, 80_000, btc)
    venue.trade(alice, 250_000, eth)
    venue.act(alice, .openSubAccount(1))
    #expect(move([(btc, 80_000)], cash: 2_570_000, sub: 1, in: venue) == nil)
    for _ in 0..<12 {
      let covered = 344_634 - wholeDollars(exposure(venue).fall) / 8
      guard move([(eth, 250_000)], cash: covered, sub: 1, in: venue) == nil,
        move([(eth, 250_000)], cash: 343_300, sub: 1, isBack: true, in: venue) == nil
      else { break }
    }
    #expect(exposure(venue).fall <= usd(105_000))
  }

  /// Alice's equity counts half for each coin. Her fee is 120, so with a spread of 120 on each future both debts would grow by 180.
  @Test(arguments: [0, 50, 120] as [Int64])
  func `GAP-6: a fee makes room only once, however many coins share the equity`(spread: Int64) throws {
    let venue = market(funds: 90_000)
    venue.trade(alice, 2_000, btc)
    venue.trade(alice, 50_000, eth)
    venue.trade(dave, 500_000, eth)
    fillAllowance(of: venue)
    #expect(venue.market.house.gapExposures().allSatisfy { $0.fall > $0.allowance - usd(1) })
    #expect(try roll(2_000, spread: spread, in: venue).filled == (spread == 120 ? 0 : 2_000))
  }

  /// Alice has sold straddles in three coins, so her fee uses all of her slack. Each coin's share of her equity is rounded down.
  @Test(arguments: 4...6 as ClosedRange<Quantity>)
  func `GAP-6: rounding the shares of several coins refuses no roll at the marks`(lots: Quantity) throws {
    let straddles = (0..<3 as Range<UnderlyingID>).map { coin in
      [InstrumentKind.call, .put].map {
        Market.option(coin == 0 ? 100_000 : 4_000, $0, underlying: coin, expiry: laterBTC.expiry)
      }
    }
    let venue = RiskMarket.protected(
      funds: [5_000_000, 1, 1, 9_000_000, 9_000_000, 9_000_000], listing: straddles.joined() + [laterBTC],
      limitsGaps: true
    ) { $0.underlyings.append(UnderlyingTerms(symbol: "SOL")) }
    for (legs, lots) in zip(straddles, [2_000, 48_111, 49_222] as [Quantity]) {
      for id in legs { venue.trade(alice, -lots, id) }
    }
    venue.trade(alice, 200, btc)
    venue.setEquity(of: alice, to: 141_000 + lots)
    for (seller, legs) in zip((13...15).map(key), straddles) {
      for id in legs { venue.trade(seller, id.underlying == 0 ? -20_000 : -500_000, id) }
      let spare = venue.market.house.limits(of: AccountID(seller))?.withdrawable ?? 0
      venue.act(seller, .transfer(to: AccountID(maker), amount: spare))
    }
    #expect(venue.market.house.gapExposures().map(\.fall) == [usd(105_000), usd(105_000), usd(105_000)])
    #expect(try roll(lots, in: venue).filled == lots)
  }

  /// Everybody reaches the tier on the second day. Its rebate then gives the maker all of the taker's fee.
  @Test func `GAP-6: a fee that the maker gets back as a rebate makes no room`() throws {
    let venue = market(funds: 46_000) { $0.fees.tiers = [FeeTier(turnover: 1, taker: 300, maker: -300)] }
    venue.trade(alice, 2_000, btc)
    venue.price(100_000, every: 86_400)
    venue.price(100_000, rounds: 31, every: 2)
    fillAllowance(of: venue)
    let order = try roll(2_000, in: venue)
    #expect(order.filled == 0 && order.note.rule == .gapAllowance && exposure(venue).fall == usd(105_000))
  }

  @Test func `GAP-6: a position can change hands with its gap debt, although the allowance is exceeded`() {
    let venue = market(funds: 46_000)
    venue.trade(alice, 2_000, btc)
    fillAllowance(of: venue)
    venue.price(99_000)
    venue.act(alice, .openSubAccount(1))
    let before = exposure(venue).fall
    #expect(move([(btc, 1_000)], cash: 21_000, sub: 1, in: venue) == nil)
    #expect(before > usd(105_000) && exposure(venue).fall == before)
  }

  @Test func `GAP-6: the fee for a duty always has room, but a stake that may return needs it`() {
    let venue = market(funds: 46_000)
    venue.trade(alice, 2_000, btc)
    fillAllowance(of: venue)
    func pay(_ duty: Duty) -> RejectionCode? {
      venue.market.request { port throws(Rejection) in try port.pay(usd(1_000), from: AccountID(alice), for: duty) }
    }
    #expect(pay(.stake) == .insufficientMargin)
    #expect(pay(.bookFee) == nil)
  }

  // MARK: Closing, rolling and hedging

  @Test(arguments: [true, false])
  func `GAP-6: a roll at the marks passes, with fees or without`(hasFees: Bool) throws {
    let venue = market(funds: 46_000) { if !hasFees { $0.fees = FeeSchedule(taker: 0, maker: 0) } }
    venue.bases[FeedKey(0, laterBTC.expiry)] = 101
    venue.price(100_000, rounds: 2)
    venue.trade(alice, 2_000, btc)
    fillAllowance(of: venue)
    try roll(2_000, in: venue)
    #expect(venue.positions(alice) == [laterBTC: 2_000])
  }

  @Test func `GAP-6: a long can buy a put that lasts, at a spread`() {
    let venue = market(funds: 46_000)
    venue.trade(alice, 2_000, btc)
    fillAllowance(of: venue)
    let price = wholeDollars(venue.market.house.instrument(put)?.markPrice ?? 0) + 200
    venue.order(maker, -2_000, put, at: price)
    venue.order(alice, 2_000, put, at: price)
    #expect(venue.held(alice, put) == 2_000)
  }

  @Test(arguments: [true, false])
  func `GAP-1: a straddle seller has reserved the room to buy back either side`(isCallFirst: Bool) throws {
    let venue = market(funds: 90_000)
    for id in [call, put] { venue.trade(alice, -4_000, id) }
    let gap = try #require(venue.market.house.limits(of: AccountID(alice))?.gaps.first)
    #expect(gap.fallDebt > 0 && gap.fallDebt == gap.riseDebt)
    fillAllowance(of: venue, lots: isCallFirst ? 20_000 : -20_000)
    for id in isCallFirst ? [call, put] : [put, call] { venue.trade(alice, 4_000, id) }
    #expect(venue.positions(alice).isEmpty)
  }

  // MARK: The named deposit

  /// Prices have carried both exposures far beyond the allowances, or have left them exactly full.
  @Test(arguments: [100_000, 96_000] as [Int64])
  func `GAP-6: the deposit that a refusal names lets the same order trade at its limit`(price: Int64) throws {
    let venue = market(funds: 110_000)
    venue.trade(alice, 2_000, btc)
    venue.trade(alice, 50_000, eth)
    fillAllowance(of: venue)
    venue.price(price, eth: price / 25)
    for offered in [price + 100, price + 300] { venue.order(maker, -250, btc, at: offered) }
    let order = venue.place(500, btc, at: price + 300)
    var question = WhatIf()
    question.trades = [.init(instrument: btc, lots: 500, price: usd(price + 300))]
    let verdict = try venue.market.house.whatIf(AccountID(alice), question, withVerdict: true).verdict

    #expect(venue.act(alice, order) == .insufficientMargin)
    let deposit = try #require(venue.market.result.outcomes[0].errors.first?.note.deposit)
    guard case .refused(_, let supposed) = verdict else { throw Rejection(.badTerms) }
    #expect(supposed.deposit == deposit && deposit < usd(60_000))
    venue.act(maker, .transfer(to: AccountID(alice), amount: deposit))
    #expect(venue.act(alice, order) == nil && venue.held(alice, btc) == 2_500)
  }

  /// The put expires before her future, so it lowers no gap debt, and its spread is more than its fee.
  @Test func `GAP-6: a fill that is stopped names a deposit for the rest of its order`() throws {
    let venue = market(funds: 46_000)
    venue.trade(alice, 2_000, laterBTC)
    fillAllowance(of: venue)
    let price = wholeDollars(venue.market.house.instrument(put)?.markPrice ?? 0) + 100
    for _ in 0..<2 { venue.order(maker, -1_000, put, at: price) }
    venue.order(alice, 2_000, put, at: price)
    let stopped = try #require(venue.market.result.outcomes[0].orders.first)
    let deposit = try #require(stopped.note.deposit)
    #expect(stopped.filled == 0 && (usd(260)...usd(262)).contains(deposit))
    venue.act(maker, .transfer(to: AccountID(alice), amount: deposit))
    venue.order(alice, 2_000, put, at: price)
    #expect(venue.held(alice, put) == 2_000)
  }

  /// ETH takes up her equity, so the premium that the put could lose alone is a new gap debt for a rise.
  @Test func `GAP-4, GAP-6: a put that outlasts its future can need room for a rise, and names its deposit`() throws {
    let laterPut = Market.option(100_000, .put, expiry: laterBTC.expiry)
    let venue = market(funds: 118_000) { $0.listings.append(Listing(instrument: laterPut, tick: 1_000, lot: 1)) }
    venue.trade(alice, 2_000, btc)
    venue.trade(alice, 100_000, eth)
    fillAllowance(of: venue, lots: -20_000)
    #expect(venue.order(alice, 2_000, laterPut) == .insufficientMargin)
    let deposit = try #require(venue.market.result.outcomes[0].errors.first?.note.deposit)
    #expect(wholeDollars(deposit) == 19_309)
    venue.act(maker, .transfer(to: AccountID(alice), amount: deposit))
    venue.trade(alice, 2_000, laterPut)
  }

  // MARK: The upgrade

  @Test func `GAP-6: an upgrade that overfills the allowance liquidates nobody, and everybody can close`() {
    let venue = market(funds: 90_000, version: 5)
    for id in [call, put] { venue.trade(alice, -4_000, id) }
    fillAllowance(of: venue)
    venue.upgrade()
    venue.isReplayed = true
    venue.price(100_000, rounds: 3)
    #expect(exposure(venue).fall > usd(120_000) && venue.turns.isEmpty)
    venue.isReplayed = false
    for id in [call, put] { venue.trade(alice, 4_000, id) }
    venue.trade(dave, -20_000, btc)
    #expect(exposure(venue).fall == 0 && exposure(venue).rise == 0)
  }

  /// The rules wait for the end of a grace. Neither the block in which they begin nor that which ends their notice has a round.
  @Test func `GAP-1, MARGIN-9: a node that restarts where the rules begin, or their notice ends, keeps the same state`()
  {
    let venue = market(funds: 46_000, version: 4)
    venue.bases[FeedKey(0, laterBTC.expiry)] = 101
    venue.price(100_000, rounds: 2)
    venue.trade(alice, 2_000, laterBTC)
    venue.market.decide(.parameter(ParameterValue(.marginNoticeSeconds, 4)))
    venue.price(100_000, every: 12)
    venue.upgrade()
    venue.upgrade()
    #expect(!venue.market.house.market.era.keepsOutcomes)

    for (seconds, isInNotice) in [(61, true), (3_600, false)] as [(Int64, Bool)] {
      venue.market.time += seconds * second
      venue.block()
      #expect(venue.market.house.market.era.keepsOutcomes && (venue.market.house.marginNoticeEnd != nil) == isInNotice)

      // A replayed block would not do, because its rollback marks everything anew.
      var (fresh, result) = (restarted(&venue.market.house), BlockResult())
      let gift = [venue.market.input(venue.market.transaction(bob, [.transfer(to: AccountID(alice), amount: 1)]))]
      fresh.apply(
        BlockInput(height: venue.market.height + 1, timestamp: venue.market.time, transactions: gift), into: &result)
      venue.market.block(gift)
      #expect(venue.market.state() == stateBytes(&fresh))
    }
  }

  // MARK: Whole runs

  /// Three traders trade and pay at random, mostly at the limit of what they may. The referee values their positions itself.
  @Test(arguments: 1...2 as ClosedRange<UInt64>)
  func `GAP-6: at constant prices the debts pass the allowance by at most twice the fees`(seed: UInt64) {
    let venue = RiskMarket.protected(
      funds: [900_000, 900_000, 900_000], listing: [laterBTC, call, put], limitsGaps: true
    ) { if seed == 1 { $0.fees = FeeSchedule(taker: 0, maker: 0) } }
    var random = SeededRandom(seed: seed)
    let traders = [alice, bob, carol]
    var highest: Amount = 0
    venue.trade(alice, 12_000, btc, with: bob)
    for step in 0..<60 {
      let trader = traders[step % 3]
      if step < 2 || random.below(3) == 0 {
        let amount = venue.market.house.limits(of: AccountID(trader))?.withdrawable ?? 0
        if amount > 0 { venue.act(trader, .transfer(to: AccountID(maker), amount: amount)) }
      } else {
        if random.below(3) == 0 { venue.act(maker, .transfer(to: AccountID(trader), amount: usd(100_000))) }
        let id = [btc, laterBTC, call, put][Int(random.below(4))]
        let lots = [1, 300, 4_000, 12_000][Int(random.below(4))] * (random.below(2) == 0 ? 1 : -1) as Quantity
        let price = (venue.market.house.instrument(id)?.markPrice ?? 0) + lots.signum() * usd(Int64(random.below(60)))
        let other = (traders + [maker, maker]).filter { $0 != trader }[Int(random.below(4))]
        var offer = PlaceOrder(instrument: id, side: lots > 0 ? .sell : .buy, quantity: abs(lots), price: price)
        (offer.timeInForce, offer.goodTill) = (.gth, Int64(venue.market.height + 2))
        let order = PlaceOrder(
          instrument: id, side: offer.side.opposite, quantity: abs(lots), price: price, timeInForce: .ioc)
        venue.block([
          venue.market.transaction(other, [.place(offer)]), venue.market.transaction(trader, [.place(order)]),
        ])
      }
      let fees = venue.market.house.funds(required: 0).earnedFees
      for price in [66_667, 79_167, 120_833, 133_333] as [Int64] {
        let debts = traders.reduce(0) { $0 + debt(of: $1, atGapTo: usd(price), in: venue) }
        #expect(debts <= usd(105_000) + 2 * fees)
        highest = max(highest, debts)
      }
    }
    #expect(highest > usd(100_000), "the run came nowhere near the allowance")
  }

  /// What a trader would owe after a gap. An option is then worth its payoff and at most 100 USD more, and the referee
  /// takes whichever is better for the trader.
  private func debt(of trader: PublicKey, atGapTo price: Price, in venue: RiskMarket) -> Amount {
    var equity = venue.equity(trader)
    for (id, lots) in venue.positions(trader) {
      var value = id == call ? max(0, price - usd(100_000)) : id == put ? max(0, usd(100_000) - price) : price
      if id == call || id == put, lots > 0 { value += usd(100) }
      equity += lots * (value - (venue.market.house.instrument(id)?.markPrice ?? 0)) / 1_000
    }
    return max(0, -equity)
  }
}
