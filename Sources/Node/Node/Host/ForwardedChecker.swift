// Verifies the transactions that observers hand in (OBS-5): those of one turn together, on a worker.
//
// A trickle of small ones from gateways is verified on the loop instead. A worker's result would often find the loop executing a block, and a
// cancel would then miss the next proposal.

import Clearing
import Execution
import NIOCore
import NIOPosix
import Platform
import Primitives
import Replica
import Sodium
import Storage

/// Confined to its loop.
final class ForwardedChecker {
  /// The size bounds the signatures that a transaction can hold.
  private static let inlineBytesMax: Int = 1 << 10

  /// Signature checks that all gateways together may cost the loop.
  private var inlineChecks: Allowance = Allowance(perSecond: 200, burst: 8, at: 0)
  private let chain: Digest
  private let store: LMDBStore
  private let workers: NIOThreadPool
  private var transactions: [[UInt8]] = []
  private var senders: [ValidatorIndex] = []
  /// A check looks at the ledger, and a stranger must not make the loop wait for the disk.
  private var hasUntrustedSender: Bool = false
  /// A check on the loop would overtake these, and a cancel could pass its order.
  private var checksOnWorkers: Int = 0

  init(chain: Digest, store: LMDBStore, workers: NIOThreadPool) {
    (self.chain, self.store, self.workers) = (chain, store, workers)
  }

  func add(_ transaction: [UInt8], from observer: ValidatorIndex, isGateway: Bool) {
    if !isGateway { hasUntrustedSender = true }
    transactions.append(transaction)
    senders.append(observer)
  }

  /// A `.checked` input for each transaction that was added; nil if there is none. The future may be complete already.
  func check(under rules: ProtocolRules, at wall: @autoclosure () -> Timestamp, on loop: any EventLoop)
    -> EventLoopFuture<[Input]>?
  {
    guard !transactions.isEmpty else { return nil }
    defer { (transactions, senders, hasUntrustedSender) = ([], [], false) }
    let check: @Sendable () -> [Input] = { [chain, store, transactions, senders, now = wall()] in
      TransactionCheck.run(all: transactions, chain: chain, scheme: .ed25519, rules: rules).enumerated().map {
        var input: TransactionInput? = $1
        // A stranger may send again what anybody can read on the chain.
        if $1.signatureValid, let transaction = $1.transaction,
          transaction.expiry <= now || (try? store.place(of: $1.hash)) != nil
        {
          input = nil
        }
        return .checked(transactions[$0], input, from: senders[$0], isMoreComing: $0 + 1 < transactions.count)
      }
    }
    if takeInlineAllowance() { return loop.makeSucceededFuture(check()) }
    checksOnWorkers += 1
    let results: EventLoopFuture<[Input]> = workers.runIfActive(eventLoop: loop, check)
    results.assumeIsolated().whenComplete { [self] _ in checksOnWorkers -= 1 }
    return results
  }

  private func takeInlineAllowance() -> Bool {
    guard !hasUntrustedSender, checksOnWorkers == 0, transactions.reduce(0, { $0 + $1.count }) <= Self.inlineBytesMax
    else { return false }
    let cost: Int = transactions.reduce(0) { $0 + TransactionCheck.cost(of: $1) }
    return inlineChecks.take(Int64(cost), at: Clock.monotonic)
  }
}
