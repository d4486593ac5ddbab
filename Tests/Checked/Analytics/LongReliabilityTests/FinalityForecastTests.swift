// The prediction on networks that are small enough to work out by hand. `SimulatorTests` holds it against real replicas.

import Primitives
import Reliability
import Testing

@Suite struct FinalityForecastTests {
  private static let ms = Duration64.millisecond

  /// Sixteen equal seconds of one-way delays in milliseconds, seen from validator 0.
  private func input(_ count: Int = 4, delay: (Int, Int) -> Int64) -> ForecastInput {
    let second: [[Instant?]] = (0..<count).map { from in (0..<count).map { 2 * delay(from, $0) * Self.ms } }
    return ForecastInput(
      names: (0..<count).map { "v\($0)" }, own: 0, leaders: Array(0..<count),
      seconds: Array(repeating: second, count: 16))
  }

  @Test(arguments: 0..<10 as Range<UInt64>) func extremeInputsDoNotTrap(seed: UInt64) {
    var random = SeededRandom(seed: seed)
    func time() -> Instant {
      [0, 1, -1, .min, .max, .max - 1, 1 << 52, Self.ms, 30 * Self.ms, 3_000 * Self.ms][Int(random.below(10))]
    }
    var wild = input(1 + Int(seed % 5)) { _, _ in 1 }
    wild.seconds = wild.seconds.prefix(1 + Int(random.below(16))).map { second in
      second.map { row in row.dropLast(random.below(9) == 0 ? 1 : 0).map { random.below(3) == 0 ? time() : $0 } }
    }
    (wild.local.batch, wild.local.vote) = ([time(), time()], [time(), time()])
    (wild.local.execution, wild.local.echoWait) = ([time()], [time()])
    (wild.pacing.heartbeat, wild.pacing.gatherTime, wild.pacing.pause) = (time(), time(), time())
    (wild.pacing.sealDelayMin, wild.pacing.sealDelayMax, wild.pacing.pause) = (time(), time(), time())
    (wild.pacing.delayMin, wild.pacing.delayMax) = (time(), time())
    wild.traffic = (0..<random.below(6)).map { _ in
      .init(ordersPerSecond: [.nan, .infinity, -1, 1e-300, 50][Int(random.below(5))], carriesPrices: true)
    }
    wild.down = [-1, 0, 99]
    let latency = FinalityForecast(wild, seed: seed, kinds: [.now])?.now?.latency
    #expect(latency?.share(within: -1) ?? 0 == 0, "no latency is negative")
  }
}
