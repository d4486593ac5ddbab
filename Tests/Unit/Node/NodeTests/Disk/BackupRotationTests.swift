// Which backups outlast `--keep 1`, in the folder of a released node.

import Maintenance
import Foundation
import Testing

@Suite struct BackupRotationTests {
  private static let older: String = "novation-20261230T124533Z"
  private static let newer: String = "novation-20261230T124616Z"

  /// A backup's own ledger has only its last hundred blocks.
  @Test(arguments: [(older, "newer blocks"), (newer, "older blocks")])
  func aNodeThatHasLostBlocksKeepsTheBackupWithThem(source: String, reason: String) throws {
    let market = try FrozenFiles("market", of: 3)
    let state = market.path("node0/ledger/state")
    try FileManager.default.removeItem(atPath: state)
    try FileManager.default.copyItem(atPath: market.path("backups/\(source)/state"), toPath: state)
    try expectBackup(of: market, into: market, toSpareFor: reason)
  }

  @Test func theLastBackupOfAnotherChainStays() throws {
    try expectBackup(of: FrozenFiles("resumed", of: 3), into: FrozenFiles("market", of: 3), toSpareFor: "another chain")
  }

  private func expectBackup(of network: FrozenFiles, into market: FrozenFiles, toSpareFor reason: String) throws {
    defer { withExtendedLifetime((network, market)) {} }
    let added = try BackupFolder.add(
      configurationPath: network.path("node0/novation.toml"), to: market.path("backups"), isFull: true, keep: 1)
    #expect(added.spared == [Self.newer: reason] && added.removed == [Self.older])
    for name in [Self.newer, "history/" + Self.newer, "history/" + Self.older] {
      #expect(FileManager.default.fileExists(atPath: market.path("backups/" + name)))
    }
  }
}
