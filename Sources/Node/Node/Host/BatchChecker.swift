// Decodes and verifies the transactions in other validators' batches.

package import Clearing
import Execution
package import NIOCore
package import NIOPosix
import Platform
package import Primitives
package import Replica
import Sodium

/// Checks small amounts on the loop, where they cost less than two thread switches, and the rest on workers. The budget for the
/// loop bounds how long peers can occupy one turn. Confined to its loop.
package final class BatchChecker: @unchecked Sendable {
  private struct Job {
    let batch: Digest
    /// Those that are still to be checked.
    let transactions: [[UInt8]]
    /// The cached check, if any, of each transaction in the batch. Empty if the cache was.
    let cached: [TransactionInput?]
    let rules: ProtocolRules

    /// `checked`: the results for `transactions`.
    func result(_ checked: [TransactionInput]) -> Input {
      var rest = checked.makeIterator()
      return .verified(batch: batch, cached.isEmpty ? checked : cached.compactMap { $0 ?? rest.next() })
    }
  }

  /// In signature checks, so that all but a few envelopes go to the workers.
  private static let inlineCostMax: Int = 192
  private static let inlineBytesMax: Int = 128 << 10
  /// Bytes do not bound the time well, because a transaction may carry many signatures. After a check of at least `slowBytesMin`
  /// that took longer than `slowTime`, the workers get everything for four times as long.
  private static let slowBytesMin: Int = 8 << 10
  private static let slowTime: Instant = 4 * Duration64.millisecond

  private let chain: Digest
  private let workers: NIOThreadPool
  private let loop: any EventLoop
  private var cache: CheckCache = CheckCache()
  private var jobs: [Job] = []
  private var transactionCount: Int = 0
  private var queuedCost: Int = 0
  private var byteCount: Int = 0
  private var inlineFrom: Instant = .min
  /// Called with the `.verified` input of a batch that a worker checked.
  package var onVerified: (Input) -> Void = { _ in }
  /// Called with the number of transactions in each check, and its duration.
  package var onTimed: (Int, Instant) -> Void = { _, _ in }

  package init(chain: Digest, workers: NIOThreadPool, loop: any EventLoop) {
    self.chain = chain
    self.workers = workers
    self.loop = loop
  }

  /// Whether batches wait for `checkQueued`.
  var hasQueued: Bool { !jobs.isEmpty }
  var queuedBytes: Int { byteCount }

  /// Keeps this node's own check of a transaction of so many bytes, for the batch that will hold it.
  package func remember(_ input: TransactionInput, bytes: Int) {
    if input.signatureValid { cache.add(input, bytes: bytes) }
  }

  package func add(_ batch: Digest, _ all: [[UInt8]], rules: ProtocolRules) {
    let cached = cache.isEmpty ? [] : all.map { cache.take($0, under: rules) }
    let transactions = cached.isEmpty ? all : zip(all, cached).compactMap { $1 == nil ? $0 : nil }
    let job = Job(batch: batch, transactions: transactions, cached: cached, rules: rules)
    let bytes: Int = transactions.reduce(0) { $0 + $1.count }
    let cost: Int = transactions.reduce(0) { $0 + TransactionCheck.cost(of: $1) }
    guard queuedCost + cost <= Self.inlineCostMax, byteCount + bytes <= Self.inlineBytesMax,
      jobs.first.map({ $0.rules.version == rules.version }) ?? true, Clock.monotonic >= inlineFrom
    else {
      let chain: Digest = chain
      return workers.runIfActive(eventLoop: loop) { () -> ([TransactionInput], Instant) in
        let began: Instant = Clock.monotonic
        let inputs: [TransactionInput] = TransactionCheck.run(
          all: transactions, chain: chain, scheme: .ed25519, rules: rules)
        return (inputs, Clock.monotonic - began)
      }.whenSuccess { [self] inputs, took in
        if !inputs.isEmpty { onTimed(inputs.count, took) }
        onVerified(job.result(inputs))
      }
    }
    jobs.append(job)
    transactionCount += transactions.count
    queuedCost += cost
    byteCount += bytes
  }

  /// Verifies the queued batches together, and returns a `.verified` input for each.
  package func checkQueued() -> [Input] {
    guard let first = jobs.first else { return [] }
    let began: Instant = Clock.monotonic
    defer {
      let took: Instant = Clock.monotonic - began
      if took > Self.slowTime, byteCount >= Self.slowBytesMin { inlineFrom = began + 5 * took }
      if transactionCount > 0 { onTimed(transactionCount, took) }
      jobs.removeAll(keepingCapacity: true)
      (transactionCount, queuedCost, byteCount) = (0, 0, 0)
    }
    let all: [[UInt8]] = jobs.count == 1 ? first.transactions : jobs.flatMap { $0.transactions }
    let checked: [TransactionInput] = TransactionCheck.run(all: all, chain: chain, scheme: .ed25519, rules: first.rules)
    guard jobs.count > 1 else { return [first.result(checked)] }
    var end: Int = 0
    return jobs.map { job in
      end += job.transactions.count
      return job.result(Array(checked[(end - job.transactions.count)..<end]))
    }
  }
}
