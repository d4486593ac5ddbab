// Verifies the transactions that observers hand in (OBS-5): those of one turn together, on a worker.

import Clearing
import Execution
import Ledger
import NIOCore
import NIOPosix
import Primitives
import Replica
import Sodium
import Storage

/// Confined to its loop.
struct ForwardedChecker {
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

  /// A `.checked` input for each transaction that was added; nil if there is none.
  mutating func check(under rules: ProtocolRules, at wall: @autoclosure () -> Timestamp, on loop: any EventLoop)
    -> EventLoopFuture<[Input]>?
  {
    guard !transactions.isEmpty else { return nil }
    defer { (transactions, senders) = ([], []) }
    return workers.runIfActive(eventLoop: loop) { [chain, store, transactions, senders, now = wall()] in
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
  }
}
