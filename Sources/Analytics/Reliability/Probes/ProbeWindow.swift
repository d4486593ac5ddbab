// The figures of a span of probes: DSR(T) with its interval (DSR-2), quantiles and counts.

import Primitives

/// DSR(T) over one window.
public struct DeadlineShare: Equatable, Sendable {
  /// Probes that were final within the deadline, of those that are a second old.
  public let within: Int
  public let judged: Int
  /// The longest run of probes that failed the deadline, in seconds.
  public let longestFailure: Int
  /// DSR-2: how many independent samples the judged probes are worth. It can be below one.
  public let effectiveSamples: Double
  /// The share and its 95 % interval, in 1e-6.
  public let interval: BinomialInterval
}

/// The probes of one span of seconds. Each figure costs one pass, or one sort for quantiles.
public struct ProbeWindow: Sendable {
  /// DSR-2: however smoothly they went, the probes of this many seconds count as one sample.
  public static let secondsPerSample: Int = 60

  /// DSR-10: an order that takes longer outlives the price that it was based on.
  public static let tradingDeadline: Int64 = 3 * Duration64.second

  /// The span that was asked for. The log may cover less of it.
  public let span: Range<UnixSecond>
  let first: UnixSecond
  let results: [ProbeResult?]
  let now: Int64

  /// Seconds that have a result.
  public var count: Int { results.count { $0 != nil } }

  /// Seconds in which clients' transactions were being finalised.
  public var busyCount: Int { results.count { $0?.isBusy == true } }

  public func count(of outcome: ProbeOutcome) -> Int { results.count { $0?.outcome == outcome } }

  /// DSR(T) for a deadline in nanoseconds. Every deadline judges the same probes, those that are a second old, so the share
  /// never falls as the deadline grows. One that is still pending has missed them all. Nil if none can be judged.
  public func share(within deadline: Int64) -> DeadlineShare? { share { $0.isFinal(within: deadline) } }

  /// DSR-10: the share of time in which one could trade.
  public var tradable: DeadlineShare? { share { !$0.isMarketClosed && $0.isFinal(within: Self.tradingDeadline) } }

  private func share(where succeeds: (ProbeResult) -> Bool) -> DeadlineShare? {
    var (within, judged, run, longest): (Int, Int, Int, Int) = (0, 0, 0, 0)
    forEachJudged { (result: ProbeResult) in
      judged += 1
      let isWithin = succeeds(result)
      within += isWithin ? 1 : 0
      run = isWithin ? 0 : run + 1
      longest = max(longest, run)
    }
    let samples: Double = Double(judged) / Double(max(Self.secondsPerSample, 2 * longest))
    return BinomialInterval(within, of: judged, effectiveSamples: samples).map {
      DeadlineShare(within: within, judged: judged, longestFailure: longest, effectiveSamples: samples, interval: $0)
    }
  }

  /// The latencies of the probes that are at least a second old, with every failure as infinite.
  public var latencies: LatencyDistribution {
    var finite: [Int64] = []
    var infinite: Int = 0
    forEachJudged { (result: ProbeResult) in
      if let latency: Int64 = result.latency { finite.append(latency) } else { infinite += 1 }
    }
    return LatencyDistribution(finite: finite, infinite: infinite)
  }

  /// For each probe that is at least a second old, oldest first, the nanoseconds that an order offered at its instant would
  /// have taken. A failed probe lasts until a later one was final, or until now if none was.
  public var waits: [Int64] {
    var waits: [Int64] = []
    var recovery: Int64 = now
    for index in results.indices.reversed() {
      guard let result: ProbeResult = results[index] else { continue }
      let instant: Int64 = instant(of: result, at: index)
      if let latency: Int64 = result.latency { recovery = min(recovery, instant + latency) }
      if now - instant >= Duration64.second { waits.append(result.latency ?? max(recovery - instant, 0)) }
    }
    return waits.reversed()
  }

  private func instant(of result: ProbeResult, at index: Int) -> Int64 {
    (first + Int64(index)) * Duration64.second + result.offset
  }

  private func forEachJudged(_ body: (ProbeResult) -> Void) {
    for index in results.indices {
      guard let result = results[index], now - instant(of: result, at: index) >= Duration64.second else { continue }
      body(result)
    }
  }
}

/// Latencies in nanoseconds, some of which are infinite.
public struct LatencyDistribution: Equatable, Sendable {
  /// In ascending order.
  public let finite: [Int64]
  public let infinite: Int

  public init(finite: [Int64], infinite: Int) {
    self.finite = finite.sorted()
    self.infinite = max(infinite, 0)
  }

  public var count: Int { finite.count + infinite }

  /// The nearest-rank quantile. Nil if it is infinite, or if there are no samples.
  public func quantile(perMille: Int) -> Int64? {
    let rank = nearestRank(perMille: perMille, of: count)
    return rank <= finite.count ? finite[rank - 1] : nil
  }
}
