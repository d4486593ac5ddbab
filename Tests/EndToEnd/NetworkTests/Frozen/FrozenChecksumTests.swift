// What a release recorded never changes.

import Foundation
import Testing

@testable import NetworkFixtures

@Suite struct FrozenChecksumTests {
  @Test func everyFrozenFileIsListedAndUnchanged() {
    let folder: String = Package.path("Tests/Compatibility/Recorded")
    let check: Program.Result = Program.runTool(["-C", folder, "sha256sum", "--check", "--strict", "SHA256SUMS"])
    #expect(check.code == 0, "restore the file from git: \(check.summary)")
    let found: Program.Result = Program.runTool(["-C", folder, "find", ".", "-mindepth", "2", "-type", "f"])
    let files: [Substring] = found.output.split(separator: "\n").map { $0.dropFirst("./".count) }
    // A line has 64 digits and two spaces before the name.
    let listed: [Substring] = Package.text("Tests/Compatibility/Recorded/SHA256SUMS").split(separator: "\n").map {
      $0.dropFirst(66)
    }
    #expect(!files.isEmpty && files.sorted() == listed.sorted())
  }
}
