// A risk market with a perpetual, for the rules of docs/spec/market/clearing/perpetuals.md.
//
// A round is eight hours of market time, unless a test says otherwise. A bid that stands 60 USD above the index for a whole period
// therefore makes a long contract pay 300 USD.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

extension RiskSuite {
  var perpetual: InstrumentID { InstrumentID(perpetualOf: 0) }

  /// The BTC future that expires so many days after the start.
  func future(inDays days: Int64) -> InstrumentID { Market.future(expiry: start + days * Duration64.day) }

  /// A market whose first period has just begun. `forwards` are its dated futures, each with its basis in USD.
  func perpetualMarket(
    funds: [Int64] = [1_000_000, 1_000_000, 1_000_000], forwards: [InstrumentID: Int64] = [:],
    configure: (inout MarketGenesis) -> Void = { _ in }
  ) -> RiskMarket {
    let bases = Dictionary(uniqueKeysWithValues: forwards.map { (FeedKey(0, $0.key.expiry), $0.value) })
    return RiskMarket(funds: funds, bases: bases) { genesis in
      genesis.clockRate = 28_800
      genesis.listings = (forwards.keys.sorted() + [perpetual]).map { Listing(instrument: $0, tick: 1_000, lot: 1) }
      configure(&genesis)
    }
  }
}

extension RiskMarket {
  var funding: FundingView? { market.house.funding(of: perpetual) }

  /// What a long contract has paid.
  var fundingTotal: Price? { funding?.total.perContract }

  var fundingEvents: [FundingEvent] { events.compactMap { if case .funding(let event) = $0 { event } else { nil } } }

  func cash(_ trader: PublicKey) -> Amount { market.house.market.portfolios.cash(of: AccountID(trader)) }

  /// Rounds at one index, until so many periods have ended.
  func endPeriods(_ count: Int = 1, at index: Int64 = 100_000) {
    for _ in 0..<count {
      let end = funding?.periodEnd
      for _ in 0..<5 where funding?.periodEnd == end { price(index) }
    }
  }

  /// The premium of the next whole period, in parts per billion.
  func nextPremium(at index: Int64 = 100_000) -> Int64? {
    endPeriods(2, at: index)
    return funding?.rate.premiumPpb
  }

  /// Makes each long contract pay so many USD, which must be a multiple of five and at most 500. The maker's orders are cancelled.
  func charge(_ dollars: Int64) {
    #expect(order(maker, dollars.signum() * 1_000, perpetual, at: 100_000 + dollars / 5) == nil)
    endPeriods(2)
    act(maker, .cancel(.all))
  }

  /// A quorum approves a change, and the next block enacts it or begins its notice.
  func enact(_ change: MarketChange) {
    market.decide(.market(change))
    block()
  }

  /// The notice that follows is 60 rounds.
  func allowPerpetual(_ isAllowed: Bool) {
    enact(.settings([MarketSetting(.perpetualSwitch(of: 0), .number(isAllowed ? 1 : 0))]))
  }

  /// The taker trades signed lots of the perpetual on a firm quote. Returns the refusal.
  @discardableResult
  func negotiate(_ taker: PublicKey, _ lots: Quantity, with quoter: PublicKey, at price: Price) -> RejectionCode? {
    market.nonce += 1
    let quote = FirmQuote(
      chain: Market.chain, signer: quoter, taker: AccountID(taker), legs: [ComboLeg(instrument: perpetual, ratio: 1)],
      side: lots > 0 ? .sell : .buy, price: price, quantity: abs(lots),
      number: Nonce.make(time: market.time, random: market.nonce), expiry: market.time + Duration64.minute)
    return act(taker, .negotiate([QuoteUse(quote: quote, quantity: abs(lots))]))
  }

  /// The receiver accepts signed lots of the perpetual, and the giver sends them. Returns the refusal.
  @discardableResult func transfer(_ lots: Quantity, from giver: PublicKey, to receiver: PublicKey) -> RejectionCode? {
    let positions = [MovedPosition(instrument: perpetual, quantity: lots)]
    let expected = PositionTransfer(account: AccountID(giver), positions: positions)
    #expect(
      act(receiver, .acceptPositions(Acceptance(transfer: expected, until: market.time + Duration64.minute))) == nil)
    return act(giver, .transferPositions(PositionTransfer(account: AccountID(receiver), positions: positions)))
  }
}
