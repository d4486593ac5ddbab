// No repair is exact, and none is free. What it leaves open grows with the move that follows, and it can be the last straw for
// a holder that was close to losing a tenth anyway. This bounds that loss for a whole run, however many tear-ups it has.

import Clearing
import Primitives

struct LeftoverRisk {
  /// By underlying: the lowest and the highest index at which the holder has lost lots, or its repair has been tried again.
  private var indices: [ClosedRange<Price>?] = [nil, nil]
  /// The underlyings with a tear-up since which the house has doubted some price of the holder's without a break.
  private var waiting: Set<Int> = []
  private var largestMovesPpm: [Int64] = [0, 0]
  /// Whether an index has since fallen by more than 66 % or risen by more than 500 %, which is as far as a repair looks.
  private var hasLeftScenarios: Bool = false
  /// By underlying: the most that the holder's option spreads could lose between their strikes, far from a tear-up's index.
  private var largestSpreads: [Amount] = [0, 0]

  mutating func noteTearUp(of contract: Int, _ prices: Prices) {
    let underlying = Int(prices.contracts[contract].underlying)
    noteRepair(in: underlying, prices)
    waiting.insert(underlying)
  }

  private mutating func noteRepair(in underlying: Int, _ prices: Prices) {
    let index = Self.index(of: underlying, prices)
    let known = indices[underlying] ?? index...index
    indices[underlying] = min(index, known.lowerBound)...max(index, known.upperBound)
  }

  private static func index(of underlying: Int, _ prices: Prices) -> Price {
    prices.index(under: prices.contracts[2 * underlying * Venue.series.count])
  }

  /// Call it after each block. A loss can ruin the holder, so it does not have to shrink when the index returns.
  mutating func follow(_ holdings: Holdings, _ prices: Prices) {
    for underlying in waiting { noteRepair(in: underlying, prices) }
    if !prices.doubtsAny(of: holdings) { waiting = [] }
    for (underlying, known) in indices.enumerated() {
      guard let known else { continue }
      let index = Self.index(of: underlying, prices)
      let moves = [known.lowerBound, known.upperBound].map { Self.movePpm(from: $0, to: index) }
      largestMovesPpm[underlying] = moves.reduce(largestMovesPpm[underlying], max)
      if index < known.upperBound / 100 * 34 || index > known.lowerBound * 6 { hasLeftScenarios = true }
      // Beyond the price range of 18 %, the scenarios lie far apart.
      guard moves.contains(where: { $0 > 180_000 }) else { continue }
      largestSpreads[underlying] = max(largestSpreads[underlying], Self.spreads(of: holdings, in: underlying, prices))
    }
  }

  /// The short options, each times the distance to the farthest strike of a long option.
  private static func spreads(of holdings: Holdings, in underlying: Int, _ prices: Prices) -> Amount {
    let options = holdings.held.filter { $0 != Venue.future(of: $0) && prices.contracts[$0].underlying == underlying }
    let longStrikes = options.filter { holdings.lots[$0] > 0 }.map { prices.contracts[$0].strike }
    return options.filter { holdings.lots[$0] < 0 }.reduce(0) { sum, short in
      let distance = longStrikes.map { abs($0 - prices.contracts[short].strike) }.max() ?? 0
      return sum - holdings.lots[short] * (distance / Limits.pricePerLot)
    }
  }

  /// A long fall counts as its successive falls of 12 %, because later tear-ups can leave the same risk again at each lower price.
  private static func movePpm(from start: Price, to end: Price) -> Int64 {
    var level = start
    var fallsPpm: Int64 = 0
    while end < level / 100 * 88 {
      level = level / 100 * 88
      fallsPpm += 120_000
    }
    return fallsPpm + scaled(1_000_000, by: abs(end - level), over: level)
  }

  /// A fiftieth of the holder's equity, and a further hundredth for each 12 % of an index's largest move since a tear-up.
  /// What spreads can lose between the scenarios comes on top. Beyond the scenarios it is all of that equity.
  func bound(for equity: Amount) -> Amount {
    guard !hasLeftScenarios else { return equity }
    let spreads = largestSpreads.reduce(0, +)
    return largestMovesPpm.reduce(equity / 50 + spreads) { $0 + scaled(equity / 12, by: $1, over: 1_000_000) }
  }
}
