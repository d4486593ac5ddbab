import Platform
import Primitives
import Testing

@Suite struct LayoutTests {
  private let hash = String(repeating: "0123abcd", count: 8)

  private func render(_ columns: [TextTable.Column], _ rows: [[String]], width: Int) -> String {
    var table = TextTable(columns)
    for row in rows { table.add(row.map { TextTable.Cell($0) }) }
    return table.render(style: Style(isOn: false, width: width))
  }

  @Test func emptyColumnsGoAndTitlesWrapFirst() {
    let columns: [TextTable.Column] = [.init("NAME"), .init("LABEL"), .init("OPEN INTEREST", .decimal)]
    #expect(
      render(columns, [["a", "", "1.5"]], width: 30) == "NAME  LABEL  OPEN INTEREST\na                      1.5\n")
    #expect(render(columns, [["a", "", "1.5"]], width: 20) == "NAME  OPEN INTEREST\na               1.5\n")
    #expect(render(columns, [["a", "", "1.5"]], width: 15) == "          OPEN\nNAME  INTEREST\na          1.5\n")
  }

  @Test func aHashMovesBelowItsRow() {
    let text = render([.init("NAME"), .init("KEY"), .init("ADDRESS")], [["node0", hash, "10.0.0.1:7470"]], width: 80)
    #expect(text == "NAME   ADDRESS\nnode0  10.0.0.1:7470\n  key \(hash)\n")
  }

  @Test func priorityChoosesWhatMakesRoom() {
    let columns: [TextTable.Column] = [
      .init("ID"), .init("TICK", priority: .optional), .init("FEE", priority: .low), .init("PRICE"),
    ]
    let rows = [["7", String(repeating: "5", count: 30), "0.000000000000000000001", "123456789012345678901234567890"]]
    #expect(
      render(columns, rows, width: 54) == """
        ID  PRICE
        7   123456789012345678901234567890
          fee 0.000000000000000000001
        no room for tick: widen the terminal or use --json

        """)
  }

  @Test func longTextWrapsInItsColumn() {
    let text = render(
      [.init("N"), .init("SUMMARY")], [["1", "replace the key of the validator frankfurt"]], width: 32)
    #expect(text == "N  SUMMARY\n1  replace the key of the\n   validator frankfurt\n")
    let legs = render([.init("LEGS")], [["1 BTC-22APR26-100000-C, -2 BTC-22APR26-110000-C"]], width: 32)
    #expect(legs == "LEGS\n1 BTC-22APR26-100000-C,\n-2 BTC-22APR26-110000-C\n")
  }

  @Test func factsWrapAndKeepHashesWhole() {
    var facts = Facts()
    facts.add("dead man's switch", String(repeating: "word ", count: 13) + "end")
    facts.add("account", hash)
    facts.add("delegated trader", hash)
    #expect(
      facts.render() == """
        dead man's switch  word word word word word word word word word word word word
                           word end
        account         \(hash)
        delegated trader
          \(hash)

        """)
    var certificate = Facts()
    certificate.add("signature", hash + hash)
    #expect(certificate.render() == "signature  \(hash)\n           \(hash)\n")
  }

  @Test func widthCountsWhatTheTerminalShows() {
    #expect(TextLayout.width(of: Style(isOn: true)(.red, "東京e\u{301}")) == 5)
    #expect(TextLayout.fit("one two three\n  four five six\n", width: 11) == "one two\n  three\n  four five\n    six\n")
  }

  @Test func aPipeGetsOneLineARow() {
    let pipe = Style(isOn: false, width: TextLayout.unlimitedWidth)
    var table = TextTable([.init("KEY"), .init("EMPTY"), .init("NAME", priority: .optional)])
    table.add([.init(hash + hash), "", "node0"])
    let lines = table.render(style: pipe).split(separator: "\n").map { $0.split(separator: " ").map(String.init) }
    #expect(lines == [["KEY", "EMPTY", "NAME"], [hash + hash, "node0"]])
    #expect(table.render(style: Style(isOn: false, width: 200)).hasPrefix("KEY"))
    var facts = Facts()
    facts.add("signature", hash + hash)
    facts.add("keys", "\(hash) \(hash)" as String)
    #expect(facts.render(style: pipe) == "signature  \(hash)\(hash)\nkeys       \(hash) \(hash)\n")
  }

  @Test func anyTableFitsAndLosesNoValue() {
    var random = SeededRandom(seed: 80)
    for _ in 0..<200 {
      let columns = (0..<Int.random(in: 1...13, using: &random)).map { place in
        TextTable.Column(
          place % 2 == 0 ? "AVERAGE PRICE" : "SIDE", [.left, .right, .decimal][Int.random(in: 0...2, using: &random)],
          priority: [.low, .normal, .high][Int.random(in: 0...2, using: &random)])
      }
      let rows = (0..<3).map { _ in
        columns.map { _ in
          let number = String(UInt64.random(in: 0...(1 << 50), using: &random))
          return ["", number, "\(number).125", hash, "東京 " + number + " and some more words about it"][
            Int.random(in: 0...4, using: &random)]
        }
      }
      let text = render(columns, rows, width: 80)
      #expect(text.split(separator: "\n").allSatisfy { TextLayout.width(of: $0) <= 80 }, "\(text)")
      let words = Set(text.split(whereSeparator: \.isWhitespace))
      #expect(rows.joined().flatMap { $0.split(separator: " ") }.allSatisfy(words.contains), "\(text)")
    }
  }
}
