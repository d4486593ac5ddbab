// PROOF-1: the state roots that later headers may pass over.

import Consensus
public import Ledger
public import Primitives
public import Wire

/// The roots after the blocks that have receipts and lie between the last block and the one whose root its header names.
///
/// A header names the newest root that its leader has, so some roots are in no header. Each of those is in the next state that a
/// header names or a certificate signs. There is no record while the list is empty, as it is whenever leaders keep up.
public struct RecentRootsRecord: TableRecord {
  public static let table: TableID = TableID(73)
  private static let countMax: Int = Int(ConsensusLimits.executionLag)

  private struct Entry: Equatable, Sendable, WireCodable {
    let height: Height
    let root: Digest

    init(height: Height, root: Digest) { (self.height, self.root) = (height, root) }

    func encode(to writer: inout WireWriter) {
      writer.write(height)
      writer.write(root)
    }

    init(from reader: inout WireReader) throws(WireError) {
      height = try reader.readOrdinal()
      root = try reader.readBytes32()
    }
  }

  /// Ascending by height.
  private let entries: [Entry]

  /// The record of a block whose header names the root at `named`; nil if it would be empty.
  public init?(after earlier: RecentRootsRecord?, parent: BlockRecord, parentRoot: Digest, named: Height) {
    var entries = earlier?.entries.filter { $0.height > named } ?? []
    if parent.height > named, parent.receipts > 0 { entries.append(Entry(height: parent.height, root: parentRoot)) }
    guard !entries.isEmpty else { return nil }
    // CONS-15 allows no more, but the blocks of a disputed shard have not passed consensus.
    self.entries = Array(entries.suffix(Self.countMax))
  }

  public func root(at height: Height) -> Digest? { entries.first { $0.height == height }?.root }

  public func encode(to writer: inout WireWriter) { writer.write(entries) }

  public init(from reader: inout WireReader) throws(WireError) { entries = try reader.readArray(limit: Self.countMax) }
}
