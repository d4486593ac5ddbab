// A finished backup, and the checks that its stores are what its manifest says.

import Execution
import Governance
import History
import Ledger
import Node
import Platform
import Primitives
import Sodium
import Storage
import Wire

struct StoredBackup {
  let directory: String
  let manifest: BackupManifest
  /// The node's chain, or without a node the one that the manifest names.
  let chain: Digest
  private let node: NodeSetup?

  init(_ directory: String, of node: NodeSetup? = nil) throws {
    (self.directory, self.node) = (directory, node)
    manifest = try Backup.manifest(in: directory)
    guard let chain = node?.genesis.chain ?? Digest(hex: manifest.chain) else {
      throw NodeError("\(directory)/\(Backup.manifestName) does not name a chain; use another backup")
    }
    self.chain = chain
  }

  private var signaturePath: String { directory + "/" + Backup.signatureName }
  private var ledgerPath: String { NodeHome.databasePath(ledger: directory) + "/" + LMDBStore.fileName }
  private var manifestPath: String { directory + "/" + Backup.manifestName }
  private var accounts: AccountHistoryFile { AccountHistoryFile(ledger: directory) }

  func oldestBlock() throws -> Height {
    try manifest.history?.first?.firstHeight ?? Backup.firstHeight(of: directory, chain: chain)
  }

  func accountHistoryStart() throws -> Height? { try accounts.coverage(chain: chain)?.start }

  func openLedger() throws -> LMDBStore {
    try LMDBStore(atRest: NodeHome.databasePath(ledger: directory), chain: chain)
  }

  func hashOfBlock(at height: Height) throws -> Digest? {
    let store = try openLedger()
    defer { store.close() }
    return try store.block(at: height)?.hash
  }

  func verifyLedger(_ progress: (String) -> Void) throws {
    var found: BackupManifest
    do {
      found = try Backup.examine(directory, chain: chain, genesis: node?.genesis, progress: progress)
    } catch let error as StoreError where error.isDamage {
      throw NodeError("\(error.message) Use another backup.", isUnreadable: error.isUnreadable)
    } catch let error as StoreError {
      throw node?.namingGenesis(in: error) ?? error
    }
    (found.history, found.firstHeight) = (manifest.history, manifest.firstHeight)
    (found.accountHistoryHeight, found.missing) = (manifest.accountHistoryHeight, manifest.missing)
    guard found == manifest else {
      throw NodeError(
        "\(manifestPath) does not describe this backup, which has height \(found.height) with state root \(found.stateRoot); use another backup"
      )
    }
  }

  func verifyAccountHistory(_ progress: (String) -> Void) throws {
    guard accounts.exists || manifest.accountHistoryHeight == nil else {
      throw NodeError("\(accounts.path) is missing.")
    }
    try accounts.verify(chain: chain, isAtRest: true)
    if let signed = try signature(), try signed.accounts != digest(of: accounts.path, progress) {
      throw NodeError("\(accounts.path) was altered after it was signed.")
    }
  }

  // MARK: Signature

  /// Every release that runs this protocol version signs its backups.
  private static let firstSignedVersion: ProtocolVersion = 7

  /// Whether its state is so old that a release without signatures may have made it. Whatever vouches for the state vouches for
  /// this answer, so removing a later backup's signature gains nothing.
  func mayPredateSignatures() throws -> Bool {
    let store = try openLedger()
    defer { store.close() }
    guard let bytes = try store.record(table: GovernanceTable.versions, key: SingletonKey().wireBytes) else {
      return true
    }
    return try WireReader.decode(VersionRecord.self, from: bytes).version < Self.firstSignedVersion
  }

  func sign(_ scope: BackupSignature.Scope, with key: BackupKey, _ progress: (String) -> Void) throws {
    let signature = key.sign(
      scope, manifest: manifest.digest, ledger: try digest(of: ledgerPath, progress),
      accounts: try digest(of: accounts.path, progress))
    try FileAccess.write(signature.wireBytes, to: signaturePath, mode: 0o600)
  }

  /// Nil if there is no such file.
  func signature() throws -> BackupSignature? {
    guard FileAccess.exists(signaturePath) else { return nil }
    let bytes = try FileAccess.read(signaturePath, limit: 1024)
    guard let signature = try? WireReader.decode(BackupSignature.self, from: bytes),
      signature.signer(scheme: .ed25519) != nil
    else {
      throw NodeError(
        "\(signaturePath) is damaged; use another backup, or remove that file to treat this one as unsigned")
    }
    return signature
  }

  /// Nil unless `identity` has signed the manifest as it is. It reads neither store.
  func scopeSigned(by identity: PublicKey) -> BackupSignature.Scope? {
    guard let signature = try? signature(), signature.manifest == manifest.digest,
      signature.signer(scheme: .ed25519) == identity
    else { return nil }
    return signature.scope
  }

  /// The identity that has signed the manifest and the ledger; nil for an unsigned backup. Throws if either has changed since.
  func verifiedSigner(_ progress: (String) -> Void) throws -> PublicKey? {
    guard let signature = try signature() else { return nil }
    guard signature.manifest == manifest.digest, try signature.ledger == digest(of: ledgerPath, progress) else {
      throw NodeError("\(directory) was altered after it was signed; use another backup")
    }
    return signature.signer(scheme: .ed25519)
  }

  private func digest(of path: String, _ progress: (String) -> Void) throws -> Digest {
    try FileDigest.of(path) { progress("hashing \(FilePaths.name(of: path)): \(DiskSpace.text($0))") } ?? .zero
  }

  // MARK: History

  /// The files of the blocks from `start` up to those in the backup's own ledger.
  func historyFiles(from start: Height = 0) throws -> [(path: String, part: HistoryPart)] {
    let entries = manifest.history ?? []
    let named = FilePaths.resolve("../\(BackupFolder.historyName)", in: FilePaths.absolute(directory))
    // A link such as `latest` has the history beside its target.
    let real = directory + "/../" + BackupFolder.historyName
    let folder = entries.contains { FileAccess.exists(real + "/" + $0.file) } ? real : named
    let first = try Backup.firstHeight(of: directory, chain: chain)
    let starts = entries.map(\.firstHeight) + [first]
    let parts = entries.compactMap(\.content)
    guard parts.map({ $0.last + 1 }) == Array(starts.dropFirst()),
      (starts[0]...first).contains(manifest.firstHeight ?? first)
    else {
      throw NodeError("\(manifestPath) does not list valid history files up to block \(first); use another backup")
    }
    return zip(entries, parts).filter { $1.last >= start }.map { (path: folder + "/" + $0.file, part: $1) }
  }

  /// The same, each read whole.
  func verifiedHistory(from start: Height = 0, _ progress: (String) -> Void) throws -> [(
    path: String, part: HistoryPart
  )] {
    let files = try historyFiles(from: start)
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
