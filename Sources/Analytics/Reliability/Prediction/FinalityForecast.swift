// Predicted DSR(T) for the present network and for networks with more validators down (DSR-3; docs/spec/operations/reliability.md).

import Consensus
public import Primitives

/// The predicted time until an order is final and executed at the node that took it.
public struct PredictedLatency: Sendable, Equatable {
  let draws: LatencyDistribution

  /// Nanoseconds; nil stands for infinity.
  public var median: Instant? { quantile(perMille: 500) }
  public var p90: Instant? { quantile(perMille: 900) }
  public func quantile(perMille: Int) -> Instant? { draws.quantile(perMille: perMille) }

  /// DSR(T) in millionths, for a deadline in nanoseconds.
  public func share(within deadline: Instant) -> Int64 {
    Int64(draws.finite.count { $0 <= deadline }) * 1_000_000 / Int64(max(draws.count, 1))
  }
}

public struct FinalityForecast: Sendable, Equatable {
  public struct Scenario: Sendable, Equatable {
    public enum Kind: String, Sendable, CaseIterable {
      /// The validators that are unreachable now are down; one more is; f are, or more if more are unreachable.
      case now, oneDown, faultyDown
    }

    public let kind: Kind
    public let down: [String]
    /// The mean time that the least round trips alone explain. Nil without a quorum.
    public let paths: Instant?
    public let latency: PredictedLatency
  }

  public static let validatorsMax: Int = 31
  private static let secondsMax: Int = 16

  /// In the order of `Scenario.Kind`. Empty if the node reaches no quorum.
  public let scenarios: [Scenario]

  public var now: Scenario? { scenarios.first { $0.kind == .now } }

  /// Its cost grows quickly with the size of the committee, so it belongs on a worker thread. Equal inputs and
  /// seeds give equal forecasts. Nil if no link is measured yet, or the input describes no committee of at most `validatorsMax`.
  public init?(_ input: ForecastInput, seed: UInt64 = 1, kinds: [Scenario.Kind] = Scenario.Kind.allCases) {
    var input: ForecastInput = input
    let validators: Range<Int> = input.names.indices
    input.seconds = input.seconds.suffix(Self.secondsMax)
    guard validators.count <= Self.validatorsMax, validators.contains(input.own),
      input.leaders.sorted().elementsEqual(validators), let (seconds, least) = LinkMatrix.measured(input)
    else { return nil }
    let rules: VoteRules = VoteRules(n: validators.count)
    let paths: PathTimes = PathTimes(links: least, rules: rules, leaders: input.leaders, own: input.own)
    let unreachable: Set<Int> = input.down.filter { validators.contains($0) && $0 != input.own }
    var drawn: [Set<Int>: PredictedLatency] = [:]
    scenarios = kinds.compactMap { (kind: Scenario.Kind) in
      let count: Int =
        switch kind {
        case .now: unreachable.count
        case .oneDown: unreachable.count + 1
        case .faultyDown: max(rules.f, unreachable.count)
        }
      guard rules.isQuorum(validators.count - unreachable.count), count < validators.count else { return nil }
      let down: Set<Int> = paths.worst(count, besides: unreachable)
      let latency: PredictedLatency =
        drawn[down] ?? PredictedLatency(draws: LatencyDraws.draw(input, seconds: seconds, without: down, seed: seed))
      drawn[down] = latency
      return Scenario(
        kind: kind, down: down.sorted().map { input.names[$0] }, paths: paths.mean(without: down), latency: latency)
    }
  }
}
