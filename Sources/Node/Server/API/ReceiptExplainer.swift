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
  /// Figures are found on the replica's loop. Rejections beyond this rate go without them.
  private let gate: RequestGate = RequestGate(concurrentMax: 20, perSecond: 20)

  /// Whether `document` would add figures, warnings or payments.
  func hasFigures(for outcome: TransactionOutcome, of transaction: Transaction?) -> Bool {
    if ReceiptWarnings(outcome, of: transaction) != nil { return true }
    if ReceiptPayments(outcome, of: transaction) != nil { return true }
    guard Self.explicableError(of: outcome) != nil, gate.enter(at: Clock.monotonic) else { return false }
    gate.withdraw()
    return true
  }

  /// For a receipt that has just become final. It reads the executed state, because reading the final one would pause execution.
  func document(_ receipt: Receipt, of transaction: Transaction?, api: APIServer) async throws -> ReceiptDocument {
    let outcome = receipt.outcome
    if sidesInMemory(of: receipt, api.host) == nil { await api.host.flushLedger() }
    var document = ReceiptDocument(
      receipt, of: transaction, underlyings: api.underlyings, restingSides: sides(of: receipt, api.host))
    if let error = Self.explicableError(of: outcome), gate.enter(at: Clock.monotonic) {
      defer { gate.leave() }
      document.figures = try await api.host.readSpeculative { Self.figures(error, outcome, transaction, in: $0) }
    }
    if let warnings = ReceiptWarnings(outcome, of: transaction) {
      // The transaction has executed, so its receipt goes out even if the node is stopping.
      document.newAccounts = try? await warnings.newAccounts(at: receipt.height, api.host)
      document.remaining = try? await warnings.remaining(api.host)
    }
    document.payments = await payments(of: receipt, transaction, api.host)
    return document
  }

  // MARK: Payments

  /// For a receipt in the ledger.
  func storedPayments(of receipt: Receipt, _ transaction: Transaction?, _ host: ReplicaHost) -> [PaymentDocument]? {
    guard let payments = ReceiptPayments(receipt.outcome, of: transaction) else { return nil }
    return payments.documents(events: payments.needsEvents ? Self.events(at: receipt.height, host) ?? [] : [])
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
    return payments.documents(events: Self.events(at: receipt.height, host) ?? [], openWithdrawals: open ?? [:])
  }

  private static func events(at height: Height, _ host: ReplicaHost) -> [Event]? {
    guard let bytes = try? host.store.events(at: height) else { return nil }
    return (try? WireReader.decode(BlockEvents.self, from: bytes))?.events
  }

  // MARK: Sides

  /// Empty unless a sealed order rests without a fill. Nil if it takes the ledger to find them.
  func sidesInMemory(of receipt: Receipt, _ host: ReplicaHost) -> [OrderID: Side]? {
    guard receipt.outcome.sealed != nil, receipt.outcome.orders.contains(where: \.restsUnfilled) else { return [:] }
    return host.restingSides[receipt.height]
  }

  /// Empty if the ledger lacks the events of the receipt's block.
  func sides(of receipt: Receipt, _ host: ReplicaHost) -> [OrderID: Side] {
    if let known = sidesInMemory(of: receipt, host) { return known }
    guard let events = Self.events(at: receipt.height, host) else { return [:] }
    return host.restingSides.note(events, at: receipt.height)
  }

  // MARK: Figures

  private static func explicableError(of outcome: TransactionOutcome) -> ActionError? {
    func isExplicable(_ code: RejectionCode?) -> Bool {
      code == .badPrice || code == .badQuantity || code == .outsideBand || code == .insufficientMargin
    }
    // One side of a quote is rejected without its action.
    return outcome.errors.first { isExplicable($0.code) }
      ?? outcome.orders.first { isExplicable($0.error) }.flatMap { order in
        order.error.map { ActionError(action: order.action, code: $0) }
      }
  }

  private static func figures(
    _ error: ActionError, _ outcome: TransactionOutcome, _ transaction: Transaction?, in replica: borrowing Replica
  ) -> RejectionFiguresDocument? {
    var figures = RejectionFiguresDocument(action: error.action, height: replica.point(.speculative).height)
    guard error.code == .insufficientMargin else {
      guard let order = outcome.orders.first(where: { $0.action == error.action && $0.error == error.code }),
        let terms = terms(of: order.instrument, in: replica.clearing)
      else { return nil }
      figures.instrument = InstrumentName.format(order.instrument, underlyings: replica.clearing.terms.underlyings)
      (figures.tick, figures.lot, figures.markPrice) = (money(terms.tick), lots(terms.lot), terms.mark.map(money))
      return figures
    }
    guard let transaction, let question = question(about: Int(error.action), of: transaction),
      let margin = try? replica.clearing.whatIf(transaction.account, question).after.margin
    else { return nil }
    let required = margin.initial.saturatingAdding(margin.outageAddOn)
    // GAP-3 has the same code, and the margin would not explain it.
    guard required > margin.equity || margin.stopLevel == nil else { return nil }
    (figures.requiredMargin, figures.equity) = (money(required), money(margin.equity))
    figures.shortfall = money(max(0, Amount(clamping: Int128(required) - Int128(margin.equity))))
    return figures
  }

  private static func terms(of id: InstrumentID, in clearing: borrowing ClearingHouse) -> (
    tick: Price, lot: Quantity, mark: Price?
  )? {
    guard let record = clearing.trading.tables.instruments[id] else { return nil }
    return (record.tick, record.lot, clearing.instrument(id)?.markPrice)
  }

  /// What the transaction would have done up to this action. Nil unless that is plain orders, withdrawals and transfers.
  private static func question(about place: Int, of transaction: Transaction) -> WhatIf? {
    guard transaction.actions.indices.contains(place) else { return nil }
    var question = WhatIf()
    for action in transaction.actions[(transaction.mode == .allOrNothing ? 0 : place)...place] {
      switch action {
      case .place(let order):
        question.orders.append(
          WhatIf.Order(instrument: order.instrument, side: order.side, lots: order.quantity, price: order.price))
      case .withdraw(let amount, _, _), .transfer(_, let amount): question.cash &-= amount
      default: return nil
      }
    }
    return question
  }
}
