// Finds the deliveries that a shard's blocks have executed (SHARD-13 of docs/spec/networks/shards.md).

import Clearing
import Primitives
import Shards

/// A transaction that waits behind a sealed batch is executed in a later block than its own, which may be in a later segment.
struct DeliveryLog: Sendable {
  /// By transaction hash.
  private var sent: [Digest: PortRequest] = [:]
  private var executed: [PortRequest] = []

  /// `held` are the transactions that wait at the start.
  init(held: [TransactionInput]) { note(held) }

  /// In the order of execution.
  var claims: [AnchorClaim] { executed.compactMap { try? AnchorClaim($0.decode(ShardDelivery.self)) } }

  mutating func note(_ inputs: [TransactionInput]) {
    for input in inputs {
      // A request is the only action of its transaction.
      if case .port(let request)? = input.transaction?.actions.first, request.system == .delivery {
        sent[input.hash] = request
      }
    }
  }

  mutating func note(_ outcomes: [TransactionOutcome]) {
    executed += outcomes.compactMap { $0.status == .executed ? sent[$0.hash] : nil }
  }
}
