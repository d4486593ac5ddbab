// A delegated key's limit as people write it.

public import ClearingModel
public import Platform
public import Primitives

extension Delegation {
  /// The network reads 0 as no limit. Only the word asks for that, and never a computed 0.
  public static func orderNotional(typed text: String) throws(TypedValueError) -> Amount {
    if text.lowercased() == "unlimited" { return 0 }
    let limit = try TypedDecimal.money(text)
    guard limit > 0 else { throw TypedValueError(text, "must be above zero, or \"unlimited\"") }
    return limit
  }
}
