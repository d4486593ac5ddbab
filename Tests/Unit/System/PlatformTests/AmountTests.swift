// Amounts on a terminal are grouped and aligned. Any other output keeps them as they are.

import Platform
import Testing

@Suite struct AmountTests {
  private let terminal: Style = Style(isOn: false, isTerminal: true)

  private func column(_ alignment: TextTable.Alignment, _ cells: [String], _ style: Style) -> [String] {
    var table = TextTable([.init("A", alignment)])
    for cell in cells { table.add([TextTable.Cell(cell)]) }
    return table.render(style: style).split(separator: "\n").dropFirst().map(String.init)
  }

  @Test(arguments: [
    ("993169.998523", "993,170.00"), ("-999.995", "-1,000.00"), ("0", "0.00"), ("100", "100.00"),
    ("0.000123456", "0.000123"), ("0.5", "0.50"), ("-0.004", "-0.004"), ("1e5", "1e5"), ("", ""), ("-", "-"),
    ("170141183460469231731687303715884.105727", "170,141,183,460,469,231,731,687,303,715,884.11"),
  ])
  func moneyIsShownInCents(text: String, shown: String) {
    #expect(terminal.money(text) == shown)
    #expect(Style(isOn: false).money(text) == text)
  }

  @Test func aColumnHasOneNumberOfDecimals() {
    let cells = ["993169.998523", "6483.283", "-2265"]
    #expect(column(.money, cells, terminal) == ["993,170.00", "  6,483.28", " -2,265.00"])
    #expect(column(.exactMoney, ["100000", "0.125"], terminal) == ["100,000.000", "      0.125"])
    #expect(column(.money, ["2265", "-0.004", "0"], terminal) == ["2,265.00", "   -0.004", "    0.00"])
    #expect(column(.decimal, ["1200", "12.5"], terminal) == ["1,200.0", "   12.5"])
    #expect(column(.right, ["1200"], terminal) == ["1200"])
    #expect(column(.money, cells, Style(isOn: false)) == ["993169.998523", "  6483.283", " -2265"])
  }

  @Test func factsAlignTheirAmountsAndNeverRaiseALimit() {
    var facts = Facts(showsCents: true)
    facts.add("height", "120000")
    facts.add("cash", "1000000 USD (2500.5 USD held)")
    facts.add("margin", money: "6483.286")
    facts.add("free", money: "999.999, limited by cash", isLimit: true)
    let shown = """
      height  120000
      cash    1,000,000.00 USD (2,500.50 USD held)
      margin      6,483.29
      free          999.99, limited by cash

      """
    #expect(facts.render(style: terminal) == shown)
    let piped = """
      height  120000
      cash    1000000 USD (2500.5 USD held)
      margin  6483.286
      free    999.999, limited by cash

      """
    #expect(facts.render() == piped)
  }

  @Test func aReceiptLosesNoDigit() {
    var facts = Facts()
    facts.add("paid", "50000.000125 USD")
    #expect(facts.render(style: terminal) == "paid  50,000.000125 USD\n")
  }
}
