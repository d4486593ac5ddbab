// The account history's file beside a ledger, as a whole: copying it and putting it aside. On a pruned node it holds P&L that
// cannot be derived again, so nothing here deletes it (docs/spec/market/history.md).

public import History
public import Ledger
public import Platform
public import Primitives
public import Storage

public struct AccountHistoryFile: Sendable {
  public static let name: String = "accounts.mdb"

  public let path: String
  private let ledger: String

  /// `ledger` is a node's ledger directory, or a backup.
  public init(ledger: String) {
    self.ledger = ledger
    path = NodeHome.databasePath(ledger: ledger) + "/" + Self.name
  }

  public var exists: Bool { FileAccess.exists(path) }

  /// Moves the file, which must be closed, into the ledger directory. Returns its new path.
  public func quarantine(as reason: String) throws(FileError) -> String {
    let target = "\(ledger)/accounts-\(reason)-\(Clock.wall / Duration64.millisecond).mdb"
    try FileAccess.move(path, to: target)
    IndexFile.remove(at: path)
    return target
  }

  /// The paths of the files that were quarantined as damaged.
  public var damagedCopies: [String] {
    FileAccess.names(in: ledger).filter { $0.hasPrefix("accounts-damaged-") }.map { "\(ledger)/\($0)" }
  }

  private var parkedPath: String { ledger + "/" + Self.name }

  /// Moves the file out of the database's directory, before that is replaced.
  func park() throws(FileError) {
    if exists { try FileAccess.move(path, to: parkedPath) }
  }

  /// Call it at every start, once the database's directory exists.
  func unpark() throws(FileError) {
    if !exists, FileAccess.exists(parkedPath) { try FileAccess.move(parkedPath, to: path) }
  }

  /// Nil without a file of this chain. Nobody may be writing it.
  public func coverage(chain: Digest) throws(StoreError) -> HistoryCoverage? {
    guard exists else { return nil }
    let file = try IndexFile(reading: path, isAtRest: true)
    defer { file.close() }
    return try AccountHistory(opening: file, chain: chain)?.coverage
  }

  /// Checks the pages and every checksum, if there is a file. `isAtRest`: no node is writing it.
  public func verify(chain: Digest, isAtRest: Bool) throws(StoreError) {
    guard exists else { return }
    let file = try IndexFile(reading: path, isAtRest: isAtRest)
    defer { file.close() }
    try file.verify()
    _ = try AccountHistory(opening: file, chain: chain)
  }

  /// Copies one consistent state, reads the copy back, and returns its height. `isAtRest`: no node is writing the file.
  public func copy(to other: AccountHistoryFile, chain: Digest, isAtRest: Bool, wrote: (Int) throws(StoreError) -> Void)
    throws -> Height?
  {
    let source = try FileAccess.asOwner(of: ledger) { () throws(StoreError) in
      try IndexFile(reading: path, isAtRest: isAtRest)
    }
    defer { source.close() }
    try FileAccess.makeDirectory(FilePaths.directory(of: other.path), mode: 0o700)
    let written = try source.copy(to: other.path, wrote: wrote)
    defer { written.close() }
    let covered: HistoryCoverage? = try AccountHistory(opening: written, chain: chain)?.coverage
    return covered?.height
  }
}

extension IndexFile: HistoryStore {}
