// Decodes and verifies the transactions that arrive in one pass of the socket's loop, as one batch. Small batches are
// checked on the loop, which is cheaper than waking a thread. The rest goes to a worker, so that clients cannot take the
// loop from consensus, or from each other.

import Clearing
import Execution
import NIOCore
import Node
import Platform
import Primitives
import Sodium

/// Confined to the socket's loop. The request gate bounds the queue. Results come in the order of arrival.
final class SubmissionVerifier {
  /// An array would wrap a bare closure in a second one, which costs an allocation.
  private struct Completion {
    let run: (TransactionInput) -> Void
  }

  /// In signature checks, of which an envelope costs several.
  private static let inlineCostMax: Int = 64
  /// A transaction can hold many signatures, so size bounds the work where the count does not.
  private static let inlineBytesMax: Int = 32 << 10
  /// After a batch that held the loop for longer, the worker takes over for four times as long.
  private static let inlineTimeMax: Int64 = Duration64.millisecond

  private let host: ReplicaHost
  private let chain: Digest
  private let loop: any EventLoop
  private let worker: any EventLoop
  private var transactions: [[UInt8]] = []
  private var completions: [Completion] = []
  /// Whether a run is scheduled or at the worker. It takes care of whatever is queued.
  private var isActive: Bool = false
  private var inlineFrom: Instant = .min

  init(host: ReplicaHost, chain: Digest, loop: any EventLoop, worker: any EventLoop) {
    self.host = host
    self.chain = chain
    self.loop = loop
    self.worker = worker
  }

  func verify(_ bytes: [UInt8], then completion: @escaping (TransactionInput) -> Void) {
    transactions.append(bytes)
    completions.append(Completion(run: completion))
    if !isActive { schedule() }
  }

  private func schedule() {
    isActive = true
    if loop === host.loop {
      host.beforeNextTurn { [self] in run() }
    } else {
      loop.assumeIsolated().execute { [self] in run() }
    }
  }

  private func run() {
    let (batch, waiting, chain, rules) = (transactions, completions, chain, host.rules)
    transactions = []
    completions = []
    // The next batch will be about as large, and would otherwise grow through every power of two.
    transactions.reserveCapacity(batch.count)
    completions.reserveCapacity(batch.count)
    let began: Instant = Clock.monotonic
    if began >= inlineFrom, batch.reduce(0, { $0 + TransactionCheck.cost(of: $1) }) <= Self.inlineCostMax,
      batch.reduce(0, { $0 + $1.count }) <= Self.inlineBytesMax
    {
      let inputs: [TransactionInput] = TransactionCheck.run(all: batch, chain: chain, scheme: .ed25519, rules: rules)
      let taken: Int64 = Clock.monotonic - began
      if taken > Self.inlineTimeMax { inlineFrom = began + 5 * taken }
      return finish(waiting, inputs)
    }
    worker.submit { TransactionCheck.run(all: batch, chain: chain, scheme: .ed25519, rules: rules) }
      .hop(to: loop).assumeIsolated().whenSuccess { [self] inputs in finish(waiting, inputs) }
  }

  private func finish(_ waiting: [Completion], _ inputs: [TransactionInput]) {
    for (completion, input) in zip(waiting, inputs) { completion.run(input) }
    if transactions.isEmpty { isActive = false } else { schedule() }
  }
}
