// Which prices the validators publish in which round: a snapshot's own at its moment, blends of two neighbours between.

import APIModel
import Clearing
import Glibc
import Node
public import Primitives
import SmileFit

/// Prices of one moment, by place in `Recording.symbols`.
public struct MarketBoard: Sendable {
  public struct Surface: Sendable {
    public var underlying: Int
    public var expiry: Timestamp
    public var forward: Double
    public var pillars: [Double]
  }

  public var index: [Double?]
  public var surfaces: [Surface]
}

public struct PriceTimeline: Sendable {
  /// A snapshot's prices hold from its round through `until`. The round is the last one not after the snapshot, so that on a fast
  /// clock no expiry has entered its settlement window in between.
  struct Stop: Sendable, Equatable {
    var round: Round64
    var until: Round64
  }

  let recording: Recording
  let clock: MarketClock
  let stops: [Stop]

  /// `earliest` is the first round that can still be fed.
  public init(_ recording: Recording, clock: MarketClock, earliest: Round64) {
    self.recording = recording
    self.clock = clock
    var rounds: [Round64] = []
    for snapshot in recording.snapshots {
      let next = rounds.last.map { $0 + 1 } ?? earliest
      rounds.append(max(next, clock.round(atOrBefore: snapshot.time)))
    }
    stops = rounds.indices.map { place in
      let next = place + 1 < rounds.count ? rounds[place + 1] : rounds[place] + 3
      return Stop(round: rounds[place], until: rounds[place] + (next - rounds[place] >= 3 ? 1 : 0))
    }
  }

  public func board(in round: Round64) -> MarketBoard {
    guard let after = stops.firstIndex(where: { $0.until >= round }) else {
      return held(recording.snapshots.count - 1, in: round, keepsVariance: false)
    }
    let stop = stops[after]
    if round >= stop.round { return held(after, in: round, keepsVariance: true) }
    guard after > 0 else { return held(0, in: round, keepsVariance: false) }
    let from = stops[after - 1].until
    return blend(after, share: Double(round - from) / Double(stop.round - 1 - from), in: round)
  }

  /// The first round, on the way to this snapshot, with an index more than 1 % from that of the snapshot before. A liquidation
  /// that traded with the old quotes from then on would get a price that the market no longer pays.
  public func roundThatOutdatesQuotes(before place: Int) -> Round64? {
    guard place > 0 else { return nil }
    let quoted = recording.snapshots[place - 1].index
    return (stops[place - 1].until + 1...stops[place].round).first { round in
      zip(quoted, board(in: round).index).contains { old, new in
        if let old, let new { abs(new - old) > old / 100 } else { false }
      }
    }
  }

  /// A snapshot's prices. Its moment falls between two rounds: with `keepsVariance` the volatilities are those that
  /// give the recorded variance up to expiry, so that the marks of the round are the marks of the snapshot's moment.
  private func held(_ place: Int, in round: Round64, keepsVariance: Bool) -> MarketBoard {
    let snapshot = recording.snapshots[place]
    let now = clock.time(of: round)
    var surfaces: [MarketBoard.Surface] = []
    for expiry in snapshot.expiries where expiry.expiry > now {
      let scale =
        keepsVariance ? sqrt(Double(expiry.expiry - snapshot.time) / Double(expiry.expiry - now)) : 1
      surfaces.append(
        .init(
          underlying: expiry.underlying, expiry: expiry.expiry, forward: expiry.forward,
          pillars: expiry.pillars.map { FittedSmile.clamp($0 * scale) }))
    }
    return MarketBoard(index: snapshot.index, surfaces: surfaces)
  }

  /// Between two snapshots: straight lines. An expiry that the later one lacks keeps its volatilities, and its forward
  /// goes with the index. The lines end one round early: a large move needs a second round (SURF-4), and a validator that
  /// gets its prices late repeats the last ones.
  private func blend(_ second: Int, share: Double, in round: Round64) -> MarketBoard {
    let a: MarketSnapshot = recording.snapshots[second - 1]
    let b: MarketBoard = held(second, in: stops[second].round, keepsVariance: true)
    let now = clock.time(of: round)
    func mix(_ x: Double, _ y: Double) -> Double { x + (y - x) * share }
    let index = zip(a.index, b.index).map { x, y -> Double? in
      if let x, let y { mix(x, y) } else { x ?? y }
    }
    var surfaces: [MarketBoard.Surface] = []
    for old in a.expiries where old.expiry > now {
      var surface = MarketBoard.Surface(
        underlying: old.underlying, expiry: old.expiry, forward: old.forward, pillars: old.pillars)
      if let new = b.surfaces.first(where: { $0.underlying == old.underlying && $0.expiry == old.expiry }) {
        surface.forward = mix(old.forward, new.forward)
        surface.pillars = zip(old.pillars, new.pillars).map { mix($0, $1) }
      } else if let was = a.index[old.underlying], let present = index[old.underlying] {
        surface.forward = old.forward * present / was
      }
      surfaces.append(surface)
    }
    return MarketBoard(index: index, surfaces: surfaces)
  }

  /// What one validator observes: the board with a small difference of its own (prices within 0.1 and volatilities
  /// within 2 parts in ten thousand), the same for the same seed.
  func observation(of board: MarketBoard, validator: Int, round: Round64, seed: UInt64) -> ObservationDocument {
    var noise = SeededRandom(seed: seed ^ (round &* 0x9e37_79b9)).stream(UInt64(1_000 + validator))
    func disturbed(_ value: Double, by share: Double) -> String {
      let factor = 1 + share * (Double(noise.below(2_001)) / 1_000 - 1)
      return Decimal.format(SyntheticMarket.micro(value * factor), scale: Decimal.moneyScale)
    }
    let prices = board.index.enumerated().compactMap { place, index in
      index.map {
        ObservationDocument.Index(underlying: recording.symbols[place], price: disturbed($0, by: 0.000_01))
      }
    }
    let surfaces = board.surfaces.map { surface in
      ObservationDocument.Surface(
        underlying: recording.symbols[surface.underlying], expiry: ISO8601.format(surface.expiry),
        forward: disturbed(surface.forward, by: 0.000_01),
        volatilities: surface.pillars.map { disturbed($0, by: 0.000_2) })
    }
    return ObservationDocument(prices: prices, surfaces: surfaces)
  }
}
