// Instruments, their order books and their trades.

public struct InstrumentDocument: Codable, Sendable {
  /// The 64-bit instrument ID of transactions, in decimal.
  public var id: IntegerText
  public var name: String
  /// One of future, perpetual, call or put. Only a request for a combo by its name gives combo.
  public var kind: String
  public var underlying: String
  @Nullable public var strike: DecimalText?
  /// Null for a perpetual. A combo has that of the leg which expires first.
  @Nullable public var expiry: TimeText?
  /// One of open, pending, auction, postOnly, reduceOnly, cancelOnly, halted, settling or settled.
  public var state: String
  public var tick: DecimalText
  public var lot: DecimalText
  @Nullable public var markPrice: DecimalText?
  @Nullable public var index: DecimalText?
  @Nullable public var bestBid: DecimalText?
  @Nullable public var bestAsk: DecimalText?
  /// Price of the latest trade.
  @Nullable public var lastPrice: DecimalText?
  /// Contracts traded since it was listed.
  public var volume: DecimalText
  public var openInterest: DecimalText
  /// The underlying's settlement price; null until the instrument is settled.
  @Nullable public var settlementPrice: DecimalText?
  /// The running call `auction`, with its indicative result.
  @Nullable public var auction: AuctionDocument?
  /// Only for a combo. Its best prices include what the books of these legs offer.
  public var legs: [ComboLegDocument]?
}

/// A call auction, and what it would trade if it ended now.
public struct AuctionDocument: Codable, Sendable {
  /// One of opening, volatility, outage or called.
  public var reason: String
  public var until: TimeText
  @Nullable public var price: DecimalText?
  public var quantity: DecimalText
}

public struct InstrumentsDocument: Codable, Sendable {
  /// The options and the dated futures, so each has an expiry.
  public var instruments: [InstrumentDocument]
  /// A node of release 0.6.0 omits them.
  public var perpetuals: [InstrumentDocument]?
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

  /// Both lists in one.
  public var contracts: [InstrumentDocument] { instruments + (perpetuals ?? []) }

  public init(instruments: [InstrumentDocument], height: UInt64, stateRoot: String, consistency: String) {
    self.instruments = instruments
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
  }
}

public struct InstrumentReadDocument: Codable, Sendable {
  public var instrument: InstrumentDocument
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
  public var proof: ProofDocument?

  public init(
    instrument: InstrumentDocument, height: UInt64, stateRoot: String, consistency: String, proof: ProofDocument? = nil
  ) {
    self.instrument = instrument
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
    self.proof = proof
  }
}

public struct BookDocument: Codable, Sendable {
  public struct Level: Codable, Sendable {
    public var price: DecimalText
    public var quantity: DecimalText
    /// Number of orders.
    public var orders: Int
    /// The part of the quantity that the books of a combo's legs offer; absent if there is none. It counts as no order.
    public var implied: DecimalText?
  }

  public var instrument: String
  public var bids: [Level]
  public var asks: [Level]
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
}

/// The public view of an order.
public struct BookOrderDocument: Codable, Sendable {
  /// The order id.
  public var order: IntegerText
  public var price: DecimalText
  /// The displayed quantity. In a stream, 0 means that the order was removed.
  public var quantity: DecimalText
  /// At one price, the lowest value fills first.
  public var priority: UInt64
}

public struct OrderBookDocument: Codable, Sendable {
  public var instrument: String
  public var bids: [BookOrderDocument]
  public var asks: [BookOrderDocument]

  public init(instrument: String, bids: [BookOrderDocument], asks: [BookOrderDocument]) {
    self.instrument = instrument
    self.bids = bids
    self.asks = asks
  }
}

public struct OrderBookReadDocument: Codable, Sendable {
  public var instrument: String
  /// In priority order.
  public var bids: [BookOrderDocument]
  /// In priority order.
  public var asks: [BookOrderDocument]
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

  public init(
    instrument: String, bids: [BookOrderDocument], asks: [BookOrderDocument], height: UInt64, stateRoot: String,
    consistency: String
  ) {
    self.instrument = instrument
    self.bids = bids
    self.asks = asks
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
  }
}

public struct TradeDocument: Codable, Sendable {
  public var sequence: UInt64
  public var instrument: String
  public var price: DecimalText
  public var quantity: DecimalText
  public var takerSide: SideText
  public var height: UInt64
  public var time: TimeText
  /// The combo that it is a leg of; absent otherwise.
  public var combo: String?
}
