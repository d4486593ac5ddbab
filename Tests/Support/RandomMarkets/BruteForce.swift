// What portfolios lose, by floating-point Black-76 at many prices. It knows the moves that margin promises to cover, and nothing of
// how the engine covers them.

import Clearing
import Glibc
import Primitives

struct BruteForce {
  struct Contract {
    let id: InstrumentID
    /// In USD.
    let forward: Double
    let volatility: Double
    let atTheMoney: Double
    let days: Double

    var strike: Double { Double(id.strike) / 1e6 }
    private var shock: Double { pow(30 / max(1, (days * 24).rounded(.down) / 24), days <= 30 ? 0.3 : 0.13) }
    var raised: Double { max(0.45, volatility * (1 + shock / 2)) }
    var lowered: Double { volatility * max(0.05, 1 - 0.275 * shock) }

    /// `size` is from -1 to 1 of the skew scenario.
    func tilted(_ size: Double) -> Double {
      guard id.kind != .future else { return 0 }
      let root = (days / 365).squareRoot()
      let place = min(1, max(-1, log(strike / forward) / (2 * atTheMoney * root)))
      return volatility * (1 + size * place * 0.25 * max(0.2, 1 - 0.4 * root))
    }

    /// `size` is from -1 to 1 of the term structure scenario.
    func turned(_ size: Double) -> Double {
      let way = size * 0.5 * max(-1, 1 - (days * 24).rounded(.down) / 720)
      return volatility + abs(way) * ((way > 0 ? raised : lowered) - volatility)
    }

    func value(move: Double = 0, volatility: Double? = nil, after passed: Double = 0) -> Double {
      let price = forward * (1 + move)
      guard id.kind != .future else { return price }
      let total = (volatility ?? self.volatility) * (max(0, days - passed) / 365).squareRoot()
      var call = max(0, price - strike)
      if total > 0 {
        let d = log(price / strike) / total + total / 2
        call = (price * erfc(-d / sqrt(2)) - strike * erfc((total - d) / sqrt(2))) / 2
      }
      return id.kind == .call ? call : call - price + strike
    }
  }

  /// A position, or with a price an open order.
  struct Leg {
    var contract: Int
    var lots: Quantity
    var price: Price?
  }

  let contracts: [Contract]
  private let moves: [Double]
  /// By contract: its gain in each outcome in which all expiries move together, and in those of its own forward.
  private let joint: [[Double]]
  private let own: [[Double]]

  /// `tilts` adds the moves up to the skew and term structure scenarios.
  init(_ contracts: [Contract], range: Double, tilts: Bool) {
    let strikes = Set(contracts.map { $0.strike / $0.forward - 1 }).filter { abs($0) <= range }.sorted()
    let moves = (-92...92).map { range * Double($0) / 92 } + strikes
    let sizes = tilts ? (-10...10).map { Double($0) / 10 } : []
    (self.contracts, self.moves) = (contracts, moves)
    joint = contracts.map { one in
      var values = moves.map { one.value(move: $0, after: 1) }
      for level in [one.lowered, one.volatility, one.raised] {
        values += moves.map { one.value(move: $0, volatility: level) }
      }
      values += sizes.flatMap { [one.value(volatility: one.tilted($0)), one.value(volatility: one.turned($0))] }
      let present = one.value()
      return values.map { $0 - present }
    }
    own = contracts.map { one in
      let weight = min(1, 0.5 + 2 * one.days / 365)
      return moves.filter { abs($0) <= range / 4 }.map { weight * (one.value(move: $0) - one.value()) }
    }
  }

  /// In USD, with the worst subset of the orders filled.
  func worstLoss(of legs: [Leg]) -> Double {
    let expiries = Set(legs.map { contracts[$0.contract].id.expiry })
    let basis = expiries.sorted().reduce(0) { sum, expiry in
      sum + loss(of: legs.filter { contracts[$0.contract].id.expiry == expiry }) { own[$0] }
    }
    var worst = max(basis, loss(of: legs) { joint[$0] })
    // At each of the day's expiries, the other options have not decayed for a whole day.
    let soon = Set(legs.map { contracts[$0.contract] }.filter { $0.id.kind != .future && $0.days <= 1 }.map(\.days))
    for days in soon.sorted() where expiries.count > 1 {
      let atExpiry = loss(of: legs) { number in
        let present = contracts[number].value()
        return moves.map { contracts[number].value(move: $0, after: days) - present }
      }
      worst = max(worst, atExpiry)
    }
    return worst
  }

  private func loss(of legs: [Leg], _ gains: (Int) -> [Double]) -> Double {
    var sums: [Double] = []
    for leg in legs {
      let (gains, size) = (gains(leg.contract), Double(leg.lots) / 1_000)
      let edge = leg.price.map { contracts[leg.contract].value() - Double($0) / 1e6 }
      if sums.isEmpty { sums = Array(repeating: 0, count: gains.count) }
      for place in gains.indices {
        sums[place] += edge.map { min(0, size * (gains[place] + $0)) } ?? size * gains[place]
      }
    }
    return -sums.reduce(0, min)
  }
}
