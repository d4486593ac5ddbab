// A risk market with the terms of a protected network, and what a default did to those who had no part in it.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

extension RiskMarket {
  /// The terms of `devnet up --protected`: funds of 105,000 USD, fees, price bands, checked smiles and a grace of a minute.
  ///
  /// - Parameter limitsGaps: Whether the gap allowance is the funds, as on a real network, and not 10 million.
  static func protected(
    funds: [Int64], listing more: [InstrumentID] = [], version: ProtocolVersion = newestProtocolVersion,
    limitsGaps: Bool = false, configure: (inout MarketGenesis) -> Void = { _ in }
  ) -> RiskMarket {
    RiskMarket(funds: funds, listing: more, version: version) { genesis in
      let defaults = Market.genesis(liquidation: LiquidationParameters())
      (genesis.fees, genesis.liquidation) = (defaults.fees, defaults.liquidation)
      (genesis.liquidation.insurance, genesis.liquidation.houseCapital) = (usd(100_000), usd(5_000))
      (genesis.trading.limitOfMark, genesis.trading.limitOfIndex) = (300_000, 50_000)
      (genesis.trading.bandOfMark, genesis.trading.bandOfIndex) = (50_000, 25_000)
      (genesis.trading.limitOfVolatility, genesis.trading.bandOfVolatility) = (300_000, 150_000)
      genesis.trading.volatilityAuction = 5 * second
      genesis.risk.surfaceMove = 150_000
      genesis.custody = CustodyTerms(sources: [])
      if limitsGaps { genesis.network = "main" }
      configure(&genesis)
    }
  }

  // MARK: Acting

  /// Moves cash to or from the maker until the trader has exactly this equity.
  func setEquity(of trader: PublicKey, to dollars: Int64) {
    let excess = equity(trader) - usd(dollars)
    guard excess != 0 else { return }
    let (payer, payee) = excess > 0 ? (trader, maker) : (maker, trader)
    #expect(act(payer, .transfer(to: AccountID(payee), amount: abs(excess))) == nil)
  }

  /// Buys calls and sells puts of one strike in the expiry of `btc`, which together pay what as many futures would.
  func tradeSynthetic(_ trader: PublicKey, _ lots: Quantity, strike: Int64 = 100_000, with other: PublicKey? = nil) {
    trade(trader, lots, Market.option(strike), with: other)
    trade(trader, -lots, Market.option(strike, .put), with: other)
  }

  /// The risk manager raises the initial margin of BTC, and no quorum confirms that.
  func raiseMargin(percent: UInt16) {
    market.decide(.market(.role(.riskManager, Market.custodian)))
    block()
    let measure = Measure(.margin, of: 0, raisePercent: percent, reason: "fast market")
    #expect(act(Market.custodian, .measure(.impose(measure, seconds: 0))) == nil)
  }

  /// Runs empty blocks through the activation of the next protocol version, and replays the activating one.
  func upgrade() {
    let from = market.scheduleUpgrade()
    while market.height < from {
      isReplayed = market.height == from - 1
      block()
    }
    isReplayed = false
  }

  // MARK: Reading

  /// The house's capital and the insurance fund.
  var ownFunds: Amount {
    let funds = market.house.funds(required: 0)
    return funds.houseCapital + funds.insurance
  }

  /// All that the waterfall has paid, before any refund.
  var debt: Amount { layers.values.reduce(0, +) }

  /// What the waterfall has taken from a trader's cash and has not given back.
  func staysCharged(_ trader: PublicKey) -> Amount {
    var charged = paid(by: trader)
    for case .transfer(SystemAccount.insurance.id, AccountID(trader), let refund) in events { charged -= refund }
    return charged
  }

  /// The trader's signed lots in each instrument that it holds.
  func positions(_ trader: PublicKey) -> [InstrumentID: Quantity] {
    (market.account(trader)?.positions ?? []).reduce(into: [:]) { $0[$1.instrument] = $1.quantity }
  }
}

/// An amount in whole USD, rounded to the nearest.
func wholeDollars(_ amount: Amount) -> Int64 { (amount + amount.signum() * usd(1) / 2) / usd(1) }
