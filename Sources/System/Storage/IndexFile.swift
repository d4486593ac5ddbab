// An ordered map of bytes in an LMDB file of its own, for data that a node derives from its ledger.

public import Ledger

/// Values carry the same checksums as the ledger's. Any thread may read; the caller keeps other processes out.
public final class IndexFile: Sendable {
  /// The file has one table, which takes the place of the ledger's first.
  private static let table: Schema = .meta

  private let environment: Environment

  /// Opens the file, or creates it.
  public init(path: String) throws(StoreError) {
    environment = try Environment(
      path: path, tableNames: ["index"], mapSize: 64 << 20, maximumMapSize: 16 << 40, isWhole: true)
  }

  /// Opens the file for reading, beside its writer unless it `isAtRest`.
  public init(reading path: String, isAtRest: Bool) throws(StoreError) {
    environment = try Environment(reading: path, tableNames: ["index"], isAtRest: isAtRest)
  }

  /// Writes a compact, consistent copy, which appears only after every value in it has been read back. Returns the
  /// copy, open for reading, since opening it again would check all its pages again.
  public func copy(
    to target: String, wrote: (_ bytes: Int) throws(StoreError) -> Void
  ) throws(StoreError) -> IndexFile {
    let temporary = target + ".new"
    defer { PosixFile.remove(temporary) }
    try environment.copy(to: temporary, wrote: wrote)
    try PosixFile.open(temporary)?.makePrivate()
    try PosixFile.open(temporary)?.synchronise(metadata: true)
    let written = try IndexFile(reading: temporary, isAtRest: true)
    try written.verify()
    try PosixFile.rename(temporary, to: target)
    try PosixFile.synchroniseDirectory(of: target)
    return written
  }

  /// Throws `damaged` for the first entry that is wrong. The pages were checked when the file was opened.
  public func verify() throws(StoreError) {
    try environment.read { (view) throws(StoreError) in
      try TableScan(table: Self.table, view: view).forEach { _, _ in true }
    }
  }

  /// SCRUB-1
  public var damage: DamageLog { environment.damage }

  /// SCRUB-2: one short step, which notes damage and goes on. Returns the next key, or nil at the end or if the file is closed.
  public func scrub(from start: [UInt8]) -> [UInt8]? {
    do throws(StoreError) {
      return try environment.read { (view) throws(StoreError) in try view.check(Self.table, from: start) }
    } catch {
      if error.isDamage { damage.note(error, at: .file) }
      return nil
    }
  }

  /// SCRUB-6: clears the places that the disk could not read, and now can.
  public func clearReadableSites() {
    for site in damage.sites.keys where damage.isUnreadable(site) {
      let isReadable =
        if let (table, key) = site.entry {
          try? environment.read { (view) throws(StoreError) in try view.isWhole(table, key) }
        } else {
          try? environment.isStructureReadable()
        }
      if isReadable == true { damage.clear(site) }
    }
  }

  /// Deletes a file that is not open.
  public static func remove(at path: String) {
    PosixFile.remove(path)
    PosixFile.remove(path + "-lock")
  }

  /// Every later call throws `closed`.
  public func close() { environment.close() }

  public func value(for key: [UInt8]) throws(StoreError) -> [UInt8]? {
    try environment.read { (transaction) throws(StoreError) -> [UInt8]? in
      if let value = try transaction.get(Self.table, key) { return value }
      try transaction.checkNeighbours(Self.table, of: key)
      return nil
    }
  }

  /// The entries from `start` on, ascending, until `body` returns false. `body` must not use the file.
  public func scan(
    from start: [UInt8], _ body: (_ key: [UInt8], _ value: [UInt8]) throws(StoreError) -> Bool
  ) throws(StoreError) {
    try environment.read { (transaction) throws(StoreError) in
      if !start.isEmpty { try transaction.checkNeighbours(Self.table, of: start) }
      try transaction.walk(Self.table, from: start, body)
    }
  }

  /// Atomic and durable. A nil value removes its key. No key may occur twice.
  public func write(_ changes: [(key: [UInt8], value: [UInt8]?)]) throws(StoreError) {
    let entries: [(key: [UInt8], value: [UInt8])] = changes.compactMap { key, value in value.map { (key, $0) } }
    try environment.write { (transaction) throws(StoreError) in
      for change in changes where change.value == nil { try transaction.remove(Self.table, change.key) }
      try transaction.put(Self.table, entries, .replace)
    }
    // A damaged entry that is overwritten is whole again.
    if !damage.sites.isEmpty { for change in changes { damage.clear(DamageLog.Site(Self.table, change.key)) } }
  }
}
