// Hints that hold whoever has sent the request, and whatever its action was.
//
// A code's own hint never changes, because verifiers recompute it from a receipt's proof. Some of those hints suit only a
// trader's order, and mislead others: a delegated key must not "deposit first". These stand in their place wherever nothing
// is to be verified. A node that knows the signer and the action gives more specific advice still.

public import ClearingModel

extension RejectionCode {
  /// Empty where the message says all that there is to do.
  public var generalHint: String {
    switch self {
    case .unknownAccount:
      "Check the address. A delegated key needs --on-behalf-of, and a sub-account needs `novation account sub open`. Deposit to the account first only if it is a new main account of your own."
    case .notAuthorized:
      "Sign with the key that this action needs: the account's own, a delegated key within its scope, or that of a role in `novation query parameters`. A sub-account must be open."
    case .nonceUsed, .expired, .nonceOutOfWindow:
      "If it was sent before, look for that attempt with `novation query transaction HASH`. Otherwise check this machine's clock, and sign again. A firm quote can be used once, before it expires."
    case .unknownOrder:
      "It may have filled, expired or been cancelled: `novation order show ID` says which, and `novation order list NAME` shows the open ones."
    case .unknownKey: "`novation query account NAME` lists the delegated keys."
    case .badAmount:
      "Give an amount above zero. For a payment from an account, `novation query margin NAME` shows how much can leave it."
    case .notReducing:
      "`novation query position NAME` shows the position. Open orders that would close it also count, unless the order is reduce-only and can trade now (from protocol version 6). A combo must close every leg beside such orders (from version 7). `novation status` shows whether the underlying is reduce-only."
    case .wouldCross: "Use a price that does not cross the book. Only an order without post-only may take liquidity."
    case .limitReached:
      "Cancel what is no longer needed, or send less at a time. The figures are under 'Limits' in docs/spec/market/clearing/parameters.md."
    case .notFlat: "Cancel the orders, close the positions and repay any debt first, or use a new sub-account."
    case .tooEarly:
      "Try again later. A resumed chain opens with `novation reconcile finish`. An account that a resumption or a corrected deposit left in debt can only deposit, or close with --reduce-only --time-in-force ioc within 1 % of the mark; see `novation status`."
    case .badSignature: "Sign the canonical bytes with the key that the transaction names as its signer."
    case .mixedActions: "Send that action in a transaction of its own."
    case .duplicateReference: "Nothing was booked twice. A different deposit needs a number of its own."
    case .badTrigger:
      "A trigger needs a level above zero, and a resting order has none. It cannot hold a combo or an auction-only order, nor be post-only, fill-or-kill or an iceberg if it is reduce-only. docs/trading.md describes linked orders."
    case .stalePrice:
      "Orders can always be cancelled, but from protocol version 7 even closing a position needs a usable price. `novation status` shows whether the market is halted, and why."
    case .sameAccount: "Name another recipient. A sub-account has an address of its own."
    case .alreadyOpen: "Use it with --subaccount, or open another number."
    default: hint
    }
  }
}
