// The file of shares together with the bytes that it should have, so that it can be written again.

import Platform
import Storage
import Synchronization

/// The bytes are sealed, and each write replaces them, so no share outlives its epoch here. Every method waits for the disk.
final class SecretsCopy: Sendable {
  let path: String
  /// Nil until there is a file.
  private let sealed: Mutex<[UInt8]?>

  /// Call it once the file has been loaded, or moved aside.
  init(of file: SecretsFile) {
    path = file.path
    sealed = Mutex(try? FileAccess.read(file.path, limit: SecretsFile.limit))
  }

  /// Durable when this returns.
  func write(_ bytes: [UInt8]) throws {
    try sealed.withLock { sealed in
      try SecretsFile.write(bytes, to: path)
      sealed = bytes
    }
  }

  /// The file is not kept open, so any other content counts as `deleted`.
  var presence: FilePresence {
    sealed.withLock { $0 == nil || $0 == (try? FileAccess.read(path, limit: SecretsFile.limit)) ? .inPlace : .deleted }
  }

  /// What it replaces is not kept, since that may hold old shares.
  func restore() throws {
    try sealed.withLock { if let bytes = $0 { try SecretsFile.write(bytes, to: path) } }
  }
}
