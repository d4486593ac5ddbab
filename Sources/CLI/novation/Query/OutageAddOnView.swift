// The outage add-on (DSR-7) as people read it.

import Platform
import Primitives

enum OutageAddOnView {
  static func percent(_ ppm: Int64) -> String { HumanText.decimal(Decimal.format(ppm, scale: 4)) + " %" }

  /// Whether a `margin` document has an add-on above zero.
  static func isCharged(_ margin: JSONValue?) -> Bool { amount(margin, "outageAddOn") > 0 }

  static func addOn(_ margin: JSONValue?) -> String { text(amount(margin, "outageAddOn")) }

  /// The excess less the add-on: what new risk and withdrawals may use.
  static func available(_ margin: JSONValue?) -> String {
    text(Amount(clamping: Int128(amount(margin, "excess")) - Int128(amount(margin, "outageAddOn"))))
  }

  static func add(_ margin: JSONValue?, to facts: inout Facts) {
    facts.add("outage add-on", addOn(margin))
    guard isCharged(margin) else { return }
    let left: String = available(margin)
    facts.add("available", TextTable.Cell(left + " for new risk and withdrawals", left.hasPrefix("-") ? .red : nil))
  }

  private static func amount(_ margin: JSONValue?, _ key: String) -> Amount {
    Decimal.parse(margin?.text(key) ?? "", scale: Decimal.moneyScale) ?? 0
  }

  private static func text(_ amount: Amount) -> String {
    HumanText.decimal(Decimal.format(amount, scale: Decimal.moneyScale))
  }
}
