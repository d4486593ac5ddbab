import Foundation
import TestSupport
import Testing

/// A rule number has one meaning in all of docs/spec, and every rule of the rulebook can be traced to a comment in the
/// code that applies it and to the name of a test.
@Suite struct RulebookTests {
  @Test func everyRuleNumberIsDefinedOnce() throws {
    var definitions: [RuleNumber: [String]] = [:]
    for page in try pages(under: "docs/spec") {
      for rule: RuleNumber in try rules(of: page) { definitions[rule, default: []].append(page) }
    }
    #expect(definitions.count > 250)
    for (rule, pages) in definitions where pages.count > 1 {
      Issue.record("Rule \(rule) is defined more than once, in \(pages). Give one series another prefix.")
    }
  }

  @Test func everyClearingRuleIsCitedInCodeAndInATestName() throws {
    let rules: [RuleNumber] = try pages(under: "docs/spec/market/clearing").flatMap(self.rules)
    #expect(rules.count > 100)
    let inComments: Set<RuleNumber> = Set(
      PackageRoot.swiftFiles(under: "Sources").flatMap { RuleNumbers.cited(in: $0.text, after: "//") })
    for rule: RuleNumber in rules where !inComments.contains(rule) {
      Issue.record("No comment in Sources cites rule \(rule). Cite it at the code that applies it.")
    }
    let inTestNames: Set<RuleNumber> = Set(
      PackageRoot.swiftFiles(under: "Tests").flatMap {
        RuleNumbers.cited(in: $0.text, after: "func `", upTo: UInt8(ascii: "`"))
      })
    for rule: RuleNumber in rules where !inTestNames.contains(rule) {
      Issue.record("No test name cites rule \(rule). Cite it in the name of the test that covers it.")
    }
  }

  @Test func definitionsAreFound() {
    let page: String = """
      # 1. Title
      1. A step.
      - **Rule 7 Client ids.** See K1.
      - **OB2** Text
      - K3 is only mentioned.
      - **16 places** are no rule.
      | **QUORUM-1** | fact |
      | TIME-1 | its tests |
      ## BOUND-12: block size
      ## Rule changes
      """
    #expect(RuleNumbers.defined(in: page).map(\.description) == ["7", "OB2", "QUORUM-1", "BOUND-12"])
  }

  @Test func citationsAreFound() {
    #expect(cited("W2, K1 to K3 (rule 12)") == ["W2", "K1", "K2", "K3", "12"])
    #expect(cited("X4, rule 30: 64") == ["X4", "30"])
    #expect(cited("Rules 26 to 28, B1 and 7") == ["26", "27", "28", "B1", "7"])
    #expect(cited("rules 2 and 3, INV-5") == ["2", "3", "INV-5"])
    #expect(cited("9 of them, lnQ56, INV-21, rule of thumb, BTC-COMBO-7") == ["INV-21"])
    #expect(cited("MARK-1: LIQ-2 to LIQ-4") == ["MARK-1", "LIQ-2", "LIQ-3", "LIQ-4"])
    // A prefixed number does not cite another rule with the same digits.
    #expect(cited("rule MARK-3") == ["MARK-3"])
    #expect(cited("MARK: 1") == [])
  }

  @Test func onlyTheMarkedPartOfALineCounts() {
    let source: String = "let K1 = 0  // K2\ntest `K3: name`() { K4 }\n// K5"
    #expect(Set(RuleNumbers.cited(in: source, after: "//").map(\.description)) == ["K2", "K5"])
    #expect(RuleNumbers.cited(in: source, after: "test `", upTo: UInt8(ascii: "`")).map(\.description) == ["K3"])
  }

  private func cited(_ text: String) -> Set<String> {
    Set(RuleNumbers.cited(in: Array(text.utf8)).map(\.description))
  }

  /// Every page in a folder and its subfolders, as a path from the package's root.
  private func pages(under folder: String) throws -> [String] {
    let names = try FileManager.default.subpathsOfDirectory(atPath: PackageRoot.path(folder))
    return names.filter { $0.hasSuffix(".md") }.sorted().map { "\(folder)/\($0)" }
  }

  private func rules(of page: String) throws -> [RuleNumber] {
    let data: Data = try #require(FileManager.default.contents(atPath: PackageRoot.path(page)))
    return RuleNumbers.defined(in: String(decoding: data, as: UTF8.self))
  }
}
