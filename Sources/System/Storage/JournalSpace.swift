// A file for the journal: locked, and filled with zeros that are on the disk.

public import Ledger

/// Space that is only reserved becomes written extents at its first write, which then has to sync the file's metadata as well.
/// Zeroing takes milliseconds, so a node does it on another thread before it needs the file (`Journal.rewrite`). Releasing a large
/// file that was replaced takes as long.
///
/// One thread uses it at a time.
public final class JournalSpace: @unchecked Sendable {
  /// Its present name.
  private(set) var path: String
  private(set) var capacity: Int
  let file: PosixFile
  private let writer: DurableWriter
  /// It has not become the journal yet, and is deleted when released.
  private var isTemporary: Bool

  /// An empty file beside the journal at `path`, with room for `bytes`. There may be one at a time.
  public convenience init(besideJournal path: String, bytes: Int) throws(StoreError) {
    try self.init(temporary: Self.sparePath(of: path), bytes: bytes)
  }

  static func sparePath(of journal: String) -> String { journal + ".spare" }

  convenience init(temporary path: String, bytes: Int) throws(StoreError) {
    PosixFile.remove(path)
    let file: PosixFile = try PosixFile.create(path)
    var isUsable: Bool = false
    defer { if !isUsable { PosixFile.remove(path) } }
    guard file.tryLock() else { throw PosixFile.failure("lock", path) }
    try self.init(file, capacity: 0)
    try reserve(bytes)
    isTemporary = true
    isUsable = true
  }

  /// An existing journal, which the caller has locked.
  init(_ file: PosixFile, capacity: Int) throws(StoreError) {
    writer = try DurableWriter(path: file.path)
    path = file.path
    self.file = file
    self.capacity = capacity
    isTemporary = false
  }

  deinit { if isTemporary { PosixFile.remove(path) } }

  /// A copy over the file shows only if it has another length.
  var presence: FilePresence {
    let presence = file.presence(at: path)
    return presence == .inPlace && (try? file.size()) ?? capacity != capacity ? .overwritten : presence
  }

  /// Durable on return. The file grows if necessary.
  func write(_ bytes: [UInt8], at offset: Int) throws(StoreError) {
    try reserve(offset + bytes.count)
    try writer.write(bytes, at: offset, name: path)
  }

  /// The new name is not durable yet.
  func rename(to name: String) throws(StoreError) {
    try PosixFile.rename(path, to: name)
    path = name
    isTemporary = false
  }

  /// The length changes in one step, since a journal of any other length counts as damaged.
  private func reserve(_ bytes: Int) throws(StoreError) {
    guard bytes > capacity else { return }
    let chunks: Int = (bytes - JournalFormat.sector + JournalFormat.chunk - 1) / JournalFormat.chunk
    let needed: Int = JournalFormat.sector + max(1, chunks) * JournalFormat.chunk
    try file.allocate(from: capacity, to: needed, name: path)
    try file.synchronise(metadata: true)
    try writer.writeZeros(capacity..<needed, name: path)
    capacity = needed
  }
}
