import Foundation
import Node
import TestSupport
import Testing

@Suite struct SetAsideTests {
  @Test func filesThatAreSetAsideInOneSecondAllSurvive() throws {
    let directory = TemporaryDirectory()
    let (ledger, shares) = (directory.path + "/ledger", directory.path + "/shares")
    for _ in 0..<3 {
      try Data().write(to: URL(filePath: shares + SetAside.suffix(".before-", for: ledger, shares)))
    }
    #expect(try FileManager.default.contentsOfDirectory(atPath: directory.path).count == 3)
    withExtendedLifetime(directory) {}
  }
}
