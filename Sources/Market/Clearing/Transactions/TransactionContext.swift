// State that lasts for one transaction: its receipt and its budgets.
//
// Liquidation, fired triggers and the repricing of volatility orders use the same matching code, so each runs as an internal
// transaction whose receipt is discarded.

import Governance
import Primitives

struct TransactionContext: Sendable {
  private(set) var isOpen: Bool = false
  /// The receipt so far. It stays readable until the next transaction opens.
  var outcome: TransactionOutcome = TransactionOutcome(hash: .zero, input: 0)
  /// What the host found when it verified the transaction's report of misbehaviour.
  var verdict: EvidenceVerdict?
  /// DSR-7: the engine is moving orders that it has already admitted, so the outage add-on does not apply.
  var repricesRestingOrders: Bool = false
  /// SHARD-2: when the forced action that is running was sent. The age of its prices is judged at that time.
  var forcedAt: Timestamp?

  // Budgets. A savepoint does not restore them, because the work was done.
  private var quotesLeft: Int = 0
  private var firmQuotesLeft: Int = 0
  private var looksLeft: Int = 0

  /// Resets every field.
  mutating func open(hash: Digest, input: UInt32) {
    invariant(!isOpen, "a transaction is already open")
    isOpen = true
    outcome = TransactionOutcome(hash: hash, input: input)
    verdict = nil
    repricesRestingOrders = false
    forcedAt = nil
    quotesLeft = Limits.maxQuotes
    firmQuotesLeft = Limits.maxFirmQuotes
    looksLeft = Limits.maxLooks
  }

  mutating func close() {
    invariant(isOpen, "no transaction is open")
    invariant((0...Limits.maxQuotes).contains(quotesLeft), "the budget of quotes is out of range")
    isOpen = false
  }

  /// Returns false, and spends nothing, if the budget does not cover all of them.
  mutating func spendQuotes(_ count: Int) -> Bool {
    invariant(isOpen, "quotes outside a transaction")
    guard count <= quotesLeft else { return false }
    quotesLeft -= count
    return true
  }

  /// Always counts them, even if their action is later rejected.
  mutating func countFirmQuotes(_ count: Int) {
    invariant(isOpen, "firm quotes outside a transaction")
    firmQuotesLeft -= count
  }

  var hasTooManyFirmQuotes: Bool { firmQuotesLeft < 0 }

  /// Each forced cancel has the budget of a transaction, whatever came before it.
  mutating func renewLooks() { looksLeft = Limits.maxLooks }

  /// Pays for the holdings and triggers that a cancel examines. One cancel may overdraw the budget; after that, this returns
  /// false for any cancel that costs something.
  mutating func spendLooks(_ count: Int) -> Bool {
    invariant(isOpen, "a cancel outside a transaction")
    guard count == 0 || looksLeft > 0 else { return false }
    looksLeft -= count
    return true
  }
}
