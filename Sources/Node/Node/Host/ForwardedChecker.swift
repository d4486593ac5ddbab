// Verifies the transactions that observers hand in (OBS-5): those of one turn together, on a worker.
//
// A trickle of small ones is verified on the loop instead. A worker's result would often find the loop executing a block, and a
// cancel would then miss the next proposal.

import Clearing
import Execution
import Ledger
import NIOCore
import NIOPosix
import Platform
import Primitives
import Replica
import Sodium
import Storage

/// Confined to its loop.
struct ForwardedChecker {
  /// The size bounds the signatures that a transaction can hold.
  private static let inlineBytesMax: Int = 1 << 10

  /// Signature checks that all observers together may cost the loop.
  private var inlineChecks: Allowance = Allowance(perSecond: 200, burst: 8, at: 0)
  private let chain: Digest
  private let store: LMDBStore
  private let workers: NIOThreadPool
  private var transactions: [[UInt8]] = []
  private var senders: [ValidatorIndex] = []

  init(chain: Digest, store: LMDBStore, workers: NIOThreadPool) {
    (self.chain, self.store, self.workers) = (chain, store, workers)
  }

  mutating func add(_ transaction: [UInt8], from observer: ValidatorIndex) {
    transactions.append(transaction)
    senders.append(observer)
  }

  /// A `.checked` input for each transaction that was added; nil if there is none. The future may be complete already.
  mutating func check(under rules: ProtocolRules, at wall: @autoclosure () -> Timestamp, on loop: any EventLoop)
    -> EventLoopFuture<[Input]>?
  {
    guard !transactions.isEmpty else { return nil }
    defer { (transactions, senders) = ([], []) }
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
    return takeInlineAllowance() ? loop.makeSucceededFuture(check()) : workers.runIfActive(eventLoop: loop, check)
  }

  private mutating func takeInlineAllowance() -> Bool {
    guard transactions.reduce(0, { $0 + $1.count }) <= Self.inlineBytesMax else { return false }
    let cost: Int = transactions.reduce(0) { $0 + TransactionCheck.cost(of: $1) }
    return inlineChecks.take(Int64(cost), at: Clock.monotonic)
  }
}
