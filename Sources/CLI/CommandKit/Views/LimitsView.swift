// What binds an account, as people read it: the amount that can leave it, and its part in the gap allowances.
//
// Everything here is nil or empty for the house's own accounts and pools.

package import APIModel
import Clearing
package import Platform
import Primitives

package enum LimitsView {
  /// One direction of an underlying's gap.
  private typealias Side = (direction: String, debt: String, room: String)

  package static func withdrawable(_ margin: MarginDocument) -> String? {
    margin.withdrawable.map { HumanText.decimal($0) }
  }

  /// The line is coloured where neither the balance nor the excess would tell the amount.
  package static func add(_ margin: MarginDocument, to facts: inout Facts) {
    guard let amount = withdrawable(margin), let name = margin.withdrawableLimitedBy else { return }
    let rule = BindingRule(rawValue: name)
    // A rule that this release does not know keeps its name.
    let limit = rule?.phrase ?? printable(name)
    let isPlain = rule == .cash || rule == .initialMargin
    facts.add("withdrawable", money: "\(amount), limited by \(limit)", colour: isPlain ? nil : .yellow, isLimit: true)
  }

  /// The gap debts and the room under each allowance, after an empty line.
  ///
  /// - Parameter onlyPressing: Whether to leave out the underlyings in which the account has no debt and there is room.
  package static func gaps(_ margin: MarginDocument, onlyPressing: Bool, _ style: Style) -> String {
    let gaps = (margin.gaps ?? []).filter { !onlyPressing || isPressing($0) }
    guard !gaps.isEmpty else { return "" }
    var table = TextTable([
      .init("GAP", priority: .high), .init("OWN DEBT", .money), .init("ROOM LEFT", .exactMoney),
      .init("ALLOWANCE", .money, priority: .low),
    ])
    for gap in gaps {
      for side in sides(of: gap) {
        table.add([
          TextTable.Cell("\(gap.underlying) \(side.direction)"), TextTable.Cell(HumanText.decimal(side.debt)),
          TextTable.Cell(HumanText.decimal(side.room), amount(side.room) == 0 ? .red : nil),
          TextTable.Cell(HumanText.decimal(gap.allowance)),
        ])
      }
    }
    return "\n" + table.render(style: style)
  }

  /// The figures behind a refusal by the gap allowance. `symbol` is the underlying of a refused order, if that is known.
  static func gapSentence(_ margin: MarginDocument, symbol: String?) -> String? {
    let gaps = (margin.gaps ?? []).filter { gap in symbol.map { gap.underlying == $0 } ?? isPressing(gap) }
    let sentences = gaps.map { gap in
      "Of \(gap.underlying)'s allowance of \(HumanText.decimal(gap.allowance)) USD, "
        + "\(HumanText.decimal(gap.fallRoom)) is left for a fall and \(HumanText.decimal(gap.riseRoom)) for a rise."
    }
    return sentences.isEmpty ? nil : sentences.joined(separator: " ")
  }

  private static func sides(of gap: AccountGapDocument) -> [Side] {
    [("fall", gap.fallDebt, gap.fallRoom), ("rise", gap.riseDebt, gap.riseRoom)]
  }

  private static func isPressing(_ gap: AccountGapDocument) -> Bool {
    sides(of: gap).contains { amount($0.debt) > 0 || amount($0.room) == 0 }
  }

  private static func amount(_ text: String) -> Amount { Decimal.parse(text, scale: Decimal.moneyScale) ?? 0 }
}
