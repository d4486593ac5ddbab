// Exclusive ownership of the path of the API socket. The server that listens on it is in APIServer.swift.

import Glibc
import Ledger
public import Platform
import Primitives
import Storage
import Synchronization

/// A claim on `api.socket`, held from before the ledger is opened until the node has stopped.
///
/// A lock on `PATH.lock` decides between nodes that start at the same time, and the kernel releases it after a crash.
/// Older releases and other programs take no lock, so a socket is removed only if it also refuses connections.
public final class APISocket: Sendable {
  /// What a path holds.
  private enum Occupant {
    case nothing
    /// A socket that no process is bound to.
    case staleSocket
    case liveSocket
    case otherFile
    /// The path could not be examined; the value is `errno`.
    case unknown(Int32)
  }

  /// Names the descriptor of the lock for the program that replaces this one.
  private static let inheritedLockVariable: String = "NOVATION_SOCKET_LOCK"

  let path: String
  /// Where the server binds. NIO unlinks this path when the listener closes, whoever owns it by then, so it is a private
  /// name that `publish` renames. A path that leaves no room for the suffix is bound directly.
  public let bindPath: String
  private let heldLock: Mutex<Int32>
  private var lock: Int32 { heldLock.withLock { $0 } }
  /// The inode of the socket while this node listens at `path`, or believes so.
  private let published: Mutex<ino_t?> = Mutex(nil)
  private let publishError: Mutex<NodeError?> = Mutex(nil)

  /// Claims `path` and removes a socket that a crashed process left there.
  public init(claiming path: String) throws(NodeError) {
    try Self.checkLength(path)
    let privatePath: String = "\(path).\(getpid())"
    self.path = path
    bindPath = privatePath.utf8.count <= UnixSocketPath.bytesMax ? privatePath : path
    let inherited = Self.inheritedLock(path + ".lock")
    heldLock = if let inherited { Mutex(inherited) } else { Mutex(try Self.takeLock(for: path)) }
    do throws(NodeError) {
      try Self.vacate(path)
      if bindPath != path { try Self.vacate(bindPath) }
    } catch {
      release()
      throw error
    }
  }

  /// Why `publish` failed, if it did.
  public var failure: NodeError? { publishError.withLock { $0 } }

  /// Moves the listening socket from `bindPath` to `path`. Returns false, and sets `failure`, if the path is taken.
  public func publish() -> Bool {
    let inode = Self.inode(at: bindPath)
    // A failure counts too, so that `reclaimIfLost` tries again.
    defer { published.withLock { $0 = inode ?? 0 } }
    guard bindPath != path else { return true }
    do throws(NodeError) {
      try Self.vacate(path)
      if rename(bindPath, path) == 0 { return true }
      let code: Int32 = errno
      // The listener has closed already because another service failed, whose error is the one to report.
      if code == ENOENT, Self.isOpen(path + ".lock", as: lock) { return false }
      throw Self.failure("create", path, code: code)
    } catch {
      publishError.withLock { $0 = error }
      return false
    }
  }

  /// FILES-1: true if the published socket is gone, and the path is free and claimed again. The caller then binds and publishes
  /// anew. Throws if something else has the path, or if its directory is gone.
  public func reclaimIfLost() throws(NodeError) -> Bool {
    try published.withLock { (published) throws(NodeError) in
      guard let inode = published, Self.inode(at: path) != inode else { return false }
      if !Self.isOpen(path + ".lock", as: lock) {
        let fresh = try Self.takeLock(for: path)
        heldLock.withLock { held in
          close(held)
          held = fresh
        }
      }
      try Self.vacate(path)
      published = nil
      return true
    }
  }

  private static func inode(at path: String) -> ino_t? {
    var status: stat = stat()
    return lstat(path, &status) == 0 ? status.st_ino : nil
  }

  /// Gives up the claim. Call it once, after the listener has closed.
  public func release() {
    published.withLock { $0 = nil }
    Self.removeIfStale(path)
    var status: stat = stat()
    // A file with contents is not one that a node created.
    if Self.isOpen(path + ".lock", as: lock), fstat(lock, &status) == 0, status.st_size == 0 { unlink(path + ".lock") }
    close(lock)
  }

  /// Keeps the lock across the next `execv`, so that no other node can take the path during a restart.
  public func keepAcrossExec() {
    published.withLock { $0 = nil }
    guard fcntl(lock, F_SETFD, 0) == 0 else { return }
    setenv(Self.inheritedLockVariable, String(lock), 1)
  }

