import Foundation
import Testing

/// docs/spec/clearing.md can be walked rule by rule: each number stands in a comment at the code that applies the rule, and
/// in the name of a test that holds it.
@Suite struct RulebookTests {
  /// The engine, and what the API makes of its events.
  private static let code = ["Sources/Clearing", "Sources/Pricing", "Sources/APIModel", "Sources/Server"]
  private static let tests = ["Clearing", "Pricing", "Reference", "Network"].map { "Tests/\($0)Tests" }

  @Test func everyRuleStandsAtItsCodeAndAtItsTest() throws {
    let book = try #require(FileManager.default.contents(atPath: PackageRoot.path("docs/spec/clearing.md")))
    let rules = numbers(of: String(decoding: book, as: UTF8.self))
    #expect(rules.count > 100)
    #expect(Set(rules).count == rules.count, "Two rules of docs/spec/clearing.md have the same number.")
    let comments = text(in: Self.code).split(separator: "\n").compactMap { line in
      line.range(of: "//").map { line[$0.lowerBound...] }
    }
    let applied = named(in: comments)
    for rule in rules where !applied.contains(rule) {
      Issue.record("Rule \(rule) stands at no code: name it in a comment in one of \(Self.code).")
    }
    let tests = text(in: Self.tests)
    let held = named(in: tests.matches(of: /func `([^`]+)`/).map(\.1))
    for rule in rules where !held.contains(rule) {
      Issue.record("Rule \(rule) stands at no test: name it in the name of a test in one of \(Self.tests).")
    }
  }

  @Test func numbersAreFound() {
    #expect(numbers(of: "# 1. No\n1. Yes\nOB2. Yes\n    3. no\n- L4. no\nExample of 5. no\n") == ["1", "OB2"])
    #expect(named(in: ["L2, K1 to K3 (rule 12)", "X4, rule 30: 64"]) == ["L2", "K1", "K2", "K3", "12", "X4", "30"])
    #expect(
      named(in: ["Rules 26 to 28, A1 and 7", "rules 2 and 3, INV-5"]) == [
        "26", "27", "28", "A1", "7", "2", "3", "INV-5",
      ])
    #expect(named(in: ["9 of them, lnQ56, INV-21, rule of thumb"]) == ["INV-21"])
    #expect(numbers(of: "MARK-1. Yes\nOUTFLOW-12. Yes\nMARK-2 no\n") == ["MARK-1", "OUTFLOW-12"])
    #expect(named(in: ["MARK-1: AUCTION-2 to AUCTION-4"]) == ["MARK-1", "AUCTION-2", "AUCTION-3", "AUCTION-4"])
    // A prefixed number stands for no other rule with the same digits.
    #expect(named(in: ["rule MARK-3", "MARK: 1"]) == ["MARK-3"])
  }

  private func text(in folders: [String]) -> String {
    folders.flatMap { PackageRoot.swiftFiles(under: $0) }.map(\.text).joined(separator: "\n")
  }

  /// The rules of a document: a number at the beginning of a line, with a full stop.
  private func numbers(of book: String) -> [String] {
    book.split(separator: "\n").compactMap {
      $0.prefixMatch(of: /((?:[A-Z]+-|[A-Z]{0,2})\d+)\.\s/).map { String($0.1) }
    }
  }

  /// What texts name: "L3", "K1 to K4", "MARK-1", and after the word "rule" or "rules" also bare numbers.
  private func named(in texts: [Substring]) -> Set<String> {
    var found: Set<String> = []
    for text in texts {
      let lists = text.matches(of: /\b[Rr]ules? ((?:[A-Z]{0,2}\d+(?:, | and | to )?)+)/).map(\.1)
      for list in lists { add(list.matches(of: /([A-Z]{0,2})(\d+)(?: to [A-Z]{0,2}(\d+))?/).map(\.output)) }
      add(text.matches(of: /\b([A-Z]{1,2})(\d+)(?: to [A-Z]{1,2}(\d+))?\b/).map(\.output))
      add(text.matches(of: /\b([A-Z]+-)(\d+)(?: to [A-Z]+-(\d+))?\b/).map(\.output))
    }
    func add(_ references: [(Substring, Substring, Substring, Substring?)]) {
      for (_, letters, first, last) in references {
        guard let first = Int(first), let last = last.map({ Int($0) }) ?? first, first <= last else { continue }
        for number in first...last { found.insert("\(letters)\(number)") }
      }
    }
    return found
  }
}
