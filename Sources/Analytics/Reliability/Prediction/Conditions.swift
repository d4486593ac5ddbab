// What stays the same during the draws of one second: links, load, local times and the timeouts that follow from them.

import Consensus
import Primitives

struct Conditions {
  /// No step of the model is quicker, so that its clock always advances.
  private static let shortestStep: Instant = 20 * Duration64.microsecond

  let links: LinkMatrix
  let rules: VoteRules
  let leaders: [Int]
  let own: Int
  let pacing: ForecastInput.Pacing
  let traffic: [ForecastInput.LaneTraffic]
  /// Validators that answer nobody. CONS-1 skips their views without waiting.
  let isSilent: [Bool]
  /// TUNE-11: leaders whose views end at once. They still vote.
  let passedOver: Set<Int>
  /// D at each validator, without back-off.
  let delays: [Instant]
  /// The typical length of a view that follows another at once.
  let viewTime: Instant
  /// D2: how long a batch stays open while another is in flight.
  let sealDelay: Instant
  private let local: ForecastInput.LocalTimes

  var validators: Range<Int> { 0..<links.count }

  init(_ input: ForecastInput, links: LinkMatrix) {
    let validators: Range<Int> = 0..<links.count
    let rules: VoteRules = VoteRules(n: links.count)
    let isSilent: [Bool] = validators.map { links.count > 1 && links.reach(of: $0) == 1 }
    var pacing: ForecastInput.Pacing = input.pacing
    (pacing.heartbeat, pacing.gatherTime) = (pacing.heartbeat.bounded, pacing.gatherTime.bounded)
    (pacing.pause, pacing.leaderWaitMax) = (pacing.pause.bounded, pacing.leaderWaitMax.bounded)
    self.links = links
    self.rules = rules
    self.isSilent = isSilent
    // Without a quorum of others to name it, a slow leader is waited for again.
    let others = validators.count { !isSilent[$0] && !input.passedOver.contains($0) }
    passedOver = rules.isQuorum(others) ? input.passedOver : []
    self.pacing = pacing
    (leaders, own, local) = (input.leaders, input.own, input.local)
    traffic = validators.map { input.traffic.indices.contains($0) && !isSilent[$0] ? input.traffic[$0] : .init() }

    let vote: Instant = max(input.local.vote.percentile(50).bounded, Self.shortestStep)
    /// From the receipt of a leader's proposal to the Q-th vote.
    func voting(on leader: Int, at receiver: Int) -> Instant? {
      let quorum: Instant = validators.map { links[leader, $0] + links[$0, receiver] }.smallest(rules.quorum)
      return quorum < never && links[leader, receiver] < never ? max(quorum - links[leader, receiver], 0) + vote : nil
    }
    // As `DelayEstimate`: a node's own views always count, and the f slowest other leaders do not.
    delays = validators.map { (receiver: Int) in
      let others: [Instant] = validators.compactMap { $0 == receiver ? nil : voting(on: $0, at: receiver) }
      let typical: Instant = others.sorted().dropLast(rules.f).last ?? 0
      let measured: Instant = max(typical, (voting(on: receiver, at: receiver) ?? 0) + vote)
      return min(max(measured * 3 / 2, pacing.delayMin.bounded), pacing.delayMax.bounded)
    }
    viewTime = validators.compactMap { voting(on: $0, at: $0) }.percentile(49) + vote
    sealDelay = min(max(viewTime * 3 / 2, pacing.sealDelayMin.bounded), pacing.sealDelayMax.bounded)
  }

  /// CONS-1: how long a validator waits for a proposal, with back-off.
  func timeout(at validator: Int, viewsWithoutFinality: Int) -> Instant {
    let base: Instant = delays[validator]
    return 2 * min((0..<min(viewsWithoutFinality, 6)).reduce(base) { (delay: Instant, _) in delay * 3 / 2 }, 8 * base)
  }

  /// Roughly the mean time from one view to the next. An idle network has one a second.
  var viewInterval: Instant {
    let rate: Double = traffic.reduce(1) { $0 + ($1.ordersPerSecond > 0 ? $1.ordersPerSecond : 0) }
    return max(viewTime + pacing.pause, min(Instant(Double(Duration64.second) / rate), pacing.heartbeat))
  }

  /// PACE-7: whether lanes hold their orders for the block interval. They do not where views take that long anyway.
  var holdsForInterval: Bool { pacing.pause > pacing.leaderWaitMax && viewTime < pacing.pause }

  func batchTime(_ random: inout SeededRandom) -> Instant {
    Self.draw(local.batch.isEmpty ? local.vote : local.batch, &random)
  }

  func voteTime(_ random: inout SeededRandom) -> Instant { Self.draw(local.vote, &random) }

  func executionTime(_ random: inout SeededRandom) -> Instant { Self.draw(local.execution, &random) }

  /// The time until a lane's next order, in a Poisson process with the lane's rate.
  func orderPause(in lane: Int, _ random: inout SeededRandom) -> Instant {
    let rate: Double = traffic[lane].ordersPerSecond
    guard rate > 0 else { return never }
    let pause: Double = Self.exponential(&random) / rate * Double(Duration64.second)
    return pause < Double(never) ? Instant(pause) : never
  }

  private static func draw(_ samples: [Instant], _ random: inout SeededRandom) -> Instant {
    samples.isEmpty ? shortestStep : max(samples[Int(random.below(UInt64(samples.count)))].bounded, shortestStep)
  }

  /// With mean one, by von Neumann's method of descending runs, which needs no logarithm.
  private static func exponential(_ random: inout SeededRandom) -> Double {
    var whole: Double = 0
    while true {
      let first: UInt64 = random.next()
      var (previous, isOdd): (UInt64, Bool) = (first, true)
      while case let next = random.next(), next < previous { (previous, isOdd) = (next, !isOdd) }
      if isOdd { return whole + Double(first) / Double(UInt64.max) }
      whole += 1
    }
  }
}
