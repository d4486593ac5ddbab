// Small files that matter: bounded reads, and writes that replace a file whole or not at all.

import Glibc

/// Why a file could not be read or written, in a sentence with its path.
public struct FileError: Error, Equatable, CustomStringConvertible {
  public var path: String
  public var reason: String
  /// The file is not there: callers often have something better to say then.
  public var isMissing = false
  /// The disk failed the call, which it may do better the next time.
  public var isDiskFailure: Bool = false
  /// What on the path is at fault and what to do, where that says more than the system's error.
  public var explanation: String?

  public var description: String { reason }

  /// The error of the last system call, which was to create or change `path`, with what on the path is at fault.
  public static func lastFailure(to action: String, _ path: String) -> FileError {
    system(path, action) {
      let problem = PathProblem.find(at: path, access: R_OK | W_OK)
      return problem?.kind == .absent ? PathProblem.find(creating: path) : problem
    }
  }

  /// `problem` is asked only for errors that a path or a mode can cause.
  static func system(_ path: String, _ action: String, problem: () -> PathProblem? = { nil }) -> FileError {
    let code = errno
    let explanation: String? =
      [ENOENT, EACCES, EROFS, ENOTDIR, EISDIR, ELOOP, EEXIST].contains(code) ? problem()?.text : nil
    let reason: String = "cannot \(action) \(path): \(String(cString: strerror(code)))"
    return FileError(
      path: path, reason: reason + (explanation.map { ": " + $0 } ?? ""), isMissing: code == ENOENT,
      isDiskFailure: code == EIO, explanation: explanation)
  }
}

public enum FileAccess {
  /// The whole file or pipe. Refused if it is longer than `limit`. If it does not start with `magic`, only its first
  /// bytes are read and returned.
  public static func read(_ path: String, limit: Int, ifStartingWith magic: [UInt8] = []) throws(FileError) -> [UInt8] {
    try read(path, limit: limit, flags: O_NONBLOCK, magic: magic)
  }

  /// The same, but waits as long as it takes for a pipe's writer, who may be a person typing a password.
  static func readWaiting(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    try read(path, limit: limit, flags: 0, magic: [])
  }

  private static func read(_ path: String, limit: Int, flags: Int32, magic: [UInt8]) throws(FileError) -> [UInt8] {
    let (descriptor, first): (Int32, [UInt8]) = try openToRead(path, flags: flags)
    defer { close(descriptor) }
    return try read(descriptor: descriptor, name: path, limit: limit, after: first, magic: magic)
  }

  /// Opens a file or pipe that is too large to read at once. The caller closes the descriptor. `first` holds the bytes
  /// that were already taken from a pipe.
  public static func openToRead(_ path: String) throws(FileError) -> (descriptor: Int32, first: [UInt8]) {
    try openToRead(path, flags: O_NONBLOCK)
  }

