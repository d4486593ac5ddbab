import Clearing
import Foundation
import Primitives
import Survival
import Testing

@testable import SurvivalFixtures

@Suite struct SurvivalTests {
  private let hour = Duration64.hour

  // MARK: Moves

  @Test(arguments: 0..<24 as Range<UInt64>)
  func `DSR-9 The moves are the nearest that a dense scan by what-if queries finds`(seed: UInt64) throws {
    var random = SeededRandom(seed: seed)
    let lives = [hour, 2 * hour, 48 * hour, 720 * hour]
    var legs: [InstrumentID: Leg] = [:]
    for _ in 0..<random.between(2, 6) {
      let leg = Leg(
        kind: random.below(2) == 0 ? .call : .put, strike: Double(random.between(85, 115) * 1_000),
        contracts: Double(random.between(1, 3) * (random.below(2) == 0 ? 1 : -1)),
        life: lives[Int(random.below(2) + seed % 3)])
      legs[leg.id] = leg
    }
    var risk = RiskParameters()
    risk.surfaceMove = seed % 8 == 7 ? 150_000 : 0
    let venue = try Venue(legs.values.sorted { $0.id < $1.id }, risk: risk)
    let level = TestLevel.allCases[Int(seed % 2)]
    let buffer = Double(random.between(50, 4_000))
    try venue.setBuffer(level, to: buffer)
    let figure = try level.figure(venue.estimate())
    for (sign, move) in [(1.0, figure.moveUp), (-1.0, figure.moveDown)] {
      if let move { #expect(abs(try venue.buffer(level, after: move)) < 1 + buffer / 200) }
      let nearer = stride(from: 0.001, to: min(0.4, abs(move ?? 1) * 0.995), by: 0.002)
      #expect(try nearer.first { try venue.buffer(level, after: sign * $0) < -1 } == nil)
    }
  }
}
