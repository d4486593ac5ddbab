// The outage add-on (DSR-7) as people read it.

package import APIModel
package import Platform
import Primitives

package enum OutageAddOnView {
  package static func percent(_ ppm: Int64) -> String { HumanText.decimal(Decimal.format(ppm, scale: 4)) + " %" }

  /// Whether the add-on is above zero.
  package static func isCharged(_ margin: MarginDocument) -> Bool { amount(margin.outageAddOn) > 0 }

  package static func addOn(_ margin: MarginDocument) -> String { text(amount(margin.outageAddOn)) }

  /// The excess less the add-on: what new risk and withdrawals may use.
  package static func available(_ margin: MarginDocument) -> String {
    text(Amount(clamping: Int128(amount(margin.excess)) - Int128(amount(margin.outageAddOn))))
  }

  package static func add(_ margin: MarginDocument, to facts: inout Facts) {
    facts.add("outage add-on", money: addOn(margin))
    guard isCharged(margin) else { return }
    let left: String = available(margin)
    facts.add(
      "available", money: left + " for new risk and withdrawals", colour: left.hasPrefix("-") ? .red : nil,
      isLimit: true)
  }

  private static func amount(_ text: String) -> Amount {
    Decimal.parse(text, scale: Decimal.moneyScale) ?? 0
  }

  private static func text(_ amount: Amount) -> String {
    HumanText.decimal(Decimal.format(amount, scale: Decimal.moneyScale))
  }
}
