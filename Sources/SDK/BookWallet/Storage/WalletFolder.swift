// The files of one book in a wallet directory: DIRECTORY/CHAIN/book-N/seat-M.member and seat-M.client.
//
// A file is "NOVBOOKS", a version byte, the chain, book and file name, the content, and the BLAKE2b-256 of all that.

import Glibc
import Platform
public import Primitives
import Sodium
import Wire
public import ZeroKnowledge

/// Files are for their owner alone, and are replaced whole. A reader therefore needs no lock; a writer takes one.
public struct WalletFolder: Sendable {
  private static let magic: [UInt8] = Array("NOVBOOKS".utf8)
  private static let version: UInt8 = 1
  private static let checksumBytes: Int = 32
  private static let fileBytesMax: Int = 64 << 20
  private static let lockPollMicroseconds: UInt32 = 5_000

  public let chain: Digest
  public let book: BookID
  public let path: String

  public init(directory: String, chain: Digest, book: BookID) {
    self.chain = chain
    self.book = book
    path = FilePaths.absolute(directory) + "/\(chain.hex)/book-\(book)"
  }

  /// `NOVATION_WALLET`, or `books` beside the standard keystore.
  public static var standardDirectory: String {
    if let named = getenv("NOVATION_WALLET"), named.pointee != 0 {
      return TypedPath.expandingHome(String(cString: named))
    }
    return FilePaths.directory(of: Keystore.standard.directory) + "/books"
  }

  /// The same book's folders for the wallet's other chains.
  var siblings: [WalletFolder] {
    let directory: String = FilePaths.directory(of: FilePaths.directory(of: path))
    return FileAccess.names(in: directory).compactMap { Digest(hex: $0) }.filter { $0 != chain }
      .map { WalletFolder(directory: directory, chain: $0, book: book) }
  }

  func path(of name: String) -> String { path + "/" + name }

  /// Nil if there is no such file.
  func read<Content: WireDecodable>(_ type: Content.Type, named name: String) throws(CommandFailure) -> Content? {
    let bytes: [UInt8]
    do {
      bytes = try FileAccess.read(path(of: name), limit: Self.fileBytesMax)
    } catch {
      if error.isMissing { return nil }
      throw CommandFailure(.failed, error.description)
    }
    guard bytes.starts(with: Self.magic), bytes.count > Self.magic.count + Self.checksumBytes else {
      throw damaged(name, "it is not a wallet file")
    }
    let body: [UInt8] = bytes.dropLast(Self.checksumBytes)
    guard Blake2b.hash(body) == Digest(bytes.suffix(Self.checksumBytes)) else {
      throw damaged(name, "its checksum is wrong")
    }
    guard body[Self.magic.count] == Self.version else {
      throw CommandFailure(
        .failed, "\(printable(path(of: name))) has version \(body[Self.magic.count]), which this program cannot read",
        hint: "use the release of novation that wrote it, or a later one")
    }
    let header: [UInt8] = header(of: name)
    guard body.starts(with: header) else { throw damaged(name, "it belongs to another network, book or seat") }
    guard let content: Content = try? WireReader.decode(type, from: Array(body.dropFirst(header.count))) else {
      throw damaged(name, "its content does not decode")
    }
    return content
  }

  /// Returns once the file and its name are on disk. The caller holds the file's lock.
  func write(_ content: some WireEncodable, named name: String) throws(CommandFailure) {
    let body: [UInt8] = header(of: name) + content.wireBytes
    let isFirst: Bool = !FileAccess.exists(path(of: name))
    do {
      try FileAccess.write(body + Blake2b.hash(body).bytes, to: path(of: name), mode: 0o600)
    } catch {
      throw CommandFailure(.failed, error.description)
    }
    // `FileAccess` ignores a directory that cannot be synchronised, but a signature must not.
    guard Self.synchronise(path) else { throw systemFailure("synchronise", path) }
    // The directories above may be new too. Those that cannot be opened are older than the wallet.
    var directory: String = path
    while isFirst, directory != "/" {
      directory = FilePaths.directory(of: directory)
      _ = Self.synchronise(directory)
    }
  }

  /// Waits for other commands that have the lock of that name, and fails after `patience`.
  func lock(_ name: String, patience: Timestamp = 30 * Duration64.second) throws(CommandFailure) -> WalletLock {
    do {
      try FileAccess.makeDirectory(path, mode: 0o700)
    } catch {
      throw CommandFailure(.failed, error.description, hint: "give another directory with --wallet")
    }
    let file: String = path(of: name + ".lock")
    FileOwner.prepare(file)
    let descriptor: Int32 = open(file, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw systemFailure("create", file) }
    let lock: WalletLock = WalletLock(descriptor: descriptor)
    let deadline: Instant = Clock.monotonic + patience
    while flock(descriptor, LOCK_EX | LOCK_NB) != 0 {
      guard errno == EWOULDBLOCK || errno == EINTR else { throw systemFailure("lock", file) }
      guard Clock.monotonic < deadline else {
        throw CommandFailure(
          .failed, "another command holds \(printable(file))", hint: "wait until it has finished, or stop it")
      }
      usleep(Self.lockPollMicroseconds)
    }
    return lock
  }

  private func header(of name: String) -> [UInt8] {
    var writer: WireWriter = WireWriter()
    writer.write(raw: Self.magic + [Self.version])
    writer.write(chain)
    writer.write(book)
    writer.write(name)
    return writer.bytes
  }

  private static func synchronise(_ directory: String) -> Bool {
    let descriptor: Int32 = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    return fsync(descriptor) == 0
  }

  private func systemFailure(_ action: String, _ path: String) -> CommandFailure {
    CommandFailure(.failed, printable(FileError.lastFailure(to: action, path).description))
  }

  private func damaged(_ name: String, _ reason: String) -> CommandFailure {
    CommandFailure(
      .failed, "\(printable(path(of: name))) is damaged: \(reason)",
      hint: "restore it from a backup, or move it away and give the last committed offer to `sign` or `record` again")
  }
}

/// Held until `release`, or until the process ends.
public struct WalletLock: ~Copyable, Sendable {
  fileprivate let descriptor: Int32

  public consuming func release() {}

  deinit {
    // A child process that is being started may share the descriptor for a moment.
    flock(descriptor, LOCK_UN)
    close(descriptor)
  }
}
