// What `bench link` prints.

public import Benchmarks
public import Platform
import Primitives

public struct LinkBenchReport: BenchResult, Codable, Sendable {
  public struct Load: Codable, Sendable {
    public var offeredPerSecond: Double
    public var seconds: Double
    /// Within the measured window.
    public var settledPerSecond: Double
    /// From when a packet was due to its settlement.
    public var latency: LatencySummary
    /// Due, but never sent because the source was too far behind.
    public var unsent: Int
    public var relayerCores: Double
    /// Of both networks together.
    public var nodeCores: Double

    /// `settlements` has the time of each packet, in order. The first process of `outcome` is the relayer.
    init(rate: Double, outcome: LoadOutcome, settlements: [Instant]) {
      let window: Range<Instant> = outcome.start..<outcome.start + Int64(outcome.seconds * Double(Duration64.second))
      var samples: LatencySamples = LatencySamples()
      for (number, time) in settlements.enumerated() {
        let due: Instant = outcome.start - Bench.warmup + (Pacing.open(perSecond: rate).due(number) ?? 0)
        if due >= window.lowerBound { samples.add(time - due) }
      }
      (offeredPerSecond, seconds, unsent) = (rate, outcome.seconds, outcome.unsent)
      settledPerSecond = Double(settlements.count(where: window.contains)) / outcome.seconds
      latency = LatencySummary(samples)
      relayerCores = outcome.processCores.first ?? 0
      nodeCores = outcome.processCores.dropFirst().reduce(0, +)
    }
  }

  /// Packets by the senders' receipts, and by the two networks' counters.
  public struct Check: Codable, Sendable {
    public var acknowledged: UInt64
    public var sent: UInt64
    public var received: UInt64
    public var refused: UInt64
    public var settled: UInt64
    /// Among the recipients, the two link accounts, and the senders with the escrow.
    public var wrongBalances: Int

    public var isExactlyOnce: Bool {
      [sent, received, settled].allSatisfy { $0 == acknowledged } && refused == 0 && wrongBalances == 0
    }
  }

  public var link: String
  /// One at a time, from submission to settlement at the source.
  public var transfer: LatencySummary
  public var load: Load
  public var check: Check

  public func render(style: Style) -> String {
    var facts: Facts = Facts()
    facts.add("one transfer", "settled in " + Self.describe(transfer))
    facts.add(
      "under load",
      "\(Self.whole(load.settledPerSecond)) packets a second settled of \(Self.whole(load.offeredPerSecond)) offered"
        + (load.unsent > 0 ? "; \(load.unsent) were never sent" : ""))
    facts.add("", "settled in " + Self.describe(load.latency))
    facts.add(
      "processor",
      "relayer \(Self.whole(100 * load.relayerCores)) % of a core, all nodes \(Self.whole(100 * load.nodeCores)) %")
    let counts: String =
      "\(check.acknowledged) acknowledged, \(check.sent) sent, \(check.received) received, \(check.refused) refused, "
      + "\(check.settled) settled; \(check.wrongBalances) wrong balances"
    facts.add("exactly once", check.isExactlyOnce ? .init("yes: " + counts, .green) : .init("NO: " + counts, .red))
    return facts.render(style: style)
  }

  private static func describe(_ latency: LatencySummary) -> String {
    "\(whole(latency.p50Milliseconds)) ms (p50), \(whole(latency.p99Milliseconds)) ms (p99) of \(latency.samples) packets"
  }

  private static func whole(_ value: Double?) -> String {
    value.flatMap { Int64(exactly: $0.rounded()) }.map(HumanText.count) ?? "-"
  }
}
