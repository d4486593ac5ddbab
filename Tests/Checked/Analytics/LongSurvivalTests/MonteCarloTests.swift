// Checks DSR-9's formula by simulation. Nothing here uses the estimate's search, tail or histogram: each path draws a wait, moves
// the prices step by step, and is revalued from what-if queries until its buffer is gone or its time is up.

import Clearing
import Foundation
import Primitives
import Survival
import Testing

@testable import SurvivalFixtures

/// Paths of unit variance over unit time, for two independent underlyings.
private struct Paths {
  enum Law: CaseIterable {
    /// Brownian motion whose variance is drawn once for each path, from an inverse chi-squared distribution.
    case uncertainVolatility
    /// Independent heavy-tailed steps, so a large move is mostly one jump.
    case jumps
    case brownian
  }

  static let count = 20_000
  static let steps = 64
  static let all = Law.allCases.map(Paths.init)

  let law: Law
  private(set) var points: [Float] = []

  init(_ law: Law) {
    self.law = law
    var random = SeededRandom(seed: 9)
    func uniform() -> Double { (Double(random.next() >> 11) + 0.5) * 0x1p-53 }
    func normal() -> Double { (-2 * log(uniform())).squareRoot() * cos(2 * .pi * uniform()) }
    /// Its square has mean 1.
    func scale() -> Double { 1 / (-2 * log(uniform()) + pow(normal(), 2)).squareRoot() }
    points.reserveCapacity(2 * Self.count * Self.steps)
    for _ in 0..<Self.count {
      let volatility = law == .uncertainVolatility ? scale() : 1
      var (first, second) = (0.0, 0.0)
      for _ in 0..<Self.steps {
        first += volatility * (law == .jumps ? scale() : 1) * normal() / Double(Self.steps).squareRoot()
        second += volatility * (law == .jumps ? scale() : 1) * normal() / Double(Self.steps).squareRoot()
        points += [Float(first), Float(second)]
      }
    }
  }
}

/// The change of a buffer with one underlying's log price, interpolated between what-if queries.
private struct Revaluation {
  private static let (step, reach) = (0.002, 200)
  private let changes: [Double]

  init(_ venue: Venue, _ level: TestLevel, underlying: UnderlyingID) throws {
    let now = try venue.buffer(level)
    changes = try (-Self.reach...Self.reach).map {
      try venue.buffer(level, after: Double($0) * Self.step, of: underlying) - now
    }
  }

  func change(after move: Double) -> Double {
    let place = min(max(move / Self.step + Double(Self.reach), 0), Double(2 * Self.reach) - 1e-9)
    let below = Int(place)
    return changes[below] + (changes[below + 1] - changes[below]) * (place - Double(below))
  }
}

@Suite struct MonteCarloTests {
  struct Case: CustomTestStringConvertible {
    let testDescription: String
    let legs: [Leg]
    let level: TestLevel
    let buffer: Double
    /// The least part of the formula's failures that paths of uncertain volatility must show.
    var tightness = 0.75
  }

  static let cases = [
    Case(testDescription: "future, hedge", legs: [.future(1)], level: .hedge, buffer: 1_200),
    Case(testDescription: "future, liquidation", legs: [.future(1)], level: .liquidation, buffer: 7_000),
    Case(
      testDescription: "short straddle, hedge", legs: [.call(100_000, -1), .put(100_000, -1)], level: .hedge,
      buffer: 800),
    Case(
      testDescription: "short wings, liquidation", legs: [.put(85_000, -2), .call(115_000, -2)], level: .liquidation,
      buffer: 2_000),
    Case(
      testDescription: "short butterfly, liquidation",
      legs: [
        .call(105_000, -1, life: Duration64.day), .call(110_000, 2, life: Duration64.day),
        .call(115_000, -1, life: Duration64.day),
      ], level: .liquidation, buffer: 1_400),
    Case(
      testDescription: "two underlyings, hedge", legs: [.future(1), .future(-25, underlying: 1)], level: .hedge,
      buffer: 2_400, tightness: 0.15),
    Case(
      testDescription: "future near its level, hedge", legs: [.future(1)], level: .hedge, buffer: 500, tightness: 0.7),
  ]

  /// Ten market minutes pass in a second, so that enough paths fail to count them.
  private static let clockRate: Int64 = 600
  private static let volatility = 0.8

  /// A day with 2 % of its probes in outages of up to a minute.
  private static let waits: [Int64] = {
    var random = SeededRandom(seed: 5)
    return (0..<86_400).map { _ in
      random.below(50) == 0 ? random.between(0, 60 * second) : random.between(5 * millisecond, 300 * millisecond)
    }
  }()

  private func simulate(_ paths: Paths, _ test: Case, _ curves: [Revaluation]) -> Double {
    var random = SeededRandom(seed: 1)
    var failures = 0
    for path in 0..<Paths.count {
      let wait = Double(Self.waits[Int(random.below(86_400))]) / 1e9
      let seconds = 1 + wait + (test.level == .hedge ? 0 : 93 + (wait > 10 ? 60 : 0))
      let deviation = Self.volatility * (seconds * Double(Self.clockRate) / (365 * 86_400)).squareRoot()
      let fails = (path * Paths.steps..<(path + 1) * Paths.steps).contains { step in
        var buffer = test.buffer + curves[0].change(after: deviation * Double(paths.points[2 * step]))
        if curves.count > 1 { buffer += curves[1].change(after: deviation * Double(paths.points[2 * step + 1])) }
        return buffer < 0
      }
      failures += fails ? 1 : 0
    }
    return Double(failures) / Double(Paths.count)
  }

  @Test(arguments: cases) func `DSR-9 The formula bounds the first passages of heavy-tailed paths`(test: Case) throws {
    let venue = try Venue(test.legs, clockRate: Self.clockRate)
    try venue.setBuffer(test.level, to: test.buffer)
    let formula = try test.level.figure(venue.estimate(waits: Self.waits, reaction: second)).failure
    let curves = try Set(test.legs.map(\.underlying)).sorted().map {
      try Revaluation(venue, test.level, underlying: $0)
    }
    let noise = 3 * (formula / Double(Paths.count)).squareRoot()
    try #require(formula > 0.01, "too few paths would fail to tell")
    var line = "\(test.testDescription): formula \(String(format: "%.4f", formula))"
    for paths in Paths.all {
      let simulated = simulate(paths, test, curves)
      line += ", \(paths.law) \(String(format: "%.4f", simulated))"
      switch paths.law {
      case .uncertainVolatility: #expect((test.tightness * formula - noise...formula + noise).contains(simulated))
      // Sums of many steps are nearly normal in the middle, where the normal distribution has more weight than Student's.
      case .jumps, .brownian: #expect(simulated < (formula < 0.03 ? 1 : 1.5) * formula + noise)
      }
    }
    if ProcessInfo.processInfo.environment["NOVATION_MEASURE"] != nil { print(line) }
  }
}
