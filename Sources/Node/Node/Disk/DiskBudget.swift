// How much of its disk a ledger may take.

import Glibc

/// The disk of a ledger at one moment, in bytes.
public struct DiskBudget: Sendable, Equatable {
  static let reserveMin: Int64 = 32 << 20

  public var free: Int64
  public var total: Int64

  public init(free: Int64, total: Int64) {
    self.free = free
    self.total = total
  }

  /// Of the file system that holds `path`; nil where that cannot be told.
  init?(at path: String) {
    var status: statvfs = statvfs()
    // Some network file systems report no size at all.
    guard statvfs(path, &status) == 0, status.f_blocks > 0 else { return nil }
    func bytes(_ blocks: UInt64) -> Int64 { Int64(min(Double(blocks) * Double(status.f_frsize), 1e18)) }
    self.init(free: bytes(UInt64(status.f_bavail)), total: bytes(UInt64(status.f_blocks)))
  }

  /// Of a node's ledger, which may have a disk of its own.
  public init?(home: String) {
    guard let found = DiskBudget(at: home + "/ledger") ?? DiskBudget(at: home) else { return nil }
    self = found
  }

  /// Left to the journal and the logs: 2 % of the disk, from 32 to 256 MiB.
  public var reserve: Int64 { min(max(total / 50, Self.reserveMin), 256 << 20) }
  /// What the ledger may still take; negative once the reserve is touched.
  public var room: Int64 { free - reserve }
  /// Free space that a node waits for before it starts, so that it does not stop again at once.
  public var neededToStart: Int64 { reserve + Self.reserveMin }

  /// A pruned ledger reuses its pages, and can only clear a backlog once it runs. It may use all but the smallest reserve.
  public func neededToStart(history: NodeConfiguration.History) -> Int64 {
    history == .pruned ? 2 * Self.reserveMin : neededToStart
  }
}
