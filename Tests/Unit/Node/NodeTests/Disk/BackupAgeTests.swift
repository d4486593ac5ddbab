// The age of a node's backups, which its alert watches.

import Foundation
import Maintenance
import Node
import Platform
import Primitives
import Testing

@Suite struct BackupAgeTests {
  private let market: FrozenFiles
  private let age: BackupAge

  init() throws {
    market = try FrozenFiles("market", of: 3)
    age = BackupAge(home: market.path("node0"))
  }

  private func backUp(into folder: String) throws {
    _ = try BackupFolder.add(configurationPath: market.path("node0/novation.toml"), to: market.path(folder), keep: 1)
  }

  @Test func backupsThatHaveNeverWorkedAgeFromTheFirstAttempt() {
    #expect(age.seconds(at: Clock.wall) == nil)
    #expect(throws: (any Error).self) { try backUp(into: "node0/novation.toml/backups") }
    #expect(age.seconds(at: Clock.wall) != nil)
  }

  @Test func onlyACompleteBackupMakesThemYoungAgain() throws {
    let now = Clock.wall
    age.noteCompletion(at: now - 100 * Duration64.hour)
    #expect(throws: (any Error).self) { try backUp(into: "node0/novation.toml/backups") }
    #expect(age.seconds(at: now) == 360_000)
    try backUp(into: "new-backups")
    #expect(age.seconds(at: now) == 0)
  }
}
