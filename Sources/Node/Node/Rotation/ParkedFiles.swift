// Keeps a journal and key shares for each of the two keys of a rotation, and gives the usual names to those of the key in use.
//
// A key never votes twice as long as it finds either its newest journal or none (ROTATE-4). So a journal is only ever renamed, and
// never copied. Each file shows by itself whose it is, so a start after a crash simply repeats what is left of the exchange.

import Glibc
import Ledger
import Platform
package import Primitives
import Reliability
package import Sodium
import Storage

package struct ParkedFiles {
  private let home: String
  private var ledger: String { home + "/ledger" }
  private var journal: String { NodeHome.journalPath(ledger: ledger) }
  private var shares: String { home + "/" + SecretsFile.name }

  package init(home: String) { self.home = home }

  /// Only for a key that was generated just now, and therefore has no votes to forget.
  package func createJournal(ofNewKey key: PublicKey) throws {
    try Journal.create(path: Self.parked(journal, of: key), owner: NodeHome.journalOwner(key))
  }

  /// Where the journal of `key` is now, even if the exchange has yet to happen.
  package func journalPath(of key: PublicKey, beside other: PublicKey) -> String {
    isJournal(of: other, andNot: key) || !FileAccess.exists(journal) ? Self.parked(journal, of: key) : journal
  }

  /// Parks the files of `other`, and brings back those of `identity`. Nothing may have them open.
  package func exchange(for identity: SigningKey, parking other: PublicKey, chain: Digest) throws {
    let key = identity.publicKey
    if isJournal(of: other, andNot: key) { try FileAccess.move(journal, to: Self.parked(journal, of: other)) }
    try bringBack(journal, of: key)
    if !FileAccess.exists(Self.parked(shares, of: other)), areSharesForeign(to: identity, chain: chain) {
      try FileAccess.move(shares, to: Self.parked(shares, of: other))
    }
    try bringBack(shares, of: key)
    for name in [ProbeFile.name, UptimeWatch.fileName] { passOn(home + "/" + name, from: other, to: key, chain: chain) }
  }

  /// Deletes the parked files of every key but this one.
  package func discard(except kept: PublicKey?) {
    for path in [journal, shares] {
      let prefix = FilePaths.name(of: path) + "."
      for name in FileAccess.names(in: FilePaths.directory(of: path)) where name.hasPrefix(prefix) {
        guard let key = PublicKey(hex: String(name.dropFirst(prefix.count))), key != kept else { continue }
        unlink(Self.parked(path, of: key))
      }
    }
  }

  private static func parked(_ path: String, of key: PublicKey) -> String { "\(path).\(key.hex)" }

  /// A file that has the usual name already may be newer than the parked one, so it is never replaced.
  private func bringBack(_ path: String, of key: PublicKey) throws {
    let parked = Self.parked(path, of: key)
    guard FileAccess.exists(parked) else { return }
    try FileAccess.move(parked, to: FileAccess.exists(path) ? path + ".replaced" : path)
  }

  /// False for a journal that is missing, or too damaged to name its owner.
  private func isJournal(of owner: PublicKey, andNot other: PublicKey) -> Bool {
    func accepts(_ key: PublicKey) -> Bool {
      (try? Journal.checkOwner(path: journal, owner: NodeHome.journalOwner(key))) != nil
    }
    return accepts(owner) && !accepts(other)
  }

  /// A file that the disk cannot read is left to the start, which waits for it.
  private func areSharesForeign(to identity: SigningKey, chain: Digest) -> Bool {
    do {
      _ = try SecretsFile(home: home, identity: identity, chain: chain).load()
      return false
    } catch {
      return error is NodeError
    }
  }

  /// The reliability figures belong to the host, whichever key it uses. A file that stays behind is only started anew.
  private func passOn(_ path: String, from other: PublicKey, to key: PublicKey, chain: Digest) {
    guard let bytes = try? FileAccess.read(path, limit: ProbeFileFormat.bytesMax),
      let results = try? ProbeFileFormat(chain: chain, validator: other).decode(bytes)
    else { return }
    try? FileAccess.write(ProbeFileFormat(chain: chain, validator: key).encode(results), to: path, mode: 0o600)
  }
}
