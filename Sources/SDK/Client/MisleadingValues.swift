// Values in JSON actions that are valid, but do not do what they seem to say. The encoding uses 0 for "not given".

public import Platform
import Primitives

public enum MisleadingValues {
  /// Whether the action is an amendment with a quantity of 0, which keeps the whole order.
  public static func amendsToZero(_ action: JSONValue) -> Bool {
    TypedName.match(action["type"]?.string ?? "", in: ["amend"]) != nil && lots(action["quantity"]) == 0
  }

  /// One sentence for each in a document that `ActionDocument` has read.
  public static func warnings(in document: JSONValue) -> [String] {
    (document["actions"]?.array ?? []).enumerated().flatMap { index, action in
      warnings(of: action).map { "actions[\(index)].\($0)" }
    }
  }

  private static func warnings(of action: JSONValue) -> [String] {
    var found: [String] = []
    if amendsToZero(action) { found.append("quantity: 0 keeps the whole order; omit it for that, or cancel the order") }
    if lots(action["display"]) == 0 { found.append("display: 0 shows the whole order") }
    if let limit = action["orderNotional"]?.decimalText, (try? TypedDecimal.money(limit)) == 0 {
      found.append("orderNotional: 0 sets no limit")
    }
    for (index, quote) in (action["quotes"]?.array ?? []).enumerated() {
      for side in ["bid", "ask"] where quote["\(side)Price"]?.decimalText == nil {
        guard let quantity = lots(quote["\(side)Quantity"]), quantity != 0 else { continue }
        found.append("quotes[\(index)].\(side)Quantity: without \(side)Price, the \(side) is withdrawn")
      }
    }
    return found
  }

  private static func lots(_ value: JSONValue?) -> Quantity? {
    value?.decimalText.flatMap { try? TypedDecimal.quantity($0) }
  }
}
