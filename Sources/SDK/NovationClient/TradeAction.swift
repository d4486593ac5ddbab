// Actions are kept in the form that `novation submit` reads, so that one encoder checks and encodes both.

public import FoundationEssentials
public import NovationTypes
import Platform
import Primitives

/// How long an order stays in the book.
public struct TimeInForce: Sendable {
  let name: String
  var end: Date?

  /// Until it is filled or cancelled.
  public static let goodTillCancelled: TimeInForce = TimeInForce(name: "gtc")
  /// Trades what it can at once, and cancels the rest.
  public static let immediateOrCancel: TimeInForce = TimeInForce(name: "ioc")
  /// Trades completely at once, or not at all.
  public static let fillOrKill: TimeInForce = TimeInForce(name: "fok")

  /// Until a time.
  public static func goodTill(_ time: Date) -> TimeInForce { TimeInForce(name: "gtt", end: time) }
}

/// A market maker's bid and ask in one instrument.
public struct Quote: Sendable {
  let document: JSONValue

  /// A side that is nil is withdrawn.
  public init(
    _ instrument: String, bid: (price: FixedDecimal, quantity: FixedDecimal)?,
    ask: (price: FixedDecimal, quantity: FixedDecimal)?
  ) {
    let members: [String: String?] = [
      "instrument": instrument, "bidPrice": bid?.price.description, "bidQuantity": bid?.quantity.description,
      "askPrice": ask?.price.description, "askQuantity": ask?.quantity.description,
    ]
    document = .object(members.compactMapValues { $0.map(JSONValue.string) })
  }
}

/// One step of a transaction. Prices are dollars per contract and multiples of the tick; quantities are contracts and
/// multiples of the lot. Nothing is rounded.
public struct TradeAction: Sendable {
  let document: JSONValue

  init(document: JSONValue) { self.document = document }

  private init(_ type: String, _ members: [String: JSONValue?]) {
    document = .object(members.compactMapValues { $0 }.merging(["type": .string(type)]) { $1 })
  }

  /// Any action that `novation submit` reads, such as `{"type": "transfer", "to": "...", "amount": "100"}`.
  public init(json: String) throws(NovationError) {
    do throws(JSONFault) {
      document = try JSONText.read(JSONValue.self, strictly: Array(json.utf8))
    } catch {
      throw .invalid("the action is not valid JSON: \(error)")
    }
  }

  /// A limit order for an instrument or a combo. `clientID` is your own id for cancelling or amending it.
  public static func place(
    _ side: Side, _ quantity: FixedDecimal, of instrument: String, at price: FixedDecimal,
    timeInForce: TimeInForce = .goodTillCancelled, postOnly: Bool = false, reduceOnly: Bool = false,
    clientID: UInt64? = nil
  ) -> TradeAction {
    TradeAction(
      "place",
      [
        "instrument": .string(instrument), "side": .string(side.rawValue), "quantity": text(quantity),
        "price": text(price), "timeInForce": .string(timeInForce.name), "goodTill": timeInForce.end.map(time),
        "postOnly": .bool(postOnly), "reduceOnly": .bool(reduceOnly), "clientId": clientID.map(text),
      ])
  }

  /// A limit order for 2 to 8 legs, in any order and with any signs. Its buyer buys the legs with positive ratios, sells the
  /// others, and pays `price` for each contract. Only `Trader.submit` takes it, and creates the combo if there is none.
  /// The receipt and amendments use that combo's own side, quantity and price.
  public static func place(
    _ side: Side, _ quantity: FixedDecimal, ofLegs legs: [(instrument: String, ratio: Int)], at price: FixedDecimal,
    timeInForce: TimeInForce = .goodTillCancelled, postOnly: Bool = false, reduceOnly: Bool = false,
    clientID: UInt64? = nil
  ) -> TradeAction {
    let order = place(
      side, quantity, of: "", at: price, timeInForce: timeInForce, postOnly: postOnly, reduceOnly: reduceOnly,
      clientID: clientID)
    var members: [String: JSONValue] = order.document.object ?? [:]
    members["instrument"] = nil
    members["legs"] = .array(legs.map { ["instrument": .string($0.instrument), "ratio": text($0.ratio)] })
    return TradeAction("place", members)
  }

