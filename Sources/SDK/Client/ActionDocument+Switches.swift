// A maker's two safety switches as JSON actions. The network reads 0 as off, so a missing or computed 0 would disarm them in
// silence. Here only `"off": true` does that.

import ClearingModel
import Platform
import Primitives

extension ActionDocument {
  /// What it omits is 0, until `KeptProtections` completes it.
  static func quoteProtection(_ entry: JSONValue, at place: String, _ terms: NetworkTerms) throws(CommandFailure)
    -> Protection
  {
    let limits = ["quantity", "delta", "vega", "trades"]
    let isOff = entry["off"] == .bool(true)
    let fields = try JSONFields(
      entry, at: place, allowed: ["type", "underlying", "off"] + (isOff ? [] : ["window", "freeze"] + limits))
    let underlying = try terms.underlying(try fields.text("underlying"))
    // The network wants a valid window even without limits.
    if try fields.flag("off") { return Protection(underlying: underlying, window: Duration64.second) }
    guard let trades = UInt32(exactly: try fields.optionalNumber("trades") ?? 0) else {
      throw fields.refusal("trades", "expected at most \(UInt32.max)")
    }
    let protection = Protection(
      underlying: underlying, window: try fields.span("window") ?? 0,
      quantity: try fields.optionalQuantity("quantity"), delta: try fields.optionalQuantity("delta"),
      vega: try fields.optionalMoney("vega"), trades: trades, freeze: try fields.span("freeze") ?? 0)
    let values = [protection.quantity, protection.delta, protection.vega, Int64(trades)]
    for (name, value) in zip(limits, values) where value <= 0 {
      guard try fields.optionalText(name) == nil else {
        throw fields.refusal(name, "must be above zero; omit it to keep the present limit")
      }
    }
    guard values.contains(where: { $0 > 0 }) else {
      throw CommandFailure(
        .failed, "\(place): expected one of \(limits.joined(separator: ", "))",
        hint: #"to remove the protection, write "off": true"#)
    }
    return protection
  }

  /// 0 ends the lease.
  static func leaseSpan(_ entry: JSONValue, at place: String) throws(CommandFailure) -> Timestamp {
    let isOff = entry["off"] == .bool(true)
    let fields = try JSONFields(entry, at: place, allowed: ["type", "off"] + (isOff ? [] : ["span"]))
    if try fields.flag("off") { return 0 }
    guard let span = try fields.span("span") else { throw fields.refusal("span", "missing") }
    guard span > 0 else { throw fields.refusal("span", #"must be above zero; to end the lease, write "off": true"#) }
    return span
  }
}
