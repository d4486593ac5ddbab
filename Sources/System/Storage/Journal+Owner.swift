// A look at whose journal a file is, without opening it for writing.

public import Ledger
public import Primitives

extension Journal {
  /// Throws what `init` would for the journal of another node or format. Takes no lock: the node may run.
  public static func checkOwner(path: String, owner: Digest) throws(StoreError) {
    guard let file = try PosixFile.open(path, readOnly: true) else { return }
    let shortest: [UInt8] = try file.read(JournalFormat.sector + JournalFormat.chunk, at: 0)
    _ = try JournalFormat.contents(of: shortest, owner: owner, path: path)
  }
}
