import CScenarios
import Primitives
import Testing

/// Every instruction set that this processor has, against wrapping arithmetic in Swift.
@Suite struct ScenarioBackendTests {
  @Test(arguments: 1...20 as ClosedRange<UInt64>) func everyBackendGivesTheSameSums(seed: UInt64) {
    var random = SeededRandom(seed: seed)
    func number() -> Int64 { Int64(truncatingIfNeeded: random.next()) >> random.below(64) }
    let changes = (0..<5 * SCENARIO_COUNT).map { _ in number() }
    let positions = (0..<Int(seed % 6)).map { scenario_position(lots: number(), first: $0 * SCENARIO_COUNT) }
    let (filled, ordered, edge, sign) = (number(), number(), number(), seed % 2 == 0 ? Int64(1) : -1)
    let expected = (0..<SCENARIO_COUNT).map { scenario in
      let held = positions.reduce(filled &* changes[scenario]) { $0 &+ $1.lots &* changes[$1.first + scenario] }
      return held &+ sign &* min(0, ordered &* (changes[scenario] &+ edge))
    }
    let backends = (0..<8).compactMap { scenario_backend_at($0)?.pointee }
    #expect(!backends.isEmpty)
    for backend in backends {
      var sums = [Int64](repeating: 1, count: SCENARIO_COUNT)
      backend.sum(&sums, changes, positions, positions.count)
      backend.add_position(&sums, changes, filled)
      backend.add_order(&sums, changes, ordered, edge, sign)
      #expect(sums == expected)
    }
  }
}
