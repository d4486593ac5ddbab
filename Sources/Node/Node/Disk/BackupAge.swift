// Tells a node how old its newest backup is, so that an alert can cover backups that fail or no longer run.

import Platform
public import Primitives

/// A file in the node's home with one time, which `backup --into` writes and the node's metrics read.
///
/// The node does not look at the backups themselves, because they may be on a disk that it cannot reach or that hangs.
/// The age counts from the first attempt until a backup is complete, so backups that have never worked are noticed too.
/// A failure to write the file is ignored: a backup must also work from a home that is read-only or full.
public struct BackupAge: Sendable {
  private let path: String

  public init(home: String) { path = home + "/last-backup" }

  public func noteAttempt(at now: Timestamp) { if since == nil { write(now) } }

  public func noteCompletion(at now: Timestamp) { write(now) }

  /// Nil if no backup was ever attempted.
  public func seconds(at now: Timestamp) -> Int64? { since.map { max(0, now / Duration64.second - $0) } }

  /// In seconds since 1970.
  private var since: Int64? {
    guard let bytes = try? FileAccess.read(path, limit: 64) else { return nil }
    return UInt32(String(decoding: bytes, as: UTF8.self).prefix { !$0.isNewline }).map(Int64.init)
  }

  private func write(_ time: Timestamp) {
    try? FileAccess.write(Array("\(time / Duration64.second)\n".utf8), to: path, mode: 0o600)
  }
}
