// The files that one process keeps of one shard. It knows nothing of the anchor: `ShardHistory` decides what belongs here.

import Glibc
import Platform
import Primitives
public import Shards
import Synchronization

/// A directory whose files are each written whole and durably, or not at all. A file that turns out damaged counts as absent.
public final class ShardArchive: Sendable {
  struct Entry: Sendable {
    let checkpoint: ShardCheckpoint
    let hash: Digest
    let size: Int
    /// When the file was last verified for a download.
    fileprivate var servedAt: Instant?

    init(_ checkpoint: ShardCheckpoint, size: Int) {
      self.checkpoint = checkpoint
      hash = checkpoint.hash
      self.size = size
    }
  }

  /// Anybody may download, so a file of several parts is verified for that no more often than this.
  private static let verificationInterval: Instant = Duration64.minute

  public let directory: String
  /// The directory, locked; -1 for a reader.
  private let lock: Int32
  private let entries: Mutex<[ArchiveItem: Entry]> = Mutex([:])
  /// Two writers of one file would share its temporary name.
  private let writing: Mutex<Void> = Mutex(())
  private let onDamage: @Sendable (ArchiveItem, String) -> Void

  /// Opens or creates the directory, and holds it against other writers.
  public init(directory: String, onDamage: @escaping @Sendable (ArchiveItem, String) -> Void = { _, _ in }) throws {
    self.directory = directory
    self.onDamage = onDamage
    try FileAccess.makeDirectory(directory, mode: 0o700)
    lock = try Self.lock(directory)
    for name in FileAccess.names(in: directory) where name.hasSuffix(".tmp") {
      if ArchiveItem(fileName: String(name.prefix { $0 != "." })) != nil { unlink(directory + "/" + name) }
    }
    readHeaders()
  }

  /// Sees the files that are there now, beside the process that holds them, and changes none.
  package init(reading directory: String) {
    self.directory = directory
    onDamage = { _, _ in }
    lock = -1
    readHeaders()
  }

  deinit {
    guard lock >= 0 else { return }
    flock(lock, LOCK_UN)
    close(lock)
  }

  // MARK: - Reading

  subscript(item: ArchiveItem) -> Entry? { entries.withLock { $0[item] } }

  /// Ascending by number.
  public var items: [ArchiveItem] {
    entries.withLock { Array($0.keys) }.sorted { ($0.number, $0.kind) < ($1.number, $1.kind) }
  }

  var bytes: Int { entries.withLock { $0.values.reduce(0) { $0 + $1.size } } }

  /// The numbers of the snapshots, ascending.
  package var snapshots: [UInt64] {
    entries.withLock { $0.keys.filter { $0 == .snapshot($0.number) }.map(\.number) }.sorted()
  }

  /// The stored checkpoint of this number.
  public func checkpoint(_ number: UInt64) -> ShardCheckpoint? {
    (number == 0 ? self[.genesis] : self[.segment(number)] ?? self[.snapshot(number)])?.checkpoint
  }

  /// Reads a file and verifies its checksum.
  func file(_ item: ArchiveItem) throws -> ArchiveFile {
    let file: ArchiveFile = try read(item)
    guard file.header.checkpoint == self[item]?.checkpoint else { throw forget(item, because: "it has been replaced") }
    return file
  }

  private func read(_ item: ArchiveItem) throws -> ArchiveFile {
    do {
      let bytes: [UInt8] = try DiskWatch.during(.init("a read of the archive", in: directory)) {
        try FileAccess.read(path(item), limit: item.bytesMax)
      }
      let file: ArchiveFile = try ArchiveFile(bytes: bytes)
      guard file.header.item == item else { throw ArchiveFault("it is \(file.header.item)") }
      return file
    } catch let fault as ArchiveFault {
      throw discard(item, because: fault.description)
    } catch {
      throw forget(item, because: "\(error)")
    }
  }

  /// Takes back the sound files that could not be read earlier.
  package func recover() {
    for item in FileAccess.names(in: directory).compactMap(ArchiveItem.init(fileName:)) where self[item] == nil {
      guard let file = try? read(item) else { continue }
      entries.withLock { $0[item] = Entry(file.header.checkpoint, size: file.bytes.count) }
    }
  }

  /// The genesis, records or segment that a file holds.
  public func payload(of item: ArchiveItem) throws -> [UInt8] { try file(item).payload }

