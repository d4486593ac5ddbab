// Cancels and amendments as JSON actions.

import ClearingModel
import Platform
import Primitives

extension ActionDocument {
  /// An instrument, underlying, expiry or side selects resting orders, so that a position keeps its stop. With `"all": true`
  /// beside it, it selects triggers too.
  static func selector(_ entry: JSONValue, at place: String, _ terms: NetworkTerms) throws(CommandFailure)
    -> CancelSelector
  {
    let choices = [
      "order", "clientId", "label", "instrument", "underlying", "expiry", "side", "quotes", "triggers", "all",
    ]
    let fields = try JSONFields(entry, at: place, allowed: ["type"] + choices)
    let scope = try restingScope(fields, terms)
    let given = choices.count { entry[$0] != nil && (scope == nil || $0 != "all") }
    guard given == 1 else {
      throw CommandFailure(.failed, "\(place): expected one of \(choices.joined(separator: ", "))")
    }
    if let scope { return try fields.flag("all") ? scope.withTriggers : .resting(scope) }
    let label = try fields.label()
    if label != 0 { return .label(label) }
    if entry["all"] == .bool(true) { return .all }
    if entry["quotes"] == .bool(true) { return .quotes }
    if entry["triggers"] == .bool(true) { return .triggers }
    switch try reference(fields) {
    case .order(let id): return .order(id)
    case .client(let id): return .client(id)
    }
  }

  /// It changes only what it names (AMEND-2). For a trigger, `price` is the limit.
  static func amendment(_ entry: JSONValue, at place: String) throws(CommandFailure) -> AmendOrder {
    let terms = ["quantity", "total", "price", "level"]
    let fields = try JSONFields(entry, at: place, allowed: ["type", "order", "clientId"] + terms)
    guard terms.contains(where: { entry[$0] ?? .null != .null }) else {
      throw CommandFailure(.failed, "\(place): expected one of \(terms.joined(separator: ", "))")
    }
    let order = try reference(fields)
    let price = try fields.optionalText("price") == nil ? nil : try fields.money("price")
    let level = try fields.optionalText("level") == nil ? nil : try fields.money("level")
    guard try fields.optionalText("total") != nil else {
      return AmendOrder(order: order, quantity: try fields.optionalQuantity("quantity"), price: price, level: level)
    }
    guard try fields.optionalText("quantity") == nil else {
      throw fields.refusal("total", "give either quantity or total")
    }
    let total = try fields.quantity("total")
    guard total > 0 else { throw fields.refusal("total", "must be above zero; to remove the order, cancel it") }
    return AmendOrder(order: order, total: total, price: price, level: level)
  }

  private static func restingScope(_ fields: JSONFields, _ terms: NetworkTerms) throws(CommandFailure) -> RestingScope?
  {
    if let name = try fields.optionalText("expiry") {
      let future = try terms.instrument(name)
      return .expiry(future.underlying, future.expiry)
    }
    if let name = try fields.optionalText("side") {
      guard let side = Side(name: name) else { throw fields.refusal("side", "expected buy or sell") }
      return .side(side)
    }
    if let name = try fields.optionalText("instrument") { return .instrument(try terms.instrument(name)) }
    if let symbol = try fields.optionalText("underlying") { return .underlying(try terms.underlying(symbol)) }
    return nil
  }

  private static func reference(_ fields: JSONFields) throws(CommandFailure) -> OrderReference {
    switch (try fields.optionalNumber("order"), try fields.optionalNumber("clientId")) {
    case (let id?, nil): return .order(id)
    case (nil, let id?): return .client(id)
    case (nil, nil): throw fields.refusal("order", "missing; give order or clientId")
    default: throw fields.refusal("order", "give either order or clientId")
    }
  }
}
