// Everything that a prediction is made from (PREDICT-1 of docs/spec/operations/reliability.md). None of it is an observed finality.

import Consensus
public import Primitives

/// One validator's measurements. Validators are in the committee's order, and times are in nanoseconds. Values out of range are
/// clamped, and arrays that are too short count as unmeasured.
public struct ForecastInput: Sendable {
  /// Recent durations of the node's own work. They stand for every validator's.
  public struct LocalTimes: Sendable {
    /// From a transaction's arrival until its batch leaves, in a lane with nothing in flight.
    public var batch: [Instant] = []
    /// From a proposal's arrival, or the moment a block is due, until the vote or the proposal leaves.
    public var vote: [Instant] = []
    /// Of one block.
    public var execution: [Instant] = []
    /// How long the answer to an echo waited for the journal. Round trips include it, and paths must not.
    public var echoWait: [Instant] = []

    public init() {}
  }

  /// What one validator's lane has carried lately.
  public struct LaneTraffic: Sendable, Equatable {
    /// Transactions that make a block due at once.
    public var ordersPerSecond: Double
    public var carriesPrices: Bool

    public init(ordersPerSecond: Double = 0, carriesPrices: Bool = false) {
      self.ordersPerSecond = ordersPerSecond
      self.carriesPrices = carriesPrices
    }
  }

  /// The waits that the protocol and the configuration prescribe.
  public struct Pacing: Sendable {
    public var heartbeat: Instant = Duration64.second
    /// PACE-1; zero on a version 1 chain.
    public var gatherTime: Instant = 30 * Duration64.millisecond
    /// D2: the bounds of the timer that seals a batch while another is in flight.
    public var sealDelayMin: Instant = 3 * Duration64.millisecond
    public var sealDelayMax: Instant = 20 * Duration64.millisecond
    /// The bounds of D.
    public var delayMin: Instant = 10 * Duration64.millisecond
    public var delayMax: Instant = Duration64.second
    /// PACE-7: the minimum block interval, and the most of it that a leader waits once it holds a batch.
    public var pause: Instant = 0
    public var leaderWaitMax: Instant = 5 * Duration64.millisecond

    public init() {}
  }

  public var names: [String]
  /// The validator that predicts.
  public var own: Int
  /// The leaders of n consecutive views.
  public var leaders: [Int]
  /// RTT-3: a matrix of round trips for each recent second. `Instant.max` is unanswered, and nil unknown.
  public var seconds: [[[Instant?]]]
  /// The validators to which this node has no session.
  public var down: Set<Int> = []
  /// TUNE-11: the leaders that a quorum does not wait for.
  public var passedOver: Set<Int> = []
  public var local: LocalTimes = LocalTimes()
  public var traffic: [LaneTraffic] = []
  public var pacing: Pacing = Pacing()

  public init(names: [String], own: Int, leaders: [Int], seconds: [[[Instant?]]]) {
    self.names = names
    self.own = own
    self.leaders = leaders
    self.seconds = seconds
  }

  /// Drops the seconds before the first in which this node exchanged echoes with a quorum. For a node that has just started,
  /// they show its own start and not the network.
  public mutating func dropSecondsOfStart() {
    guard names.indices.contains(own) else { return }
    let (own, quorum): (Int, Int) = (own, VoteRules(n: names.count).quorum)
    seconds = Array(
      seconds.drop { (second: [[Instant?]]) in
        (second.dropFirst(own).first ?? []).count { ($0 ?? .max) < .max } < quorum
      })
  }
}

/// The model's infinity. Finite inputs are at most a minute, so a few of either can be added without overflow.
let never: Instant = 1 << 52

extension Instant {
  /// Within the range that the model computes in.
  var bounded: Instant { Swift.min(Swift.max(self, 0), Duration64.minute) }
}

extension [Instant] {
  /// The `rank`-th smallest, counted from one; infinite if there are fewer.
  func smallest(_ rank: Int) -> Instant { rank <= count ? Swift.min(sorted()[rank - 1], never) : never }

  /// Ranked from the longest, so that it is the longer of two middle values. Zero if there are none.
  func percentile(_ percent: Int) -> Instant { sorted(by: >).quantile(perMille: 1_000 - 10 * percent) ?? 0 }
}
