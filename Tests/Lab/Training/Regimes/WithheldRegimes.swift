// TUNE-6: the regimes of the evaluation. Training never runs them. Do not change them to suit a model, or a model to suit them.

import Primitives
public import Simulator

extension Regime {
  /// The last five change in the middle of a run.
  public static var withheld: [Regime] { nearby + distant + changing }

  /// TUNE-8. The saturated phase comes last, so that its backlog reaches no other.
  public static func phases(saturatedAt rate: Int64) -> [(name: String, environment: Environment)] {
    [
      ("distant", cities([.london, .frankfurt, .newYork, .chicago], OrderFlow(rate: 100))),
      ("idle", site(OrderFlow(rate: 70))), ("saturated", site(OrderFlow(rate: rate))),
    ]
  }

  private static var nearby: [Regime] {
    [
      steady("site-steady", site(OrderFlow(rate: 120))),
      steady("site-bursts", site(OrderFlow(rate: 25, bursts: episodes(250, every: 2_500), burstFactor: 20))) {
        $0.dailyVolatilityPercent = 9
      },
      steady("site-saturated", site(OrderFlow(rate: 90, actions: 40))) { $0.slowdownPercent = 1_200 },
      steady("site-congested", site(OrderFlow(rate: 1_600))),
      steady("site-venue", site(OrderFlow(rate: 130, actions: 45))),
      steady("metro-slow-disk", metro(4, OrderFlow(rate: 70))) { $0.sync = milliseconds(7) },
      steady("metro-7-pausing", metro(7, OrderFlow(rate: 20))) {
        $0.disturbance = .pausing(episodes(700, every: 3_000))
      },
    ]
  }

  private static var distant: [Regime] {
    let america: [Site] = [.newYork, .ashburn, .chicago, .dallas, .toronto, .sanJose, .chicago]
    let world: [Site] = [.london, .frankfurt, .newYork, .chicago, .tokyo, .singapore, .hongKong]
    return [
      steady("europe-idle", europe(OrderFlow(rate: 4))),
      steady("europe-narrow", europe(OrderFlow(rate: 70, actions: 24))) { $0.uplinkBytesPerSecond = 250_000 },
      steady("america-7-flapping", cities(america, OrderFlow(rate: 60))) {
        $0.disturbance = .flapping(episodes(1_200, every: 4_000))
      },
      steady("atlantic-lossy", cities([.london, .frankfurt, .newYork, .chicago], OrderFlow(rate: 90))) {
        $0.retransmitEvery = seconds(12)
        $0.jitter = milliseconds(3)
      },
      steady("one-far-away", cities([.london, .amsterdam, .frankfurt, .singapore], OrderFlow(rate: 80))),
      steady("world-7", cities(world, OrderFlow(rate: 100))) { $0.dailyVolatilityPercent = 7 },
      steady("world-10-crashed", cities(world + [.sanJose, .saoPaulo, .sydney], OrderFlow(rate: 40))) {
        $0.disturbance = .crashed
      },
    ]
  }

  private static var changing: [Regime] {
    [
      change("market-crash", europe(OrderFlow(rate: 20))) {
        $0.dailyVolatilityPercent = 30
        $0.orders = OrderFlow(rate: 150, actions: 3, bursts: episodes(400, every: 2_000), burstFactor: 4)
      },
      change("validator-dies", metro(4, OrderFlow(rate: 60))) { $0.disturbance = .crashed },
      change("validator-lags", europe(OrderFlow(rate: 60))) { $0.disturbance = .late(milliseconds(120)) },
      change("rerouted", cities([.newYork, .ashburn, .chicago, .toronto], OrderFlow(rate: 60))) {
        $0.latencies = $0.latencies.map { $0.map { 3 * $0 } }
        $0.jitter = milliseconds(2)
      },
      change("disks-degrade", site(OrderFlow(rate: 60))) { $0.sync = milliseconds(12) },
    ]
  }

  private static func site(_ orders: OrderFlow) -> Environment {
    var environment: Environment = Environment(latencies: Site.latencies(4, apart: microseconds(120)), orders: orders)
    environment.hiccups = episodes(3, every: 2_000)
    return environment
  }

  private static func metro(_ validators: Int, _ orders: OrderFlow) -> Environment {
    var environment: Environment = site(orders)
    environment.latencies = Site.latencies(validators, apart: microseconds(800))
    environment.jitter = microseconds(150)
    environment.sync = milliseconds(1)
    return environment
  }

  private static func europe(_ orders: OrderFlow) -> Environment {
    cities([.london, .paris, .frankfurt, .zurich], orders)
  }

  private static func cities(_ sites: [Site], _ orders: OrderFlow) -> Environment {
    var environment: Environment = metro(sites.count, orders)
    environment.latencies = Site.latencies(sites)
    environment.jitter = microseconds(500)
    return environment
  }

  private static func episodes(_ length: Int64, every: Int64) -> Episodes {
    Episodes(length: milliseconds(length), every: milliseconds(every))
  }

  private static func steady(
    _ name: String, _ base: Environment, _ adjust: (inout Environment) -> Void = { _ in }
  ) -> Regime {
    var environment: Environment = base
    adjust(&environment)
    return Regime(name, environment, for: seconds(6))
  }

  private static func change(_ name: String, _ before: Environment, _ adjust: (inout Environment) -> Void) -> Regime {
    var after: Environment = before
    adjust(&after)
    return Regime(name, stages: [Stage(before, for: seconds(2)), Stage(after, for: seconds(8))])
  }
}
