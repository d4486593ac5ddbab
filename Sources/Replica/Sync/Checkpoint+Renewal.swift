// What it takes to cut a checkpoint outside the schedule of S2 (SYNC-2 and SYNC-3 of docs/spec/state-sync.md).

import Consensus
public import Ledger
import Primitives
import Threshold
import Wire

extension Checkpoint {
  /// SYNC-2: a chain counts as stalled when no commit has begun for this long.
  static let stallMin: Instant = 5 * Duration64.second
  /// SYNC-3: how long the group's signature on a checkpoint's block may take.
  static let signaturePatience: Instant = 30 * Duration64.second

  /// Whether an encoded checkpoint carries the group's signature. The manifest, which may be large, is not decoded.
  static func hasGroupCertificate(_ bytes: [UInt8]) -> Bool {
    var reader: WireReader = WireReader(bytes)
    do throws(WireError) {
      _ = try Proposal(from: &reader)
      _ = try Certificate(from: &reader)
      let group: GroupCertificate? = try reader.readOptional()
      return group != nil
    } catch {
      return false
    }
  }

  /// As the initialiser that takes a manifest. Without one it first hashes the store's records to make it, and the store must
  /// not go on meanwhile.
  public init(
    of store: any LedgerStore, manifest: StateManifest?, into archive: any StateArchive, begun: () -> Void
  ) throws(StoreError) {
    let known: StateManifest
    do throws(StoreError) {
      var found: StateManifest? = manifest
      if found == nil { found = StateManifest(of: try StateTree(of: store)) }
      guard let found else { throw StoreError(.inconsistent, "The ledger's records have no manifest.") }
      known = found
    } catch {
      begun()
      throw error
    }
    try self.init(of: store, manifest: known, into: archive, begun: begun)
  }
}
