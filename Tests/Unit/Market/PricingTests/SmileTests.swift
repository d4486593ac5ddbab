// SURF-1 to SURF-3. Arbitrage is judged by prices in floating point, independently of `ArbitrageChecks`.

import Glibc
import Pricing
import Primitives
import Testing

private let day = 86_400 * Duration64.second

/// An expiry with a forward of 1.
private struct Expiry {
  var smile: Smile
  var nanoseconds: Int64

  var root: Double { sqrt(Double(nanoseconds) / Double(365 * day)) }
  var deviation: Double { Double(smile.middle) / 1e6 * root }

  func total(at moneyness: Double) -> Double {
    Double(smile.volatility(at: Int64((moneyness / deviation * 10_000).rounded()))) / 1e9 * root
  }

  func call(at moneyness: Double) -> Double {
    func normal(_ x: Double) -> Double { erfc(-x / sqrt(2)) / 2 }
    let total = total(at: moneyness)
    return normal(total / 2 - moneyness / total) - exp(moneyness) * normal(-total / 2 - moneyness / total)
  }

  /// The most that a butterfly or a call spread pays its buyer, in standard deviations of the forward.
  var freeProfit: Double {
    let ladder = (-120...120).map { Double($0) / 10 * deviation }
    let (strikes, calls) = (ladder.map(exp), ladder.map(call))
    return (1..<ladder.count - 1).map { middle in
      let share = (strikes[middle] - strikes[middle - 1]) / (strikes[middle + 1] - strikes[middle - 1])
      let butterfly = calls[middle] - (1 - share) * calls[middle - 1] - share * calls[middle + 1]
      return max(butterfly, calls[middle] - calls[middle - 1])
    }.reduce(-.infinity, max) / deviation
  }
}

private func smile(_ percent: Double...) -> Smile { Smile { Int64(percent[$0] * 10_000) } }

extension SeededRandom {
  fileprivate mutating func between(_ low: Int64, _ high: Int64) -> Int64 { low + Int64(below(UInt64(high - low + 1))) }
}

/// A skewed parabola with noise of up to `noise` thousandths at each pillar.
private func draw(_ random: inout SeededRandom, noise: Int64) -> Smile {
  let (level, skew, bend) = (random.between(200_000, 2_000_000), random.between(-200, 350), random.between(0, 120))
  return Smile { pillar in
    let place = Smile.pillars[pillar]
    let shape = max(300, 1_000 - skew * place / 10_000 + bend * place * place / 100_000_000)
    return level * shape / 1_000 * (1_000 + random.between(-noise, noise)) / 1_000
  }
}

@Suite struct SmileTests {
  private let steep = smile(180, 152, 132, 116, 100, 92, 91, 98, 118)

  @Test func `SURF-1: the curve passes through the pillars, and its wings rise or stay flat`() {
    #expect(zip(Smile.pillars, steep.volatilities).allSatisfy { steep.volatility(at: $0) == $1 * 1_000 })
    func variance(_ place: Int64) -> Double { pow(Double(steep.volatility(at: place)) / 1e9, 2) }
    #expect(abs(variance(-70_000) - 2 * variance(-50_000) + variance(-30_000)) < 1e-7)
    #expect(variance(-50_000) > variance(-30_000) + 1.5)
    #expect(smile(90, 80, 72, 66, 60, 55, 51, 47, 42).volatility(at: 80_000) == 420_000_000)
    #expect([Int64.min, -1, 12_345, .max].allSatisfy { Smile { _ in 600_000 }.volatility(at: $0) == 600_000_000 })
  }

  @Test func `SURF-1: a parabola in variance is reproduced between the inner pillars`() {
    func exact(_ place: Int64) -> Double {
      sqrt(0.36 - 0.06 * Double(place) / 1e4 + 0.03 * pow(Double(place) / 1e4, 2))
    }
    let curve = Smile { Int64((exact(Smile.pillars[$0]) * 1e6).rounded()) }
    for place in stride(from: Int64(-20_000), through: 20_000, by: 777) {
      #expect(abs(Double(curve.volatility(at: place)) / 1e9 - exact(place)) < 2e-6)
    }
  }

