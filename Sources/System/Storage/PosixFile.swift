// The few file calls that the journal and the store stand on, with typed errors that name the file and the reason.

import Glibc
import Ledger
import Platform

/// An open file; closed when the last reference goes.
final class PosixFile: Sendable {
  let path: String
  private let descriptor: Int32
  /// What the operator does if the disk cannot read the file.
  private let remedy: String

  private static let generalRemedy: String = "Try again. If it lasts, check the disk and use another copy of the file."
  /// A failed device, a bad sector, and a file system's own checksums and structure.
  private static let diskErrors: [Int32] = [EIO, ENODATA, EBADMSG, EUCLEAN]

  private init(path: String, descriptor: Int32, remedy: String = generalRemedy) {
    self.path = path
    self.descriptor = descriptor
    self.remedy = remedy
  }

  deinit {
    // Closing is not enough: a process that another thread is spawning shares the lock until it has executed its program.
    flock(descriptor, LOCK_UN)
    close(descriptor)
  }

  /// Nil if there is no such file. Does not wait at a named pipe.
  static func open(_ path: String, readOnly: Bool = false, remedy: String = generalRemedy) throws(StoreError)
    -> PosixFile?
  {
    let descriptor = Glibc.open(path, (readOnly ? O_RDONLY | O_NONBLOCK : O_RDWR) | O_CLOEXEC)
    if descriptor < 0 && errno == ENOENT { return nil }
    guard descriptor >= 0 else { throw failure("open", path) }
    return PosixFile(path: path, descriptor: descriptor, remedy: remedy)
  }

  /// Each write is durable when it returns. `isDirect`: it also bypasses the page cache, which not every file system allows.
  static func openForDurableWrites(_ path: String, isDirect: Bool) throws(StoreError) -> PosixFile {
    // Swift's Glibc module has O_DIRECT only under its internal name.
    let descriptor: Int32 = Glibc.open(path, O_WRONLY | O_DSYNC | O_CLOEXEC | (isDirect ? __O_DIRECT : 0))
    guard descriptor >= 0 else { throw failure("open", path) }
    return PosixFile(path: path, descriptor: descriptor)
  }

