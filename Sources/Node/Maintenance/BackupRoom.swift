// Keeps a backup from taking the disk space that its node needs (BACKUP-4).

import Glibc
import Ledger
import Node
import Platform

/// A backup asks this before it begins, and after every few megabytes that it writes.
struct BackupRoom {
  /// Two steps of a copy, so that the step after a check cannot cross the limit.
  private static let marginBytes: Int64 = 16 << 20

  private let home: String
  private let directory: String

  /// `directory` gets the backup, and need not exist yet.
  init(in directory: String, beside node: NodeSetup) {
    home = node.configuration.node.home
    self.directory = directory
  }

  /// Throws `full` unless the node could still start, which takes more than its reserve. Another disk may fill up.
  func check() throws(StoreError) {
    guard let device = Self.device(of: directory), device == Self.device(of: home + "/ledger"),
      let disk = DiskBudget(home: home), disk.free < disk.neededToStart + Self.marginBytes
    else { return }
    throw StoreError(
      .full,
      "No space for a backup in \(directory): \(DiskSpace.text(disk.free)) are free, and "
        + "\(DiskSpace.text(disk.neededToStart + Self.marginBytes)) are left to the node, whose ledger is on the same disk.",
      advice: "Put the backups on another disk, or remove older ones and lower --keep.")
  }

  private static func device(of path: String) -> dev_t? {
    var status = stat()
    return stat(path, &status) == 0 || stat(FilePaths.directory(of: path), &status) == 0 ? status.st_dev : nil
  }
}