  @Test func `SURF-2: each kind of arbitrage is named`() {
    let checks = ArbitrageChecks(nanoseconds: 7 * day)
    #expect(checks.defect(of: steep) == nil)
    #expect(checks.defect(of: smile(60, 60, 60, 60, 72, 60, 60, 60, 60)) == .butterfly)
    #expect(checks.defect(of: smile(60, 60, 60, 60, 60, 60, 60, 60, 500)) == .wings)
    let later = ArbitrageChecks(nanoseconds: 8 * day, earlier: .init(smile: steep, nanoseconds: 7 * day))
    #expect(later.defect(of: steep) == nil && later.defect(of: Smile { _ in 1_000_000 }) == .calendar)
  }

  @Test func `SURF-3: a defect in a wing leaves the centre almost alone`() {
    let quoted = smile(90, 78, 69, 63, 60, 60, 62, 68, 130)
    let repaired = ArbitrageChecks(nanoseconds: 7 * day).repaired(quoted)
    #expect(repaired != quoted && repaired.middle == quoted.middle)
    #expect((0...6).allSatisfy { abs(repaired.volatilities[$0] - quoted.volatilities[$0]) < 5_000 })
  }

  @Test func `SURF-3: an expiry below the earlier one is raised just above it`() {
    let checks = ArbitrageChecks(nanoseconds: 4 * day, earlier: .init(smile: steep, nanoseconds: day))
    let repaired = checks.repaired(Smile { _ in 400_000 })
    #expect(checks.defect(of: repaired) == nil && (500_000..<515_000).contains(repaired.middle))
  }

  @Test func `SURF-3: a repaired smile admits no arbitrage, and a clean one is unchanged`() {
    var random = SeededRandom(seed: 1)
    var (clean, defects) = (0, Set<SmileDefect>())
    for round in 0..<400 {
      let noise = [0, 10, 100, 600][round % 4] as Int64
      let first = random.between(1, 2_000) * 3_600 * Duration64.second
      let earlier = Expiry(
        smile: ArbitrageChecks(nanoseconds: first).repaired(draw(&random, noise: noise)), nanoseconds: first)
      let second = first + first * random.between(1, 400) / 100
      let checks = ArbitrageChecks(nanoseconds: second, earlier: .init(smile: earlier.smile, nanoseconds: first))
      let quoted = draw(&random, noise: noise)
      let later = Expiry(smile: checks.repaired(quoted), nanoseconds: second)
      if let defect = checks.defect(of: quoted) { defects.insert(defect) } else { clean += 1 }
      #expect((later.smile == quoted) == (checks.defect(of: quoted) == nil) && checks.defect(of: later.smile) == nil)
      #expect(max(earlier.freeProfit, later.freeProfit) < 1e-5, "round \(round)")
      let ladder = (-40...40).map { Double($0) / 20 * earlier.deviation }
      #expect(ladder.allSatisfy { later.total(at: $0) > earlier.total(at: $0) * 0.999 }, "round \(round)")
    }
    #expect(clean > 30 && defects.count == 3)
  }

  @Test func `SURF-3: any volatilities and times give a smile without a butterfly`() {
    var random = SeededRandom(seed: 2)
    func size() -> Int64 { Int64(random.next() >> (1 + random.below(63))) }
    func wild() -> Smile { Smile { _ in Int64(random.next() >> (38 + random.below(14))) } }
    for _ in 0..<400 {
      let earlier = ArbitrageChecks.Earlier(smile: wild(), nanoseconds: size())
      let checks = ArbitrageChecks(nanoseconds: size(), earlier: earlier)
      let quoted = wild()
      #expect(checks.withoutCalendar.defect(of: checks.repaired(quoted)) == nil)
      #expect(
        [Int64.min, -size(), size(), .max].allSatisfy {
          (5_000_000...100_000_000_000).contains(quoted.volatility(at: $0))
        })
    }
  }
}
