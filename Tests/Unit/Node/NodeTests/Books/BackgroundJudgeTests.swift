// Which thread computes a verdict, when it rests, and who waits for whom. The verdicts are real.

import Books
import Clearing
import Dispatch
import Logging
import Node
import Platform
import Primitives
import ServiceKit
import Sodium
import Synchronization
import TestSupport
import Testing

@Suite struct BackgroundJudgeTests {
  /// A judge whose verifications each begin with a whole slice of work. The first can be held up.
  private final class Fixture: Sendable {
    final class Gate: Sendable {
      let opened = DispatchSemaphore(value: 0)
      let begun = Atomic(0)
      let rests = Atomic(0)
    }

    /// Each rest follows a millisecond of work.
    static let restsMax: Int = Int(Timeout.hang * 1_000)

    let gate = Gate()
    let metrics = NodeMetrics()
    let judge: BackgroundJudge

    /// `isEndless` makes a verification pause again and again, for as long as it is given rests, up to `restsMax`.
    init(holdsFirst: Bool = false, isEndless: Bool = false) {
      let verifier: BackgroundJudge.Verifier = { [gate] batch, pause in
        if gate.begun.add(1, ordering: .relaxed).newValue == 1, holdsFirst { gate.opened.wait() }
        var rests = 0
        repeat {
          rests = gate.rests.load(ordering: .relaxed)
          let end = Clock.threadTime + Duration64.millisecond
          while Clock.threadTime < end {}
          pause()
        } while isEndless && rests < Self.restsMax && gate.rests.load(ordering: .relaxed) > rests
        return batch.pausingVerdict(scheme: .ed25519, pause: pause)
      }
      judge = BackgroundJudge(
        verifier: verifier, sleep: { [gate] _ in gate.rests.add(1, ordering: .relaxed) }, metrics: metrics,
        log: Logger(label: "test"))
    }

    var begun: Int { gate.begun.load(ordering: .relaxed) }
    var rests: Int { gate.rests.load(ordering: .relaxed) }

    func prepare(_ batches: [BatchCase], dueIn wait: Timestamp = 10 * Duration64.minute) {
      judge.prepare(batches.map { BackgroundJudge.Job($0, due: Clock.wall + wait) })
    }

    func execute(_ batch: BatchCase) -> BatchRuling { judge.judge.verdict(on: batch, scheme: .ed25519) }

    func wait(until condition: () -> Bool) async throws {
      let deadline = Clock.monotonic + Int64(Timeout.hang) * Duration64.second
      while !condition() {
        try #require(Clock.monotonic < deadline)
        try await Task.sleep(for: .milliseconds(2))
      }
    }

    func finish() async throws {
      gate.opened.signal()
      try await wait { !judge.isBusy }
    }

    func metric(_ name: String) -> Int? {
      var text = PrometheusText()
      metrics.render(into: &text)
      let line = text.text.split(separator: "\n").first { $0.hasPrefix("novation_private_\(name) ") }
      return line?.split(separator: " ").last.flatMap { Int($0) }
    }

    /// By the background thread and by execution.
    var verdicts: [Int?] { BackgroundJudge.Worker.allCases.map { metric("verdicts_total{thread=\"\($0)\"}") } }
  }

  @Test func `ZK-8: verdicts computed ahead are the real ones, and execution computes nothing`() async throws {
    let node = Fixture()
    let (valid, invalid) = (try JudgedBatches.valid(), try JudgedBatches.invalid(0))
    node.prepare([valid, invalid])
    try await node.finish()
    #expect(node.execute(valid) == .proven(rolledCash: []))
    #expect(node.execute(invalid) == .refused(.badRangeProof))
    #expect(node.verdicts == [2, 0] && node.rests >= 2)
    #expect(node.metric("stall_seconds_count") == 0 && node.metric("verify_seconds_count") == 2)
  }

  @Test func executionComputesAMissingVerdictOnceAndWithoutRest() async throws {
    let node = Fixture()
    let valid = try JudgedBatches.valid()
    #expect(node.execute(valid) == .proven(rolledCash: []))
    #expect(node.execute(valid) == .proven(rolledCash: []))
    node.prepare([valid])
    try await node.finish()
    #expect(node.verdicts == [0, 1] && node.rests == 0)
    #expect(node.metric("stall_seconds_count") == 1)
  }

  @Test func anUrgentBatchIsVerifiedWithoutRest() async throws {
    let node = Fixture()
    node.prepare([try JudgedBatches.valid()], dueIn: BackgroundJudge.lead)
    try await node.finish()
    #expect(node.verdicts == [1, 0] && node.rests == 0)
  }

  @Test func anUrgentBatchThatWaitsEndsTheRests() async throws {
    let node = Fixture(isEndless: true)
    node.prepare([try JudgedBatches.invalid(1)])
    try await node.wait { node.rests > 0 }
    node.prepare([try JudgedBatches.invalid(2)], dueIn: 0)
    try await node.finish()
    #expect(node.verdicts == [2, 0] && node.rests < Fixture.restsMax)
  }

  @Test func anUrgentBatchWithAVerdictHurriesNoOther() async throws {
    let node = Fixture(holdsFirst: true)
    let (decided, later) = (try JudgedBatches.invalid(1), try JudgedBatches.invalid(2))
    node.prepare([later])
    try await node.wait { node.begun > 0 }
    #expect(node.execute(decided) == .refused(.badRangeProof))
    node.prepare([decided], dueIn: 0)
    try await node.finish()
    #expect(node.verdicts == [1, 1] && node.rests > 0)
  }

  @Test func executionEndsTheRestsAndSharesTheWork() async throws {
    let node = Fixture(isEndless: true)
    let valid = try JudgedBatches.valid()
    node.prepare([valid])
    try await node.wait { node.rests > 0 }
    #expect(node.execute(valid) == .proven(rolledCash: []))
    try await node.finish()
    #expect(node.verdicts == [1, 0] && node.rests < Fixture.restsMax)
    #expect(node.metric("stall_seconds_count") == 1)
  }

  @Test func aBatchThatLeftTheQueueIsNotVerified() async throws {
    let node = Fixture(holdsFirst: true)
    node.prepare(try (0..<3).map(JudgedBatches.invalid))
    try await node.wait { node.begun > 0 }
    node.prepare([])
    try await node.finish()
    #expect(node.verdicts == [1, 0])
  }

  @Test func onlyTheNewestVerdictsAreKept() throws {
    let node = Fixture()
    let batches = try (0...BackgroundJudge.verdictsMax).map(JudgedBatches.invalid)
    for batch in batches + batches.dropFirst() { _ = node.execute(batch) }
    #expect(node.begun == batches.count)
    _ = node.execute(batches[0])
    #expect(node.begun == batches.count + 1)
  }
}
