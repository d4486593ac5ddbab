// Tuners that exchange their names, with made-up round trips and finality.

import Primitives
import Tuning

let ms = Duration64.millisecond
let second = Duration64.second

/// The validators' seconds are a little too long, and begin at different times.
struct TunedCommittee {
  var tuners: [Tuner]
  var now: Instant = 0
  /// The round trip to each validator, in milliseconds. A link takes the longer of its two ends'.
  var distances: [Int64]
  /// Validators that send no names.
  var silent: Set<Int> = []
  /// The index's move each second, in parts per million.
  var move: Int64 = 0

  init(distances: [Int64] = [10, 10, 10, 146], heuristic: Set<Int> = []) {
    self.distances = distances
    let faults = (distances.count - 1) / 3
    tuners = distances.indices.map { own in
      var tuner = Tuner(isLearning: !heuristic.contains(own))
      tuner.begin(as: ValidatorIndex(own), quorum: distances.count - faults, faults: faults)
      return tuner
    }
  }

  /// As the first validator hears it.
  var passedOver: [Int] { tuners.indices.filter { tuners[0].isPassedOver(ValidatorIndex($0), at: now) } }

  /// Returns the share of the time in which somebody was passed over, in thousandths. `cost` is in milliseconds.
  @discardableResult
  mutating func run(_ seconds: Int, cost: (_ isPassingOver: Bool) -> Int64? = { _ in nil }) -> Int {
    let turns = seconds * tuners.count
    var passing = 0
    for turn in 0..<turns {
      let own = turn % tuners.count
      now += 1_028 * ms / Instant(tuners.count)
      if let cost = cost(!passedOver.isEmpty) {
        tuners[own].finality?.noteSubmission(of: .zero, at: now - cost * ms)
        tuners[own].finality?.noteFinal(.zero, at: now)
      }
      let roundTrips = distances.indices.map { $0 == own ? 0 : max(distances[own], distances[$0]) * ms }
      let index = reading(at: Int64(turn / tuners.count), move: move)
      let names = tuners[own].measure(roundTrips: roundTrips, indices: [index], wall: now + 12 * second, at: now)
      if let names, !silent.contains(own) {
        for peer in tuners.indices where peer != own { tuners[peer].hear(names, from: ValidatorIndex(own), at: now) }
      }
      if !passedOver.isEmpty { passing += 1 }
    }
    return passing * 1_000 / turns
  }

  /// The first validator goes through one view. Returns whether it passed over the leader.
  @discardableResult mutating func view(of leader: ValidatorIndex, hasBlock: Bool, after emptyViews: Int = 0) -> Bool {
    defer { tuners[0].leaveView(of: leader, nullifiedInARow: hasBlock ? 0 : emptyViews + 1, at: now) }
    return tuners[0].enterView(of: leader, nullifiedInARow: emptyViews, at: now)
  }
}
