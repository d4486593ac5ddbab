// Adds to a receipt what its proven bytes lack: the limit behind a rejection, the side of a sealed order that rests, and
// the amounts that it moved.

import APIModel
import Clearing
import Execution
import Ledger
import Node
import Platform
import Primitives
import Replica
import Storage
import Wire

final class ReceiptExplainer: Sendable {
  /// Figures and advice are found on the replica's loop. Rejections beyond this rate go without them.
  private let gate: RequestGate = RequestGate(concurrentMax: 20, perSecond: 20)

  /// Whether `document` would add figures, warnings or payments.
  func hasFigures(for outcome: TransactionOutcome, of transaction: Transaction?) -> Bool {
    if ReceiptWarnings(outcome, of: transaction) != nil { return true }
    if ReceiptPayments(outcome, of: transaction) != nil { return true }
    guard RejectionLookup.concerns(outcome), gate.enter(at: Clock.monotonic) else { return false }
    gate.withdraw()
    return true
  }

  /// For a receipt that has just become final. It reads the executed state, because reading the final one would pause execution.
  func document(_ receipt: Receipt, of transaction: Transaction?, api: APIServer) async throws -> ReceiptDocument {
    let outcome = receipt.outcome
    if sidesInMemory(of: receipt, api.host) == nil { await api.host.flushLedger() }
    var document = ReceiptDocument(
      receipt, of: transaction, underlyings: api.underlyings,
      restingSides: sides(of: receipt, api.host, in: api.host.store))
    if let lookup = RejectionLookup(outcome, of: transaction), gate.enter(at: Clock.monotonic) {
      defer { gate.leave() }
      try await api.host.readSpeculative { lookup.findings(in: &$0) }.add(to: &document)
    }
    if let warnings = ReceiptWarnings(outcome, of: transaction) {
      // The transaction has executed, so its receipt goes out even if the node is stopping.
      document.newAccounts = try? await warnings.newAccounts(at: receipt.height, api.host)
      document.waitingDeposits = try? await warnings.waitingDeposits(api.host)
      document.remaining = try? await warnings.remaining(api.host)
    }
    document.payments = await payments(of: receipt, transaction, api.host)
    return document
  }

  // MARK: Payments

  /// For a receipt in the ledger.
  func storedPayments(of receipt: Receipt, _ transaction: Transaction?, in ledger: any LedgerStore)
    -> [PaymentDocument]?
  {
    guard let payments = ReceiptPayments(receipt.outcome, of: transaction) else { return nil }
    return payments.documents(events: payments.needsEvents ? Self.events(at: receipt.height, in: ledger) ?? [] : [])
  }

  private func payments(of receipt: Receipt, _ transaction: Transaction?, _ host: ReplicaHost) async
    -> [PaymentDocument]?
  {
    guard let payments = ReceiptPayments(receipt.outcome, of: transaction) else { return nil }
    guard payments.needsEvents else { return payments.documents(events: []) }
    await host.flushLedger()
    let numbers = payments.withdrawalNumbers
    let open: [UInt64: WithdrawalRecord]? = try? await host.readSpeculative { replica in
      var found: [UInt64: WithdrawalRecord] = [:]
      for number in numbers { found[number] = replica.clearing.custody.tables.withdrawals[WithdrawalKey(number)] }
      return found
    }
    return payments.documents(
      events: Self.events(at: receipt.height, in: host.store) ?? [], openWithdrawals: open ?? [:])
  }

  private static func events(at height: Height, in ledger: any LedgerStore) -> [Event]? {
    guard let bytes = try? ledger.events(at: height) else { return nil }
    return (try? WireReader.decode(BlockEvents.self, from: bytes))?.events
  }

  // MARK: Sides

  /// Empty unless a sealed order rests without a fill. Nil if it takes the ledger to find them.
  func sidesInMemory(of receipt: Receipt, _ host: ReplicaHost) -> [OrderID: Side]? {
    guard receipt.outcome.sealed != nil, receipt.outcome.orders.contains(where: \.restsUnfilled) else { return [:] }
    return host.restingSides[receipt.height]
  }

  /// Empty if the ledger lacks the events of the receipt's block.
  func sides(of receipt: Receipt, _ host: ReplicaHost, in ledger: any LedgerStore) -> [OrderID: Side] {
    if let known = sidesInMemory(of: receipt, host) { return known }
    guard let events = Self.events(at: receipt.height, in: ledger) else { return [:] }
    return host.restingSides.note(events, at: receipt.height)
  }
}