  /// A new, empty file that only its owner may read (0600).
  static func create(_ path: String) throws(StoreError) -> PosixFile {
    let descriptor = Glibc.open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw failure("create", path) }
    FileOwner.adopt(descriptor, createdAt: path)
    return PosixFile(path: path, descriptor: descriptor)
  }

  /// Only its owner may read it from now on.
  func makePrivate() throws(StoreError) {
    guard fchmod(descriptor, 0o600) == 0 else { throw Self.failure("set the permissions of", path) }
  }

  /// Whether this process now holds the file's lock; another process' lock makes it false. Released by closing.
  func tryLock(shared: Bool = false) -> Bool { flock(descriptor, (shared ? LOCK_SH : LOCK_EX) | LOCK_NB) == 0 }

  /// Whether another process holds a lock of `fcntl` on any part of the file, as every user of LMDB's lock file does.
  var hasRecordLocks: Bool {
    var wanted = flock(l_type: Int16(F_WRLCK), l_whence: Int16(SEEK_SET), l_start: 0, l_len: 0, l_pid: 0)
    return fcntl(descriptor, F_GETLK, &wanted) != 0 || wanted.l_type != F_UNLCK
  }

  func size() throws(StoreError) -> Int {
    var status = stat()
    guard fstat(descriptor, &status) == 0 else { throw Self.failure("examine", path) }
    return Int(status.st_size)
  }

  /// Whether `name` still leads to this file. A path that cannot be examined counts as doing so.
  func presence(at name: String) -> FilePresence {
    var (opened, named) = (stat(), stat())
    guard fstat(descriptor, &opened) == 0 else { return .inPlace }
    if stat(name, &named) == 0 {
      if named.st_dev == opened.st_dev, named.st_ino == opened.st_ino { return .inPlace }
    } else if errno != ENOENT, errno != ENOTDIR {
      return .inPlace
    }
    return opened.st_nlink == 0 ? .deleted : .moved
  }

  func readAll() throws(StoreError) -> [UInt8] { try read(try size(), at: 0) }

  /// Fewer bytes only where the file ends. What the disk cannot deliver is an error that `isUnreadable`.
  func read(_ count: Int, at offset: Int) throws(StoreError) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: count)
    var done = 0
    while done < bytes.count {
      var (count, code): (Int, Int32) = (0, 0)
      func attemptRead() -> Bool {
        count = bytes.withUnsafeMutableBytes {
          pread(descriptor, $0.baseAddress?.advanced(by: done), $0.count - done, off_t(offset + done))
        }
        code = errno
        return count >= 0 || !Self.diskErrors.contains(code)
      }
      guard attemptRead() || ReadRetry.succeeds(for: .read, attemptRead) else {
        throw .unreadable(path, at: offset + done, advice: remedy)
      }
      if count < 0 && code == EINTR { continue }
      guard count >= 0 else { throw Self.failure("read", path, code: code) }
      if count == 0 { break }
      done += count
    }
    bytes.removeLast(bytes.count - done)
    return bytes
  }

  func write(_ bytes: [UInt8], at offset: Int) throws(StoreError) {
    let code: Int32 = bytes.withUnsafeBytes { tryWrite($0, at: offset) }
    guard code == 0 else { throw Self.failure("write", path, code: code) }
  }

  /// Returns zero, or the number of the error.
  func tryWrite(_ bytes: UnsafeRawBufferPointer, at offset: Int) -> Int32 {
    var done: Int = 0
    while done < bytes.count {
      let count: Int = pwrite(
        descriptor, bytes.baseAddress?.advanced(by: done), bytes.count - done, off_t(offset + done))
      if count < 0 && errno == EINTR { continue }
      guard count > 0 else { return count < 0 ? errno : EIO }
      done += count
    }
    return 0
  }

  func truncate(to size: Int) throws(StoreError) {
    guard ftruncate(descriptor, off_t(size)) == 0 else { throw Self.failure("shorten", path) }
  }

  /// Extends the file by reserved space, or not at all. `name`: what the file is called now, for errors.
  func allocate(from start: Int, to end: Int, name: String) throws(StoreError) {
    // Where a file system cannot reserve space, the C library writes block after block, and a crash would leave any length.
    guard ftruncate(descriptor, off_t(end)) == 0 else { throw Self.failure("extend", name) }
    let status: Int32 = posix_fallocate(descriptor, off_t(start), off_t(end - start))
    guard status == 0 else {
      ftruncate(descriptor, off_t(start))
      throw Self.failure("extend", name, code: status)
    }
  }

  func synchronise(metadata: Bool) throws(StoreError) {
    guard (metadata ? fsync(descriptor) : fdatasync(descriptor)) == 0 else { throw Self.failure("sync", path) }
  }

  /// Takes what was read or synced out of the page cache: the next read comes from the disk.
  func dropFromCache() { posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED) }

  // MARK: - Names

  static func rename(_ old: String, to new: String) throws(StoreError) {
    guard Glibc.rename(old, new) == 0 else { throw failure("rename", old) }
  }

  static func remove(_ path: String) { unlink(path) }

  static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

  /// Makes the names in a directory durable.
  static func synchroniseDirectory(of path: String) throws(StoreError) {
    let directory = FilePaths.directory(of: path)
    let descriptor = Glibc.open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard descriptor >= 0 else { throw failure("open", directory) }
    defer { close(descriptor) }
    guard fsync(descriptor) == 0 else { throw failure("sync", directory) }
  }

  /// Makes a directory that only its owner may enter (0700), durably; an existing one is kept as it is.
  static func makeDirectory(_ path: String) throws(StoreError) {
    if mkdir(path, 0o700) == 0 {
      FileOwner.adopt(directory: path)
      return try synchroniseDirectory(of: path)
    }
    guard errno == EEXIST else { throw failure("create directory", path) }
  }

  /// The error of the last call, in words.
  static func failure(_ verb: String, _ path: String) -> StoreError { failure(verb, path, code: errno) }

  /// LMDB does not say whether it was refused a database or the lock file beside it.
  private static func foreignFile(at path: String) -> PathProblem? {
    [path, path + "-lock"].lazy.compactMap { PathProblem.find(at: $0, access: R_OK | W_OK) }.first {
      $0.kind == .foreign
    }
  }

  /// LMDB reports a write that the disk had room for in part only as an input/output error.
  private static func isFull(_ path: String) -> Bool {
    var status = statvfs()
    return statvfs(path, &status) == 0 && status.f_bavail < 256
  }

  static func failure(_ verb: String, _ path: String, code: Int32) -> StoreError {
    let code = code == EIO && isFull(path) ? ENOSPC : code
    let reason = String(cString: strerror(code))
    if code == ENOSPC || code == EDQUOT {
      let advice = "Free space on that file system, then start the node again."
      return StoreError(.full, "Cannot \(verb) \(path): \(reason).", advice: advice)
    }
    let advice: String =
      switch code {
      case EACCES, EPERM:
        foreignFile(at: path).map { $0.text + "." }
          ?? "Check the owner and permissions of the path and its parent directories, or run this as their owner."
      case EROFS: "Mount that file system read-write, or choose another path."
      case ENOTDIR, EISDIR, ELOOP, ESPIPE: "Correct the path, or move the file that is in the way."
      default: "Check the disk and the system log."
      }
    return StoreError(.inputOutput, "Cannot \(verb) \(path): \(reason).", advice: advice)
  }
}
