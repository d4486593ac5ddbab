// The configured key file and those that a rotation puts beside it. On an installed host only root reads them.
//
// For `identity.key`, the next key waits in `identity.next.key`. A former key stays as `identity.retired-1a2b3c4d.key`, because it
// still owns its account and its bond.

import Glibc
public import Platform
public import Primitives

public struct IdentityFiles: Sendable {
  private static let ending: String = ".key"

  /// The configured key file, after any symbolic links.
  public let path: String

  public init(path: String) {
    let real = realpath(path, nil)
    defer { free(real) }
    self.path = real.map { String(cString: $0) } ?? path
  }

  private var stem: String { path.hasSuffix(Self.ending) ? String(path.dropLast(Self.ending.count)) : path }

  public var nextPath: String { stem + ".next" + Self.ending }

  public func retiredPath(of key: PublicKey) -> String { stem + ".retired-" + key.hex.prefix(8) + Self.ending }

  public func hasRetired(_ key: PublicKey) -> Bool { (try? load(key).path) == retiredPath(of: key) }

  public func load(_ key: PublicKey) throws(KeyError) -> LoadedKeyFile {
    for candidate in [path, nextPath, retiredPath(of: key)] {
      if let loaded = try? LoadedKeyFile(path: candidate), loaded.file.publicKey == key { return loaded }
    }
    throw KeyError(
      "neither \(path) nor \(nextPath) holds the key \(key.hex)",
      hint: "put it back from your copy, or from the directory `rotation` in the node's home")
  }

  public func saveNext(_ file: KeyFile) throws { try Self.write(file, to: nextPath) }

  /// Makes `next` the configured key, and keeps the present one. After a crash, a second call does what is left.
  public func install(_ next: PublicKey) throws {
    let present = try LoadedKeyFile(path: path).file
    if present.publicKey != next {
      let file = try load(next).file
      try Self.write(present, to: retiredPath(of: present.publicKey))
      try Self.write(file, to: path, mode: FileAccess.mode(of: path) ?? 0o600)
    }
    unlink(nextPath)
  }

  private static func write(_ file: KeyFile, to path: String, mode: UInt32 = 0o600) throws {
    try FileAccess.write(Array(file.text().utf8), to: path, mode: mode)
  }
}
