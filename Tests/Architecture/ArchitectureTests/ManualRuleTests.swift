import Foundation
import TestSupport
import Testing

/// The README and the pages directly under docs/ name this release, and have a test for every example.
@Suite struct ManualRuleTests {
  @Test func theReadmeAndTheChangelogNameThisRelease() throws {
    let source = try text("Sources/Node/Server/Process/NodeProcess.swift")
    let version = try #require(source.firstMatch(of: /let version = "(.+)"/)).1
    #expect(try text("README.md").contains("describes release \(version)."))
    #expect(try text("CHANGELOG.md").contains("\n## [\(version)]"))
  }

  @Test func everyExampleHasATest() throws {
    let folders = ["Tests/EndToEnd", "Tests/Fixtures/NetworkFixtures", "Tests/Release"]
    let tests = try folders.flatMap(sources).filter { has($0, "docs/") || has($0, "runbook") }
    let programs = try sources(in: "docs/examples") + [text(".ci/run")]
    var runners = tests
    for page in try ["README.md"] + pages() {
      let own = tests.filter { has($0, page) || $0.hasPrefix("#!/usr/bin/env bash") }
      let blocks = MarkdownPage(try text(page)).blocks
      let missed = blocks.filter { !isRun($0, of: page, by: own + programs) }
      #expect(missed.isEmpty, "no test runs \(page): \(missed.compactMap(\.lines.first))")
      runners += blocks.filter { $0.language == "sh" }.map { $0.lines.joined() }
    }
    for name in try FileManager.default.contentsOfDirectory(atPath: PackageRoot.path("docs/examples")) {
      let isUsed = name == "__pycache__" || runners.contains { has($0, "/" + name) || has($0, "\"" + name) }
      #expect(isUsed, "no test runs docs/examples/\(name)")
    }
  }

  @Test(arguments: [
    ("```sh\nls", #"following: "a.md""#), ("## A\n### B\n```sh\nls", "\"## A\""),
    ("<!-- runbook: a -->\n```\nls", "play a\n"), ("```python\nimport b\nf()\ng()", "  f()\n\n  g()\n"),
    ("```\nmake a  # first\nmake b", "\"make a\"\nmake b\n"),
  ])
  func aBlockWithoutItsTestIsNoticed(page: String, test: String) {
    let blocks = MarkdownPage(page + "\n```\n```\nls\n```\n```text\nnovation status\n```").blocks
    #expect(blocks.map { isRun($0, of: "a.md", by: [test]) } == [true, false, false])
    #expect(!blocks.contains { isRun($0, of: "a.md", by: ["f()"]) })
  }

  /// The ways are those of "Executed documentation" in docs/spec/development/testing.md.
  private func isRun(_ block: MarkdownPage.Block, of page: String, by tests: [String]) -> Bool {
    func isNamed(_ forms: String...) -> Bool { tests.contains { test in forms.contains { has(test, $0) } } }
    if isNamed("Runs every block of \(page)") { return true }
    if let name = block.runbook { return isNamed("\"\(name)\"", "runbook \(name)", "play \(name)\n") }
    switch block.language {
    case "sh": return isNamed("following: \"\(page)\"") || (!block.section.isEmpty && isNamed("\"\(block.section)\""))
    case "text": return !block.lines.contains { $0.prefixMatch(of: /(?:novation|sudo|make)\s/) != nil }
    case "swift", "python":
      let lines = block.lines.filter { !$0.hasPrefix("import ") }
      return tests.contains { test in lines.allSatisfy { has(test, $0) } }
    default:
      return block.lines.allSatisfy { line in
        guard let command = line.wholeMatch(of: /(make [a-z-]+)(?: +#.*)?/)?.1 else { return false }
        return isNamed("\n\(command)\n", "\"\(command)\"")
      }
    }
  }

  /// Far quicker than `contains` on megabytes of source.
  private func has(_ text: String, _ part: String) -> Bool { strstr(text, part) != nil }

  private func pages() throws -> [String] {
    let names = try FileManager.default.contentsOfDirectory(atPath: PackageRoot.path("docs"))
    return names.filter { $0.hasSuffix(".md") }.map { "docs/" + $0 }
  }

  private func sources(in folder: String) throws -> [String] {
    try FileManager.default.subpathsOfDirectory(atPath: PackageRoot.path(folder))
      .filter { path in !has(path, ".build/") && [".swift", ".py", ".sh"].contains { path.hasSuffix($0) } }
      .map { try text("\(folder)/\($0)") }
  }

  private func text(_ path: String) throws -> String {
    try String(contentsOfFile: PackageRoot.path(path), encoding: .utf8)
  }
}