  /// For `start --check`: throws if the claim would fail. The node that has `ledger` open may be the one that listens.
  static func check(_ path: String, ledger: String, chain: Digest) throws(NodeError) {
    try checkLength(path)
    switch occupant(of: path) {
    case .nothing, .staleSocket, .unknown: return
    case .otherFile: throw notASocket(path)
    case .liveSocket:
      do throws(StoreError) {
        let opened: (store: LMDBStore, isInUse: Bool) = try NodeHome.openLedger(ledger, chain: chain)
        opened.store.close()
        if opened.isInUse { return }
      } catch {
        guard error.kind == .missing else { return }
      }
      throw inUse(path)
    }
  }

  public static func removeIfStale(_ path: String) {
    if case .staleSocket = occupant(of: path) { unlink(path) }
  }

  /// Never blocks, even if the listener is stopped and its backlog is full.
  private static func occupant(of path: String) -> Occupant {
    var status: stat = stat()
    guard lstat(path, &status) == 0 else { return errno == ENOENT ? .nothing : .unknown(errno) }
    guard status.st_mode & S_IFMT == S_IFSOCK else { return .otherFile }
    switch connectionError(path) {
    case 0, EAGAIN, EPROTOTYPE: return .liveSocket
    case ECONNREFUSED: return .staleSocket
    case ENOENT: return .nothing
    case let code: return .unknown(code)
    }
  }

  private static func checkLength(_ path: String) throws(NodeError) {
    guard path.utf8.count > UnixSocketPath.bytesMax else { return }
    throw NodeError(
      "api.socket \(path) has \(path.utf8.count) bytes, and the server takes at most \(UnixSocketPath.bytesMax): choose a shorter path"
    )
  }

  private static func notASocket(_ path: String) -> NodeError {
    NodeError("api.socket \(path) exists and is not a socket: move it away, or choose another api.socket")
  }

  private static func inUse(_ path: String) -> NodeError {
    NodeError(
      "api.socket \(path) is in use by another process: stop the node that runs there, or give this node another api.socket"
    )
  }

  /// Leaves nothing at `path`, or throws if that would destroy something.
  private static func vacate(_ path: String) throws(NodeError) {
    switch occupant(of: path) {
    case .nothing: return
    case .staleSocket:
      guard unlink(path) == 0 || errno == ENOENT else { throw failure("replace", path, code: errno) }
    case .liveSocket: throw inUse(path)
    case .otherFile: throw notASocket(path)
    case .unknown(let code): throw failure("examine", path, code: code)
    }
  }

  private static func takeLock(for path: String) throws(NodeError) -> Int32 {
    let lockPath: String = path + ".lock"
    while true {
      FileOwner.prepare(lockPath)
      let descriptor: Int32 = open(lockPath, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0o600)
      guard descriptor >= 0 else {
        let code: Int32 = errno
        // The lock of a node that runs as another user.
        if case .liveSocket = occupant(of: path) { throw inUse(path) }
        throw failure("open", lockPath, code: code)
      }
      guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
        let code: Int32 = errno
        close(descriptor)
        throw code == EWOULDBLOCK ? inUse(path) : failure("lock", lockPath, code: code)
      }
      if isOpen(lockPath, as: descriptor) { return descriptor }
      // The previous owner removed the file between our `open` and `flock`.
      close(descriptor)
    }
  }

  /// The lock that `keepAcrossExec` left. If the configuration now names another socket, the old lock is closed.
  private static func inheritedLock(_ lockPath: String) -> Int32? {
    guard let text = getenv(inheritedLockVariable), let descriptor = Int32(String(cString: text)),
      descriptor > STDERR_FILENO,
      // Whatever this program opened itself is close-on-exec.
      fcntl(descriptor, F_GETFD) == 0
    else { return nil }
    guard isOpen(lockPath, as: descriptor), flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
      close(descriptor)
      return nil
    }
    _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
    return descriptor
  }

  /// Whether `path` still names the file that `descriptor` has open.
  private static func isOpen(_ path: String, as descriptor: Int32) -> Bool {
    var named: stat = stat()
    var opened: stat = stat()
    return lstat(path, &named) == 0 && fstat(descriptor, &opened) == 0 && named.st_dev == opened.st_dev
      && named.st_ino == opened.st_ino
  }

  /// The `errno` of an attempt to connect, or 0 if it succeeded.
  private static func connectionError(_ path: String) -> Int32 {
    guard path.utf8.count <= UnixSocketPath.bytesMax else { return ENAMETOOLONG }
    let type: Int32 = Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue)
    let descriptor: Int32 = socket(AF_UNIX, type, 0)
    guard descriptor >= 0 else { return errno }
    defer { close(descriptor) }
    var address: sockaddr_un = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8) }
    return withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_un>.size)) == 0 ? 0 : errno
      }
    }
  }

  private static func failure(_ action: String, _ path: String, code: Int32) -> NodeError {
    NodeError(
      "cannot \(action) \(path): \(String(cString: strerror(code))); api.socket must be in an existing directory that "
        + "this user can write to, and a socket or lock file that another user left there must be removed")
  }
}
