// Finds why this process cannot use a path: which component is at fault, and what to do about it. Changes nothing.

public import Glibc

/// An obstacle on a path, in words for the operator.
public struct PathProblem: Equatable {
  public enum Kind: Equatable {
    /// Nothing has this name. Callers that create the file treat this as no problem.
    case absent
    /// The file belongs to another user, and its mode keeps this one out.
    case foreign
    case other
  }

  public enum FileType { case directory, regular, socket }

  public let kind: Kind
  /// The path itself, or the directory above it that is at fault.
  public let culprit: String
  public let cause: String
  public var remedy: String

  public var text: String { printable("\(cause); \(remedy)") }

  /// The first obstacle between the root and `path`, or nil.
  ///
  /// - Parameters:
  ///   - type: what `path` must be; nil for anything.
  ///   - access: the `R_OK`, `W_OK` and `X_OK` bits that are needed on `path` itself.
  public static func find(at path: String, type: FileType? = nil, access: Int32 = F_OK) -> PathProblem? {
    let names: [Substring] = path.split(separator: "/")
    var current: String = path.hasPrefix("/") ? "/" : "."
    for (index, name) in names.enumerated() {
      if let problem = examine(current, type: .directory, access: X_OK) { return problem }
      current = (path.hasPrefix("/") ? "/" : "") + names[...index].joined(separator: "/")
      if let problem = unreachable(current, name: name) { return problem }
    }
    // The system takes a slash at the end to mean a directory.
    return examine(current, type: path.hasSuffix("/") ? .directory : type, access: access)
  }

  /// What keeps this process from reading `path`; nil also if the file is simply not there.
  static func find(reading path: String) -> PathProblem? {
    guard let problem = find(at: path, access: R_OK) else { return nil }
    let name: String = FilePaths.name(of: problem.culprit)
    let isPlain: Bool = problem.kind == .absent && problem.culprit == path && TypedPath.slip(in: name[...]) == nil
    return isPlain ? nil : problem
  }

  /// What keeps this process from connecting to a socket; nil also if no node has made it.
  public static func find(connectingTo path: String) -> PathProblem? {
    guard var problem = find(at: path, type: .socket, access: W_OK) else { return nil }
    if problem.kind == .foreign { problem.remedy = "join the socket's group (api.socket_group), or use sudo" }
    return problem.kind == .absent && TypedPath.slip(in: FilePaths.name(of: problem.culprit)[...]) == nil
      ? nil : problem
  }

  /// What keeps this process from creating `path`, and the missing directories above it.
  public static func find(creating path: String) -> PathProblem? {
    guard let problem = find(at: path) else { return nil }
    guard problem.kind == .absent else { return problem }
    return find(at: FilePaths.directory(of: problem.culprit), type: .directory, access: W_OK | X_OK)
  }

  /// What keeps this process from removing an existing file: in a sticky directory, only an owner may.
  public static func find(removing path: String) -> PathProblem? {
    var (file, directory): (stat, stat) = (stat(), stat())
    guard lstat(path, &file) == 0, stat(FilePaths.directory(of: path), &directory) == 0,
      directory.st_mode & S_ISVTX != 0, ![0, file.st_uid, directory.st_uid].contains(geteuid())
    else { return nil }
    return PathProblem(
      kind: .other, culprit: path, cause: "\(path) belongs to \(user(file.st_uid)) and cannot be replaced",
      remedy: "if no node uses it, run `sudo rm \(shellWord(path))`")
  }

  /// The command that gives `path` to this process's user.
  public static func chownAdvice(_ path: String, recursive: Bool = false) -> String {
    "run `sudo chown \(recursive ? "-R " : "")\(geteuid()):\(getegid()) \(shellWord(path))`"
  }

  public static func shellWord(_ path: String) -> String {
    let isPlain: Bool = path.allSatisfy { $0.isLetter || $0.isNumber || "/._-@".contains($0) }
    return isPlain ? path : "'" + path.replacing("'", with: "'\\''") + "'"
  }

  public static func user(_ number: uid_t) -> String { number == 0 ? "root" : "uid \(number)" }

  // MARK: - One component

