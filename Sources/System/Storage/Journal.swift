public import Ledger
import Platform
public import Primitives

/// The node's memory of what it has sent: an append-only file, synced once a turn before anything of the turn leaves.
///
/// Records appended in one turn become one group with one durable write. After an error of `sync` nothing more can be
/// written: the kernel may have dropped the pages it failed to write, so what the file holds is known only after a
/// restart. `rewrite` replaces the file whole, by renaming a synced new one over it. Not safe for use by two threads at
/// once.
public final class Journal {
  public let path: String
  private let owner: Digest
  private var space: JournalSpace?
  private var generation: UInt64
  /// `JournalFormat.identity` of this generation.
  private var identity: Digest
  private var sequence: UInt64
  private var end: Int
  private var pending: [[UInt8]] = []
  private var failure: StoreError?
  private var contents: JournalContents

  /// Creates the first journal of a node; refuses to replace one.
  public static func create(path: String, owner: Digest) throws(StoreError) {
    guard !PosixFile.exists(path) else {
      throw StoreError(
        .invalidCommit, "\(path) exists.",
        advice: "A journal is never overwritten, because losing it can make a node vote twice.")
    }
    try writeNew(beside: path, owner: owner, generation: 1, records: [], in: nil).space.rename(to: path)
    try PosixFile.synchroniseDirectory(of: path)
  }

  /// Opens the journal and reads it. A torn tail is cut. A missing or damaged file is not an error here: `recovered`
  /// says so, and nothing can be appended until `rewrite` has made a new file.
  ///
  /// `owner` binds the file to one node of one chain. Throws if it belongs to another, is open in another process, or
  /// cannot be read: a file with an unreadable sector stays as it is, since votes may lie there.
  public init(path: String, owner: Digest) throws(StoreError) {
    self.path = path
    self.owner = owner
    PosixFile.remove(path + ".new")
    let file: PosixFile? = try PosixFile.open(path, remedy: Self.remedy(for: path))
    if let file, !file.tryLock() {
      throw StoreError(
        .inUse, "\(path) is open in another process.", advice: "Stop the node that runs on this directory first.")
    }
    PosixFile.remove(JournalSpace.sparePath(of: path))
    let bytes = try file?.readAll()
    contents =
      if let bytes {
        try JournalFormat.contents(of: bytes, owner: owner, path: path)
      } else {
        JournalContents(records: [], condition: .missing, end: 0, sequence: 0, generation: 0)
      }
    generation = contents.generation
    identity = JournalFormat.identity(owner: owner, generation: contents.generation)
    sequence = contents.sequence
    end = contents.end
    if let file { space = try JournalSpace(file, capacity: bytes?.count ?? 0) }
    // Every direct write would have to evict cached pages.
    defer { file?.dropFromCache() }
    switch contents.condition {
    case .clean: break
    case .tornTailCut: try cutTail(of: bytes ?? [])
    case .damaged(let why):
      failure = StoreError(
        .damaged, "The journal \(path) is damaged: \(why).",
        advice: "The node withholds votes until voting is safe; see docs/recovery.md.")
    case .missing:
      failure = StoreError(
        .missing, "There is no journal at \(path).",
        advice: "The node withholds votes until voting is safe; see docs/recovery.md.")
    }
  }

  /// What `init` would find in a file of these bytes: for crash images in simulation and tests. `known` is what an earlier
  /// look at the same file found: whoever gives it vouches that nothing up to its end has changed, and that is not read again.
  public static func examine(
    image: [UInt8], owner: Digest, after known: JournalContents? = nil
  ) throws(StoreError) -> JournalContents {
    try JournalFormat.contents(of: image, owner: owner, path: "the image", after: known)
  }

  /// The bytes of a journal, for `examine`. Takes no lock and changes nothing. Empty if there is no file.
  public static func image(at path: String) throws(StoreError) -> [UInt8] {
    try PosixFile.open(path, readOnly: true, remedy: remedy(for: path))?.readAll() ?? []
  }

  /// For a journal that the disk cannot read.
  static func remedy(for path: String) -> String {
    "If this lasts, check the disk, stop the node and run `mv \(path) \(path).damaged`. Never use a copy of a journal: "
      + "without one, a validator withholds its votes until its peers prove that voting is safe."
  }

  /// What was found on opening: every record that was ever synced and not rewritten away, unless damaged or missing.
  public func recovered() -> JournalContents { contents }

  /// Forgets the recovered records, to free their memory.
  public func discardRecovered() { contents.records = [] }

  /// Bytes of the file that hold groups.
  public var size: Int { end }

  /// Takes a record for the next `sync`. The record is at most 32 MiB.
  public func append(_ payload: [UInt8]) {
    precondition(payload.count <= 32 << 20, "journal record too long")
    pending.append(payload)
  }

