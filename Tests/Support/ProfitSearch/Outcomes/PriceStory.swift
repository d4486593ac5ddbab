// Turns a move into price rounds. The index, one forward, the smile and the feeds each take their part from a field of
// their own, so that the search can combine them freely.

import Clearing
import Primitives

struct PriceStory {
  /// So far below an ordinary step that the way back is an ordinary step too, in ppm.
  private static let ordinaryMove: Int64 = 38_000

  private(set) var rounds: [PriceRound] = []
  private let gene: Gene
  private let underlying: Int

  /// Prices mostly move against `own`.
  init(_ gene: Gene, against own: Holdings, coinsMoveTogether: Bool, _ venue: Venue, _ prices: Prices) {
    self.gene = gene
    let contract = gene.find(.contract, own.held) ?? gene[.contract] % venue.contracts.count
    underlying = Int(venue.contracts[contract].underlying)
    let luck: Int64 = gene.pick(.side, [1, 1, 1, -1])
    let losses = prices.presentGapLosses(own)
    let sign = losses[2 * underlying] >= losses[2 * underlying + 1] ? -luck : luck

    // A slide goes on in every round. After a gap, prices rest.
    let step = sign * gene.pick(.size, [Self.ordinaryMove, 0, 20_000, 10_000, Self.ordinaryMove, 160_000, 300_000, 0])
    let isGap = abs(step) > Self.ordinaryMove
    let count = gene.pick(.slide, isGap ? [2, 3] : [2, 5, 9, 14])
    rounds = (0..<count).map { number in
      PriceRound(moves: (0..<2).map { (coinsMoveTogether || $0 == underlying) && (number == 0 || !isGap) ? step : 0 })
    }
    let exposed = prices.delta(of: prices.holdings(own, inExpiryOf: contract), inUnderlyingOf: contract)
    twist(expiry: Venue.expiry(of: contract), sign: exposed > 0 ? -luck : luck)
    if gene[.surfaces] % 4 == 1 {
      rounds.insert(contentsOf: [PriceRound(), PriceRound()], at: 0)
      rounds[0].lacksSurfaces[underlying] = !venue.lacksSurfaces[underlying]
    }
    if gene[.variant] % 4 == 1 { rounds += rounds.reversed().map(Self.undoing) }
  }

  private mutating func twist(expiry: Int, sign: Int64) {
    let jump: Int64 = gene.pick(.price, [300_000, -200_000, 600_000])
    let some = gene[.aim] % rounds.count
    switch gene[.twist] % 8 {
    case 1:
      let drift = sign * gene.pick(.price, [35_000, 10_000, 2_000])
      for number in rounds.indices { rounds[number].basisMoves[expiry] = drift }
    case 2: rounds[some].basisMoves[expiry] = sign * gene.pick(.price, [100_000, 50_000])
    case 3: rounds[some].volatilityChange = jump
    case 4: rounds[0].volatilityChange = jump
    // No round confirms the one before it, so the smile stays pending.
    case 5: for number in rounds.indices { rounds[number].volatilityChange = number % 2 == 0 ? jump : -jump }
    case 6:
      let fault: PriceRound.Fault = gene.pick(.price, [.doubt, .doubtOfNearExpiry, .silenceOfNearExpiry])
      for number in some..<rounds.count { rounds[number].faults[underlying] = fault }
    default: break
    }
  }

  /// The round that takes prices back to where they were before another.
  private static func undoing(_ round: PriceRound) -> PriceRound {
    PriceRound(
      moves: round.moves.map { -scaled($0, by: 1_000_000, over: 1_000_000 + $0) },
      volatilityChange: -round.volatilityChange, basisMoves: round.basisMoves.map(-))
  }
}
