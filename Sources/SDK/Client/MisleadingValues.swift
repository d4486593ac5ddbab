// Values in JSON actions that are valid, but do not do what they seem to say. The encoding uses 0 for "not given".

public import Platform
import Primitives

public enum MisleadingValues {
  /// Throws for the first in a document that `ActionDocument` has read. Each can be written in a way that says what it does.
  public static func refuse(in document: JSONValue) throws(CommandFailure) {
    for (index, action) in (document["actions"]?.array ?? []).enumerated() {
      if let remark = remarks(on: action).first { throw CommandFailure(.failed, "actions[\(index)].\(remark)") }
    }
  }

  private static func remarks(on action: JSONValue) -> [String] {
    var found: [String] = []
    if TypedName.match(action["type"]?.string ?? "", in: ["amend"]) != nil, lots(action["quantity"]) == 0 {
      found.append("quantity: must be above zero; omit it to keep the quantity, or cancel the order")
    }
    if lots(action["display"]) == 0 { found.append("display: must be above zero; omit it to show the whole order") }
    for (index, quote) in (action["quotes"]?.array ?? []).enumerated() {
      for side in ["bid", "ask"] where quote["\(side)Price"]?.decimalText == nil {
        guard let quantity = lots(quote["\(side)Quantity"]), quantity != 0 else { continue }
        found.append("quotes[\(index)].\(side)Quantity: needs \(side)Price; omit both to withdraw the \(side)")
      }
    }
    return found
  }

  private static func lots(_ value: JSONValue?) -> Quantity? {
    value?.decimalText.flatMap { try? TypedDecimal.quantity($0) }
  }
}
