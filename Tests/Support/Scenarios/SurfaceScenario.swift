// SURF-2 to SURF-4 with real replicas: honest feeders report `CrashSurfaces`, f validators lie, and one node restarts.
// Arbitrage is judged by option prices, independently of the engine's own checks.

public import Simulator
import Clearing
import Ledger
import Pricing
public import Primitives
import Replica

public struct SurfaceScenario {
  private static let forward: Price = 100_000_000_000
  /// What rounding may cost a spread of options on `forward`: five cents.
  private static let tolerance: Price = 50_000

  /// How many smiles were audited, and how many of those had been repaired.
  public private(set) var audited: Int = 0
  public private(set) var repaired: Int = 0
  private let simulation: Simulation
  private let source: CrashSurfaces

  public init(seed: UInt64, validators: Int = 4, duration: Instant = 60 * Duration64.second) {
    var options: SimulationOptions = .calm(seed: seed, validators: validators, duration: duration)
    source = CrashSurfaces(seed: seed)
    (options.load.rate, options.load.reads, options.load.clockRate) = (2_000, 0, 1)
    options.load.surfaces = source
    options.adversaries = (0..<options.f).map {
      AdversaryAssignment(validator: validators - 1 - $0, kind: .surfaceLiar)
    }
    simulation = Simulation(options)
  }

  /// No violation is what is expected.
  public mutating func run() -> SimulationReport {
    simulation.begin()
    let seconds: Int64 = simulation.options.duration / Duration64.second
    for second in 1...seconds {
      simulation.advance(until: second * Duration64.second + Duration64.second / 2)
      if second == seconds / 2 { simulation.crash(simulation.hosts[1], for: Duration64.second / 4) }
      if let clearing = simulation.hosts[0].process?.replica.clearing { audit(clearing) }
    }
    return simulation.finish()
  }

  /// The prices of one expiry, per strike.
  private struct Chain {
    let smile: Smile
    let root: YearRoot

    var deviation: Int64 { root.totalVolatility(smile.middle * 1_000) }

    func strike(at place: Int64) -> Price {
      let moneyness: Int64 = Int64(Int128(deviation) * Int128(place) / 10_000)
      // Near enough to the exponential for a ladder.
      return forward + Int64((Int128(forward) * Int128(moneyness)) >> 56)
    }

    func call(_ strike: Price) -> Price {
      let place: Int128 = Int128(FixedMath.lnQ56(strike) - FixedMath.lnQ56(forward)) * 10_000 / Int128(deviation)
      let total: Int64 = root.totalVolatility(smile.volatility(at: Int64(place)))
      return Black76.price(.call, forward: forward, strike: strike, totalVolatility: total)
    }
  }

  private mutating func audit(_ clearing: ClearingHouse) {
    var earlier: (underlying: String, round: UInt64, chain: Chain)?
    for feed in clearing.oracle().feeds {
      guard let record = feed.smile,
        let id = clearing.genesis.underlyings.firstIndex(where: { $0.symbol == feed.underlying })
      else { continue }
      let chain: Chain = Chain(
        smile: record.smile, root: YearRoot(nanoseconds: feed.expiry - clearing.marketTime(at: feed.time)))
      let name: String = "\(feed.underlying) \(feed.expiry), round \(feed.round): \(record.smile.volatilities)"
      (audited, repaired) = (audited + 1, repaired + (record.repaired == .none ? 0 : 1))
      if hasButterfly(chain) { simulation.violate("SURF-3: no butterfly has a negative price", name) }
      // Late in an episode no observation of the previous one counts any more, and every jump is confirmed.
      guard feed.round % CrashSurfaces.episodeRounds == CrashSurfaces.episodeRounds - 1 else { continue }
      let truth: [Int64] = source.volatilities(in: feed.round, underlying: UInt8(id), expiry: feed.expiry)
      if feed.volatilities != truth { simulation.violate("SURF-3: a minority does not move a surface", name) }
      if record.fault == .jump { simulation.violate("SURF-4: a lasting jump is followed", name) }
      if let earlier, earlier.underlying == feed.underlying {
        if earlier.round == feed.round, hasCalendar(earlier.chain, chain) {
          simulation.violate("SURF-3: no calendar spread has a negative price", name)
        }
      } else if record.smile.middle != truth[Smile.middlePillar] {
        simulation.violate("SURF-3: the first expiry follows its feed", name)
      }
      earlier = (feed.underlying, feed.round, chain)
    }
  }

  private func hasButterfly(_ chain: Chain) -> Bool {
    let calls: [Price] = (-32...32).map { chain.call(chain.strike(at: $0 * 2_000)) }
    return (1..<calls.count - 1).contains { calls[$0 - 1] + calls[$0 + 1] < 2 * calls[$0] - Self.tolerance }
  }

  private func hasCalendar(_ earlier: Chain, _ later: Chain) -> Bool {
    (-18...18).map { earlier.strike(at: $0 * 1_000) }.contains { later.call($0) < earlier.call($0) - Self.tolerance }
  }
}
