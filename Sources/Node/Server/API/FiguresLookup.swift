// Finds the limit that a rejected action has broken: a tick, a lot, a mark, a margin or a balance.

import APIModel
import Clearing
import Execution
import Ledger
import Platform
import Primitives
import Replica

struct FiguresLookup {
  private let error: ActionError
  private let outcome: TransactionOutcome
  private let transaction: Transaction?

  /// For the first rejection that has figures. Nil if there is none.
  init?(_ outcome: TransactionOutcome, of transaction: Transaction?) {
    guard let error = Self.firstError(in: outcome) else { return nil }
    self.error = error
    self.outcome = outcome
    self.transaction = transaction
  }

  /// The first rejection that has figures.
  static func firstError(in outcome: TransactionOutcome) -> ActionError? {
    func hasFigures(_ code: RejectionCode?) -> Bool {
      switch code {
      case .badPrice, .badQuantity, .outsideBand, .insufficientMargin, .marginCall, .badAmount: true
      default: false
      }
    }
    // A resting order that has given its margin to an exit was not rejected. It stands after that exit (REDUCE-1).
    func gaveWay(_ order: OrderOutcome) -> Bool {
      order.state == .cancelled && outcome.orders.first { $0.action == order.action }?.id != order.id
    }
    if let first = outcome.errors.first(where: { hasFigures($0.code) }) { return first }
    // One side of a quote is rejected without its action.
    guard let side = outcome.orders.first(where: { hasFigures($0.error) && !gaveWay($0) }), let code = side.error else {
      return nil
    }
    return ActionError(action: side.action, code: code)
  }

  /// Nil for an envelope, whose actions the node does not keep.
  private var action: Action? {
    guard outcome.sealed == nil, let actions = transaction?.actions, Int(error.action) < actions.count else {
      return nil
    }
    return actions[Int(error.action)]
  }

  /// It may bring the account's margin up to date, which no outcome sees.
  func figures(in replica: inout Replica) -> RejectionFiguresDocument? {
    var figures = RejectionFiguresDocument(action: error.action, height: replica.point(.speculative).height)
    switch error.code {
    case .insufficientMargin:
      addMargin(to: &figures, in: replica.clearing)
      addFunds(to: &figures, in: &replica)
    case .marginCall: addMargin(to: &figures, in: replica.clearing)
    case .badAmount: addFunds(to: &figures, in: &replica)
    default: addInstrument(to: &figures, in: replica.clearing)
    }
    return figures.summary == nil ? nil : figures
  }

  private func text(_ amount: Amount) -> String { HumanText.decimal(money(amount)) }

  // MARK: Instruments

  private func addInstrument(to figures: inout RejectionFiguresDocument, in clearing: borrowing ClearingHouse) {
    guard let id = instrument(in: clearing), let record = clearing.trading.tables.instruments[id] else { return }
    let name = InstrumentName.format(id, underlyings: clearing.terms.underlyings)
    figures.instrument = name
    figures.tick = money(record.tick)
    figures.lot = lots(record.lot)
    figures.markPrice = clearing.instrument(id)?.markPrice.map(money)
    let mark = figures.markPrice.map { "a mark of \(HumanText.decimal($0))" } ?? "no mark"
    figures.add(
      "\(name) has a tick size of \(text(record.tick)), a lot size of \(HumanText.decimal(lots(record.lot))) and \(mark)."
    )
  }

  private func instrument(in clearing: borrowing ClearingHouse) -> InstrumentID? {
    if let order = outcome.orders.first(where: { $0.action == error.action && $0.error == error.code }) {
      return order.instrument
    }
    switch action {
    case .linked(let linked): return linked.triggers.first?.order.instrument
    case .amend(let amend):
      guard let id = number(of: amend.order, in: clearing) else { return nil }
      if let order = clearing.order(id) { return order.instrument }
      return clearing.trading.tables.triggers[OrderKey(id)]?.order.instrument
    default: return nil
    }
  }

  private func number(of reference: OrderReference, in clearing: borrowing ClearingHouse) -> OrderID? {
    switch reference {
    case .order(let id): return id
    case .client(let clientID):
      guard let transaction, let account = clearing.market.portfolios.find(transaction.account) else { return nil }
      return clearing.market.commands.orders[AccountWord(account, clientID)]
    }
  }

  // MARK: Margin and cash

  private func addMargin(to figures: inout RejectionFiguresDocument, in clearing: borrowing ClearingHouse) {
    guard let transaction else { return }
    let question = error.code == .marginCall ? nil : question(about: transaction)
    guard let margin = try? clearing.whatIf(transaction.account, question ?? WhatIf()).after.margin else { return }
    // A margin call ends at the initial margin. New risk must also cover the add-on.
    let required = error.code == .marginCall ? margin.initial : margin.initial.saturatingAdding(margin.outageAddOn)
    let shortfall = max(0, Amount(clamping: Int128(required) - Int128(margin.equity)))
    if question == nil, error.code == .insufficientMargin || shortfall == 0 {
      figures.equity = money(margin.equity)
      return figures.add(
        "Without this request, equity is \(text(margin.equity)) USD and the margin is \(text(required)).")
    }
    // GAP-3 has the same code, and the margin would not explain it.
    guard shortfall > 0 || margin.stopLevel == nil else { return }
    figures.requiredMargin = money(required)
    figures.equity = money(margin.equity)
    figures.shortfall = money(shortfall)
    let subject = question == nil ? "The account" : "With this request, the account"
    figures.add(
      "\(subject) needs a margin of \(text(required)) USD, has equity of \(text(margin.equity)), and is \(text(shortfall)) short."
    )
  }

  private func addFunds(to figures: inout RejectionFiguresDocument, in replica: inout Replica) {
    let amount: Amount
    switch action {
    case .withdraw(let asked, _, _), .transfer(_, let asked), .postBond(let asked): amount = asked
    default: return
    }
    guard let id = transaction?.account, let view = replica.account(id, withLimits: true), let limits = view.limits
    else { return }
    figures.balance = money(view.cash)
    figures.withdrawable = money(limits.withdrawable)
    figures.add(
      "The amount is \(text(amount)) USD, the balance is \(text(view.cash)), and \(text(limits.withdrawable)) can leave now."
    )
  }

  /// What the transaction would have done up to the action. Nil unless that is plain orders, withdrawals and transfers.
  private func question(about transaction: Transaction) -> WhatIf? {
    let place = Int(error.action)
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

extension RejectionFiguresDocument {
  fileprivate mutating func add(_ sentence: String) { summary = summary.map { "\($0) \(sentence)" } ?? sentence }
}