  /// Changes what it names of an order or a trigger. `quantity` is the new remainder, and 0 is invalid. For a trigger, `price`
  /// is the limit. Only a smaller quantity at the same price keeps an order's priority.
  ///
  /// Before protocol version 7 it needs a price, and cannot name a trigger.
  public static func amend(
    order: UInt64, quantity: FixedDecimal? = nil, price: FixedDecimal? = nil, level: FixedDecimal? = nil
  ) -> TradeAction {
    amend(["order": text(order), "quantity": quantity.map(text)], price: price, level: level)
  }

  /// Amends the order that was placed with this client id.
  public static func amend(
    clientID: UInt64, quantity: FixedDecimal? = nil, price: FixedDecimal? = nil, level: FixedDecimal? = nil
  ) -> TradeAction {
    amend(["clientId": text(clientID), "quantity": quantity.map(text)], price: price, level: level)
  }

  /// Gives an order a new total, which includes what has filled. A total that is filled already cancels the order. It needs
  /// protocol version 6.
  public static func amend(order: UInt64, total: FixedDecimal, price: FixedDecimal? = nil, level: FixedDecimal? = nil)
    -> TradeAction
  {
    amend(["order": text(order), "total": text(total)], price: price, level: level)
  }

  /// Gives a new total to the order that was placed with this client id.
  public static func amend(
    clientID: UInt64, total: FixedDecimal, price: FixedDecimal? = nil, level: FixedDecimal? = nil
  )
    -> TradeAction
  {
    amend(["clientId": text(clientID), "total": text(total)], price: price, level: level)
  }

  private static func amend(_ members: [String: JSONValue?], price: FixedDecimal?, level: FixedDecimal?) -> TradeAction
  {
    TradeAction("amend", members.merging(["price": price.map(text), "level": level.map(text)]) { $1 })
  }

  /// Cancels one order. It is rejected with `unknownOrder` if the order is gone.
  public static func cancel(order: UInt64) -> TradeAction { TradeAction("cancel", ["order": text(order)]) }

  /// Cancels the order that was placed with this client id.
  public static func cancel(clientID: UInt64) -> TradeAction { TradeAction("cancel", ["clientId": text(clientID)]) }

  /// Cancels all of the account's orders, quotes and triggers. In one instrument it leaves the stops and take-profits, unless it
  /// is `includingTriggers` or the network's protocol version is below 7.
  public static func cancelAll(in instrument: String? = nil, includingTriggers: Bool = false) -> TradeAction {
    TradeAction(
      "cancel", ["instrument": instrument.map(JSONValue.string), "all": .bool(instrument == nil || includingTriggers)])
  }

  /// Replaces the account's quotes in up to 512 instruments. A side that would trade is rejected alone: see
  /// `Receipt.orders`.
  public static func quote(_ quotes: [Quote]) -> TradeAction {
    TradeAction("quote", ["quotes": .array(quotes.map(\.document))])
  }

  /// A dead man's switch: the signing key's orders are cancelled if that key sends nothing for this long. Nil turns it off.
  /// Before protocol version 7, an account has one switch, which every key renews and which cancels the orders of all.
  public static func lease(seconds: Int?) -> TradeAction {
    TradeAction("lease", seconds.map { ["span": .string("\($0)s")] } ?? ["off": .bool(true)])
  }

  private static func text(_ value: some CustomStringConvertible) -> JSONValue { .string(value.description) }

  /// To the millisecond. A date that the chain cannot represent is refused when the action is signed.
  private static func time(_ date: Date) -> JSONValue {
    date.asText.map(JSONValue.string) ?? .null
  }
}
