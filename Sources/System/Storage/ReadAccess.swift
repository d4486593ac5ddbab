// How a process that only reads a ledger keeps a writer from changing pages under it.

import Glibc
import Ledger

enum ReadAccess {
  /// Takes a place in LMDB's lock file, so that a node may write meanwhile.
  case registered
  /// Writes nothing. Holds the directory's `lock` shared, which keeps a node out; nil for a copy without that file.
  case atRest(PosixFile?)

  var isAtRest: Bool { if case .atRest = self { true } else { false } }
  var lock: PosixFile? { if case .atRest(let lock) = self { lock } else { nil } }

  /// Throws `inUse` if a node has the ledger open.
  static func atRest(in directory: String) throws(StoreError) -> ReadAccess {
    let lock: PosixFile? = try PosixFile.open(directory + "/lock", readOnly: true)
    guard lock?.tryLock(shared: true) ?? true else {
      throw StoreError(
        .inUse, "The ledger in \(directory) is open in another process.",
        advice: "Stop the node that runs on this directory first.")
    }
    return .atRest(lock)
  }

  /// `registered` where LMDB's lock file can be written, else `atRest`. On a read-only mount LMDB itself would go on without
  /// any lock, even beside a node that writes through another mount.
  static func besideWriter(in directory: String) throws(StoreError) -> ReadAccess {
    let table: String = directory + "/" + LMDBStore.fileName + "-lock"
    let needed: String = PosixFile.exists(table) ? table : directory
    // The file is not opened for this: closing it would drop the locks that this process holds on it.
    guard faccessat(AT_FDCWD, needed, W_OK, AT_EACCESS) != 0, errno == EROFS || errno == EACCES else {
      return .registered
    }
    let reason: String = String(cString: strerror(errno))
    do throws(StoreError) {
      return try atRest(in: directory)
    } catch {
      guard error.kind == .inUse else { throw error }
      throw StoreError(
        .inUse, "A node is writing the ledger in \(directory), and a reader cannot register in \(table): \(reason).",
        advice: "Run this as the node's user on a writable mount, or stop the node first.")
    }
  }
}
