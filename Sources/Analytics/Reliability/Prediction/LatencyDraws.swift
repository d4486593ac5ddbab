// Draws the latencies of orders offered at random instants (PREDICT-5 of docs/spec/operations/reliability.md).

import Primitives

/// Runs the network's own traffic through `ViewModel`, and offers each probe to a copy. Probes therefore do not disturb one
/// another, and meet long views as often as real orders do.
struct LatencyDraws {
  static let count: Int = 1_000
  /// Bounds on the work: the views that one probe is followed for, and that pass between two probes.
  private static let viewsPerProbe: Int = 256
  private static let viewsBetweenProbes: Int = 64
  /// Later blocks that are tried for an earlier finality than the one already found.
  private static let descendants: Int = 3
  /// Views before the first probe, in which the model forgets how it started.
  private static let warmUpViews: Instant = 8

  private let conditions: Conditions
  private var random: SeededRandom

  /// `count` latencies, spread evenly over the seconds.
  static func draw(_ input: ForecastInput, seconds: [LinkMatrix], without down: Set<Int>, seed: UInt64)
    -> LatencyDistribution
  {
    var finite: [Instant] = []
    for (index, links) in seconds.enumerated() {
      var draws: LatencyDraws = LatencyDraws(
        conditions: Conditions(input, links: links.without(down)),
        random: SeededRandom(seed: seed).stream(UInt64(index)))
      let share: Int = count * (index + 1) / seconds.count - count * index / seconds.count
      finite += draws.latencies(share, part: index, of: seconds.count)
    }
    return LatencyDistribution(finite: finite, infinite: count - finite.count)
  }

  /// The finite ones of `count` latencies. Together, the parts cover every phase of the price round equally.
  private mutating func latencies(_ count: Int, part: Int, of parts: Int) -> [Instant] {
    guard count > 0, conditions.links.reach(of: conditions.own) > 1 || conditions.links.count == 1 else { return [] }
    // About one probe a view, so that the probes meet every leader.
    let slice: Instant = Duration64.second / Instant(parts)
    let spacing: Instant = (Instant(count) * conditions.viewInterval / slice + 1) * slice / Instant(count)
    let start: Instant = Self.warmUpViews * conditions.viewTime
    var model: ViewModel = ViewModel(
      firstRound: (start + Instant(part) * slice) % Duration64.second, conditions, seed: random.next())
    var next: ViewModel = model
    var closed: Instant? = next.advance(conditions)?.closed
    var latencies: [Instant] = []
    for index in 0..<count {
      var time: Instant = start + Instant(index) * spacing + Instant(random.below(UInt64(spacing)))
      for _ in 0..<Self.viewsBetweenProbes {
        guard let end: Instant = closed, end < time else { break }
        model = next
        closed = next.advance(conditions)?.closed
      }
      guard let closed else { break }
      time = min(time, closed)
      if let latency: Instant = latency(ofProbeAt: time, in: model) { latencies.append(latency) }
    }
    return latencies
  }

  /// Until the probe's block is executed and final here, by its own votes or a descendant's.
  private mutating func latency(ofProbeAt time: Instant, in model: ViewModel) -> Instant? {
    var model: ViewModel = model
    model.offerProbe(at: time, conditions, &random)
    var (executed, final): (Instant, Instant) = (never, never)
    var blocks: Int = 0
    for _ in 0..<Self.viewsPerProbe {
      guard let view: ViewModel.Outcome = model.advance(conditions), view.closed - time <= Duration64.minute else {
        break
      }
      guard let proposed: Instant = view.proposed, !model.isProbeWaiting(conditions) else { continue }
      if proposed >= max(executed, final) { break }
      (executed, final) = (min(executed, view.executed), min(final, view.final, blocks > 0 ? view.parentFinal : never))
      blocks += 1
      if final <= executed || (final < never && blocks > Self.descendants) { break }
    }
    return max(executed, final) < never ? max(executed, final) - time : nil
  }
}
