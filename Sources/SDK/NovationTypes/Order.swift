package import APIModel

/// The direction of an order or a fill.
public enum Side: String, Sendable, Codable {
  case buy
  case sell
}

/// Where an order stands. Later versions may add states.
public struct OrderState: RawRepresentable, Sendable, Hashable {
  /// The state's name in the HTTP API.
  public let rawValue: String

  /// The state with this name.
  public init(rawValue: String) { self.rawValue = rawValue }

  /// A trigger that has not fired.
  public static let waiting: OrderState = OrderState(rawValue: "waiting")
  /// In the book, perhaps partly filled.
  public static let open: OrderState = OrderState(rawValue: "open")
  /// Completely filled.
  public static let filled: OrderState = OrderState(rawValue: "filled")
  /// Removed before it was completely filled.
  public static let cancelled: OrderState = OrderState(rawValue: "cancelled")
  /// Removed because its time or its instrument ran out.
  public static let expired: OrderState = OrderState(rawValue: "expired")
  /// Never accepted.
  public static let rejected: OrderState = OrderState(rawValue: "rejected")
}

/// An order of an account.
public struct Order: Sendable, Hashable {
  /// The id that the network gave it.
  public let id: UInt64
  /// The id that its sender gave it.
  public let clientID: UInt64?
  /// A name such as `BTC-27MAR26-100000-C`.
  public let instrument: String
  /// Buy or sell.
  public let side: Side
  /// The limit, in dollars per contract.
  public let price: FixedDecimal
  /// Contracts traded so far. In holdings and proofs, it starts again when the order gets a new price or more quantity.
  public let filled: FixedDecimal
  /// In holdings: contracts traded since the order was first placed. Nil with a proof, or if the node cannot tell.
  public var totalFilled: FixedDecimal? { total.value }
  /// Contracts not traded.
  public let remaining: FixedDecimal
  /// Where it stands.
  public let state: OrderState
  private let total: Unproven

  /// It takes no part in comparisons, so that an order equals its proven self.
  private struct Unproven: Hashable {
    let value: FixedDecimal?

    static func == (_: Self, _: Self) -> Bool { true }
    func hash(into _: inout Hasher) {}
  }

  package init(_ order: OrderDocument) throws(MalformedField) {
    id = try order.id.asID
    clientID = try order.clientId?.asID
    instrument = order.instrument
    side = try order.side.asName(of: Side.self)
    price = try order.price.asDecimal
    filled = try order.filled.asDecimal
    total = Unproven(value: try order.totalFilled?.asDecimal)
    remaining = try order.remaining.asDecimal
    state = OrderState(rawValue: order.state)
  }

  /// From an event of an account's stream.
  package init(_ order: AccountOrderDocument) throws(MalformedField) {
    guard let side = order.side, let price = order.price else {
      throw MalformedField("an order lacks its side or price")
    }
    id = try order.id.asID
    clientID = try order.clientId?.asID
    instrument = order.instrument
    self.side = try side.asName(of: Side.self)
    self.price = try price.asDecimal
    filled = try order.filled.asDecimal
    total = Unproven(value: nil)
    remaining = try order.remaining.asDecimal
    state = OrderState(rawValue: order.state)
  }
}

/// What an account holds of one instrument.
public struct Position: Sendable, Hashable {
  /// The instrument's name.
  public let instrument: String
  /// Contracts; negative for a short position.
  public let quantity: FixedDecimal
  /// The average entry price.
  /// For a perpetual it includes the funding so far, and so is the break-even price.
  public let averagePrice: FixedDecimal

  package init(instrument: String, quantity: String, averagePrice: String) throws(MalformedField) {
    self.instrument = instrument
    self.quantity = try quantity.asDecimal
    self.averagePrice = try averagePrice.asDecimal
  }
}

/// An account's cash, positions and open orders.
public struct Holdings: Sendable, Hashable {
  /// Dollars.
  public let cash: FixedDecimal
  /// One for each instrument held.
  public let positions: [Position]
  /// Open orders and quotes.
  public let orders: [Order]

  package init(balances: [String: String], positions: [Position], orders: [OrderDocument]) throws(MalformedField) {
    guard let dollars = balances["USD"] else { throw MalformedField("the account has no balance in USD") }
    cash = try dollars.asDecimal
    self.positions = positions
    self.orders = try orders.map(Order.init)
  }
}
