// The regimes of training, drawn from a seed. Topology, machines, load, fault and market are drawn independently, except that
// volatile markets bring more orders.

import Primitives
import Simulator

public struct RegimeGenerator {
  /// Time that one more transaction, and one more action, take on a validator's loop: roughly, to aim at saturation.
  private static let transactionTime: Instant = microseconds(40)
  private static let actionTime: Instant = microseconds(7)

  private var random: SeededRandom
  private var count: Int = 0

  public init(seed: UInt64) { random = SeededRandom(seed: seed) }

  /// A regime of one stage. Its name lists what was drawn.
  public mutating func next() -> Regime {
    var environment: Environment = Environment(latencies: [], orders: OrderFlow(rate: 0))
    let parts: [String] = [
      drawTopology(&environment), drawMachines(&environment), drawLoad(&environment), drawFault(&environment),
      drawMarket(&environment),
    ]
    count += 1
    // Where views are short, a second holds many and costs much to simulate. A p99 needs some hundred orders.
    let least: Int64 = environment.latencies[1][2] < milliseconds(3) || environment.orders.rate > 500 ? 2 : 5
    let duration: Int64 = max(least, min(200 / environment.orders.rate, 12))
    return Regime(
      "\(count) " + parts.filter { !$0.isEmpty }.joined(separator: " "), environment, for: seconds(duration))
  }

  /// Random points in a square whose side takes between 100 µs and 160 ms to cross. In one network of five, one is far outside.
  private mutating func drawTopology(_ environment: inout Environment) -> String {
    let side: Int64 = scale(100, 160_000)
    // Large networks cost much to simulate where their views are short.
    let validators: Int = pick(side < 5_000 ? [4, 4, 4, 4, 4, 4, 4, 7] : [4, 4, 4, 4, 7, 7, 10])
    var points: [(x: Int64, y: Int64)] = (0..<validators).map { _ in (uniform(0, side), uniform(0, side)) }
    let isUneven: Bool = chance(20)
    if isUneven { points[0].x += min(side * scale(3, 30), 120_000) }
    environment.latencies = points.map { from in
      points.map { to in microseconds(40 + Int64(Double(square(from.x - to.x) + square(from.y - to.y)).squareRoot())) }
    }
    let isJittery: Bool = chance(20)
    environment.jitter = microseconds(20 + side / (isJittery ? scale(4, 12) : scale(20, 200)))
    return "n\(validators) \(side)us" + (isUneven ? " uneven" : "") + (isJittery ? " jittery" : "")
  }

  private mutating func drawMachines(_ environment: inout Environment) -> String {
    let isSlow: Bool = chance(20)
    environment.sync = microseconds(isSlow ? scale(3_000, 20_000) : scale(150, 2_000))
    environment.slowdownPercent = scale(60, 250)
    if chance(60) {
      environment.hiccups = Episodes(length: milliseconds(scale(1, 16)), every: milliseconds(scale(800, 6_000)))
    }
    return isSlow ? "slow-disk" : ""
  }

  private mutating func drawLoad(_ environment: inout Environment) -> String {
    switch uniform(0, 11) {
    case 10:
      // Single orders that keep a processor of this speed 30 to 60 % busy, before it has done anything for blocks.
      environment.slowdownPercent = scale(200, 500)
      let each = (Self.transactionTime + Self.actionTime) * environment.slowdownPercent / 100
      environment.orders = OrderFlow(rate: uniform(30, 60) * Duration64.second / 100 / each)
      return "congested"
    case 11:
      // As many transactions and actions as in `novation-lab bench venue`, within a factor of two.
      environment.orders = OrderFlow(rate: scale(65, 260), actions: Int(scale(24, 64)))
      return "venue"
    case 0:
      environment.orders = OrderFlow(rate: scale(2, 15))
      return "idle"
    case 1, 2:
      let bursts: Episodes = Episodes(length: milliseconds(scale(60, 500)), every: milliseconds(scale(1_000, 3_000)))
      environment.orders = OrderFlow(rate: scale(10, 60), bursts: bursts, burstFactor: scale(4, 30))
      return "bursts"
    case 3:
      environment.orders = OrderFlow(rate: scale(15, 100), actions: Int(scale(4, 64)))
      return "batched"
    case 4:
      // A slower processor saturates at a rate that is cheap to simulate.
      environment.slowdownPercent = scale(600, 1_600)
      let actions: Int = pick([1, 8, 32])
      let each: Instant = (Self.transactionTime + Self.actionTime * Int64(actions)) * environment.slowdownPercent / 100
      environment.orders = OrderFlow(rate: uniform(25, 65) * Duration64.second / 100 / each, actions: actions)
      return "processor-bound"
    case 5:
      environment.orders = OrderFlow(rate: scale(30, 120), actions: Int(scale(8, 48)))
      let bytes: Int64 = environment.orders.rate * (170 + 40 * Int64(environment.orders.actions))
      environment.uplinkBytesPerSecond = bytes * uniform(130, 300) / 100 + 12_000 * Int64(environment.validators)
      return "bandwidth-bound"
    default:
      environment.orders = OrderFlow(rate: scale(15, 200))
      return "steady"
    }
  }

  private mutating func drawFault(_ environment: inout Environment) -> String {
    let every: Instant = milliseconds(scale(1_200, 4_000))
    let episodes: Episodes = Episodes(length: every / scale(3, 12), every: every)
    switch uniform(0, 9) {
    case 0:
      environment.disturbance = .crashed
      return "crashed"
    case 1:
      environment.disturbance = .pausing(episodes)
      return "pausing"
    case 2:
      environment.disturbance = .late(milliseconds(scale(10, 400)))
      return "late"
    case 3:
      environment.disturbance = .flapping(episodes)
      return "flapping"
    case 4:
      environment.retransmitEvery = seconds(scale(4, 30))
      return "lossy"
    default: return ""
    }
  }

  private mutating func drawMarket(_ environment: inout Environment) -> String {
    let (name, volatility, percent): (String, Int64, Int64) = pick([
      ("calm", scale(1, 4), 100), ("calm", scale(1, 4), 100), ("volatile", scale(5, 12), 130),
      ("crash", scale(13, 40), 160),
    ])
    environment.dailyVolatilityPercent = volatility
    // A load that aims at a limit stays as it is.
    if environment.uplinkBytesPerSecond == nil, environment.slowdownPercent <= 250, environment.orders.rate <= 500 {
      environment.orders.rate = environment.orders.rate * percent / 100
    }
    return name
  }

  private func square(_ value: Int64) -> Int64 { value * value }
  private mutating func uniform(_ low: Int64, _ high: Int64) -> Int64 {
    low + Int64(random.below(UInt64(high - low + 1)))
  }
  private mutating func chance(_ percent: UInt64) -> Bool { random.below(100) < percent }
  private mutating func pick<Value>(_ values: [Value]) -> Value { values[Int(random.below(UInt64(values.count)))] }

  /// Log-uniform, by bisection at geometric means: square roots are exact on every platform, and logarithms are not.
  private mutating func scale(_ low: Int64, _ high: Int64) -> Int64 {
    var (low, high): (Double, Double) = (Double(low), Double(high))
    for _ in 0..<10 {
      let middle: Double = (low * high).squareRoot()
      if chance(50) { low = middle } else { high = middle }
    }
    return Int64(low.rounded())
  }
}
