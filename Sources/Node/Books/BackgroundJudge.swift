// ZK-8: computes the verdicts on private books' batches before execution asks for them. It changes only when a verdict
// is known, never what it is.

public import Books
import CoreMetrics
public import Logging
import Platform
import Primitives
import RangeProofs
import Sodium
import Synchronization

/// Remembers verdicts by `BatchCase.digest`, and computes them ahead on two threads that exist only while they have work.
///
/// The idle thread costs other work nothing, but a busy machine can starve it. So nobody ever waits for it: the ordinary
/// thread and execution both start again on a batch that it has not finished. Execution does wait for the ordinary thread.
public final class BackgroundJudge: Sendable {
  /// Who computes a verdict.
  public enum Worker: String, CaseIterable, Sendable {
    case idle, ordinary, execution
  }

  /// Twice as many as can be pending, so a verdict outlasts its batch's time in the queue.
  public static let verdictsMax: Int = 2 * BookLimits.openBooks

  private final class Verdict: Sendable {
    let digest: Digest
    let ruling: Mutex<BatchRuling?> = Mutex(nil)
    /// Held while the ordinary thread or execution computes the ruling.
    let computing: Mutex<Void> = Mutex(())

    init(_ digest: Digest) { self.digest = digest }

    var known: BatchRuling? { ruling.withLock { $0 } }
  }

  private struct State {
    /// Oldest first.
    var verdicts: [Verdict] = []
    var waiting: [Worker: [BatchCase]] = [:]
    var running: Set<Worker> = []
  }

  private let state: Mutex<State> = Mutex(State())
  private let verifier: BatchJudge
  private let metrics: BookMetrics
  private let log: Logger

  /// `verifier` does the computing, on whichever thread asks it.
  public init(verifier: BatchJudge = .immediate, metrics: NodeMetrics, log: Logger) {
    self.verifier = verifier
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
      return decide(verdict, batch, by: .execution)
    }
  }

  /// Whether a thread is at work.
  public var isBusy: Bool { state.withLock { !$0.running.isEmpty } }

  /// Replaces the batches that wait for each thread, in the order given. A verification that has begun runs to its end.
  public func prepare(urgent: [BatchCase], later: [BatchCase]) {
    for (worker, batches) in [(Worker.ordinary, urgent), (.idle, later)] {
      let needsThread: Bool = state.withLock { state in
        state.waiting[worker] = batches
        return !batches.isEmpty && state.running.insert(worker).inserted
      }
      if needsThread { start(worker) }
    }
  }

  /// Without a thread nothing is lost but time: execution computes what is missing.
  private func start(_ worker: Worker) {
    let code: Int32 = DetachedThread.start { [self] in work(as: worker) }
    guard code != 0 else { return }
    state.withLock { _ = $0.running.remove(worker) }
    log.warning("cannot start a thread to verify private batches", metadata: ["errno": "\(code)"])
  }

  private func work(as worker: Worker) {
    guard worker == .idle else { return drain(as: worker) }
    // Whoever needs the generators waits for the thread that first builds them, so that must not be a starved one.
    RangeVerifier.prepare()
    guard ThreadPriority.becomeIdle() != 0 else { return drain(as: worker) }
    // The sandbox of the packaged service allows no change of priority.
    ThreadPriority.yielding { drain(as: worker) }
  }

  private func drain(as worker: Worker) {
    while let batch = next(for: worker) {
      let verdict: Verdict = verdict(on: batch)
      guard verdict.known == nil else { continue }
      _ = worker == .idle ? compute(verdict, batch, by: worker) : decide(verdict, batch, by: worker)
    }
  }

  /// Nil ends the thread.
  private func next(for worker: Worker) -> BatchCase? {
    state.withLock { state in
      guard state.waiting[worker]?.isEmpty == false else {
        state.running.remove(worker)
        return nil
      }
      return state.waiting[worker]?.removeFirst()
    }
  }

  private func verdict(on batch: BatchCase) -> Verdict {
    state.withLock { state in
      if let verdict = state.verdicts.last(where: { $0.digest == batch.digest }) { return verdict }
      let verdict: Verdict = Verdict(batch.digest)
      state.verdicts = state.verdicts.suffix(Self.verdictsMax - 1) + [verdict]
      return verdict
    }
  }

  private func decide(_ verdict: Verdict, _ batch: BatchCase, by worker: Worker) -> BatchRuling {
    verdict.computing.withLock { _ in verdict.known ?? compute(verdict, batch, by: worker) }
  }

  private func compute(_ verdict: Verdict, _ batch: BatchCase, by worker: Worker) -> BatchRuling {
    let began: Instant = Clock.monotonic
    let ruling: BatchRuling = verifier.verdict(on: batch, scheme: .ed25519)
    verdict.ruling.withLock { $0 = ruling }
    metrics.computed(by: worker, nanoseconds: Clock.monotonic - began)
    return ruling
  }
}
