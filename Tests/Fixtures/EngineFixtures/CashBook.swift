import TestSupport
import Clearing
import Ledger
import Primitives
import SealQueue
import Statements
import Testing

/// Balances by nothing but events.
struct CashBook {
  var cash: [AccountID: Amount] = [:]

  mutating func take(_ event: Event) {
    for movement in CashMovement.all(in: [event]) {
      cash[movement.from, default: 0] -= movement.amount
      cash[movement.to, default: 0] += movement.amount
    }
  }
}
