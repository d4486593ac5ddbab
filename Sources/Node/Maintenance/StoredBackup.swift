// A finished backup, and the checks that its stores are what its manifest says.

import Execution
import History
import Ledger
import Node
import Platform
import Primitives
import Storage

struct StoredBackup {
  let directory: String
  let manifest: BackupManifest
  private let node: NodeSetup

  init(_ directory: String, of node: NodeSetup) throws {
    (self.directory, self.node) = (directory, node)
    manifest = try Backup.manifest(in: directory)
  }

  private var manifestPath: String { directory + "/" + Backup.manifestName }
  private var accounts: AccountHistoryFile { AccountHistoryFile(ledger: directory) }

  func oldestBlock() throws -> Height {
    try manifest.history?.first?.firstHeight ?? Backup.firstHeight(of: directory, node: node)
  }

  func accountHistoryStart() throws -> Height? { try accounts.coverage(chain: node.genesis.chain)?.start }

  func hashOfBlock(at height: Height) throws -> Digest? {
    let store = try LMDBStore(atRest: NodeHome.databasePath(ledger: directory), chain: node.genesis.chain)
    defer { store.close() }
    return try store.block(at: height)?.hash
  }

  func verifyLedger(_ progress: (String) -> Void) throws {
    var found: BackupManifest
    do {
      found = try Backup.examine(directory, node: node, progress: progress)
    } catch let error as StoreError where error.isDamage {
      throw NodeError("\(error.message) Use another backup.", isUnreadable: error.isUnreadable)
    } catch let error as StoreError {
      throw node.namingGenesis(in: error)
    }
    (found.history, found.firstHeight) = (manifest.history, manifest.firstHeight)
    (found.accountHistoryHeight, found.missing) = (manifest.accountHistoryHeight, manifest.missing)
    guard found == manifest else {
      throw NodeError(
        "\(manifestPath) does not describe this backup, which has height \(found.height) with state root \(found.stateRoot); use another backup"
      )
    }
  }

  func verifyAccountHistory() throws {
    guard accounts.exists || manifest.accountHistoryHeight == nil else {
      throw NodeError("\(accounts.path) is missing.")
    }
    try accounts.verify(chain: node.genesis.chain, isAtRest: true)
  }

  /// The files of the blocks from `start` up to those in the backup's own ledger, each read whole.
  func verifiedHistory(from start: Height = 0, _ progress: (String) -> Void) throws -> [(
    path: String, part: HistoryPart
  )] {
    let entries = manifest.history ?? []
    let named = FilePaths.resolve("../\(BackupFolder.historyName)", in: FilePaths.absolute(directory))
    // A link such as `latest` has the history beside its target.
    let real = directory + "/../" + BackupFolder.historyName
    let folder = entries.contains { FileAccess.exists(real + "/" + $0.file) } ? real : named
    let first = try Backup.firstHeight(of: directory, node: node)
    let starts = entries.map(\.firstHeight) + [first]
    let parts = entries.compactMap(\.content)
    guard parts.map({ $0.last + 1 }) == Array(starts.dropFirst()),
      (starts[0]...first).contains(manifest.firstHeight ?? first)
    else {
      throw NodeError("\(manifestPath) does not list valid history files up to block \(first); use another backup")
    }
    let files = zip(entries, parts).filter { $1.last >= start }.map { (path: folder + "/" + $0.file, part: $1) }
    for (index, file) in files.enumerated() {
      do throws(StoreError) {
        try HistoryFile.verify(file.part, at: file.path) { _ in
          progress("verifying the history: file \(index + 1) of \(files.count)")
        }
      } catch {
        throw NodeError(
          "\(error.message) It is listed in \(manifestPath). \(error.advice)", isUnreadable: error.isUnreadable)
      }
    }
    return files
  }
}

extension BackupManifest.Part {
  init(_ part: HistoryPart, file: String) {
    self.init(file: file, firstHeight: part.first, lastHeight: part.last, bytes: part.bytes, digest: part.digest.hex)
  }

  /// Nil if no backup wrote this entry.
  fileprivate var content: HistoryPart? {
    guard let digest = Digest(hex: digest), firstHeight <= lastHeight, lastHeight < .max, bytes >= 0,
      !file.contains("/")
    else { return nil }
    return HistoryPart(first: firstHeight, last: lastHeight, bytes: bytes, digest: digest)
  }
}
