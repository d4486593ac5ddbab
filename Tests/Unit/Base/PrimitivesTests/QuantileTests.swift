// Quantiles by nearest rank.

import Primitives
import Testing

@Suite struct QuantileTests {
  @Test func aQuantileIsTheSmallestValueThatCoversItsShare() {
    for count in [1, 2, 3, 10, 99, 100, 101, 1_000] {
      let values = Array(1...count)
      for share in [0, 1, 70, 500, 900, 990, 999, 1_000] {
        #expect(
          values.quantile(perMille: share) == values.first { $0 * 1_000 >= share * count }, "\(share) of \(count)")
      }
    }
  }

  @Test func thereIsNoneWithoutValuesOrAboveTheWhole() {
    #expect([Int]().quantile(perMille: 500) == nil)
    #expect([1, 2].quantile(perMille: 1_001) == nil)
  }
}