  /// Up to `count` bytes for a download. Nil if the file is absent or damaged.
  func part(of item: ArchiveItem, from offset: Int, count: Int) -> [UInt8]? {
    guard let entry = self[item] else { return nil }
    if entry.size > count, let last = entry.servedAt, Clock.monotonic - last < Self.verificationInterval {
      return bytes(of: item, from: offset, count: count)
    }
    guard let whole = try? file(item) else { return nil }
    entries.withLock { $0[item]?.servedAt = Clock.monotonic }
    return Array(whole.bytes.dropFirst(offset).prefix(count))
  }

  /// Up to `count` bytes of a file, unverified. Nil if there is no such file.
  private func bytes(of item: ArchiveItem, from offset: Int, count: Int) -> [UInt8]? {
    let descriptor: Int32 = open(path(item), O_RDONLY | O_NONBLOCK | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    let available: Int = max(0, min(count, lseek(descriptor, 0, SEEK_END) - offset))
    var bytes: [UInt8] = [UInt8](repeating: 0, count: available)
    return pread(descriptor, &bytes, available, offset) == available ? bytes : nil
  }

  // MARK: - Writing

  /// Replaces any segment of that number. Durable when it returns.
  public func store(segment: [UInt8], of checkpoint: ShardCheckpoint) throws {
    try store(ArchiveFile(.segment(checkpoint.number), of: checkpoint, payload: segment))
  }

  package func store(_ file: ArchiveFile) throws {
    try writing.withLock { _ in try FileAccess.write(file.bytes, to: path(file.header.item), mode: 0o600) }
    try DiskWatch.during(.init("a sync of the archive", in: directory)) {
      guard fsync(lock) == 0 else { throw Self.failure("sync", directory) }
    }
    entries.withLock { $0[file.header.item] = Entry(file.header.checkpoint, size: file.bytes.count) }
  }

  func remove(_ item: ArchiveItem) {
    entries.withLock { $0[item] = nil }
    if lock >= 0 { unlink(path(item)) }
  }

  /// Deletes a file whose bytes are wrong.
  func discard(_ item: ArchiveItem, because reason: String) -> ArchiveFault {
    defer { remove(item) }
    return forget(item, because: reason)
  }

  /// Treats a file as absent, but leaves it for `recover`, because the error may pass.
  private func forget(_ item: ArchiveItem, because reason: String) -> ArchiveFault {
    guard entries.withLock({ $0.removeValue(forKey: item) }) != nil else { return ArchiveFault("\(item) is missing") }
    onDamage(item, reason)
    return ArchiveFault("\(item) is damaged: \(reason)")
  }

  /// Deletes the snapshots before this one, and the segments that it includes.
  func removeAll(before snapshot: UInt64) {
    for item in FileAccess.names(in: directory).compactMap(ArchiveItem.init(fileName:)) where item != .genesis {
      if item.number < snapshot || item == .segment(snapshot) { remove(item) }
    }
  }

  // MARK: - Opening

  private func path(_ item: ArchiveItem) -> String { directory + "/" + item.fileName }

  private func readHeaders() {
    for item in FileAccess.names(in: directory).compactMap(ArchiveItem.init(fileName:)) {
      let start: [UInt8] = bytes(of: item, from: 0, count: ArchiveFile.Header.bytesMax) ?? []
      guard let header = try? ArchiveFile.Header(start), header.item == item else {
        onDamage(item, PathProblem.find(at: path(item), access: R_OK)?.text ?? "its header is unreadable")
        continue
      }
      entries.withLock { $0[item] = Entry(header.checkpoint, size: Int(FileAccess.size(of: path(item)))) }
    }
  }

  /// Also makes durable what a killed process renamed last, and the directory's own name.
  private static func lock(_ directory: String) throws(CommandFailure) -> Int32 {
    let descriptor: Int32 = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard descriptor >= 0 else { throw failure("open", directory) }
    guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
      close(descriptor)
      throw CommandFailure(.failed, "another process uses \(directory)", hint: "give each process its own --dir")
    }
    fsync(descriptor)
    let parent: Int32 = openat(descriptor, "..", O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    if parent >= 0 {
      fsync(parent)
      close(parent)
    }
    return descriptor
  }

  private static func failure(_ verb: String, _ path: String) -> CommandFailure {
    CommandFailure(.failed, FileError.lastFailure(to: verb, path).description)
  }
}
