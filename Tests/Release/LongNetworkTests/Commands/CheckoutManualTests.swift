// The manual's examples that use the checkout's make targets and its optimised executable. No speed is asserted.

import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .enabled(if: Program.path?.hasSuffix("/.build/novation") == true, "needs make build"))
  struct CheckoutManualTests {
    /// A stale executable fails the test instead of starting a build. Nodes run as a reader's do, without assertions.
    private static let setting: String = #"ln -s /bin/false ~/swift; PATH="$HOME:$PATH"; unset NOVATION_ASSERTIONS"#

    /// The other command of README.md runs the tests, so it is left to .ci/run.
    @Test func theBuildStepsFindTheExecutableAndTheDemoClearsASession() throws {
      let folder = try #require(TemporaryFolder())
      defer { folder.remove() }
      let build = try Package.runbook("build", in: "docs/quick-start.md")
      let script = [Self.setting, build, #"test "$(command -v novation)" -ef .build/novation"#, "make demo"]
      let place = ["--chdir=\(Package.path(""))", "HOME=\(folder.directory)", "TMPDIR=\(folder.directory)"]
      let result = Program.runTool(place + ["bash", "-euc", script.joined(separator: "\n")], seconds: 4 * Timeout.hang)
      try #require(result.code == 0, "\(result.output.suffix(3000))\n\(result.error.suffix(2000))")
      #expect(result.output.contains(/Four validators cleared .*\s+trades +[1-9]/), result.summary)
    }

    @Test func theBenchmarksPageMeasures() throws {
      let page = try ManualPage(following: "docs/benchmarks.md", before: Self.setting)
      try page.expect("# Benchmarks", /lost, of [1-9]\d* checked +0\n/)
    }

    @Test func theBenchmarksMethodMeasures() throws {
      let page = try ManualPage(following: "docs/spec/development/benchmarks.md", before: Self.setting)
      try page.expect("Compare with the releases", /against libsodium +[1-9]/)
      try page.expect("A venue's traffic", /options quoted +1,452/)
      try page.expect("A large house", /"accounts": 1000, .*"restartSeconds": \d/)
      try page.expect("A large house", /"accounts": 2000, .*"mostBlocksPassing": [0-2]\}/)
      try page.expect("Private books", /verify 64 bits +\d/)
      try page.expect("Private books", /with a batch +[1-9]/)
    }
  }
}
