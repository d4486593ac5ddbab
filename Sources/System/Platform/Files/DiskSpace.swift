// How much room a node has on its disk, and how much it wants.

import Glibc

public enum DiskSpace {
  /// Below this a node may soon have to stop, and says so.
  public static let wanted: UInt64 = 1 << 30

  /// Bytes that the node's account may still write; nil, with `errno`, where that cannot be told.
  public static func free(at path: String) -> UInt64? {
    var status = statvfs()
    guard statvfs(path, &status) == 0 else { return nil }
    return UInt64(status.f_bavail) &* UInt64(status.f_frsize)
  }

  /// The same for a node's ledger, which may have a disk of its own.
  public static func left(home: String) -> UInt64? { free(at: home + "/ledger") ?? free(at: home) }

  public static func text(_ bytes: some BinaryInteger) -> String { "\(bytes >> 20) MiB" }
}
