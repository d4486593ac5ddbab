// A look at whose journal a file is, without opening it for writing.

public import Ledger
public import Primitives

extension Journal {
  /// Throws what `init` would for the journal of another node or format. Takes no lock: the node may run.
  public static func checkOwner(path: String, owner: Digest) throws(StoreError) {
    guard let file = try PosixFile.open(path, readOnly: true) else { return }
    let shortest = try unlessDamaged { () throws(StoreError) in
      try file.read(JournalFormat.sector + JournalFormat.chunk, at: 0)
    }
    // A node waits for a journal that the disk cannot read, so that must not keep it from starting.
    guard let shortest else { return }
    _ = try JournalFormat.contents(of: shortest, owner: owner, path: path)
  }
}
