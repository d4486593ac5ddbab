import APIModel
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

  init(_ instrument: InstrumentDocument) throws(MalformedField) {
    contract = try Contract(instrument)
    isOpen = instrument.state == "open"
    markPrice = try instrument.markPrice?.asDecimal
    index = try instrument.index?.asDecimal
    bestBid = try instrument.bestBid?.asDecimal
    bestAsk = try instrument.bestAsk?.asDecimal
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

    init(_ level: BookDocument.Level) throws(MalformedField) {
      price = try level.price.asDecimal
      quantity = try level.quantity.asDecimal
    }
  }

  /// Highest first.
  public let bids: [Level]
  /// Lowest first.
  public let asks: [Level]
  /// The block after which it was read.
  public let height: UInt64

  init(_ book: BookDocument) throws(MalformedField) {
    bids = try book.bids.map(Level.init)
    asks = try book.asks.map(Level.init)
    height = book.height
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

  init(_ account: AccountDocument, document: [UInt8]) throws(MalformedField) {
    let positions = try account.positions.map { held throws(MalformedField) in
      try Position(instrument: held.instrument, quantity: held.quantity, averagePrice: held.averagePrice)
    }
    holdings = try Holdings(balances: account.balances, positions: positions, orders: account.orders)
    equity = try account.margin.equity.asDecimal
    initialMargin = try account.margin.initial.asDecimal
    maintenanceMargin = try account.margin.maintenance.asDecimal
    stopLevel = try account.margin.stopLevel?.asDecimal
    withdrawable = try account.margin.withdrawable?.asDecimal
    withdrawableLimitedBy = account.margin.withdrawableLimitedBy
    height = account.height
    self.document = document
  }
}
