// A simulated market whose venues are polled in turn like the real ones.

import Platform
import Primitives
import Feeder

struct Market {
  enum Conduct: Equatable {
    case honest, down
    /// Reports the price times a factor.
    case lying(Double)
    /// Repeats its last reply.
    case frozen
  }

  static let step = 250 * Duration64.millisecond

  let venues: [Venue]
  var price = 100_000.0
  var conduct: [Venue: Conduct] = [:]
  var network: Double?
  /// The size of the market's random move in each step, and of each venue's own noise.
  var volatility = 0.0
  var noise = 0.000_001
  private(set) var now: Instant = Duration64.hour
  private(set) var judge = IndexJudge(tolerance: 0.005)
  private(set) var decision: IndexJudge.Decision?
  private var board = QuoteBoard(staleAfter: 10 * Duration64.second)
  private var said: [Venue: Double] = [:]
  private var random: SeededRandom
  /// The step within each second at which a venue is polled.
  private var phases: [Venue: Int64] = [:]

  init(seed: UInt64 = 1, venues: [Venue] = threeVenues) {
    self.venues = venues
    random = SeededRandom(seed: seed)
    for venue in venues { phases[venue] = Int64(random.below(4)) }
  }

  /// A market whose venues have agreed for a while.
  static func calm(seed: UInt64 = 1, venues: [Venue] = threeVenues) -> Market {
    var market = Market(seed: seed, venues: venues)
    market.run(seconds: 3)
    return market
  }

  /// The index over the true price, minus one; infinite without an index.
  var error: Double { decision.map { abs($0.price / price - 1) } ?? .infinity }

  /// From -1 to 1.
  mutating func draw() -> Double { Double(random.below(2_000_001)) / 1_000_000 - 1 }

  mutating func restart() {
    judge = IndexJudge(tolerance: 0.005)
    board = QuoteBoard(staleAfter: 10 * Duration64.second)
  }

  /// Returns the largest error of any index that was decided.
  @discardableResult mutating func run(seconds: Int) -> Double {
    var worst = 0.0
    for _ in 0..<seconds * 4 {
      step()
      if decision != nil { worst = max(worst, error) }
    }
    return worst
  }

  mutating func step() {
    now += Self.step
    price *= 1 + volatility * draw()
    for venue in venues where now / Self.step % 4 == phases[venue] {
      _ = board.take(reply(of: venue), from: venue, askedAt: now, wall: now)
    }
    let readings = Dictionary(uniqueKeysWithValues: venues.map { ($0, board.reading(of: $0, now: now)) })
    decision = judge.decide(readings, network: network, now: now)
  }

  private mutating func reply(of venue: Venue) -> Result<Quote, SourceFault> {
    var quoted = price * (1 + noise * draw())
    switch conduct[venue] ?? .honest {
    case .honest: break
    case .down: return .failure(SourceFault(.unreachable, "down"))
    case .lying(let factor): quoted *= factor
    case .frozen: quoted = said[venue] ?? quoted
    }
    said[venue] = quoted
    return .success(Quote(price: quoted, time: nil, activity: [.number(quoted)]))
  }
}

/// The venues of a configuration that names none.
let threeVenues: [Venue] = [.coinbase, .kraken, .deribit]

/// Every way to cast the three venues.
let casts: [[Venue]] = threeVenues.flatMap { first in
  threeVenues.filter { $0 != first }.map { second in
    [first, second] + threeVenues.filter { $0 != first && $0 != second }
  }
}
