// What a network is exposed to during one stage of a trial: its links, machines, orders, faults and market.

public import Primitives

/// All times are nanoseconds.
public struct Environment: Sendable, Hashable {
  /// The least one-way latency from row to column. Its size is the number of validators.
  public var latencies: [[Instant]]
  /// Mean of the exponential time that each message takes on top.
  public var jitter: Instant = 50 * Duration64.microsecond
  /// Packet loss as TCP shows it: how often each link stalls for a retransmission. Nil is never.
  public var retransmitEvery: Instant?
  /// What each validator can send. Nil is unlimited.
  public var uplinkBytesPerSecond: Int64?
  /// Mean time of a journal sync.
  public var sync: Instant = 500 * Duration64.microsecond
  /// Processor time, in percent of the measured costs.
  public var slowdownPercent: Int64 = 100
  /// Short stalls of every machine, as a busy host causes them.
  public var hiccups: Episodes?
  public var orders: OrderFlow
  public var disturbance: Disturbance?
  /// Standard deviation of the index over a day, in percent.
  public var dailyVolatilityPercent: Int64 = 2

  public init(latencies: [[Instant]], orders: OrderFlow) {
    self.latencies = latencies
    self.orders = orders
  }

  public var validators: Int { latencies.count }
}

/// Something that recurs at random times.
public struct Episodes: Sendable, Hashable {
  /// Mean length. Each episode takes between half and one and a half times that.
  public var length: Instant
  /// Mean time from one beginning to the next, more than `length`.
  public var every: Instant

  public init(length: Instant, every: Instant) {
    self.length = length
    self.every = every
  }

  /// The episodes within `span`, in order and without overlap.
  func draw(in span: Range<Instant>, _ random: inout SeededRandom) -> [Range<Instant>] {
    let gap: Instant = max(every - length, Duration64.millisecond)
    var episodes: [Range<Instant>] = []
    var start: Instant = span.lowerBound + random.between(0, gap)
    while start < span.upperBound {
      let end: Instant = min(start + random.between(length / 2, length * 3 / 2), span.upperBound)
      episodes.append(start..<end)
      start = end + random.between(gap / 2, gap * 3 / 2)
    }
    return episodes
  }
}

/// Poisson arrivals that do not wait for answers.
public struct OrderFlow: Sendable, Hashable {
  /// Transactions a second on the whole network, outside bursts.
  public var rate: Int64
  /// Orders in each transaction.
  public var actions: Int
  /// During a burst the rate is `burstFactor` times as high.
  public var bursts: Episodes?
  public var burstFactor: Int64

  public init(rate: Int64, actions: Int = 1, bursts: Episodes? = nil, burstFactor: Int64 = 1) {
    self.rate = rate
    self.actions = actions
    self.bursts = bursts
    self.burstFactor = burstFactor
  }

  /// The scheduled instants within `span`, ascending.
  func draw(in span: Range<Instant>, _ random: inout SeededRandom) -> [Instant] {
    var instants: [Instant] = Self.arrivals(rate: rate, in: span, &random)
    for burst in bursts?.draw(in: span, &random) ?? [] {
      instants += Self.arrivals(rate: rate * (burstFactor - 1), in: burst, &random)
    }
    return instants.sorted()
  }

  private static func arrivals(rate: Int64, in span: Range<Instant>, _ random: inout SeededRandom) -> [Instant] {
    rate > 0 ? random.poisson(every: Duration64.second / rate, in: span) : []
  }
}

/// What is wrong with the last validator. Clients avoid it: their orders would otherwise decide the tail of latency, whatever the
/// other validators do.
public enum Disturbance: Sendable, Hashable {
  /// It is down for the whole stage.
  case crashed
  /// Its process stops and continues.
  case pausing(Episodes)
  /// Its messages take this much longer in both directions.
  case late(Instant)
  /// Its connections break and come back.
  case flapping(Episodes)
}

/// An environment that holds for a time.
public struct Stage: Sendable, Hashable {
  public var environment: Environment
  public var duration: Instant

  public init(_ environment: Environment, for duration: Instant) {
    self.environment = environment
    self.duration = duration
  }
}

extension SeededRandom {
  /// The events of a Poisson process within `span`, ascending.
  mutating func poisson(every mean: Instant, in span: Range<Instant>) -> [Instant] {
    var instants: [Instant] = []
    var next: Instant = span.lowerBound + exponential(mean, isExact: true)
    while next < span.upperBound {
      instants.append(next)
      next += exponential(mean, isExact: true) + 1
    }
    return instants
  }
}
