// State that lasts for one transaction: its receipt and its budgets.
//
// Liquidation, fired triggers and the repricing of volatility orders use the same matching code, so each runs as an internal
// transaction whose receipt is discarded.

public import Governance
public import Primitives

public struct TransactionContext: Sendable {
  public private(set) var isOpen: Bool = false
  /// The receipt so far. It stays readable until the next transaction opens.
  public var outcome: TransactionOutcome = TransactionOutcome(hash: .zero, input: 0)
  /// What the host found when it verified the transaction's report of misbehaviour.
  public var verdict: EvidenceVerdict?
  /// Whether the engine is moving orders that it has already admitted, so that the outage add-on does not apply (DSR-7).
  public var repricesRestingOrders: Bool = false
  /// When the forced action that is running was sent. The age of its prices is judged at that time (SHARD-2).
  var forcedAt: Timestamp?

  // These are budgets. A savepoint does not restore them, because the work was done.
  private var quotesLeft: Int = 0
  private var firmQuotesLeft: Int = 0
  private var looksLeft: Int = 0

  /// Resets every field.
  public mutating func open(hash: Digest, input: UInt32) {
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

  public mutating func close() {
    invariant(isOpen, "no transaction is open")
    invariant((0...Limits.maxQuotes).contains(quotesLeft), "the budget of quotes is out of range")
    isOpen = false
  }

  /// Returns false, and spends nothing, if the budget does not cover all of them.
  public mutating func spendQuotes(_ count: Int) -> Bool {
    invariant(isOpen, "quotes outside a transaction")
    guard count <= quotesLeft else { return false }
    quotesLeft -= count
    return true
  }

  /// Always counts them, even if their action is later rejected.
  public mutating func countFirmQuotes(_ count: Int) {
    invariant(isOpen, "firm quotes outside a transaction")
    firmQuotesLeft -= count
  }

  public var hasTooManyFirmQuotes: Bool { firmQuotesLeft < 0 }

  /// Each forced cancel has the budget of a transaction, whatever came before it.
  public mutating func renewLooks() { looksLeft = Limits.maxLooks }

  /// Pays for the holdings and triggers that a cancel examines. One cancel may overdraw the budget; after that, this returns
  /// false for any cancel that costs something.
  public mutating func spendLooks(_ count: Int) -> Bool {
    invariant(isOpen, "a cancel outside a transaction")
    guard count == 0 || looksLeft > 0 else { return false }
    looksLeft -= count
    return true
  }
}
