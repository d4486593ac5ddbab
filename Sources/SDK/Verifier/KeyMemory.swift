// Where a user's verifiers note which key has succeeded which (REKEY-6). The command and both libraries share it.

import Glibc
import Platform
import Primitives
import Synchronization

/// `successors/OLD_KEY` is a symbolic link whose text is the key that `OLD_KEY` has certified as its successor.
///
/// A link appears whole and is never replaced, so concurrent processes need no lock, and the first writer wins. It says
/// nothing about whether either key is to be trusted: only a verifier that already trusts the old key ever reads it. So a
/// stranger's proof, checked under the stranger's key, cannot mislead anybody else.
///
/// The chain is no part of the name. Otherwise the holders of a retired key could get past a client that has pinned only
/// that key, by naming a chain of their own.
public struct KeyMemory: Sendable {
  /// The links that could not be written, by path. They last until the process exits.
  private static let unwritten: Mutex<[String: PublicKey]> = Mutex([:])

  /// Nil without a home directory.
  public let directory: String?

  public init(directory: String?) { self.directory = directory }

  /// `$XDG_DATA_HOME/novation/known`, or below `~/.local/share`.
  public static var standard: KeyMemory {
    let data = absolutePath(in: "XDG_DATA_HOME") ?? absolutePath(in: "HOME").map { $0 + "/.local/share" }
    return KeyMemory(directory: data.map { $0 + "/novation/known" })
  }

  /// Nil if none is known. Costs one system call.
  func successor(of key: PublicKey) throws(ProofFault) -> PublicKey? {
    let path = path(of: key)
    if let noted = Self.unwritten.withLock({ $0[path] }) { return noted }
    guard directory != nil else { return nil }
    // One byte more than a key has digits, to notice a longer text.
    var text = [CChar](repeating: 0, count: 65)
    let length = readlink(path, &text, text.count)
    if length < 0, [ENOENT, ENOTDIR, EACCES].contains(errno) { return nil }
    let digits = String(decoding: text.prefix(max(0, length)).map { UInt8(bitPattern: $0) }, as: UTF8.self)
    guard let next = PublicKey(hex: digits) else { throw damage(at: key) }
    return next
  }

  /// Notes the successor unless another is noted already, and returns the one that counts. Call `flush` afterwards.
  func note(_ next: PublicKey, asSuccessorOf key: PublicKey) throws(ProofFault) -> PublicKey {
    let path = path(of: key)
    if let folder {
      try? FileAccess.makeDirectory(folder, mode: 0o700)
      _ = symlink(next.hex, path)
    }
    if let noted = try successor(of: key) { return noted }
    return Self.unwritten.withLock { unwritten in
      if unwritten.isEmpty {
        Terminal.error.line(
          "warning: the new group key cannot be remembered in \(directory ?? "a home directory"): set XDG_DATA_HOME")
      }
      let noted = unwritten[path] ?? next
      unwritten[path] = noted
      return noted
    }
  }

  /// Makes the new links survive a loss of power.
  func flush() {
    guard let folder else { return }
    let descriptor = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard descriptor >= 0 else { return }
    fsync(descriptor)
    close(descriptor)
  }

  func path(of key: PublicKey) -> String { "\(folder ?? "successors")/\(key.hex)" }

  func damage(at key: PublicKey) -> ProofFault {
    ProofFault("\(path(of: key)) is damaged: delete it, and the succession is learnt again")
  }

  private var folder: String? { directory.map { $0 + "/successors" } }

  private static func absolutePath(in variable: String) -> String? {
    getenv(variable).map { String(cString: $0) }.flatMap { $0.hasPrefix("/") ? $0 : nil }
  }
}
