// The description of a backup.

public import Primitives
import Sodium
import Wire

/// What a copy holds; beside it as `backup.json`.
public struct BackupManifest: Codable, Sendable, Equatable {
  /// Older blocks, in a file of the folder `history` beside the copy's directory.
  public struct Part: Codable, Sendable, Equatable {
    public var file: String
    public var firstHeight: Height
    public var lastHeight: Height
    public var bytes: Int
    public var digest: String
  }

  public var format = 1
  public var chain: String
  public var height: Height
  public var block: String
  public var stateRoot: String
  /// Of the newest block.
  public var time: String
  /// Height of the newest state that a quorum signed.
  public var certifiedHeight: Height
  public var records: Int
  /// Ascending, without gaps, up to the first block in the copy itself; null for a copy that is complete without.
  public var history: [Part]?
  /// With `history`: the oldest of its blocks that the node still had.
  public var firstHeight: Height?
  /// The last block in the copy of the account history; null if there is none.
  public var accountHistoryHeight: Height?
  /// What the node has and the backup lacks, with the reasons; null for a complete backup.
  public var missing: [String]?

  /// What a signature covers. It is taken over the values, so the file's layout and line endings do not matter.
  var digest: Digest {
    var writer = WireWriter()
    let parts = (history ?? []).flatMap {
      [$0.file, "\($0.firstHeight)", "\($0.lastHeight)", "\($0.bytes)", $0.digest]
    }
    let optional = [history?.count.description, firstHeight?.description, accountHistoryHeight?.description].map {
      $0 ?? ""
    }
    let fields = ["\(format)", chain, "\(height)", block, stateRoot, time, "\(certifiedHeight)", "\(records)"]
    for text in fields + optional + parts + (missing ?? []) { writer.write(bytes: Array(text.utf8)) }
    return Blake2b.hash(domain: "novation/backup-manifest/v1", writer.bytes)
  }
}
