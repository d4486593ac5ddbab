// The benchmark of a mass default as a checker: it counts the blocks that pass a cancel over. No speed is asserted.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .needsPyNaCl) struct MassDefaultTests {
    @Test(arguments: ["compact", "spread"])
    func `PACE-10: no cancel is passed over by more than two blocks`(layout: String) throws {
      let script = Package.path("deploy/dev/bench/mass-default.sh")
      let result = Program.runTool(
        [script, try #require(Program.path), "--accounts", "10000", "--layout", layout], seconds: 300)
      try #require(result.code == 0, result.summary)
      #expect(result.json["cancels"].integer > 0 && result.json["mostBlocksPassing"].integer <= 2, result.summary)
    }
  }
}
