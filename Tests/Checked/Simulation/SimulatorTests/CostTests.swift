import TestSupport
import Foundation
import Primitives
import Simulator
import Testing

extension SimulationOptions {
  /// Four validators on one machine, with `seconds` of load after the first second.
  fileprivate static func local(rate: UInt64, seconds: Int64 = 1, _ change: (inout CostOptions) -> Void = { _ in })
    -> SimulationOptions
  {
    var options = SimulationOptions.calm(seed: 1, duration: (1 + seconds) * Duration64.second)
    options.network.latencyMin = 30 * Duration64.microsecond
    options.network.latencyMean = 10 * Duration64.microsecond
    options.clock.skew = 0
    options.disk.syncMin = 375 * Duration64.microsecond
    options.disk.syncMean = 125 * Duration64.microsecond
    options.load.rate = rate * 1_000
    options.load.reads = 0
    var costs = CostOptions()
    change(&costs)
    options.costs = costs
    return options
  }
}

@Suite struct CostTests {
  private func run(_ options: SimulationOptions) -> SimulationReport {
    let report = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    return report
  }

  private func median(_ options: SimulationOptions) throws -> Instant {
    try #require(run(options).latency(perMille: 500))
  }

  @Test func `TUNE-4 Costs are charged only on request, and a run with them repeats exactly`() {
    var free = SimulationOptions.local(rate: 100)
    free.costs = nil
    #expect(run(free).usage.isEmpty)
    let (first, second) = (run(.local(rate: 100)), run(.local(rate: 100)))
    #expect(first.traceHash == second.traceHash && first.usage == second.usage && first.usage.count == 4)
  }

  @Test func `TUNE-4 Transactions arrive at the stated rate`() {
    #expect((1_850...2_150).contains(run(.local(rate: 1_000, seconds: 2)).transactions))
  }

  @Test func `TUNE-4 Processor time is the sum of each host's work at its prices`() {
    let report = run(.local(rate: 200) { $0.slowdownPercent = [2: 300] })
    for (host, usage) in report.usage.enumerated() {
      let time = Work.allCases.reduce(0) { $0 + usage.work[$1] * ProcessorCosts.measured[$1] }
      #expect(usage.processorTime == time * (host == 2 ? 3 : 1))
      #expect(usage.loopTime < usage.processorTime && usage.loopTime <= report.elapsed)
      #expect(Work.allCases.filter { usage.work[$0] == 0 } == [])
      #expect(usage.work[.block] >= Int64(report.height) - 2)
      #expect(usage.work[.transactionExecuted] >= Int64(report.receipts) * 9 / 10)
    }
  }

  @Test(arguments: [Work.request, .check, .block, .socketWrite, .journalWrite])
  func `TUNE-4 A receipt waits for the work on its path`(work: Work) throws {
    let price = 5 * Duration64.millisecond
    let free = run(.local(rate: 10, seconds: 2) { $0.processor = ProcessorCosts([:]) })
    let charged = run(.local(rate: 10, seconds: 2) { $0.processor = ProcessorCosts([work: price]) })
    #expect(try #require(free.latency(perMille: 500)) < price)
    #expect(try #require(charged.latency(perMille: 500)) > price)
  }

  @Test func `TUNE-4 Inputs share a turn when the loop is slow, without more events`() throws {
    func inputsPerTurn(_ report: SimulationReport) -> Double {
      Double(report.usage[0].work[.messageReceived] + report.usage[0].work[.request]) / Double(report.usage[0].turns)
    }
    let quick = run(.local(rate: 1_000) { $0.processor = ProcessorCosts([.turn: 1_000]) })
    let slow = run(.local(rate: 1_000) { $0.processor = ProcessorCosts([.turn: 10 * Duration64.millisecond]) })
    #expect(inputsPerTurn(slow) > 2 * inputsPerTurn(quick))
    #expect(slow.events < quick.events && slow.overdue == 0)
  }

  @Test func `TUNE-4 Hosts that share a core never use more than it has`() throws {
    let slowed = Dictionary(uniqueKeysWithValues: (0..<4).map { ($0, Int64(400)) })
    let own = run(.local(rate: 300, seconds: 3) { $0.slowdownPercent = slowed })
    let shared = run(.local(rate: 300, seconds: 3) { ($0.slowdownPercent, $0.sharedCores) = (slowed, 1) })
    #expect(own.usage.reduce(0) { $0 + $1.processorTime } > own.elapsed)
    // Work is charged when it begins.
    #expect(shared.usage.reduce(0) { $0 + $1.processorTime } < shared.elapsed + 100 * Duration64.millisecond)
    #expect(try #require(shared.latency(perMille: 500)) > 2 * #require(own.latency(perMille: 500)))
  }

  @Test func `TUNE-4 A narrow uplink queues what a host sends`() throws {
    let wide = run(.local(rate: 300, seconds: 2))
    let limit = try #require(wide.usage.map(\.bytesSent).min()) / 6
    let narrow = run(.local(rate: 300, seconds: 2) { $0.uplinkBytesPerSecond = limit })
    for usage in narrow.usage { #expect(usage.bytesSent < limit * (narrow.elapsed / Duration64.second + 1)) }
    #expect(try #require(narrow.latency(perMille: 500)) > 2 * #require(wide.latency(perMille: 500)))
  }

  @Test(arguments: TestVolume.first(2, of: 1...6 as ClosedRange<UInt64>))
  func `TUNE-4 The protocol's checks hold under faults with costs`(seed: UInt64) {
    var options = SimulationOptions.swarm(seed: seed, validators: 4, duration: 60 * Duration64.second)
    var costs = CostOptions()
    costs.sharedCores = seed % 2 == 0 ? 2 : nil
    costs.uplinkBytesPerSecond = 10_000_000
    options.costs = costs
    #expect(run(options).height > 10)
  }
}

/// For comparison with `make bench`, whose four validators share two cores.
@Suite(
  .serialized, .enabled(if: ProcessInfo.processInfo.environment["NOVATION_MEASURE"] != nil, "set NOVATION_MEASURE"))
struct CostMeasurements {
  @Test(arguments: [100, 1_000, 4_000, 6_000, 7_000, 8_000, 10_000] as [UInt64]) func devnet(rate: UInt64) {
    let seconds: Int64 = rate > 1_000 ? 1 : 3
    let report = Simulation(.local(rate: rate, seconds: seconds) { $0.sharedCores = 2 }).run()
    let cores = Double(report.usage.reduce(0) { $0 + $1.processorTime }) / Double(seconds * Duration64.second)
    let (p50, p99) = (report.latency(perMille: 500) ?? 0, report.latency(perMille: 990) ?? 0)
    print(
      "\(rate) tx/s: \(String(format: "%.2f", cores)) cores, p50 \(p50 / 1_000) us, p99 \(p99 / 1_000) us, "
        + "\(report.height) blocks, \(report.receipts) receipts, \(report.events) events")
  }
}
