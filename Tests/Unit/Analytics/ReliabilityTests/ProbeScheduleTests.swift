// DSR-1 on a model timeline.

import Primitives
import Reliability
import Testing

@testable import ReliabilityFixtures

@Suite struct ProbeScheduleTests {
  static let second = Duration64.second
  static let ms = Duration64.millisecond

  private func share(_ model: ProbeModel, last seconds: Int, within deadline: Int64 = second) throws -> Double {
    Double(try #require(model.log.window(last: seconds).share(within: deadline)).interval.share) / 1e6
  }

  @Test(arguments: [ProbeModel.Traffic.prices, .clients], ProbeModel.Fault.allCases)
  func dsr1_aVersion1ChainGetsTheSameFigureWithoutProbes(traffic: ProbeModel.Traffic, fault: ProbeModel.Fault) throws {
    for phase in [10, 500, 995] as [Int64] {
      var model = ProbeModel(traffic, seed: UInt64(phase))
      model.conditions.sendsProbes = false
      model.fault = fault
      model.outage = ProbeModel.tenInAHundred(phase: phase * Self.ms)
      try model.run(seconds: 1_020)
      let share = try share(model, last: 1_000)
      #expect((0.89...0.915).contains(share), "phase \(phase) ms")
      #expect(model.sent.isEmpty && model.log.window(last: 1_000).latencies.quantile(perMille: 500) == 4 * Self.ms)
    }
  }

  @Test(arguments: [4, 7], [4, 400] as [Int64])
  func anIdleValidatorSendsOneProbeInTwoSecondsPerValidator(validators: Int, milliseconds: Int64) throws {
    var model = ProbeModel(.prices)
    model.conditions.validators = validators
    model.latency = { _, _ in milliseconds * Self.ms }
    try model.run(seconds: 600)
    let window = model.log.window(last: 560)
    #expect(abs(window.count(of: .measured) - 560 / (2 * validators)) <= 1)
    #expect(window.count >= 559 && window.busyCount == 0)
    #expect(try share(model, last: 560) == 1)
  }

  @Test func aBusyValidatorSendsEverySecondAtUniformInstants() throws {
    var model = ProbeModel(.clients)
    try model.run(seconds: 1_010)
    let window = model.log.window(last: 1_000)
    #expect(window.count(of: .carried) == 0 && window.busyCount == window.count)
    let tenths = Dictionary(grouping: model.sent.suffix(1_000)) { $0.at % Self.second / (100 * Self.ms) }
    #expect(tenths.count == 10 && tenths.values.allSatisfy { (98...102).contains($0.count) })
  }

  @Test(arguments: 1...4 as ClosedRange<UInt64>) func idleProbesCoverPhasesAndLeadersEvenly(seed: UInt64) throws {
    var model = ProbeModel(.prices, seed: seed)
    try model.run(seconds: 1_000)
    let probes = Array(model.sent.suffix(112))
    for start in 0...probes.count - 8 {
      let phases = probes[start..<start + 8].map { $0.at % Self.second }.sorted()
      let gaps = zip(phases, phases.dropFirst() + [phases[0] + Self.second]).map { $1 - $0 }
      #expect(gaps.allSatisfy { $0 < 150 * Self.ms })
    }
    let leaders = Dictionary(grouping: probes, by: \.leader)
    #expect(leaders.count == 4 && leaders.values.allSatisfy { (26...30).contains($0.count) })
  }

  /// A fifth of each second is slow, and one leader in four, but neither enough to look like a stall.
  @Test(arguments: [ProbeModel.Traffic.prices, .clients])
  func carriedSecondsKeepTheDistribution(traffic: ProbeModel.Traffic) throws {
    var model = ProbeModel(traffic)
    model.latency = { time, leader in
      (time % Self.second < 200 * Self.ms ? 40 : leader == 2 ? 20 : 4) * Self.ms
    }
    try model.run(seconds: 4_000)
    #expect(abs(try share(model, last: 3_900, within: 30 * Self.ms) - 0.8) < 0.03)
    #expect(abs(try share(model, last: 3_900, within: 10 * Self.ms) - 0.6) < 0.05)
  }

  /// A quarter of each second is slow, at a phase that no observation has.
  @Test func recurringSlownessThatOnlyProbesMeetKeepsItsWeight() throws {
    var model = ProbeModel(.prices)
    model.latency = { time, _ in
      (300 * Self.ms..<550 * Self.ms).contains(time % Self.second) ? 400 * Self.ms : 4 * Self.ms
    }
    try model.run(seconds: 2_000)
    let share = try share(model, last: 1_900, within: 250 * Self.ms)
    #expect((0.72...0.78).contains(share))
  }

  @Test func aLongStallLeavesTheLaneToClients() throws {
    var model = ProbeModel(.heartbeats)
    let stall = 100 * Self.second..<700 * Self.second
    model.outage = { stall.contains($0) ? stall : nil }
    try model.run(seconds: 690)
    #expect(model.mostInLane == ProbeSchedule.inFlightMax)
    #expect(try share(model, last: 580) == 0)
    #expect(abs(try #require(model.log.failingFor) - 590 * Self.second) < 2 * Self.second)
    try model.run(seconds: 110)
    let window = model.log.window(last: 750)
    #expect(abs(window.count(of: .unfinished) - 540) <= 2 && window.count(of: .pending) == 0)
    #expect(abs(try #require(window.waits.max()) - 600 * Self.second) < 2 * Self.second)
    #expect(try share(model, last: 95) == 1 && model.log.failingFor == nil)
    // Every second was reported once.
    #expect((0...1).contains(model.log.window(last: 900).count - model.settled.count))
  }

  @Test func aRefusedProbeFails() {
    var schedule = ProbeSchedule(
      recorder: ProbeRecorder(saved: ProbeLog(), at: 0, wall: ProbeModel.wallOrigin), heartbeat: Self.second, seed: 1,
      at: 0)
    schedule.finalized(through: 0, probes: [], hasClientTransactions: false, at: 0, .init())
    schedule.tick(at: schedule.nextInstant, .init()) { 7 }
    schedule.refused(6)
    #expect(schedule.recorder.takeSettled().isEmpty)
    schedule.refused(7)
    #expect(schedule.recorder.takeSettled().map(\.outcome) == [.refused])
  }

  @Test func aNewNetworkCountsFromItsFirstBlock() throws {
    var model = ProbeModel(.prices)
    model.outage = { $0 < 300 * Self.second ? 0..<300 * Self.second : nil }
    try model.run(seconds: 299)
    #expect(model.log.isEmpty && model.sent.isEmpty)
    try model.run(seconds: 101)
    #expect(try share(model, last: 3_600) == 1 && model.log.window(last: 3_600).count >= 98)
  }

  @Test func timeOutsideTheValidatorSetDoesNotCount() throws {
    var model = ProbeModel(.prices)
    model.fault = .killed
    try model.run(seconds: 100)
    model.conditions.isValidator = false
    try model.run(seconds: 100)
    model.suspend(seconds: 100)
    try model.restart()
    model.conditions.isValidator = true
    try model.run(seconds: 100)
    #expect(try share(model, last: 3_600) == 1 && (196...200).contains(model.log.window(last: 3_600).count))
    model.suspend(seconds: 100)
    try model.restart()
    #expect((99...101).contains(model.log.window(last: 3_600).count(of: .down)))
  }

  @Test(arguments: [500, 200_000] as [Int64]) func aSuspendIsMissed(seconds: Int64) throws {
    var model = ProbeModel(.prices)
    try model.run(seconds: 100)
    model.suspend(seconds: seconds)
    try model.run(seconds: 100)
    #expect(abs(model.log.window(last: 86_400).count(of: .missed) - Int(min(seconds, 86_300))) <= 2)
    #expect(try share(model, last: 95) == 1)
  }

  @Test(arguments: [3, -3, 7_200, -7_200, 400_000_000, -1_900_000_000, 7_400_000_000] as [Int64])
  func settingTheClockNeitherAddsNorLosesResults(seconds: Int64) throws {
    var model = ProbeModel(.prices)
    model.fault = .killed
    try model.run(seconds: 100)
    model.wallError = seconds * Self.second
    try model.run(seconds: 100)
    try model.restart()
    try model.run(seconds: 100)
    let window = model.log.window(last: 86_400)
    #expect((297...300).contains(window.count) && window.latencies.infinite <= 1)
  }

  @Test func aClockSetBackDuringDowntimeKeepsTheResults() throws {
    var model = ProbeModel(.prices)
    model.fault = .killed
    try model.run(seconds: 100)
    model.wallError = -Duration64.day
    try model.restart()
    try model.run(seconds: 100)
    #expect((197...201).contains(model.log.window(last: 3_600).count))
  }

  @Test func downtimeOfMoreThanADayFailsTheWholeDay() throws {
    var model = ProbeModel(.prices)
    model.fault = .killed
    try model.run(seconds: 20)
    model.suspend(seconds: 1_000_000)
    try model.restart()
    let window = model.log.window(last: 86_400)
    #expect(window.count >= 86_399 && window.count(of: .down) == window.count)
  }
}
