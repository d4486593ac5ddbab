// How a refusal is written into the receipt of the open transaction.

extension MarketState {
  /// Reports one refused action. A refused order also gets a line among the receipt's orders.
  mutating func refuse(_ action: Action, at place: UInt16, _ rejection: Rejection, account: AccountIndex) {
    let code = rejection.code
    transaction.outcome.errors.append(
      ActionError(action: place, code: code, rule: rejection.rule, deposit: rejection.deposit))
    guard let order = action.singleOrder else { return }
    // A client that retries learns the number of the order that has its client id.
    let first = order.clientID.flatMap { commands.orders[AccountWord(account, $0)] } ?? 0
    transaction.outcome.orders.append(
      OrderOutcome(
        action: place, id: code == .duplicateClientId ? first : 0, clientID: order.clientID,
        instrument: order.instrument, filled: 0, remaining: order.quantity, state: .rejected, error: code,
        rule: rejection.rule, deposit: rejection.deposit))
  }

  /// Reports every action of an all-or-nothing transaction as refused, for the sake of the one at `culprit`.
  mutating func refuseAll(_ actions: [Action], because cause: Rejection, at culprit: Int, account: AccountIndex) {
    for (index, action) in actions.enumerated() {
      let rejection = index == culprit ? cause : Rejection(.allOrNothing)
      refuse(action, at: UInt16(truncatingIfNeeded: index), rejection, account: account)
    }
    transaction.outcome.reject(cause.code)
  }
}

extension TransactionOutcome {
  mutating func reject(_ code: RejectionCode?) {
    status = .rejected
    rejection = code
  }
}

extension Action {
  /// The one order that a refusal is about.
  fileprivate var singleOrder: PlaceOrder? {
    switch self {
    case .place(let order): order
    case .trigger(let trigger): trigger.order
    case .placeInVolatility(let wanted): wanted.order
    default: nil
    }
  }
}