  private static func openToRead(_ path: String, flags: Int32) throws(FileError) -> (Int32, [UInt8]) {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | flags)
    guard descriptor >= 0 else { throw .system(path, "open") { PathProblem.find(reading: path) } }
    var isKept: Bool = false
    defer { if !isKept { close(descriptor) } }
    var status: stat = stat()
    fstat(descriptor, &status)
    guard status.st_mode & S_IFMT != S_IFDIR else {
      throw FileError(path: path, reason: "\(path) is a directory, not a file; give the path of the file")
    }
    let first: [UInt8] = status.st_mode & S_IFMT == S_IFIFO ? try awaitWriter(descriptor, path: path) : []
    _ = fcntl(descriptor, F_SETFL, O_RDONLY)
    isKept = true
    return (descriptor, first)
  }

  private static let writerWaitSeconds: Int32 = 3

  /// Refuses a pipe that nobody opens for writing. Only a read tells that from a slow writer: gives the byte that it took.
  private static func awaitWriter(_ descriptor: Int32, path: String) throws(FileError) -> [UInt8] {
    var request: pollfd = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
    guard poll(&request, 1, writerWaitSeconds * 1000) == 0 else { return [] }
    var byte: UInt8 = 0
    let count: Int = Glibc.read(descriptor, &byte, 1)
    guard count != 0 else {
      throw FileError(
        path: path,
        reason: "\(path) is a named pipe (FIFO) that nothing wrote to within \(writerWaitSeconds) s; "
          + "put a regular file there, or start its writer first")
    }
    return count > 0 ? [byte] : []
  }

  /// The last bytes of a file, at most `limit`.
  public static func readTail(_ path: String, limit: Int) throws(FileError) -> [UInt8] {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw .system(path, "open") }
    defer { close(descriptor) }
    let end = lseek(descriptor, 0, SEEK_END)
    guard end >= 0, lseek(descriptor, max(0, end - limit), SEEK_SET) >= 0 else { throw .system(path, "read") }
    var bytes = [UInt8](repeating: 0, count: limit)
    let count = bytes.withUnsafeMutableBytes { Glibc.read(descriptor, $0.baseAddress, $0.count) }
    guard count >= 0 else { throw .system(path, "read") }
    return Array(bytes[..<count])
  }

  /// Everything up to the end of an open descriptor; for standard input too.
  public static func read(descriptor: Int32, name: String, limit: Int) throws(FileError) -> [UInt8] {
    try read(descriptor: descriptor, name: name, limit: limit, after: [], magic: [])
  }

  /// A device such as /dev/zero has no end, so it gets no more than this whatever the reader's limit.
  private static let deviceLimit: Int = 64 << 20

  private static func read(
    descriptor: Int32, name: String, limit: Int, after first: [UInt8], magic: [UInt8]
  ) throws(FileError) -> [UInt8] {
    var status: stat = stat()
    fstat(descriptor, &status)
    let limit: Int = status.st_mode & S_IFMT == S_IFCHR ? min(limit, deviceLimit) : limit
    let size: Int = status.st_mode & S_IFMT == S_IFREG ? status.st_size - lseek(descriptor, 0, SEEK_CUR) : 0
    var bytes: [UInt8] = first
    var buffer = [UInt8](repeating: 0, count: 64 << 10)
    while true {
      let count = buffer.withUnsafeMutableBytes { Glibc.read(descriptor, $0.baseAddress, $0.count) }
      if count < 0 {
        if errno == EINTR { continue }
        throw .system(name, "read")
      }
      if count == 0 { return bytes }
      guard max(size, bytes.count + count) <= limit else {
        throw FileError(path: name, reason: "\(name) is longer than the limit of \(ByteSize.format(Int64(limit)))")
      }
      bytes += buffer[..<count]
      guard bytes.starts(with: magic.prefix(bytes.count)) else { return bytes }
      bytes.reserveCapacity(size)
    }
  }

  /// Replaces `path`: a reader, or a machine that loses power, sees the old content or the new. With `isNew`, refuses
  /// to replace anything.
  public static func write(
    _ bytes: [UInt8], to path: String, mode: UInt32, isNew: Bool = false
  ) throws(FileError) {
    let task = DiskWaits.Task("a write of the file \(FilePaths.name(of: path))", in: FilePaths.directory(of: path))
    try DiskWatch.during(task) { () throws(FileError) in try replace(path, with: bytes, mode: mode, isNew: isNew) }
  }

  private static func replace(_ path: String, with bytes: [UInt8], mode: UInt32, isNew: Bool) throws(FileError) {
    let temporary = "\(path).\(getpid()).tmp"
    unlink(temporary)
    let descriptor = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
    guard descriptor >= 0 else {
      throw .system(path, "create") {
        PathProblem.find(at: FilePaths.directory(of: path), type: .directory, access: W_OK | X_OK)
      }
    }
    defer {
      close(descriptor)
      unlink(temporary)
    }
    FileOwner.adopt(descriptor, createdAt: temporary, replacing: path)
    // The process's mask may have taken bits away.
    guard fchmod(descriptor, mode) == 0 else { throw .system(path, "set the permissions of") }
    try write(bytes, descriptor: descriptor, name: path)
    guard fsync(descriptor) == 0 else { throw .system(path, "sync") }
    if isNew {
      guard link(temporary, path) == 0 else { throw .system(path, "create") }
    } else {
      guard rename(temporary, path) == 0 else { throw .system(path, "replace") }
    }
    syncDirectory(of: path)
  }

  private static func write(_ bytes: [UInt8], descriptor: Int32, name: String) throws(FileError) {
    var start = 0
    while start < bytes.count {
      let count = bytes.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress.map { $0 + start }, $0.count - start) }
      if count < 0 {
        if errno == EINTR { continue }
        throw .system(name, "write")
      }
      start += count
    }
  }

  /// Renames within one file system; durable.
  public static func move(_ old: String, to new: String) throws(FileError) {
    guard Glibc.rename(old, new) == 0 else { throw .system(old, "rename") }
    syncDirectory(of: new)
  }

  private static func syncDirectory(of path: String) {
    let descriptor = open(FilePaths.directory(of: path), O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard descriptor >= 0 else { return }
    fsync(descriptor)
    close(descriptor)
  }

  /// Permission bits; nil if the file is not there.
  public static func mode(of path: String) -> UInt32? {
    var status = stat()
    return stat(path, &status) == 0 ? status.st_mode & 0o7777 : nil
  }

  /// Bytes of a file; 0 if it is not there.
  public static func size(of path: String) -> Int64 {
    var status = stat()
    return stat(path, &status) == 0 ? Int64(status.st_size) : 0
  }

  public static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

  /// Makes the directory and those above it that are missing; these get `mode` too.
  public static func makeDirectory(_ path: String, mode: UInt32) throws(FileError) {
    if mkdir(path, mode) == 0 { return FileOwner.adopt(directory: path) }
    if errno == ENOENT, FilePaths.directory(of: path) != path {
      let parent = FilePaths.directory(of: path)
      try makeDirectory(parent, mode: mode)
      // systemd gives a unit its own state directory when it starts, but leaves the one above as it finds it.
      if geteuid() == 0, ServiceLayout.isStateRoot(parent) { chmod(parent, 0o755) }
      if mkdir(path, mode) == 0 { return FileOwner.adopt(directory: path) }
      guard errno == EEXIST else { throw .system(path, "create") }
      return
    }
    var status = stat()
    guard errno == EEXIST, stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFDIR else {
      throw .system(path, "create") { PathProblem.find(creating: path) ?? PathProblem.find(at: path, type: .directory) }
    }
  }

  /// Root acts as the owner of a directory meanwhile: what it makes for a service belongs to that, and no more can be done to
  /// others' files than the service could do itself.
  public static func asOwner<R, E: Error>(of directory: String, _ body: () throws(E) -> R) throws(E) -> R {
    guard let owner = servant(of: directory) else { return try body() }
    return try acting(as: owner.st_uid, group: owner.st_gid, body)
  }

  /// Root has only this user's rights meanwhile. It also leaves its own groups, or a file of `root:root` with mode 0640
  /// would seem readable.
  static func acting<R, E: Error>(
    as user: uid_t, group: gid_t, otherGroups: [gid_t] = [], _ body: () throws(E) -> R
  ) throws(E) -> R {
    var own = [gid_t](repeating: 0, count: Int(max(0, getgroups(0, nil))))
    let count = Int(max(0, getgroups(Int32(own.count), &own)))
    setgroups(otherGroups.count, otherGroups)
    setegid(group)
    seteuid(user)
    defer {
      seteuid(0)
      setegid(0)
      setgroups(min(count, own.count), own)
    }
    return try body()
  }

  /// The owner of a directory, where root works on it for somebody else.
  private static func servant(of directory: String) -> stat? {
    var owner = stat()
    return geteuid() == 0 && stat(directory, &owner) == 0 && owner.st_uid != 0 ? owner : nil
  }

  /// Gives a directory that root has made, with all that lies in it, to the owner of `home`. Follows no link.
  public static func give(_ path: String, toOwnerOf home: String) {
    guard let owner = servant(of: home) else { return }
    give(openat(AT_FDCWD, path, Self.directoryOnly), to: owner)
  }

  private static let directoryOnly = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC

  private static func give(_ directory: Int32, to owner: stat) {
    guard directory >= 0 else { return }
    defer { close(directory) }
    fchown(directory, owner.st_uid, owner.st_gid)
    for name in names(in: "/proc/self/fd/\(directory)") {
      fchownat(directory, name, owner.st_uid, owner.st_gid, AT_SYMLINK_NOFOLLOW)
      give(openat(directory, name, Self.directoryOnly), to: owner)
    }
  }

  /// Names in a directory, sorted; empty if there is none.
  public static func names(in directory: String) -> [String] {
    guard let stream = opendir(directory) else { return [] }
    defer { closedir(stream) }
    var names: [String] = []
    while let entry = readdir(stream) {
      let name = withUnsafeBytes(of: entry.pointee.d_name) { raw in
        String(decoding: raw.prefix { $0 != 0 }, as: UTF8.self)
      }
      if name != "." && name != ".." { names.append(name) }
    }
    return names.sorted()
  }
}

/// Paths as text; nothing is looked up but the working directory.
public enum FilePaths {
  public static func absolute(_ path: String) -> String {
    if path.hasPrefix("/") { return path }
    guard let buffer = getcwd(nil, 0) else { return path }
    defer { free(buffer) }
    return resolve(path, in: String(cString: buffer))
  }

  /// `path` seen from `directory`, without "." and "..".
  public static func resolve(_ path: String, in directory: String) -> String {
    let full = path.hasPrefix("/") ? path : directory + "/" + path
    var parts: [Substring] = []
    for part in full.split(separator: "/") where part != "." {
      if part == ".." { _ = parts.popLast() } else { parts.append(part) }
    }
    return "/" + parts.joined(separator: "/")
  }

  public static func directory(of path: String) -> String {
    guard let slash = path.lastIndex(of: "/") else { return "." }
    return slash == path.startIndex ? "/" : String(path[..<slash])
  }

  public static func name(of path: String) -> String {
    path.lastIndex(of: "/").map { String(path[path.index(after: $0)...]) } ?? path
  }
}
