// No repair is exact, and none is free. What it leaves open grows with the move that follows, and it can be the last straw for
// a holder that was close to losing a tenth anyway. This bounds that loss for a whole run, however many tear-ups it has.

import Clearing
import Primitives

struct LeftoverRisk {
  /// By underlying: the lowest and the highest index at which the holder has lost lots.
  private var indices: [ClosedRange<Price>?] = [nil, nil]

  mutating func noteTearUp(of contract: Int, _ prices: Prices) {
    let id = prices.contracts[contract]
    let index = prices.index(under: id)
    let known = indices[Int(id.underlying)] ?? index...index
    indices[Int(id.underlying)] = min(index, known.lowerBound)...max(index, known.upperBound)
  }

  /// A fiftieth of the holder's equity, and a further hundredth for each 12 % that an index has moved since a tear-up.
  func bound(for equity: Amount, _ prices: Prices) -> Amount {
    var bound = equity / 50
    for (underlying, known) in indices.enumerated() {
      guard let known else { continue }
      let index = prices.index(under: prices.contracts[2 * underlying * Venue.series.count])
      let moves = [known.lowerBound, known.upperBound].map { scaled(equity / 12, by: abs(index - $0), over: $0) }
      bound += moves.max() ?? 0
    }
    return bound
  }
}
