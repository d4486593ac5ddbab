// Takes surfaces out of a random market's observations for a while, so that the engine has to carry them (CARRY-1 to CARRY-5).
//
// It draws on its own stream, so the markets without it stay as they are.

import Clearing
import Governance
import Primitives
import Reference

struct SurfaceOutages: Sendable {
  private struct Outage: Sendable {
    /// The validators repeat their last surfaces until this time, as they do when a feeder stops.
    let repeatsUntil: Timestamp
    let until: Timestamp
    /// The observations of a block that still have their surfaces. They may or may not be a quorum.
    let reporters: Int
    /// If it is not zero, the others report their surfaces so many rounds late instead of not at all.
    let lateRounds: Round
    /// Otherwise only every second expiry is missing.
    let isOfAllExpiries: Bool
  }

  private var random: SeededRandom
  private var outages: [UnderlyingID: Outage] = [:]
  private var lastQuotes: [FeedKey: SurfaceQuote] = [:]

  init(seed: UInt64) { random = SeededRandom(seed: seed).stream(11) }

  /// The commands of a block without the surfaces that are missing at `time`.
  mutating func withhold(from wishes: [Wish], at time: Timestamp, on model: Model) -> [Wish] {
    for underlying in 0..<2 as Range<UnderlyingID> { advance(underlying, to: time, on: model) }
    var changed: [Wish] = []
    for (place, wish) in wishes.enumerated() {
      guard wish.actions.count == 1, case .observe(let observation) = wish.actions[0] else {
        changed.append(wish)
        continue
      }
      var reduced = wish
      reduced.actions = split(observation, number: place, at: time).map(Action.observe)
      changed.append(reduced)
    }
    return changed
  }

  /// Now and then another `surfaceCarrySeconds`, which most outages outlast.
  mutating func parameter(on model: Model) -> ParameterValue? {
    guard model.state.motions.isEmpty else { return nil }
    let isInitial = model.parameter(.surfaceCarrySeconds) == Parameter.surfaceCarrySeconds.terms.initial
    guard random.below(100) < (isInitial ? 10 : 2) else { return nil }
    return ParameterValue(.surfaceCarrySeconds, pick([0, 4, 8, 15, 600]))
  }

  /// An outage often begins right after a round that must not be carried.
  private mutating func advance(_ underlying: UnderlyingID, to time: Timestamp, on model: Model) {
    if let outage = outages[underlying] {
      if time >= outage.until { outages[underlying] = nil }
      return
    }
    let isUntrusted = model.state.values.keys.contains {
      $0.underlying == underlying && (model.isInDoubt($0) || model.hasPendingSmile($0))
    }
    guard random.below(100) < (isUntrusted ? 40 : 10) else { return }
    outages[underlying] = Outage(
      repeatsUntil: time + (isUntrusted ? 0 : pick([0, 3])) * Model.second,
      until: time + pick([2, 6, 15, 30]) * Model.second, reporters: pick([0, 0, 0, 2, 3]),
      lateRounds: pick([0, 0, 0, 0, 0, 1, 2, 3]), isOfAllExpiries: random.below(4) != 0)
  }

  /// The observation without its missing surfaces, and then an earlier one for each surface that is late.
  private mutating func split(_ observation: Observation, number: Int, at time: Timestamp) -> [Observation] {
    var timely = observation
    timely.surfaces = []
    var late: [Observation] = []
    for (place, quote) in observation.surfaces.enumerated() {
      let key = FeedKey(quote.underlying, quote.expiry)
      guard let outage = outages[quote.underlying], number >= outage.reporters, outage.isOfAllExpiries || place % 2 == 0
      else {
        timely.surfaces.append(quote)
        lastQuotes[key] = quote
        continue
      }
      if time < outage.repeatsUntil, let last = lastQuotes[key] {
        timely.surfaces.append(last)
      } else if outage.lateRounds > 0 {
        late.append(Observation(round: observation.round &- outage.lateRounds, prices: [], surfaces: [quote]))
      }
    }
    return [timely] + late
  }

  private mutating func pick<Value>(_ values: [Value]) -> Value { values[Int(random.below(UInt64(values.count)))] }
}
