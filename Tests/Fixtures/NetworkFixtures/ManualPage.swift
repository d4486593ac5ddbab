// A tutorial of the manual, executed as written: all of its `sh` blocks run in order in one shell, in the repository.
// Every command must succeed. A test's own commands and expectations fit only today's page, so an earlier release's gets neither.

import Foundation
import TestSupport
import Testing

struct ManualPage {
  /// What the commands of each `##` section printed, by its heading.
  private let printed: [String: String]

  /// Runs the page and requires every command to succeed.
  /// - Parameters:
  ///   - before: shell commands that run first.
  ///   - adding: shell commands that run at the end of the last section but one, while the page's networks are up.
  init(following page: String, before: String = "", adding: String = "", seconds: Double = 4 * Timeout.hang) throws {
    let folder: TemporaryFolder = try #require(TemporaryFolder())
    let directory: String = folder.path("d")
    defer {
      Program.run(["devnet", "down", "--dir", directory])
      folder.remove()
    }
    let bin: String = URL(fileURLWithPath: try #require(Program.path)).deletingLastPathComponent().path
    let sections: [String] = Package.text(page).components(separatedBy: "\n## ")
    let mark: String = "<next section>"
    var script: String = "set -euo pipefail; exec 2>&1; cd '\(Package.path(""))'\n"
    script += "export PATH=\(bin):$PATH HOME=\(folder.directory) NO_COLOR=1 D=\(directory)\n\(before)\n"
    for (place, section) in sections.enumerated() {
      if place == sections.count - 1, Package.hasTodaysManual { script += adding + "\n" }
      script += "echo '\(mark)'\n"
      for block in section.components(separatedBy: "```sh\n").dropFirst() {
        script += block.components(separatedBy: "```")[0]
      }
    }
    let result: Program.Result = Program.runTool(["bash", "-c", script], seconds: seconds)
    try #require(result.code == 0, "\(page) ended with \(result.code):\n\(result.output.suffix(3000))")
    let headings: [String] = sections.map { section in String(section.prefix { $0 != "\n" }) }
    let outputs: [String] = Array(result.output.components(separatedBy: mark + "\n").dropFirst())
    printed = Dictionary(zip(headings, outputs)) { first, _ in first }
  }

  /// What the commands of a section printed. The section before the first `##` goes by the page's first line.
  func output(of heading: String) throws -> String {
    try #require(printed[heading], "the page has no section \(heading)")
  }

  func expect(_ heading: String, _ pattern: Regex<Substring>) throws {
    guard Package.hasTodaysManual else { return }
    let output: String = try output(of: heading)
    #expect(output.contains(pattern), "\(heading):\n\(output)")
  }
}
