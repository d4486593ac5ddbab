// Which thread computes a verdict, and who waits for whom. The verdicts are real; a gate stands in for a starved thread.

import Books
import Clearing
import Dispatch
import Glibc
import Logging
import Node
import Platform
import Primitives
import Sodium
import Synchronization
import Testing

@Suite struct BackgroundJudgeTests {
  /// A judge whose first verification can be held up.
  private final class Fixture: Sendable {
    final class Gate: Sendable {
      let opened = DispatchSemaphore(value: 0)
      /// For each verification that has begun, whether its thread was idle.
      let begun = Mutex<[Bool]>([])
    }

    let gate = Gate()
    let metrics = NodeMetrics()
    let judge: BackgroundJudge

    init(holdsFirst: Bool = false) {
      let verifier = BatchJudge { [gate] batch, scheme in
        let count = gate.begun.withLock {
          $0.append(ThreadPriority.isIdle)
          return $0.count
        }
        if holdsFirst, count == 1 { gate.opened.wait() }
        return batch.verdict(scheme: scheme)
      }
      judge = BackgroundJudge(verifier: verifier, metrics: metrics, log: Logger(label: "test"))
    }

    var begun: [Bool] { gate.begun.withLock { $0 } }

    func execute(_ batch: BatchCase) -> BatchRuling { judge.judge.verdict(on: batch, scheme: .ed25519) }

    func wait(until condition: () -> Bool) async throws {
      while !condition() { try await Task.sleep(for: .milliseconds(2)) }
    }

    func finish() async throws {
      gate.opened.signal()
      try await wait { !judge.isBusy }
    }

    func metric(_ name: String) -> Int? {
      var text = PrometheusText()
      metrics.registry.render(into: &text)
      let line = text.text.split(separator: "\n").first { $0.hasPrefix("novation_private_\(name) ") }
      return line?.split(separator: " ").last.flatMap { Int($0) }
    }

    /// By the idle thread, the ordinary thread and execution.
    var verdicts: [Int?] { BackgroundJudge.Worker.allCases.map { metric("verdicts_total{thread=\"\($0)\"}") } }
  }

  @Test func `ZK-8: verdicts computed ahead are the real ones, and execution computes nothing`() async throws {
    let node = Fixture()
    let (valid, invalid) = (try JudgedBatches.valid(), try JudgedBatches.invalid(0))
    node.judge.prepare(urgent: [valid], later: [invalid])
    try await node.finish()
    #expect(node.execute(valid) == .proven(rolledCash: []))
    #expect(node.execute(invalid) == .refused(.badRangeProof))
    #expect(node.verdicts == [1, 1, 0])
    #expect(node.begun.filter { $0 }.count == 1)
    #expect(node.metric("stall_seconds_count") == 0 && node.metric("verify_seconds_count") == 2)
  }

  @Test func executionComputesAMissingVerdictOnce() async throws {
    let node = Fixture()
    let valid = try JudgedBatches.valid()
    #expect(node.execute(valid) == .proven(rolledCash: []))
    #expect(node.execute(valid) == .proven(rolledCash: []))
    node.judge.prepare(urgent: [valid], later: [valid])
    try await node.finish()
    #expect(node.verdicts == [0, 0, 1])
    #expect(node.metric("stall_seconds_count") == 1)
  }

  @Test func nobodyWaitsForAStarvedThread() async throws {
    let node = Fixture(holdsFirst: true)
    let (first, second) = (try JudgedBatches.invalid(1), try JudgedBatches.invalid(2))
    node.judge.prepare(urgent: [], later: [first, second])
    try await node.wait { !node.begun.isEmpty }
    #expect(node.execute(first) == .refused(.badRangeProof))
    node.judge.prepare(urgent: [second], later: [])
    try await node.wait { node.verdicts[1] == 1 }
    try await node.finish()
    #expect(node.begun == [true, false, false])
    #expect(node.verdicts == [1, 1, 1])
  }

  @Test func executionSharesTheWorkOfTheOrdinaryThread() async throws {
    let node = Fixture(holdsFirst: true)
    let valid = try JudgedBatches.valid()
    node.judge.prepare(urgent: [valid], later: [])
    try await node.wait { !node.begun.isEmpty }
    DispatchQueue.global().asyncAfter(deadline: .now() + .milliseconds(20)) { node.gate.opened.signal() }
    let ruling: BatchRuling = await withCheckedContinuation { caller in
      let code = DetachedThread.start { caller.resume(returning: node.execute(valid)) }
      #expect(code == 0)
    }
    try await node.finish()
    #expect(ruling == .proven(rolledCash: []))
    #expect(node.verdicts == [0, 1, 0])
  }

  @Test func aBatchThatLeftTheQueueIsNotVerified() async throws {
    let node = Fixture(holdsFirst: true)
    node.judge.prepare(urgent: try (0..<3).map(JudgedBatches.invalid), later: [])
    try await node.wait { !node.begun.isEmpty }
    node.judge.prepare(urgent: [], later: [])
    try await node.finish()
    #expect(node.verdicts == [0, 1, 0])
  }

  @Test func onlyTheNewestVerdictsAreKept() throws {
    let node = Fixture()
    let batches = try (0...BackgroundJudge.verdictsMax).map(JudgedBatches.invalid)
    for batch in batches + batches.dropFirst() { _ = node.execute(batch) }
    #expect(node.begun.count == batches.count)
    _ = node.execute(batches[0])
    #expect(node.begun.count == batches.count + 1)
  }

  /// The timer's signal shows by ending a long sleep.
  @Test func aYieldingThreadIsInterruptedOnlyMeanwhile() async {
    let (inside, after): (Int32, Int32) = await withCheckedContinuation { caller in
      let code = DetachedThread.start {
        var inside: Int32 = 0
        ThreadPriority.yielding { inside = usleep(30_000_000) }
        caller.resume(returning: (inside, usleep(5000)))
      }
      #expect(code == 0)
    }
    #expect(inside == -1 && after == 0)
  }
}
