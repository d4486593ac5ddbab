public import NovationTypes

/// A listed contract and its present prices, in dollars.
public struct Instrument: Sendable, Hashable {
  /// Its name and terms.
  public let contract: Contract
  /// Whether it trades without restrictions.
  public let isOpen: Bool
  /// The price used for margin; nil while there is none.
  public let markPrice: FixedDecimal?
  /// The underlying's index price; nil while there is none.
  public let index: FixedDecimal?
  /// The highest bid in the book.
  public let bestBid: FixedDecimal?
  /// The lowest ask in the book.
  public let bestAsk: FixedDecimal?

  init(_ fields: DocumentFields) throws(MalformedField) {
    contract = try Contract(fields)
    isOpen = try fields.text("state") == "open"
    markPrice = fields.has("markPrice") ? try fields.decimal("markPrice") : nil
    index = fields.has("index") ? try fields.decimal("index") : nil
    bestBid = fields.has("bestBid") ? try fields.decimal("bestBid") : nil
    bestAsk = fields.has("bestAsk") ? try fields.decimal("bestAsk") : nil
  }
}

/// An instrument's resting orders by price.
public struct Book: Sendable, Hashable {
  /// What is offered at one price.
  public struct Level: Sendable, Hashable {
    /// Dollars per contract.
    public let price: FixedDecimal
    /// Contracts.
    public let quantity: FixedDecimal

    init(_ fields: DocumentFields) throws(MalformedField) {
      price = try fields.decimal("price")
      quantity = try fields.decimal("quantity")
    }
  }

  /// Highest first.
  public let bids: [Level]
  /// Lowest first.
  public let asks: [Level]
  /// The block after which it was read.
  public let height: UInt64

  init(_ fields: DocumentFields) throws(MalformedField) {
    bids = try fields.list("bids", Level.init)
    asks = try fields.list("asks", Level.init)
    height = try fields.number("height")
  }
}

/// An account as a node reports it. Amounts are dollars.
public struct Account: Sendable, Hashable {
  /// Cash, positions and open orders.
  public let holdings: Holdings
  /// Cash plus the value of the positions at their marks.
  public let equity: FixedDecimal
  /// The equity that is needed to add risk.
  public let initialMargin: FixedDecimal
  /// The equity below which the account is liquidated.
  public let maintenanceMargin: FixedDecimal
  /// The equity below which the house closes positions at once. Nil before protocol version 4.
  public let stopLevel: FixedDecimal?
  /// The most that can be withdrawn or transferred now. Nil from a node that does not give it.
  public let withdrawable: FixedDecimal?
  /// The rule that would refuse more, such as `initialMargin` or `gapAllowance`.
  public let withdrawableLimitedBy: String?
  /// The block after which it was read.
  public let height: UInt64
  /// The JSON that this was read from. Give it to `OfflineVerifier` if it has a proof.
  public let document: [UInt8]

  init(_ fields: DocumentFields, document: [UInt8]) throws(MalformedField) {
    holdings = try Holdings(fields)
    equity = try fields.object("margin").decimal("equity")
    initialMargin = try fields.object("margin").decimal("initial")
    maintenanceMargin = try fields.object("margin").decimal("maintenance")
    stopLevel = fields.object("margin").has("stopLevel") ? try fields.object("margin").decimal("stopLevel") : nil
    let margin = fields.object("margin")
    withdrawable = margin.has("withdrawable") ? try margin.decimal("withdrawable") : nil
    withdrawableLimitedBy = margin.has("withdrawableLimitedBy") ? try margin.text("withdrawableLimitedBy") : nil
    height = try fields.number("height")
    self.document = document
  }
}
