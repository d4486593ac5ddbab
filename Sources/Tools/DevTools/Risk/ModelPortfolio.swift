// A portfolio in relative terms, so that a backtest can open it anew at every snapshot.

import Clearing
import OptionChains
import Platform
import Primitives

public struct ModelPortfolio: Equatable, Sendable {
  private struct Leg: Hashable {
    var kind: InstrumentKind
    /// The first expiry with at least this long to run. Zero means one that is at most a day away.
    var days: Double
    /// Of the expiry's forward, in 1e-6; zero for a future.
    var strike: Int64
    var lots: Quantity
  }

  private static let legsMax: Int = WhatIf.itemsMax

  public let name: String
  private var legs: [Leg]

  /// Each is held long and short.
  public static let standard: [ModelPortfolio] = {
    typealias Part = (kind: InstrumentKind, percent: Double, contracts: Int64)
    func legs(_ days: Double, _ parts: Part...) -> [Leg] {
      parts.map {
        Leg(kind: $0.kind, days: days, strike: Int64($0.percent * 1e4), lots: $0.contracts * Limits.lotsPerContract)
      }
    }
    let long: [(String, [Leg])] = [
      ("future 30d", legs(30, (.future, 0, 1))),
      ("straddle 7d", legs(7, (.call, 100, 1), (.put, 100, 1))),
      ("straddle 30d", legs(30, (.call, 100, 1), (.put, 100, 1))),
      ("condor 7d", legs(7, (.call, 90, 1), (.call, 95, -1), (.call, 105, -1), (.call, 110, 1))),
      ("calendar 7d/30d", legs(7, (.call, 100, -1)) + legs(30, (.call, 100, 1))),
      ("risk reversal 30d", legs(30, (.call, 110, 1), (.put, 90, -1))),
      ("box 30d", legs(30, (.call, 95, 1), (.put, 95, -1), (.call, 105, -1), (.put, 105, 1))),
      ("straddle 0d", legs(0, (.call, 100, 1), (.put, 100, 1))),
      // These two lose most between the spot scenarios of rule 21.
      ("102% straddle 0d", legs(0, (.call, 102, 1), (.put, 102, 1))),
      ("future + 4 puts 0d", legs(0, (.future, 0, 1), (.put, 97.75, 4))),
    ]
    return long.flatMap { name, legs -> [ModelPortfolio] in
      let sold = legs.map { Leg(kind: $0.kind, days: $0.days, strike: $0.strike, lots: -$0.lots) }
      return [ModelPortfolio(name: "long \(name)", legs: legs), ModelPortfolio(name: "short \(name)", legs: sold)]
    }
  }()

  /// Rows with the same name are the legs of one portfolio.
  public static func read(_ path: String, warn: @escaping (String) -> Void) throws -> [ModelPortfolio] {
    var file = try RiskFile(path, texts: ["portfolio", "kind"], numbers: ["days", "strike", "quantity"], warn: warn)
    var portfolios: [ModelPortfolio] = []
    var count = 0
    while try file.next() {
      count += 1
      guard count <= legsMax else { throw file.error("portfolio", "exceeds the file's limit of \(legsMax) legs") }
      let (name, next) = (try file.name("portfolio"), try leg(in: &file))
      if let place = portfolios.firstIndex(where: { $0.name == name }) {
        portfolios[place].legs.append(next)
      } else {
        portfolios.append(ModelPortfolio(name: name, legs: [next]))
      }
    }
    return portfolios
  }

  private static func leg(in file: inout RiskFile) throws -> Leg {
    guard let kind = TypedName.match(file.text("kind"), cases: [InstrumentKind.future, .call, .put]) else {
      throw file.error("kind", "must be future, call or put")
    }
    guard let days = try file.number("days", in: 0...3_650) else { throw file.error("days", "must be a number") }
    let strike = try file.share("strike", in: 0...10_000_000, bareLimit: 5) ?? 0
    guard kind.isOption == (strike > 0) else {
      throw file.error(
        "strike", kind.isOption ? "must be a share of the forward, such as 95%" : "must be empty for a future")
    }
    let most = Double(Limits.maxOrderQuantity / Limits.lotsPerContract)
    let lots = (try file.number("quantity", in: -most...most) ?? 0) * Double(Limits.lotsPerContract)
    guard lots.rounded() != 0, abs(lots - lots.rounded()) < 1e-6 else {
      throw file.error("quantity", "must be a multiple of 0.001 other than zero")
    }
    return Leg(kind: kind, days: days, strike: strike, lots: Quantity(lots.rounded()))
  }

  /// The net lots of each leg's terms.
  private var positions: [Leg: Quantity] {
    let terms = legs.map { (Leg(kind: $0.kind, days: $0.days, strike: $0.strike, lots: 0), $0.lots) }
    return Dictionary(terms, uniquingKeysWith: +).filter { $0.value != 0 }
  }

  /// Whether the legs cancel each other.
  var isEmpty: Bool { positions.isEmpty }

  /// For each portfolio, the first one with the same positions, which may be itself.
  static func originals(_ portfolios: [ModelPortfolio]) -> [Int] {
    let all = portfolios.map(\.positions)
    return all.indices.map { all.firstIndex(of: all[$0]) ?? $0 }
  }

  /// Whether a leg runs for over a week more than twice its term.
  func isStretched(to trades: [WhatIf.Trade], at time: Timestamp) -> Bool {
    zip(legs, trades).contains { Double($1.instrument.expiry - time) > (2 * $0.days + 7) * Double(Duration64.day) }
  }

  /// Nil if the snapshot lacks an expiry, or has only one for two different terms.
  func trades(in snapshot: MarketSnapshot, underlying: Int) -> [WhatIf.Trade]? {
    var trades: [WhatIf.Trade] = []
    for leg in legs {
      let earliest = snapshot.time + Int64(leg.days * Double(Duration64.day))
      guard let found = snapshot.expiries.first(where: { $0.underlying == underlying && $0.expiry >= earliest }),
        leg.days > 0 || found.expiry - snapshot.time <= Duration64.day,
        let id = InstrumentID(
          underlying: UnderlyingID(truncatingIfNeeded: underlying), kind: leg.kind, expiry: found.expiry,
          strike: Price(found.forward * Double(leg.strike)) / Limits.pricePerLot * Limits.pricePerLot)
      else { return nil }
      trades.append(WhatIf.Trade(instrument: id, lots: leg.lots))
    }
    return Set(trades.map(\.instrument.expiry)).count == Set(legs.map(\.days)).count ? trades : nil
  }
}
