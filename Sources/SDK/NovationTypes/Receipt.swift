package import APIModel
package import Platform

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

  init(_ fill: FillDocument) throws(MalformedField) {
    instrument = fill.instrument
    side = try fill.side.asName(of: Side.self)
    price = try fill.price.asDecimal
    quantity = try fill.quantity.asDecimal
    fee = try fill.fee.asDecimal
    order = try fill.order?.asID
    maker = fill.maker
  }

  /// From an event of an account's stream.
  package init(_ fill: AccountFillDocument) throws(MalformedField) {
    instrument = fill.instrument
    side = try fill.side.asName(of: Side.self)
    price = try fill.price.asDecimal
    quantity = try fill.quantity.asDecimal
    fee = try fill.fee.asDecimal
    order = try fill.order?.asID
    maker = nil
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

  init(_ payment: PaymentDocument) throws(MalformedField) {
    kind = payment.kind
    amount = try payment.amount.asDecimal
    account = payment.account
    recipient = payment.recipient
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

    init(_ order: ReceiptOrderDocument) throws(MalformedField) {
      id = try order.id.asID
      instrument = order.instrument
      filled = try order.filled.asDecimal
      remaining = try order.remaining.asDecimal
      state = OrderState(rawValue: order.state)
      reason = order.error
      rule = order.rule
      deposit = try order.deposit?.asDecimal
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

  /// - Parameter json: The same receipt as it is printed.
  package init(_ receipt: ReceiptDocument, json: JSONValue) throws(MalformedField) {
    let isExecuted = receipt.status == "final"
    guard let height = receipt.height else { throw MalformedField("the receipt has no height") }
    guard isExecuted || receipt.error != nil else { throw MalformedField("the rejection has no code") }
    transaction = receipt.transaction
    self.height = height
    rejection = isExecuted ? nil : receipt.error?.code
    rule = receipt.error?.rule
    deposit = try receipt.error?.deposit?.asDecimal
    duplicateOf = receipt.duplicateOf
    orders = try receipt.orders.map(OrderResult.init)
    fills = try receipt.fills.map(Fill.init)
    unproven = Unproven(payments: try (receipt.payments ?? []).map(Payment.init))
    let refused = (receipt.refused ?? []).map { (Int($0.action), $0.error.code) }
    rejectedActions = Dictionary(refused) { first, _ in first }
    document = Array(JSONText.render(json, pretty: false).utf8)
  }
}
