import Pricing
import Primitives
import Testing

@Suite struct GreeksTests {
  @Test(.enabled(if: BlackVector.path != nil, "the shared vectors are not here"))
  func decimalsAgreeWithTheReferenceFile() throws {
    for vector in try BlackVector.load() {
      let value = TheoreticalPrice.evaluate(
        vector.kind, forward: vector.forward, strike: vector.strike, nanoseconds: vector.nanoseconds,
        volatility: vector.volatility)
      #expect(abs(Int128(value.price) * 1_000 - scaled(vector.price, 9)) <= 501)
      #expect(abs(Int128(value.delta) - scaled(vector.delta, 12)) <= 1)
      expectClose(value.gamma, scaled(vector.gamma, 15))
      expectClose(value.vega, scaled(vector.vega, 9))
      expectClose(value.vegaPerPoint, scaled(vector.vega, 7))
      expectClose(value.thetaPerYear, scaled(vector.theta, 9))
    }
  }

  /// Within two units or 1e-12 of the value.
  private func expectClose(_ value: Int64, _ expected: Int128, _ location: SourceLocation = #_sourceLocation) {
    let difference = abs(Int128(value) - expected)
    #expect(difference <= 2 + abs(expected) / 1_000_000_000_000, sourceLocation: location)
  }

  /// (V(F+h) - V(F-h)) / 2h against delta, and the same over volatility against vega: an independent path to both.
  @Test func greeksAreTheSlopesOfThePrice() {
    var random = SeededRandom(seed: 2)
    for _ in 0..<5_000 {
      var state = State(&random)
      state.forward = max(state.forward, 1_000_000_000)
      state.strike = state.forward / 2 + Int64(random.below(UInt64(state.forward)))
      let nanoseconds = Duration64.day * (2 + Int64(random.below(700)))
      let volatility = 200_000_000 + Int64(random.below(1_500_000_000))
      func value(_ kind: OptionKind, _ forward: Int64, _ volatility: Int64) -> Int64 {
        let total = Black76.totalVolatility(volatility: volatility, nanoseconds: nanoseconds)
        return Black76.price(kind, forward: forward, strike: state.strike, totalVolatility: total)
      }
      for kind in OptionKind.allCases {
        let greeks = TheoreticalPrice.evaluate(
          kind, forward: state.forward, strike: state.strike, nanoseconds: nanoseconds, volatility: volatility)
        // Delta and gamma in Q32, the latter per 1 % of the forward. Vega is in 1e-6 USD per volatility point.
        let delta = (Int128(greeks.delta) << 32) / 1_000_000_000_000
        let gamma = ((Int128(greeks.gamma) * Int128(state.forward) / 100_000_000) << 32) / 1_000_000_000_000_000
        let vega = (greeks.vegaPerPoint + 500) / 1_000
        let h = state.forward / 1_000
        let up = value(kind, state.forward + h, volatility)
        let down = value(kind, state.forward - h, volatility)
        let slope = (Int128(up - down) << 32) / Int128(2 * h)
        #expect(abs(slope - delta) < 1 << 32 / 5_000 + (1 << 32) / Int128(h))
        let bend = (Int128(up - 2 * value(kind, state.forward, volatility) + down) << 32) / Int128(h)
        #expect(abs(bend * 10 - gamma) < 1 << 20 + gamma / 200 + (40 << 32) / Int128(h))
        let richer = value(kind, state.forward, volatility + 1_000_000)
        let poorer = value(kind, state.forward, volatility - 1_000_000)
        #expect(abs((richer - poorer) * 5 - vega) <= 10 + vega / 1_000)
      }
    }
  }

  @Test func thetaTakesTheWholeTimeValueOnTheLastDay() {
    let value = TheoreticalPrice.evaluate(
      .call, forward: 100_000_000, strike: 100_000_000, seconds: 3_600, volatility: 500_000_000)
    #expect(value.thetaPerDay == -value.price && value.price > 0)
  }

  @Test func greeksOfIntrinsicValue() {
    let call = TheoreticalPrice.evaluate(.call, forward: 5, strike: 3, nanoseconds: 1, volatility: 0)
    #expect(call.delta == 1_000_000_000_000 && call.gamma == 0 && call.vega == 0 && call.thetaPerDay == 0)
    let put = TheoreticalPrice.evaluate(.put, forward: 3, strike: 5, seconds: 0, volatility: 1)
    #expect(put.delta == -1_000_000_000_000 && put.price == 2 && put.vega == 0)
  }

  @Test func anyIntegersGiveGreeks() {
    var random = SeededRandom(seed: 3)
    for _ in 0..<50_000 {
      let kind: OptionKind = random.next() & 1 == 0 ? .call : .put
      let value = TheoreticalPrice.evaluate(
        kind, forward: extreme(&random), strike: extreme(&random), seconds: extreme(&random),
        volatility: extreme(&random))
      #expect(value.price >= 0 && value.vega >= 0 && value.thetaPerYear <= 0 && value.thetaPerDay <= 0)
      let fine = TheoreticalPrice.evaluate(
        kind, forward: extreme(&random), strike: extreme(&random), nanoseconds: extreme(&random),
        volatility: extreme(&random))
      #expect(fine.gamma >= 0 && abs(fine.delta) <= 1_000_000_000_000)
    }
  }
}
