// What a transaction did.

public struct FillDocument: Codable, Sendable {
  public var instrument: String
  public var price: DecimalText
  public var quantity: DecimalText
  /// The account of the resting order.
  public var maker: HashText
  /// The sender's side: buy or sell.
  public var side: SideText
  /// The sender's fee.
  public var fee: DecimalText
  public var trade: UInt64
  /// The sender's order; absent for a negotiated trade.
  public var order: IntegerText?
}

public struct ReceiptOrderDocument: Codable, Sendable {
  /// 0 for a rejected order, which has no id.
  public var id: IntegerText
  /// Absent if the order has none.
  public var clientId: IntegerText?
  public var instrument: String
  /// buy or sell. Absent for a cancel, an amendment that did not trade, and a sealed order that neither traded nor
  /// rests. The proof does not cover the side of a sealed order without fills.
  public var side: SideText?
  /// The price at which the remainder rests; null if nothing rests.
  @Nullable public var price: DecimalText?
  /// What this transaction has traded of the order. For one that a cancel has removed, what it had filled before.
  public var filled: DecimalText
  public var remaining: DecimalText
  public var state: String
  /// Why the order was rejected, or why its remainder was cancelled, unless its time in force explains that. selfTrade
  /// also marks the account's resting orders that self-trade prevention cancelled.
  @Nullable public var error: String?
  /// An order that was stopped after some fills has it too.
  public var rule: BindingRuleText?
  /// For the contracts that have not traded.
  public var deposit: GapDepositText?
}

/// Where a transaction stands and what it did.
public struct ReceiptDocument: Codable, Sendable {
  public var transaction: HashText
  @Nullable public var height: UInt64?
  /// Position in its block's execution order.
  @Nullable public var index: UInt32?
  @Nullable public var stateRoot: HashText?
  /// One of final, accepted, queued, rejected or unknown.
  public var status: String
  public var orders: [ReceiptOrderDocument]
  public var fills: [FillDocument]
  /// The sum of the fees of the fills; absent until the transaction has executed.
  public var fee: DecimalText?
  /// Numbers of the withdrawals that it requested, if any.
  public var withdrawals: [UInt64]?
  /// Names of the combos that it created, if any.
  public var combos: [String]?
  /// Not proven: the amount and the account of each executed action that moves money. Left out if there is none.
  public var payments: [PaymentDocument]?
  /// The rejected actions of a best-effort transaction, if any.
  public var refused: [RefusedActionDocument]?
  /// With `duplicateClientId`: the transaction that has the client ID.
  public var duplicateOf: HashText?
  /// Only for an envelope that was admitted to the queue, or refused as `badSeal`.
  public var sealed: SealedReceiptDocument?
  /// Only in the answer to a submission.
  public var figures: RejectionFiguresDocument?
  /// Only in the answer to a submission, and not proven: accounts that its deposits opened (from protocol version 4),
  /// or will open once a quorum has attested them.
  public var newAccounts: [HashText]?
  /// Only in the answer to a submission, and not proven: those of its deposits that wait for their credit.
  public var waitingDeposits: [WaitingDepositDocument]?
  /// Only in the answer to a revocation, and not proven: what the key still has open on the account.
  public var remaining: RemainingOrdersDocument?
  /// Only in the answer to a submission, and not proven: stop and take-profit orders that outlast a position which it
  /// closed, reversed or opened.
  public var stopWarnings: [StopWarningDocument]?
  @Nullable public var proof: CertificateDocument?
  @Nullable public var error: ErrorDocument.Detail?
  /// Present only in the response to a read.
  public var consistency: ConsistencyText?
}

/// KEY-2: what a revoked key still has open on the account.
public struct RemainingOrdersDocument: Codable, Sendable {
  /// With the sides of quotes.
  public var orders: Int = 0
  public var triggers: Int = 0
  /// Orders and triggers from before protocol version 4, which any key may have placed.
  public var unattributed: Int = 0

  public init() {}
}

public struct RefusedActionDocument: Codable, Sendable {
  /// The action's index in the transaction, starting at 0.
  public var action: UInt16
  public var error: ErrorDocument.Detail
}
