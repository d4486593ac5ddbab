// The checkpoints that a node serves, and its answers to those who ask for them.

public import Ledger
public import Primitives
import Threshold
import Wire

public struct CheckpointShelf: Sendable {
  private struct Entry: Sendable {
    var checkpoint: Checkpoint
    var name: Digest
    var archive: any StateArchive
    /// BOUND-2: chunks that were split. They remain in the archive, and are too large to read on request.
    var divided: Set<UInt32>
  }

  /// CKPT-2: so that whoever has begun with one can finish while the next is fetched by others.
  public static let kept = 2
  /// Blocks that a pruned history keeps longer, at most, for those who begin with a checkpoint.
  private static let blocksKeptLonger: Height = 2 * Checkpoint.age
  /// Oldest first.
  private var entries: [Entry] = []
  /// Of a state that is being cut, which may take as long as thousands of blocks.
  private var underWay: Height?

  public init() {}

  public var heights: [Height] { entries.map(\.checkpoint.height) }

  /// The state after this block is being cut.
  public mutating func begin(_ height: Height) { underWay = height }

  /// It could not be.
  public mutating func giveUp() { underWay = nil }

  /// Below which a history that keeps `kept` blocks may be forgotten, for a ledger that ends at `last`: whoever begins with a
  /// checkpoint needs the blocks after it.
  public func historyEnd(last: Height, kept: UInt64) -> Height? {
    guard let end = last.subtracting(kept) else { return nil }
    let least = end.subtracting(Self.blocksKeptLonger) ?? 0
    return min(end, max(least, entries.first?.checkpoint.height ?? underWay ?? end))
  }

  /// Takes one that is whole, and gives up the oldest beyond those kept.
  public mutating func add(_ checkpoint: Checkpoint, in archive: any StateArchive) {
    underWay = nil
    let divided: Set<UInt32> = Set(checkpoint.manifest.splits.map(\.chunk))
    entries.append(Entry(checkpoint: checkpoint, name: checkpoint.manifest.name, archive: archive, divided: divided))
    if entries.count > Self.kept { entries.removeFirst() }
  }

  public mutating func removeAll(where isUnusable: (any StateArchive) -> Bool) {
    entries.removeAll { isUnusable($0.archive) }
  }

  /// Nil where it is not here, or not any more. `store`: the ledger of the same node.
  public func answer(_ query: StateQuery, store: any LedgerStore) -> [UInt8]? {
    guard query == .newest else {
      let found = entries.last { $0.name == query.manifest && !$0.divided.contains(query.chunk) }
      return found.flatMap { try? $0.archive.read(query.chunk) }
    }
    guard var newest = entries.last?.checkpoint, let head = try? store.head(), let first = try? store.firstHeight(),
      newest.height >= first, newest.height + Checkpoint.age / 2 >= head.height
    else { return nil }
    if newest.group == nil, let stored = try? store.certificate(at: newest.height) {
      newest.group = try? WireReader.decode(GroupCertificate.self, from: stored.bytes)
    }
    return newest.wireBytes
  }
}
