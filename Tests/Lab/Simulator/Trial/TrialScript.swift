// Everything that a trial does to its network, drawn before it starts. Nothing here depends on how the network responds, so all
// policies meet the same orders, prices and faults for one seed (common random numbers).

public import Primitives

public struct TrialScript: Sendable {
  public enum Step: Sendable {
    case enter(Environment)
    case order(host: Int, actions: Int)
    /// The index moves by so many parts per million.
    case move(ppm: Int64)
    case stall(host: Int, until: Instant)
    case retransmit(from: Int, to: Int, until: Instant)
    case disconnect(host: Int)
    case reconnect(host: Int)
    /// The validators' features are recorded.
    case sample
  }

  /// Linux waits at least this long, on top of a round trip, before it retransmits.
  private static let retransmissionTimeout: Instant = 200 * Duration64.millisecond

  /// Ascending by time.
  public private(set) var steps: [(at: Instant, step: Step)] = []
  /// When the measurement begins, and when the last stage ends.
  let start: Instant
  public private(set) var end: Instant = 0
  /// Orders go to the validators below this number.
  public let hostsWithClients: Int
  private var orderRandom: SeededRandom
  private var faultRandom: SeededRandom
  private var priceRandom: SeededRandom

  /// The first stage is extended by `warmUp`, which begins with `idle` time without orders or episodes.
  public init(stages: [Stage], warmUp: Instant, idle: Instant = 500 * Duration64.millisecond, seed: UInt64) {
    let random: SeededRandom = SeededRandom(seed: seed).stream(Purpose.trial.rawValue)
    (orderRandom, faultRandom, priceRandom) = (random.stream(1), random.stream(2), random.stream(3))
    let isLastAvoided: Bool = stages.contains { $0.environment.disturbance != nil }
    hostsWithClients = stages[0].environment.validators - (isLastAvoided ? 1 : 0)
    start = warmUp
    for stage in stages {
      let span: Range<Instant> = end..<max(end, start) + stage.duration
      let active: Range<Instant> = span.clamped(to: idle..<Instant.max)
      steps.append((span.lowerBound, .enter(stage.environment)))
      addOrders(stage.environment.orders, in: active)
      addPrices(stage.environment, in: span)
      addNoise(stage.environment, in: active)
      addDisturbance(stage.environment, in: active)
      end = span.upperBound
    }
    for time in stride(from: start + Duration64.second, through: end, by: Int(Duration64.second)) {
      steps.append((time, .sample))
    }
    steps = steps.enumerated().sorted { ($0.element.at, $0.offset) < ($1.element.at, $1.offset) }.map(\.element)
  }

  private mutating func addOrders(_ flow: OrderFlow, in span: Range<Instant>) {
    for time in flow.draw(in: span, &orderRandom) {
      steps.append((time, .order(host: Int(orderRandom.below(UInt64(hostsWithClients))), actions: flow.actions)))
    }
  }

  /// A random walk with one step a second. The sum of three uniform draws within ±σ has the standard deviation σ.
  private mutating func addPrices(_ environment: Environment, in span: Range<Instant>) {
    // A day has about 294² seconds.
    let deviation: Int64 = environment.dailyVolatilityPercent * 10_000 / 294
    for time in stride(from: span.lowerBound, to: span.upperBound, by: Int(Duration64.second)) {
      let move: Int64 = (0..<3).reduce(0) { sum, _ in sum + priceRandom.between(-deviation, deviation) }
      steps.append((time, .move(ppm: move)))
    }
  }

  private mutating func addNoise(_ environment: Environment, in span: Range<Instant>) {
    for host in 0..<environment.validators {
      for hiccup in environment.hiccups?.draw(in: span, &faultRandom) ?? [] {
        steps.append((hiccup.lowerBound, .stall(host: host, until: hiccup.upperBound)))
      }
      guard let every = environment.retransmitEvery else { continue }
      for peer in 0..<environment.validators where peer != host {
        let delay: Instant = 2 * environment.latencies[host][peer] + Self.retransmissionTimeout
        for time in faultRandom.poisson(every: every, in: span) {
          steps.append((time, .retransmit(from: host, to: peer, until: time + delay)))
        }
      }
    }
  }

  private mutating func addDisturbance(_ environment: Environment, in span: Range<Instant>) {
    let host: Int = environment.validators - 1
    switch environment.disturbance {
    case .pausing(let episodes):
      for pause in episodes.draw(in: span, &faultRandom) {
        steps.append((pause.lowerBound, .stall(host: host, until: pause.upperBound)))
      }
    case .flapping(let episodes):
      for outage in episodes.draw(in: span, &faultRandom) {
        steps += [(outage.lowerBound, .disconnect(host: host)), (outage.upperBound, .reconnect(host: host))]
      }
    // These last for the stage, and begin with `enter`.
    case .crashed, .late, nil: break
    }
  }
}