  /// Makes every appended record durable, in one group if they fit 64 MiB. After an error the journal is dead.
  public func sync() throws(StoreError) {
    guard !pending.isEmpty else { return }
    if let failure { throw failure }
    guard let space else { throw StoreError(.closed, "The journal \(path) is closed.") }
    do throws(StoreError) {
      for group in JournalFormat.groups(of: pending) { try write(group, to: space) }
      pending = []
    } catch {
      failure = StoreError(
        .closed, "The journal \(path) failed and accepts no more records. \(error.message)", advice: error.advice)
      throw error
    }
  }

  /// Replaces the journal by one that holds just these records, atomically: after a crash the file is the old or the
  /// new one. Appended records are synced to the old file first. An error leaves the old journal in use. A damaged file
  /// is kept beside the new one under a name with `.damaged`.
  ///
  /// `spare` is the file to use, if one was prepared. Returns the replaced file, whose space is freed when it is released.
  @discardableResult public func rewrite(
    keeping records: [[UInt8]], in spare: JournalSpace? = nil
  ) throws(StoreError) -> JournalSpace? {
    let isUsable = failure == nil
    if isUsable { try sync() }
    if let failure, failure.kind == .closed { throw failure }
    let spare = spare?.presence == .inPlace ? spare : nil
    let written = try Self.writeNew(beside: path, owner: owner, generation: generation + 1, records: records, in: spare)
    if case .damaged = contents.condition, !isUsable { try PosixFile.rename(path, to: path + ".damaged") }
    try written.space.rename(to: path)
    let replaced: JournalSpace? = space
    (space, end, sequence) = (written.space, written.end, written.sequence)
    generation += 1
    identity = JournalFormat.identity(owner: owner, generation: generation)
    failure = nil
    pending = []
    try synchroniseName()
    return replaced
  }

  /// Whether a node that starts now would find this journal.
  public var presence: FilePresence { space?.presence ?? .deleted }

  /// Writes a deleted journal again from the open file, which has every record. A file that has taken its path is kept under
  /// a name with `.replaced`, unless another process has it open. Does nothing unless the journal is `deleted`.
  public func restore() throws(StoreError) {
    guard let space, space.presence == .deleted else { return }
    try sync()
    let found = try JournalFormat.contents(of: try space.file.readAll(), owner: owner, path: path)
    guard case .clean = found.condition, found.end == end else {
      throw StoreError(.damaged, "The deleted journal \(path) is damaged.")
    }
    try PosixFile.makeDirectory(FilePaths.directory(of: path))
    if let other = try PosixFile.open(path, readOnly: true) {
      guard other.tryLock() else { throw StoreError(.inUse, "\(path) is open in another process.") }
      try PosixFile.rename(path, to: path + ".replaced")
    }
    try rewrite(keeping: found.records)
  }

  // MARK: - Parts

  /// Until the new name is durable a crash could bring the old file back, without what is synced to the new one.
  private func synchroniseName() throws(StoreError) {
    do throws(StoreError) {
      try PosixFile.synchroniseDirectory(of: path)
    } catch {
      failure = StoreError(.closed, "The journal \(path) could not be replaced. \(error.message)", advice: error.advice)
      throw error
    }
  }

  private func write(_ records: [[UInt8]], to space: JournalSpace) throws(StoreError) {
    let bytes = JournalFormat.group(records, sequence: sequence, identity: identity, offset: end)
    try space.write(bytes, at: end)
    end += bytes.count
    sequence += 1
  }

  /// Zeroes everything after the last whole group, so that no sector of the torn one can ever be met again. The marks go
  /// first, and durably: power that goes again while the rest is zeroed must not leave a mark behind half a sector, which
  /// would pass for rot.
  private func cutTail(of bytes: [UInt8]) throws(StoreError) {
    guard let file = space?.file else { return }
    let capacity: Int = bytes.count
    for mark in stride(from: end + JournalFormat.sector - 1, to: capacity, by: JournalFormat.sector)
    where bytes[mark] != 0 {
      try file.write([0], at: mark)
    }
    try file.synchronise(metadata: false)
    try file.write([UInt8](repeating: 0, count: capacity - end), at: end)
    try file.synchronise(metadata: true)
  }

  /// A whole new file, synced and locked, at a temporary name.
  private static func writeNew(
    beside path: String, owner: Digest, generation: UInt64, records: [[UInt8]], in spare: JournalSpace?
  ) throws(StoreError) -> (space: JournalSpace, end: Int, sequence: UInt64) {
    let identity = JournalFormat.identity(owner: owner, generation: generation)
    var bytes = JournalFormat.header(owner: owner, generation: generation)
    var sequence: UInt64 = 1
    for group in JournalFormat.groups(of: records) {
      bytes += JournalFormat.group(group, sequence: sequence, identity: identity, offset: bytes.count)
      sequence += 1
    }
    let space: JournalSpace =
      if let spare { spare } else { try JournalSpace(temporary: path + ".new", bytes: bytes.count) }
    try space.write(bytes, at: 0)
    return (space, bytes.count, sequence)
  }
}
