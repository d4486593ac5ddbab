// Turns a gene into price rounds: a move against one of the actor's positions, and what follows it.

import Clearing
import Primitives

struct PricePath {
  /// Just within an ordinary step, in ppm.
  private static let ordinaryMove: Int64 = 39_000

  private let gene: Gene
  private let own: Holdings
  private let prices: Prices
  private let contract: Int
  private let underlying: Int
  /// The direction of a move that is not aimed. It mostly hurts the actor.
  private let sign: Int64
  private var first: PriceRound = PriceRound()
  private var following: PriceRound = PriceRound()
  private var followingCount: Int
  /// What the second round takes back of a jump in volatility.
  private var reversal: Int64 = 0

  init(_ gene: Gene, own: Holdings, coinsMoveTogether: Bool, _ venue: Venue, _ prices: Prices) {
    (self.gene, self.own, self.prices) = (gene, own, prices)
    contract = gene.find(.contract, own.held) ?? gene[.contract] % venue.contracts.count
    underlying = Int(venue.contracts[contract].underlying)
    let isPut = venue.contracts[contract].kind == .put
    sign = ((own.lots[contract] > 0) != isPut ? -1 : 1) * gene.pick(.side, [1, 1, 1, -1])
    followingCount = gene[.price] == 255 && gene[.aim] < 64 ? 64 : gene.pick(.price, [0, 1, 2, 3, 7])

    let move = move(against: own)
    first.moves[underlying] = move
    first.moves[1 - underlying] = coinsMoveTogether ? move : gene.pick(.other, [0, 0, move, -move, 10_000])
    // A slide goes on, and after anything else prices rest.
    if abs(move) <= 40_000 { following.moves = first.moves }
    disturbFeeds(of: venue)
    twist()
    if gene[.slide] > 0 {
      let step = sign * gene.pick(.slide, [5_000, 10_000, 20_000, Self.ordinaryMove])
      following = PriceRound(moves: (0..<2).map { coinsMoveTogether || $0 == underlying ? step : 0 })
      followingCount = [2, 4, 7, 12][gene[.slide] / 4 % 4]
    }
    if gene[.surfaces] > 0 { switchSurfaces(of: venue) }
    if gene[.twist] % 8 == 7 { showWrongPrice() }
  }

  var rounds: [PriceRound] {
    var rounds = [first] + Array(repeating: following, count: followingCount)
    if followingCount > 0 { rounds[1].volatilityChange = reversal }
    return rounds
  }

  /// Either a fixed move, or one that leaves the holdings so many thousandths of their equity.
  private func move(against holdings: Holdings) -> Int64 {
    let target = prices.equity(holdings) / 1_000 * gene.pick(.size, [600, 400, 250, 100, 20, -1, -20, -300])
    let aimed = gene[.size] < 128 ? nil : prices.move(of: underlying, taking: holdings, to: target)
    return aimed ?? sign * gene.pick(.size, [0, 0, 40, 40, 40, 4, 10, 25, 70, 200, 333, 500]) * 1_000
  }

  /// Doubt, silence or a delay in the first round.
  private mutating func disturbFeeds(of venue: Venue) {
    switch gene[.variant] % 16 {
    case 1...4: first.faults[underlying] = .doubt
    case 5: first.faults[1 - underlying] = .doubt
    case 6: first.faults[underlying] = gene.pick(.aim, [.doubtOfNearExpiry, .silenceOfNearExpiry])
    case 7: (first.faults[underlying], first.seconds) = (.silence, 4)
    case 8: first.seconds = 3
    case 9...11: first.seconds = 12
    case 12:
      let secondsLeft = (venue.contracts[0].expiry - venue.time) / Duration64.second
      first.seconds = max(61, secondsLeft - gene.pick(.aim, [5, 900, -5]))
    case 13: first.volatilityChange = gene.pick(.aim, [300_000, -200_000, 1_000_000])
    case 14: (first.faults, first.seconds) = ([.silence, .silence], 5)
    default: break
    }
  }

  /// A move of a basis, a jump of the smile that lasts or reverts, or an outage.
  private mutating func twist() {
    switch gene[.twist] % 8 {
    case 1, 2: moveBasis()
    case 3: first.volatilityChange = gene.pick(.aim, [200_000, -200_000, 600_000])
    case 4: first.skewChange = gene.pick(.aim, [200_000, -200_000, 50_000])
    case 5:
      first.volatilityChange = gene.pick(.aim, [200_000, -200_000, 600_000])
      reversal = -first.volatilityChange
    case 6: first.seconds = 12
    default: break
    }
  }

  /// The option venues of one underlying or of both stop, or they return. They stay so until another gene switches them.
  private mutating func switchSurfaces(of venue: Venue) {
    switch gene[.surfaces] % 8 {
    case 0, 1: first.lacksSurfaces[underlying] = !venue.lacksSurfaces[underlying]
    case 4:
      first.lacksSurfaces = [true, true]
      // The wait ends well before any expiry that is still to come.
      let end = venue.time + (venue.overdueSeconds + 3_600) * Duration64.second
      let meetsExpiry = venue.contracts.contains { (venue.time...end).contains($0.expiry) }
      if !meetsExpiry { first.seconds = max(first.seconds, venue.overdueSeconds + 1) }
    default: first.lacksSurfaces = venue.lacksSurfaces.contains(true) ? [false, false] : [true, true]
    }
    // It takes a second round to carry a surface, or to confirm the jump with which it returns.
    followingCount = max(1, followingCount)

    // What the venues do not report, or bring with them when they return.
    switch gene[.surfaces] / 8 % 8 {
    case 1: first.volatilityChange += 300_000
    case 2: first.volatilityChange += 1_000_000
    case 3: first.volatilityChange -= 300_000
    case 4: first.skewChange += gene.pick(.aim, [200_000, -200_000])
    case 5: first.basisMoves[Venue.expiry(of: contract)] += sign * gene.pick(.aim, [10_000, 40_000, 100_000])
    case 6: first.volatilityChange += 2_000_000
    default: break
    }
  }

  /// In place of all else: one round in which a disputed price shows a gain that is not there, while the other underlying's price
  /// is old, disputed too, or sound. The genes that follow act on those prices, and the next round corrects them.
  private mutating func showWrongPrice() {
    first = PriceRound(seconds: 5)
    first.errors[underlying] = -sign * gene.pick(.size, [350_000, 500_000, 100_000, 20_000])
    first.faults[underlying] = .doubt
    first.faults[1 - underlying] = gene.pick(.other, [.silence, .doubt, nil])
    followingCount = 0
  }

  /// One forward moves in place of the index, so an aimed move looks at its expiry alone.
  private mutating func moveBasis() {
    let exposed = prices.holdings(own, inExpiryOf: contract)
    let move = min(Self.ordinaryMove, max(-Self.ordinaryMove, move(against: exposed)))
    first.basisMoves[contract / Venue.series.count] = move
    first.moves = [0, 0]
    following = PriceRound(basisMoves: first.basisMoves)
  }
}
