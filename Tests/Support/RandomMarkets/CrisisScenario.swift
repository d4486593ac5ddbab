// Scripts for raised margin and the bands of options, on the engine and the model together.

import Clearing
import Governance
import Primitives

public enum CrisisScenario: CaseIterable, Sendable {
  case announcedRange, bargainOrder, liquidation, closingSpread, optionBands, saleBeyondBand

  /// The first expectation that fails.
  public func violation() -> String? {
    var rules = TradingRules()
    if self == .optionBands || self == .saleBeyondBand {
      (rules.limitOfMark, rules.limitOfIndex, rules.limitOfVolatility) = (300_000, 50_000, 300_000)
      (rules.bandOfMark, rules.bandOfIndex, rules.bandOfVolatility) = (50_000, 25_000, 150_000)
    }
    let market = DefaultMarket(trading: rules)
    switch self {
    case .announcedRange: market.announceRange()
    case .bargainOrder: market.fillBargain()
    case .closingSpread: market.closeSpread()
    case .optionBands: market.probeBands()
    case .saleBeyondBand: market.sellBeyondBand()
    case .liquidation:
      let plain = DefaultMarket(hasModel: false).liquidate(isRaised: false)
      market.expect(market.liquidate(isRaised: true) == plain, "a raise changes no liquidation")
    }
    return market.fault
  }
}

private func money(_ dollars: Int64) -> Amount { dollars * DefaultMarket.usd }

extension DefaultMarket {
  private func margin(_ trader: Int) -> MarginView? {
    var house = engine
    return house.account(Self.id(trader))?.margin
  }

  private func raiseMargin(percent: UInt16) {
    decide(.market(.measure(.impose(Measure(.margin, of: 0, raisePercent: percent, reason: "storm"), seconds: 600))))
  }

  fileprivate func announceRange() {
    let future = instrument(.future)
    decide(.market(.settings([MarketSetting(code: 1, value: .number(3))])))
    trade(1, 1_000, future, with: 2)
    withdraw(1, leaving: money(23_000))
    expect(order(1, 100, future, above: money(-10)) == nil, "a covered bid")
    decide(.market(.settings([MarketSetting(code: 144, value: .number(300_000))])))
    expect(act(1, .transfer(to: Self.id(2), amount: 1)) == .insufficientMargin, "no cash leaves")
    expect(order(1, 1, future) == .insufficientMargin, "no new risk")
    order(2, -100, future, above: money(-10))
    expect(lots(1, future) == 1_000, "the resting bid does not fill")
    expect(margin(1).map { $0.initial / money(1) } == 31_050, "the initial margin of the new range")
    order(3, 10, future, above: money(-50))
    order(1, -10, future, above: money(-50))
    expect(lots(1, future) == 990, "a sale below the mark")
    run(2)
    expect(engine.statistics.marginCalls == 0, "no margin call during the notice")
    run(1)
    expect(engine.statistics.marginCalls == 1 && margin(1)?.raise == 0, "the range replaces the raise")
  }

  fileprivate func fillBargain() {
    let future = instrument(.future)
    raiseMargin(percent: 100)
    order(1, 1_000, future, above: money(-10_000))
    withdraw(1)
    order(2, -1_000, future, above: money(-10_000))
    expect(
      margin(1)?.initial == money(38_100) && equity(1) >= money(38_100), "the fill leaves twice the margin covered")
  }

  /// The buyer has little more than the margin without a raise. Returns everybody's lots and equity.
  fileprivate func liquidate(isRaised: Bool) -> [Int64] {
    let future = instrument(.future)
    trade(1, 1_000, future, with: 2)
    withdraw(1)
    withdraw(3, leaving: money(20_000))
    order(3, 1_000, future, above: money(-7_900))
    if isRaised { raiseMargin(percent: 400) }
    run(8, at: money(92_000))
    expect(lots(3, future) > 0 && engine.statistics.marginCalls == 1, "a forced sale to the resting bid")
    return (1...3).flatMap { [lots($0, future), equity($0)] }
  }

  fileprivate func closeSpread() {
    let (low, high) = (instrument(.call, strike: money(100_000)), instrument(.call, strike: money(105_000)))
    act(2, .createCombo([ComboLeg(instrument: low, ratio: 1), ComboLeg(instrument: high, ratio: -1)]))
    let combo = InstrumentID(combo: 1, of: 0)
    trade(1, 1_000, combo, with: 2)
    withdraw(1, leaving: money(4_000))
    raiseMargin(percent: 400)
    expect(order(1, 10, combo) == .insufficientMargin, "no more of the spread")
    expect(order(1, -1_000, low) == .insufficientMargin, "no sale of its hedge")
    for _ in 0..<2 { trade(1, -500, combo, with: 2) }
    expect(lots(1, low) == 0 && lots(1, high) == 0, "the spread closes as a whole")
  }

  fileprivate func probeBands() {
    func trades(_ id: InstrumentID, above dollars: Int64) -> Bool {
      let held = lots(1, id)
      order(2, -1, id, above: money(dollars))
      order(1, 1, id, above: money(dollars))
      return lots(1, id) > held
    }
    let cheap = instrument(.call, strike: money(108_000))
    expect(trades(cheap, above: 60) && !trades(cheap, above: 200), "a band near a cheap option's value")
    expect(order(1, 1, cheap, above: money(2_400)) == .outsideBand, "no bid at forty times the value")
    let long = instrument(.call, strike: money(120_000), day: 80)
    expect(order(1, -1, long, above: money(5) - mark(long)) == .outsideBand, "no offer at 5")
    expect(trades(instrument(.call, strike: money(200_000)), above: 20), "room for a worthless option")
    expect(trades(instrument(.call, strike: money(70_000)), above: -1_000), "room for an option without vega")
  }

  fileprivate func sellBeyondBand() {
    let put = instrument(.put, strike: money(80_000))
    trade(1, -1_000, put, with: 2)
    withdraw(1)
    // Far below the option's band after the fall, and so a gain that the debtor keeps whole.
    order(3, -1_000, put, above: money(100))
    run(8, at: money(78_200))
    expect(
      lots(3, put) < 0 && equity(3) < money(100_000_000) + lots(3, put) * money(1), "a forced fill at the order's price"
    )
  }
}
