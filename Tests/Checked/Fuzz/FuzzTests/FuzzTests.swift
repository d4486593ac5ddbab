import TestSupport
import Foundation
import FuzzTargets
import Testing

/// The seeds of every fuzz target and their mutations, without a sanitizer: a trap here ends the run and is the finding.
/// Long runs are `deploy/dev/campaign.sh`.
@Suite struct FuzzTests {
  @Test(arguments: FuzzTarget.all.map(\.name)) func seedsAndTheirMutationsDoNotTrap(name: String) throws {
    try #require(FuzzTarget.named(name)).replay(rounds: TestVolume.choose(quick: 100, full: 400))
  }

  /// Inputs that were found by the fuzzer to break something, kept so that they never do again.
  @Test func whatOnceBrokeATargetDoesNotAgain() throws {
    for (name, input) in Self.found {
      try #require(FuzzTarget.named(name)).run(Array(Data(base64Encoded: input) ?? Data()))
    }
  }

  private static let found: [(String, String)] = []
}
