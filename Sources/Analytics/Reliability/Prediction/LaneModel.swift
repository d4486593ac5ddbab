// When the transactions of one lane are sealed and reach other validators (PREDICT-3 of docs/spec/operations/reliability.md).
//
// The waits are computed from the measured traffic, and not timed. Timed waits would contain the network's latency, and would
// not hold in a scenario with other validators down.

import Primitives

/// Follows only the oldest order and the oldest observation that no block holds yet, so its cost does not grow with the load.
struct LaneModel {
  struct Waiting {
    let arrived: Instant
    /// From sealing until the batch leaves.
    let sending: Instant
    /// D2: when the timer or the owner's next vote seals it, if the lane has a batch in flight.
    var sealedBy: Instant
    /// PACE-7: the time before which it is not sealed; nil unless the block interval holds it.
    var heldUntil: Instant?

    static let none: Waiting = Waiting(arrived: never, sending: 0, sealedBy: never)
  }

  private let owner: Int
  private(set) var order: Waiting = .none
  private(set) var observation: Waiting = .none
  /// The order whose latency is drawn.
  private(set) var probe: Waiting = .none
  /// When the owner learns that its last proposed batch is final.
  private var orderedAt: Instant = 0

  init(owner: Int, firstRound: Instant, _ conditions: Conditions, _ random: inout SeededRandom) {
    self.owner = owner
    order = Self.waiting(from: conditions.orderPause(in: owner, &random), conditions, &random)
    if conditions.traffic[owner].carriesPrices { observation = Self.waiting(from: firstRound, conditions, &random) }
  }

  /// In a busy lane the probe usually joins a batch whose timer is running already.
  mutating func offerProbe(at time: Instant, _ conditions: Conditions, _ random: inout SeededRandom) {
    probe = Self.waiting(from: time, conditions, &random)
    let ordersPerTimer: Double =
      conditions.traffic[owner].ordersPerSecond * Double(conditions.sealDelay) / Double(Duration64.second)
    if Double(random.next()) / Double(UInt64.max) > 1 / (1 + ordersPerTimer) {
      probe.sealedBy = time + Instant(random.below(UInt64(conditions.sealDelay)))
    }
  }

  /// When `receiver` holds the transaction. The owner needs no batch.
  func arrival(of waiting: Waiting, at receiver: Int, _ conditions: Conditions) -> Instant {
    guard receiver != owner, waiting.arrived < never else { return waiting.arrived }
    return min(sealed(waiting, conditions) + waiting.sending + conditions.links[owner, receiver], never)
  }

  /// When `receiver` holds something that makes a block due at once.
  func urgentArrival(at receiver: Int, _ conditions: Conditions) -> Instant {
    min(
      max(arrival(of: order, at: receiver, conditions), order.heldUntil ?? 0),
      max(arrival(of: probe, at: receiver, conditions), probe.heldUntil ?? 0))
  }

  /// PACE-7: holds the orders that were not sealed when the owner entered a view at `entry`, until its part of the interval ends.
  mutating func holdForInterval(after entry: Instant, _ conditions: Conditions) {
    let end = entry + conditions.pacing.pause - conditions.pacing.leaderWaitMax
    func hold(_ waiting: inout Waiting) {
      guard waiting.arrived < never, waiting.heldUntil ?? never > entry else { return }
      waiting.heldUntil = min(max(end, waiting.arrived), waiting.arrived + 2 * conditions.pacing.pause, never)
    }
    hold(&order)
    hold(&probe)
  }

  /// PACE-7: the owner knows at `time` that a block is on its way, so later orders wait for the next view.
  mutating func holdForNextView(from time: Instant, _ conditions: Conditions) {
    // An order joins a batch that is open already, and the owner begins none before it has sealed that.
    let isOpen = min(order.arrived, probe.arrived) <= time
    let closed = isOpen ? min(order.heldUntil ?? never, probe.heldUntil ?? never) : time
    func hold(_ waiting: inout Waiting) {
      guard waiting.arrived < never, waiting.arrived > closed else { return }
      waiting.heldUntil = min(waiting.arrived + 2 * conditions.pacing.pause, never)
    }
    hold(&order)
    hold(&probe)
  }

  /// When `voter` has what `leader` holds of this lane at `time`, without asking for it. Zero if that is nothing.
  func arrivalOfCut(by leader: Int, at time: Instant, atVoter voter: Int, _ conditions: Conditions) -> Instant {
    guard leader != owner else { return 0 }
    func needed(_ waiting: Waiting) -> Instant {
      arrival(of: waiting, at: leader, conditions) <= time ? arrival(of: waiting, at: voter, conditions) : 0
    }
    return max(needed(order), needed(observation), needed(probe))
  }

  /// D2: a first vote or a proposal seals the open batch.
  mutating func ownerVoted(at time: Instant) {
    if order.arrived <= time { order.sealedBy = min(order.sealedBy, time) }
    if observation.arrived <= time { observation.sealedBy = min(observation.sealedBy, time) }
    if probe.arrived <= time { probe.sealedBy = min(probe.sealedBy, time) }
  }

  /// Removes what `leader` held when it proposed at `time`, and returns whether there was anything.
  mutating func cut(
    by leader: Int, at time: Instant, orderedAt: Instant, _ conditions: Conditions, _ random: inout SeededRandom
  ) -> Bool {
    let hasOrder: Bool = arrival(of: order, at: leader, conditions) <= time
    let hasObservation: Bool = arrival(of: observation, at: leader, conditions) <= time
    let hasProbe: Bool = arrival(of: probe, at: leader, conditions) <= time
    guard hasOrder || hasObservation || hasProbe else { return false }
    if hasOrder {
      // Later orders are in the cut too, if their timer fired early enough.
      let transit: Instant = conditions.sealDelay + order.sending + conditions.links[owner, leader]
      let covered: Instant = leader == owner ? time : max(sealed(order, conditions), time - transit)
      order = Self.waiting(from: covered + conditions.orderPause(in: owner, &random), conditions, &random)
    }
    if hasObservation { observation = Self.waiting(from: observation.arrived + Duration64.second, conditions, &random) }
    if hasProbe { probe = .none }
    self.orderedAt = orderedAt
    return true
  }

  private func sealed(_ waiting: Waiting, _ conditions: Conditions) -> Instant {
    let followsAnother: Bool = min(order.arrived, observation.arrived, probe.arrived) < waiting.arrived
    let waitsForTimer = followsAnother && waiting.heldUntil == nil
    let unheld = waitsForTimer ? waiting.sealedBy : max(waiting.arrived, min(waiting.sealedBy, orderedAt))
    return max(unheld, waiting.heldUntil ?? 0)
  }

  private static func waiting(from time: Instant, _ conditions: Conditions, _ random: inout SeededRandom) -> Waiting {
    guard time < never else { return .none }
    return Waiting(arrived: time, sending: conditions.batchTime(&random), sealedBy: time + conditions.sealDelay)
  }
}
