// ZK-8: computes the verdicts on private books' batches before execution asks for them. It changes only when a verdict
// is known, never what it is.

public import Books
import Glibc
public import Logging
import Platform
public import Primitives
import Sodium
import Synchronization

/// Remembers verdicts by `BatchCase.digest`, and computes them ahead on a thread that exists only while it has work.
///
/// The thread rests most of the time, and stops resting once a batch is nearly due or execution waits for it. A lower
/// priority would not do: the service's sandbox forbids it, and Linux applies it only within one session or cgroup.
public final class BackgroundJudge: Sendable {
  /// Who computes a verdict.
  public enum Worker: String, CaseIterable, Sendable {
    case background, execution
  }

  public struct Job: Sendable {
    public let batch: BatchCase
    /// In block time.
    public let due: Timestamp

    public init(_ batch: BatchCase, due: Timestamp) { (self.batch, self.due) = (batch, due) }
  }

  /// Computes a verdict under Ed25519, and calls `pause` between the steps.
  public typealias Verifier = @Sendable (BatchCase, _ pause: () -> Void) -> BatchRuling

  /// Twice as many as can be pending, so a verdict outlasts its batch's time in the queue.
  public static let verdictsMax: Int = 2 * BookLimits.openBooks
  /// A batch is urgent from this long before it is due, which is enough to verify the largest book.
  public static let lead: Timestamp = 1500 * Duration64.millisecond

  private final class Verdict: Sendable {
    let digest: Digest
    let ruling: Mutex<BatchRuling?> = Mutex(nil)
    /// Held while the ruling is computed.
    let computing: Mutex<Void> = Mutex(())
    let isAwaited: Atomic<Bool> = Atomic(false)

    init(_ digest: Digest) { self.digest = digest }

    var known: BatchRuling? { ruling.withLock { $0 } }
  }

  private struct State {
    /// Oldest first.
    var verdicts: [Verdict] = []
    var waiting: [Job] = []
    var isRunning: Bool = false
  }

  private let state: Mutex<State> = Mutex(State())
  private let verifier: Verifier
  private let sleep: @Sendable (_ nanoseconds: Int64) -> Void
  private let metrics: BookMetrics
  private let log: Logger

  public convenience init(metrics: NodeMetrics, log: Logger) {
    self.init(
      verifier: { $0.pausingVerdict(scheme: .ed25519, pause: $1) },
      sleep: { usleep(UInt32(clamping: $0 / Duration64.microsecond)) }, metrics: metrics, log: log)
  }

  public init(
    verifier: @escaping Verifier, sleep: @escaping @Sendable (_ nanoseconds: Int64) -> Void, metrics: NodeMetrics,
    log: Logger
  ) {
    self.verifier = verifier
    self.sleep = sleep
    self.metrics = metrics.books
    self.log = log
  }

  /// For `SystemState.judge` of a node, which always signs with Ed25519.
  public var judge: BatchJudge {
    BatchJudge { [self] batch, scheme in
      precondition(scheme == .ed25519, "the remembered verdicts are those under Ed25519")
      let verdict: Verdict = verdict(on: batch)
      if let ruling = verdict.known { return ruling }
      let began: Instant = Clock.monotonic
      defer { metrics.stall.recordNanoseconds(Clock.monotonic - began) }
      verdict.isAwaited.store(true, ordering: .relaxed)
      return decide(verdict, batch, by: .execution, pause: {})
    }
  }

  /// Whether the thread is at work.
  public var isBusy: Bool { state.withLock { $0.isRunning } }

  /// Replaces the waiting jobs, which are in order of due time. A verification that has begun runs to its end.
  public func prepare(_ jobs: [Job]) {
    let open: [Job] = jobs.filter { verdict(on: $0.batch).known == nil }
    let needsThread: Bool = state.withLock { state in
      state.waiting = open
      guard !open.isEmpty, !state.isRunning else { return false }
      state.isRunning = true
      return true
    }
    if needsThread { start() }
  }

  /// Without a thread nothing is lost but time: execution computes what is missing.
  private func start() {
    let code: Int32 = DetachedThread.start { [self] in
      while let job = next() { work(on: job) }
    }
    guard code != 0 else { return }
    state.withLock { $0.isRunning = false }
    log.warning("cannot start a thread to verify private batches", metadata: ["errno": "\(code)"])
  }

  /// Nil ends the thread.
  private func next() -> Job? {
    state.withLock { state in
      state.isRunning = !state.waiting.isEmpty
      return state.isRunning ? state.waiting.removeFirst() : nil
    }
  }

  private func work(on job: Job) {
    let verdict: Verdict = verdict(on: job.batch)
    var cycle: DutyCycle = DutyCycle(threadTime: Clock.threadTime)
    _ = decide(verdict, job.batch, by: .background) {
      guard let rest = cycle.rest(threadTime: Clock.threadTime) else { return }
      if !verdict.isAwaited.load(ordering: .relaxed), !isUrgent(job) { sleep(rest) }
    }
  }

  /// After a rollback, a waiting job can be due before the one that has begun.
  private func isUrgent(_ job: Job) -> Bool {
    let due: Timestamp = state.withLock { min(job.due, $0.waiting.first?.due ?? .max) }
    return due <= Clock.wall.saturatingAdding(Self.lead)
  }

  private func verdict(on batch: BatchCase) -> Verdict {
    state.withLock { state in
      if let verdict = state.verdicts.last(where: { $0.digest == batch.digest }) { return verdict }
      let verdict: Verdict = Verdict(batch.digest)
      state.verdicts = state.verdicts.suffix(Self.verdictsMax - 1) + [verdict]
      return verdict
    }
  }

  private func decide(_ verdict: Verdict, _ batch: BatchCase, by worker: Worker, pause: () -> Void) -> BatchRuling {
    verdict.computing.withLock { _ in
      if let ruling = verdict.known { return ruling }
      let began: Instant = Clock.monotonic
      let ruling: BatchRuling = verifier(batch, pause)
      verdict.ruling.withLock { $0 = ruling }
      metrics.computed(by: worker, nanoseconds: Clock.monotonic - began)
      return ruling
    }
  }
}
