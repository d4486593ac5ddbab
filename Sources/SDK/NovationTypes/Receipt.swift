/// One trade of an account.
public struct Fill: Sendable, Hashable {
  /// The instrument's name.
  public let instrument: String
  /// The account's side. Nil in a receipt from a node that does not give it.
  public let side: Side?
  /// Dollars per contract.
  public let price: FixedDecimal
  /// Contracts.
  public let quantity: FixedDecimal
  /// Dollars paid; negative for a rebate. Nil in a receipt from a node that does not give it.
  public let fee: FixedDecimal?
  /// The account's order, if one made the trade.
  public let order: UInt64?
  /// The account of the resting order. Only receipts have it.
  public let maker: String?

  package init(_ fields: DocumentFields) throws(MalformedField) {
    instrument = try fields.text("instrument")
    side = fields.has("side") ? try fields.name("side") as Side : nil
    price = try fields.decimal("price")
    quantity = try fields.decimal("quantity")
    fee = fields.has("fee") ? try fields.decimal("fee") : nil
    order = fields.has("order") ? try fields.number("order") : nil
    maker = fields.has("maker") ? try fields.text("maker") : nil
  }
}

/// The amount and the account of an action that moves money.
public struct Payment: Sendable, Hashable {
  /// Such as `deposit`, `withdrawal` or `transfer`. Later versions may add kinds.
  public let kind: String
  /// Dollars, without fees.
  public let amount: FixedDecimal
  /// The id of the account that is credited or debited. If there is a recipient, it is the one that pays.
  public let account: String
  /// The id of the account that is paid, if the action has two.
  public let recipient: String?

  init(_ fields: DocumentFields) throws(MalformedField) {
    kind = try fields.text("kind")
    amount = try fields.decimal("amount")
    account = try fields.text("account")
    recipient = fields.has("recipient") ? try fields.text("recipient") : nil
  }
}

/// What a final transaction did.
public struct Receipt: Sendable, Hashable {
  /// What became of one order, or one side of a quote, that the transaction placed, amended or cancelled.
  public struct OrderResult: Sendable, Hashable {
    /// The order's id; 0 if it never got one.
    public let id: UInt64
    /// The instrument's name.
    public let instrument: String
    /// Contracts traded.
    public let filled: FixedDecimal
    /// Contracts not traded.
    public let remaining: FixedDecimal
    /// Where the order stands after the transaction.
    public let state: OrderState
    /// A rejection code, if the order was rejected or its remainder could not rest.
    public let reason: String?
    /// The rule behind `reason`, as in `Receipt.rule`.
    public let rule: String?
    /// A deposit with which the remaining contracts have room, as in `Receipt.deposit`.
    public let deposit: FixedDecimal?

    init(_ fields: DocumentFields) throws(MalformedField) {
      id = try fields.number("id")
      instrument = try fields.text("instrument")
      filled = try fields.decimal("filled")
      remaining = try fields.decimal("remaining")
      state = try fields.name("state")
      reason = fields.has("error") ? try fields.text("error") : nil
      rule = fields.has("rule") ? try fields.text("rule") : nil
      deposit = fields.has("deposit") ? try fields.decimal("deposit") : nil
    }
  }

  /// The transaction's hash, in hexadecimal.
  public let transaction: String
  /// The block that executed it.
  public let height: UInt64
  /// Nil if the transaction executed. Otherwise a stable code, such as `insufficientMargin`.
  public let rejection: String?
  /// The rule behind `rejection`, such as `gapAllowance`. It is not proven, and only the answer to a submission has it.
  public let rule: String?
  /// Beside the rule `gapAllowance`: a deposit in USD with which the same request has room. It is not proven either.
  public let deposit: FixedDecimal?
  /// With the rejection `duplicateClientId`: the earlier transaction with that client id, which may have executed.
  public let duplicateOf: String?
  /// In the order of the actions.
  public let orders: [OrderResult]
  /// The trades that it made as a taker.
  public let fills: [Fill]
  /// What its actions paid, in their order. They are the node's word, so a proven receipt has none.
  public var payments: [Payment] { unproven.payments }
  /// In best-effort mode: the rejection codes of actions that failed while others executed, by index.
  public let rejectedActions: [Int: String]
  /// The JSON that this was read from. Store it, or give it to `OfflineVerifier`, if it has a proof.
  public let document: [UInt8]
  private let unproven: Unproven

  /// It takes no part in comparisons, so that a receipt equals its proven self.
  private struct Unproven: Hashable {
    let payments: [Payment]

    static func == (_: Self, _: Self) -> Bool { true }
    func hash(into _: inout Hasher) {}
  }

  package init(_ fields: DocumentFields, document: [UInt8]) throws(MalformedField) {
    transaction = try fields.text("transaction")
    height = try fields.number("height")
    rejection = try fields.text("status") == "final" ? nil : try fields.object("error").text("code")
    rule = fields.object("error").has("rule") ? try fields.object("error").text("rule") : nil
    deposit = fields.object("error").has("deposit") ? try fields.object("error").decimal("deposit") : nil
    duplicateOf = fields.has("duplicateOf") ? try fields.text("duplicateOf") : nil
    orders = try fields.list("orders", OrderResult.init)
    fills = try fields.list("fills", Fill.init)
    unproven = Unproven(payments: fields.has("payments") ? try fields.list("payments", Payment.init) : [])
    let refused: [(Int, String)] = fields.has("refused") ? try fields.list("refused", Self.rejectedAction) : []
    rejectedActions = Dictionary(refused) { first, _ in first }
    self.document = document
  }

  private static func rejectedAction(_ fields: DocumentFields) throws(MalformedField) -> (Int, String) {
    (Int(clamping: try fields.number("action")), try fields.object("error").text("code"))
  }
}
