// What binds an account, as people read it: the amount that can leave it, and its part in the gap allowances.
//
// Everything here is nil or empty for a node of a release that does not tell.

import APIModel
import Clearing
package import Platform
import Primitives

package enum LimitsView {
  /// The withdrawable amount of a `margin` document.
  package static func withdrawable(_ margin: JSONValue?) -> String? {
    margin?["withdrawable"]?.string.map { HumanText.decimal($0) }
  }

  /// The rule that limits that amount. One that this release does not know keeps its name.
  package static func limit(_ margin: JSONValue?) -> String? {
    margin?["withdrawableLimitedBy"]?.string.map { BindingRule(rawValue: $0)?.phrase ?? printable($0) }
  }

  /// The line is coloured where neither the balance nor the excess would tell the amount.
  package static func add(_ margin: JSONValue?, to facts: inout Facts) {
    guard let amount = withdrawable(margin), let limit = limit(margin) else { return }
    let rule = BindingRule(rawValue: margin?.text("withdrawableLimitedBy") ?? "")
    let isPlain = rule == .cash || rule == .initialMargin
    facts.add("withdrawable", money: "\(amount), limited by \(limit)", colour: isPlain ? nil : .yellow, isLimit: true)
  }

  /// The gap debts and the room under each allowance, after an empty line.
  ///
  /// - Parameter onlyPressing: Whether to leave out the underlyings in which the account has no debt and there is room.
  package static func gaps(_ margin: JSONValue?, onlyPressing: Bool, _ style: Style) -> String {
    let gaps = (margin?["gaps"]?.array ?? []).filter { !onlyPressing || isPressing($0) }
    guard !gaps.isEmpty else { return "" }
    var table = TextTable([
      .init("GAP", priority: .high), .init("OWN DEBT", .money), .init("ROOM LEFT", .exactMoney),
      .init("ALLOWANCE", .money, priority: .low),
    ])
    for gap in gaps {
      for direction in directions {
        let isFull = amount(gap, direction + "Room") == 0
        table.add([
          TextTable.Cell("\(printable(gap.text("underlying"))) \(direction)"),
          TextTable.Cell(text(gap, direction + "Debt")),
          TextTable.Cell(text(gap, direction + "Room"), isFull ? .red : nil), TextTable.Cell(text(gap, "allowance")),
        ])
      }
    }
    return "\n" + table.render(style: style)
  }

  /// The figures behind a refusal by the gap allowance. `symbol` is the underlying of a refused order, if that is known.
  static func gapSentence(_ margin: JSONValue, symbol: String?) -> String? {
    let gaps = (margin["gaps"]?.array ?? []).filter { gap in
      symbol.map { gap.text("underlying") == $0 } ?? isPressing(gap)
    }
    let sentences = gaps.map { gap in
      "Of \(gap.text("underlying"))'s allowance of \(text(gap, "allowance")) USD, \(text(gap, "fallRoom")) is left for "
        + "a fall and \(text(gap, "riseRoom")) for a rise."
    }
    return sentences.isEmpty ? nil : sentences.joined(separator: " ")
  }

  private static let directions: [String] = ["fall", "rise"]

  private static func isPressing(_ gap: JSONValue) -> Bool {
    directions.contains { amount(gap, $0 + "Debt") > 0 || amount(gap, $0 + "Room") == 0 }
  }

  private static func amount(_ gap: JSONValue, _ key: String) -> Amount {
    Decimal.parse(gap.text(key), scale: Decimal.moneyScale) ?? 0
  }

  private static func text(_ gap: JSONValue, _ key: String) -> String { HumanText.decimal(gap.text(key)) }
}
