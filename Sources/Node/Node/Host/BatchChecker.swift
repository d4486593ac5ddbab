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
/// loop bounds how long peers can occupy one turn. In the spread layout a worker also gets the small batches of a turn, together.
/// Confined to its loop.
package final class BatchChecker: @unchecked Sendable {
  private struct Job: Sendable {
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

  /// One verification of several batches that have the same rules.
  private struct Check: Sendable {
    /// A `.verified` input for each batch.
    let results: [Input]
    let transactions: Int
    let took: Instant

    /// `jobs` must not be empty.
    init(of jobs: [Job], chain: Digest) {
      let began: Instant = Clock.monotonic
      let all: [[UInt8]] = jobs.count == 1 ? jobs[0].transactions : jobs.flatMap { $0.transactions }
      let checked: [TransactionInput] = TransactionCheck.run(
        all: all, chain: chain, scheme: .ed25519, rules: jobs[0].rules)
      var end: Int = 0
      results = jobs.map { job in
        end += job.transactions.count
        return job.result(jobs.count == 1 ? checked : Array(checked[(end - job.transactions.count)..<end]))
      }
      transactions = all.count
      took = Clock.monotonic - began
    }
  }

  /// In signature checks, so that all but a few envelopes go to the workers.
  private static let inlineCostMax: Int = 192
  private static let inlineBytesMax: Int = 128 << 10
  /// Bytes do not bound the time well, because a transaction may carry many signatures. After a check of at least `slowBytesMin`
  /// that took longer than `slowTime`, the workers get everything for four times as long.
  private static let slowBytesMin: Int = 8 << 10
  private static let slowTime: Instant = 4 * Duration64.millisecond

  private let layout: ThreadLayout
  private let chain: Digest
  private let workers: NIOThreadPool
  private let loop: any EventLoop
  private var cache: CheckCache = CheckCache()
  private var jobs: [Job] = []
  private var queuedCost: Int = 0
  private var byteCount: Int = 0
  private var inlineFrom: Instant = .min
  /// Called with the `.verified` input of a batch that a worker checked.
  package var onVerified: (Input) -> Void = { _ in }
  /// The number of transactions whose signatures it has verified, as opposed to found in its cache.
  package private(set) var verifications: Int = 0

  package init(chain: Digest, layout: ThreadLayout, workers: NIOThreadPool, loop: any EventLoop) {
    self.layout = layout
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
    else { return checkOnWorker([job]) }
    jobs.append(job)
    queuedCost += cost
    byteCount += bytes
  }

  /// Verifies the queued batches together, and returns a `.verified` input for each. Returns nothing if a worker gets them.
  package func checkQueued() -> [Input] {
    guard !jobs.isEmpty else { return [] }
    defer {
      jobs.removeAll(keepingCapacity: true)
      (queuedCost, byteCount) = (0, 0)
    }
    if layout == .spread, queuedCost > 0 {
      checkOnWorker(jobs)
      return []
    }
    let check = Check(of: jobs, chain: chain)
    if check.took > Self.slowTime, byteCount >= Self.slowBytesMin { inlineFrom = Clock.monotonic + 4 * check.took }
    verifications &+= check.transactions
    return check.results
  }

  private func checkOnWorker(_ jobs: [Job]) {
    workers.runIfActive(eventLoop: loop) { [chain] in Check(of: jobs, chain: chain) }.whenSuccess { [self] check in
      verifications &+= check.transactions
      for result in check.results { onVerified(result) }
    }
  }
}
