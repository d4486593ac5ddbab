// The prediction of docs/spec/operations/reliability.md against the latencies of real replicas in the simulator.

import Scenarios
import Primitives
import Reliability
import Simulator
import TestSupport
import Testing

@Suite struct PredictionTests {
  private static let ms = Duration64.millisecond

  struct Network: Sendable, CustomTestStringConvertible {
    var testDescription: String
    var validators = 4
    /// One way, in milliseconds.
    var delay: @Sendable (Int, Int) -> Int64
    var jitter: Int64 = 0
    var ordersPerSecond: UInt64 = 0
    var down: Set<Int> = []
    var own = 0
    /// The minimum block interval of every validator, in milliseconds.
    var interval: Int64 = 0
    /// The validators learn, and are expected to pass these over.
    var passedOver: Set<Int> = []
  }

  private static let regions: @Sendable (Int, Int) -> Int64 = {
    [[1, 35, 70], [35, 1, 100], [70, 100, 1]][$0 % 3][$1 % 3]
  }
  private static let oneFar: @Sendable (Int, Int) -> Int64 = { $0 == 3 || $1 == 3 ? 60 : 2 }

  static let networks: [Network] = [
    Network(testDescription: "10 ms, idle", delay: { _, _ in 10 }),
    Network(testDescription: "50 ms, idle", delay: { _, _ in 50 }),
    Network(testDescription: "50 ms, 4 orders a second", delay: { _, _ in 50 }, ordersPerSecond: 4),
    Network(testDescription: "50 ms, views back to back", delay: { _, _ in 50 }, ordersPerSecond: 40),
    Network(testDescription: "10 ms, 40 orders a second", delay: { _, _ in 10 }, ordersPerSecond: 40),
    Network(testDescription: "20 ms with jitter", delay: { _, _ in 20 }, jitter: 5, ordersPerSecond: 4),
    Network(testDescription: "one down, idle", delay: { _, _ in 25 }, down: [2]),
    Network(testDescription: "one down, loaded", delay: { _, _ in 25 }, ordersPerSecond: 40, down: [2]),
    Network(testDescription: "one far, seen from near", delay: oneFar, ordersPerSecond: 4),
    Network(testDescription: "one far, seen from far", delay: oneFar, ordersPerSecond: 4, own: 3),
    Network(testDescription: "seven in three regions", validators: 7, delay: regions, ordersPerSecond: 10),
    Network(testDescription: "seven on the slow path", validators: 7, delay: { _, _ in 20 }, down: [2, 5]),
    Network(testDescription: "1 ms, an interval, loaded", delay: { _, _ in 1 }, ordersPerSecond: 100, interval: 25),
    Network(testDescription: "1 ms, a long interval", delay: { _, _ in 1 }, ordersPerSecond: 10, interval: 100),
    Network(testDescription: "50 ms, a shorter interval", delay: { _, _ in 50 }, ordersPerSecond: 40, interval: 25),
    Network(
      testDescription: "one far and passed over", delay: { max($0, $1) == 3 ? 73 : 5 }, ordersPerSecond: 20,
      passedOver: [3]),
  ]

  @Test(arguments: TestVolume.choose(quick: [1, 3, 6, 8, 12, 15].map { networks[$0] }, full: networks))
  func `DSR-3: the median and p90 are within 20 percent`(network: Network) throws {
    let validators = 0..<network.validators
    var options = SimulationOptions.calm(seed: 7, validators: network.validators)
    options.network.latencies = validators.map { from in validators.map { network.delay(from, $0) * Self.ms } }
    options.network.latencyMean = network.jitter * Self.ms
    options.clock.skew = Self.ms
    (options.disk.syncMin, options.disk.syncMean) = (Self.ms / 2, 0)
    (options.load.rate, options.load.reads) = (network.ordersPerSecond * 1_000, 0)
    options.absent = network.down
    if network.interval > 0 || network.passedOver != [] {
      options.tuning = TuningOptions(intervals: [network.interval * Self.ms])
    }
    // A quiet network is cheap to run, and its p90 lies on the edge of the price round.
    let (probes, pause): (Int, Int64) =
      network.ordersPerSecond == 0 ? (400, 700) : network.ordersPerSecond < 10 ? (150, 400) : (120, 100)
    let run = ProbedRun(options, validator: network.own, probes: probes, pause: pause * Self.ms)
    #expect(run.violations.isEmpty, "\(run.violations)")

    var input = ForecastInput(
      names: validators.map(String.init), own: network.own, leaders: run.leaders, seconds: run.linkSeconds)
    input.down = network.down
    (input.pacing.pause, input.passedOver) = (network.interval * Self.ms, network.passedOver)
    input.local.vote = [options.disk.syncMin]
    // An answer waits 2 ms for another record to share its write.
    input.local.echoWait = [2 * Self.ms + options.disk.syncMin]
    let rate = Double(network.ordersPerSecond) / Double(network.validators - network.down.count)
    input.traffic = validators.map { _ in .init(ordersPerSecond: rate, carriesPrices: true) }
    let predicted = try #require(FinalityForecast(input, kinds: [.now])?.now?.latency)
    let finite = run.latencies.compactMap(\.self)
    let observed = LatencyDistribution(finite: finite, infinite: run.latencies.count - finite.count)
    for perMille in [500, 900] {
      let expected = Double(try #require(observed.quantile(perMille: perMille)))
      let error = Double(try #require(predicted.quantile(perMille: perMille))) / expected - 1
      #expect(abs(error) <= 0.2, "quantile \(perMille): observed \(expected / 1e6) ms, error \(error)")
    }
  }

  @Test(arguments: TestVolume.first(1, of: [4, 3] as [UInt64])) func `RTT-3: liars distort only their own links`(
    seed: UInt64
  ) {
    let report = LinkAttack.run(seed: seed)
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.height > 20)
  }
}
