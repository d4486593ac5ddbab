// D, the estimate of a message delay that the timers of CONS-1 use (TUNE-5 of docs/spec/protocol/liveness.md). It is local to a
// node and decides only when the node stops waiting.

public import Primitives

/// 1.5 x the time from a proposal's receipt to the Q-th first vote of its view, measured for each leader.
///
/// The f slowest of the other leaders are discarded. A node trusts itself, so its own views always count: they are the only ones
/// in which it sees a whole round trip.
struct DelayEstimate: Sendable {
  /// Views without finality after which D goes beyond eight times what was measured.
  static let patience: UInt64 = 24

  private let minimum: Instant
  private let maximum: Instant
  private let initial: Instant
  private let rules: VoteRules
  private let own: ValidatorIndex?
  private var leaders: [Window]
  /// D without back-off.
  private(set) var base: Instant

  init(settings: ConsensusSettings, rules: VoteRules, own: ValidatorIndex?) {
    minimum = settings.delayMin
    maximum = settings.delayMax
    initial = settings.delayInitial
    base = settings.delayInitial
    self.rules = rules
    self.own = own
    // About 64 views in all, so that large committees adapt as quickly as small ones.
    leaders = [Window](repeating: Window(capacity: min(max(64 / rules.n, 4), 16)), count: rules.n)
  }

  /// Takes the sample of one view. Costs a sort of n numbers.
  mutating func add(_ sample: Instant, leader: ValidatorIndex) {
    leaders[Int(leader)].add(min(max(sample, 0), maximum))
    var others: [Instant] = []
    var measured: Instant = 0
    var known: Int = 0
    for place in leaders.indices {
      guard let typical = leaders[place].typical else { continue }
      known += 1
      if own.map({ Int($0) == place }) ?? false { measured = typical } else { others.append(typical) }
    }
    others.sort(by: >)
    let discarded: Int = Mutant.has(.lateVotersCounted) ? 0 : rules.f
    if others.count > discarded { measured = max(measured, others[discarded]) }
    let estimate: Instant = min(max(measured * 3 / 2, minimum), maximum)
    // With fewer than Q leaders the samples that are left may all be a faulty one's: they can raise D, not lower it.
    base = rules.isQuorum(known) ? estimate : max(estimate, initial)
  }

  /// x 1.5 for each consecutive view that did not become final, up to 8 x. Where `patience` such views have not been enough, messages
  /// may take longer than they ever did, and nobody measures that as long as proposals come too late: on to 8 x the maximum.
  func current(nonFinalViews: UInt64) -> Instant {
    var delay: Instant = base
    for _ in 0..<min(nonFinalViews, 6) { delay = delay * 3 / 2 }
    delay = min(delay, base * 8)
    for _ in 0..<min(nonFinalViews.subtracting(Self.patience) ?? 0, 16) { delay = delay * 3 / 2 }
    return min(delay, maximum * 8)
  }

  /// The latest samples of one leader.
  private struct Window: Sendable {
    private let capacity: Int
    private var samples: [Instant] = []
    /// The largest sample, or the second largest of eight or more, so that one stall is ignored. Nil without samples.
    private(set) var typical: Instant?

    init(capacity: Int) { self.capacity = capacity }

    mutating func add(_ sample: Instant) {
      if samples.count == capacity { samples.removeFirst() }
      samples.append(sample)
      var (largest, second): (Instant, Instant) = (0, 0)
      for sample in samples { (largest, second) = (max(largest, sample), max(second, min(largest, sample))) }
      typical = samples.count >= 8 ? second : largest
    }
  }
}

/// The measurement of one view.
struct DelaySample: Sendable {
  /// First votes for a block that are counted, and when the latest of them or a certificate came.
  var votes: Int = 0
  var end: Instant = .min
  var isTaken: Bool = false
}

extension Consensus {
  /// D without back-off, in nanoseconds. The next committee starts from it.
  public var measuredDelay: Instant { delay.base }

  /// TUNE-5: one sample a view, when Q first votes are known. The correct validators alone cast that many, so f late voters
  /// cannot delay it. A certificate stands for Q first votes that have not all arrived here.
  mutating func measureDelay(in view: View, _ now: Moment) {
    guard view + 1 >= self.view, let place = views.place(of: view), !views.states[place].sample.isTaken else { return }
    let firsts: Int = views.states[place].count { $0.$first != nil }
    let forBlocks: Int = views.states[place].count { $0.$first?.value.block != nil }
    var sample: DelaySample = views.states[place].sample
    sample.isTaken = views.states[place].isCertified || rules.isQuorum(firsts)
    // A nullify tells when a timer fired, not how long a message took: measuring it would feed D back into itself.
    let endsNow: Bool = sample.isTaken && forBlocks == firsts && views.states[place].$nullification == nil
    if forBlocks > sample.votes || endsNow { (sample.votes, sample.end) = (forBlocks, now.monotonic) }
    views.update(view) { $0.sample = sample }
    // A proposal that arrives together with its votes, as in catching up, measures nothing.
    guard sample.isTaken,
      let received = views.states[place].blocks.lazy.filter(\.isOrdinary).compactMap(\.received?.monotonic).min(),
      received < sample.end
    else { return }
    delay.add(sample.end - received, leader: committee.leader(of: view))
  }
}
