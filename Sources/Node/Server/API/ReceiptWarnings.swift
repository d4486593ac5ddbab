// What a sender could overlook: a deposit that opens an account (CUSTODY-11) or waits (CUSTODY-13), and the orders that a revoked
// key leaves (KEY-2). All are read from the executed state, and are no part of the receipt's proof.

import APIModel
import Clearing
import Execution
import Governance
import Ledger
import Node
import Primitives
import Replica
import Storage

struct ReceiptWarnings: Sendable {
  private let account: AccountID
  private var credited: Set<AccountID> = []
  /// The references of a lone custodian's deposits.
  private var booked: [Digest] = []
  private var revoked: Set<PublicKey> = []

  /// Nil unless the transaction credited or revoked something.
  init?(_ outcome: TransactionOutcome, of transaction: Transaction?) {
    guard outcome.status == .executed, let transaction else { return nil }
    account = transaction.account
    for place in transaction.actions.indices {
      var isDone: Bool { !outcome.errors.contains { Int($0.action) == place } }
      switch transaction.actions[place] {
      case .deposit(let deposit) where deposit.amount > 0 && isDone:
        credited.insert(deposit.account)
        booked.append(deposit.reference)
      case .attest(.deposit(let source, _, let id, 1...)) where Int(source) < CustodyTerms.maxSources && isDone:
        credited.insert(id)
      case .revoke(let key, _) where isDone: revoked.insert(key)
      default: break
      }
    }
    if credited.isEmpty, revoked.isEmpty { return nil }
  }

  func newAccounts(at height: Height, _ host: ReplicaHost) async throws -> [String]? {
    guard !credited.isEmpty else { return nil }
    let found: [String] = try await host.readSpeculative { replica in
      var found: [String] = []
      for id in credited {
        if !replica.clearing.market.portfolios.tables.accounts.contains(AccountKey(id)) { found.append(id.hex) }
        if replica.clearing.custody.tables.reversals.opening(of: id) ?? 0 >= height { found.append(id.hex) }
      }
      return found
    }
    return found.isEmpty ? nil : found.sorted()
  }

  func waitingDeposits(_ host: ReplicaHost) async throws -> [WaitingDepositDocument]? {
    guard !booked.isEmpty else { return nil }
    let found: [WaitingDepositDocument] = try await host.readSpeculative { replica in
      var found: [WaitingDepositDocument] = []
      for reference in booked {
        guard let record = replica.clearing.custody.tables.delays[reference] else { continue }
        found.append(WaitingDepositDocument(reference, record))
      }
      return found
    }
    return found.isEmpty ? nil : found
  }

  func remaining(_ host: ReplicaHost) async throws -> RemainingOrdersDocument? {
    guard !revoked.isEmpty else { return nil }
    let knownAfter = try await Self.signersKnownAfter(host)
    return try await host.readSpeculative { replica in
      var remaining = RemainingOrdersDocument()
      for id in replica.clearing.orderNumbers(of: account) {
        let order = replica.clearing.trading.tables.orders[OrderKey(id)]?.placed
        let trigger = replica.clearing.trading.tables.triggers[OrderKey(id)]?.placed
        if let key = replica.clearing.trading.tables.signers[id] {
          guard revoked.contains(key) else { continue }
          if order == nil { remaining.triggers += 1 } else { remaining.orders += 1 }
        } else if let placed = order ?? trigger, placed <= knownAfter {
          remaining.unattributed += 1
        }
      }
      return remaining
    }
  }

  /// The time of the upgrade to version 4, or a later one if that block is not in the ledger.
  private static func signersKnownAfter(_ host: ReplicaHost) async throws -> Timestamp {
    let height: Height? = try await host.readSpeculative { replica in
      replica.clearing.activations.first { ProtocolRules(version: $0.version).recordsOrderSigners }?.record.height
    }
    guard let height else { return .max }
    guard height > 1 else { return .min }
    let first: Height = (try? host.store.firstHeight()) ?? 0
    return (try? host.store.block(at: max(height, first)))?.timestamp ?? .max
  }
}