  /// A name that is missing, or a link that leads nowhere.
  private static func unreachable(_ path: String, name: Substring) -> PathProblem? {
    var status: stat = stat()
    guard stat(path, &status) != 0 else { return nil }
    let code: Int32 = errno
    let reason: String = String(cString: strerror(code))
    if let target = linkTarget(path) {
      let state: String = code == ENOENT ? "does not exist" : "cannot be reached (\(reason))"
      return PathProblem(
        kind: .other, culprit: path, cause: "\(path) is a symbolic link to \(target), which \(state)",
        remedy: "mount or restore the target, or correct the link")
    }
    guard code == ENOENT else {
      return PathProblem(kind: .other, culprit: path, cause: "\(path): \(reason)", remedy: "correct the path")
    }
    return PathProblem(
      kind: .absent, culprit: path, cause: "\(path) does not exist",
      remedy: TypedPath.slip(in: name) ?? "create it, or correct the path")
  }

  private static func linkTarget(_ path: String) -> String? {
    var buffer: [CChar] = [CChar](repeating: 0, count: 4096)
    let count: Int = readlink(path, &buffer, buffer.count)
    return count < 0 ? nil : String(decoding: buffer[..<count].map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }

  private static func examine(_ path: String, type: FileType?, access: Int32) -> PathProblem? {
    var status: stat = stat()
    guard stat(path, &status) == 0 else { return nil }
    if let type, status.st_mode & S_IFMT != format(of: type) {
      return PathProblem(
        kind: .other, culprit: path,
        cause: "\(path) is \(noun(status.st_mode & S_IFMT)), not \(noun(format(of: type)))",
        remedy: "correct the path, or move that file aside")
    }
    guard let code = denial(path, access: access) else { return nil }
    var volume: statvfs = statvfs()
    let isReadOnly: Bool = statvfs(path, &volume) == 0 && volume.f_flag & UInt(ST_RDONLY) != 0
    if code == EROFS || isReadOnly && access & W_OK != 0 {
      return PathProblem(
        kind: .other, culprit: path, cause: "\(path) is on a read-only file system",
        remedy: "mount it read-write (under systemd, add it to ReadWritePaths=), or choose another path")
    }
    guard code == EACCES else {
      return PathProblem(
        kind: .other, culprit: path, cause: "\(path): \(String(cString: strerror(code)))",
        remedy: "check its attributes with `lsattr -d \(shellWord(path))`")
    }
    return forbidden(path, status, access: access)
  }

  /// The error number with which the effective user is refused, or nil.
  private static func denial(_ path: String, access: Int32) -> Int32? {
    // Older container profiles reject the system call behind AT_EACCESS, so the plain one is asked first.
    if geteuid() == getuid(), Glibc.access(path, access) == 0 { return nil }
    return faccessat(AT_FDCWD, path, access, AT_EACCESS) == 0 ? nil : errno
  }

  private static func forbidden(_ path: String, _ status: stat, access: Int32) -> PathProblem {
    let rights: [(bit: Int32, verb: String, letter: String)] =
      [(R_OK, "read", "r"), (W_OK, "write", "w"), (X_OK, "enter", "x")]
    let lacking = rights.filter { access & $0.bit != 0 && denial(path, access: $0.bit) != nil }
    let digits: String = String(status.st_mode & 0o7777, radix: 8)
    let cause: String =
      "\(user(geteuid())) has no permission to \(lacking.map(\.verb).joined(separator: " or ")) \(path) "
      + "(owner \(user(status.st_uid)), mode \(String(repeating: "0", count: 4 - digits.count) + digits))"
    guard status.st_uid != geteuid() else {
      let remedy: String = "run `chmod u+\(lacking.map(\.letter).joined()) \(shellWord(path))`"
      return PathProblem(kind: .other, culprit: path, cause: cause, remedy: remedy)
    }
    // A directory may be a shared one such as /run, which nobody should be told to take over.
    let isDirectory: Bool = status.st_mode & S_IFMT == S_IFDIR
    var above: stat = stat()
    let isInOwnDirectory: Bool = stat(FilePaths.directory(of: path), &above) == 0 && above.st_uid == geteuid()
    let remedy: String =
      isDirectory && !(isInOwnDirectory && status.st_uid == 0)
      ? "give this user access with chmod or chown, or choose another path"
      : chownAdvice(path, recursive: isDirectory) + ", or run as its owner"
    return PathProblem(kind: .foreign, culprit: path, cause: cause, remedy: remedy)
  }

  private static func format(of type: FileType) -> mode_t {
    switch type {
    case .directory: S_IFDIR
    case .regular: S_IFREG
    case .socket: S_IFSOCK
    }
  }

  private static func noun(_ format: mode_t) -> String {
    switch format {
    case S_IFDIR: "a directory"
    case S_IFREG: "a regular file"
    case S_IFSOCK: "a socket"
    case S_IFIFO: "a named pipe (FIFO)"
    default: "a device"
    }
  }
}
