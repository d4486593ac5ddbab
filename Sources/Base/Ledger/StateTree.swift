// The authenticated state: one Merkle trie over the records of all tables.
//
// A record's path is BLAKE2b-256 of its table number and key bytes, so paths are uniform and their length is fixed. The
// hash of a set of records at a depth is, by definition,
//
//     node({}, depth)       = zero
//     node({one}, depth)    = H(0x10 | path | H(value))
//     node(records, depth)  = H(0x11 | node(bit 0, depth + 1) | node(bit 1, depth + 1))   split by bit `depth` of the path
//
// so the root depends on the content alone, never on its history: a subtree with one record is that record, wherever it
// sits (the collapse of Dahlberg, Pulls and Peeters, "Efficient Sparse Merkle Trees", 2016, as Diem's Jellyfish tree has
// it). The depth is bounded by 256; whoever grinds keys with long common prefixes pays 2^(d/2) hashes for d more levels.

public import Primitives
import Sodium

public struct StateTree: Sendable {
  private var nodes: StateNodes = StateNodes()

  public init() {}

  /// Records in the tree.
  public var count: Int { nodes.leafCount }

  /// The root over all records; zero where there is none.
  public var root: Digest { nodes.hash(at: .top) }

  /// Applies the changes of a block, or those that take it back. Every inner node that any of them touches is hashed
  /// once. A deletion of an absent record changes nothing; of several changes of one key the last counts.
  public mutating func update(_ changes: [RecordChange]) {
    guard !changes.isEmpty else { return }
    var update: StateUpdate = StateUpdate(capacity: changes.count)
    for change in changes { change.withBytes { update.add(table: change.table, key: $0, value: $1) } }
    update.apply(to: &nodes)
  }

  /// The proof of what the tree holds for a key: a value or nothing.
  public func proof(table: TableID, key: [UInt8]) -> StateProof {
    let path: Digest = Self.path(table: table, key: key)
    var siblings: [Digest] = []
    siblings.reserveCapacity(24)
    var reference: StateNodes.Reference = nodes.child(at: .top)
    while reference > 0 {
      let goesRight: Bool = path.bit(siblings.count)
      siblings.append(nodes.hash(at: StateNodes.Edge(reference, isRight: !goesRight)))
      reference = nodes.child(at: StateNodes.Edge(reference, isRight: goesRight))
    }
    guard reference < 0 else { return StateProof(siblings: siblings, end: .empty) }
    let leaf: StateNodes.Leaf = nodes.leaf(reference)
    let end: StateProof.End = leaf.path == path ? .record : .other(path: leaf.path, valueHash: leaf.valueHash)
    return StateProof(siblings: siblings, end: end)
  }

  /// What the tree holds below one of the 2^depth points of a depth.
  public func subtree(_ number: Int, depth: Int) -> Subtree {
    var edge: StateNodes.Edge = .top
    for level in (0..<depth).reversed() where nodes.child(at: edge) > 0 {
      edge = StateNodes.Edge(nodes.child(at: edge), isRight: (number >> level) & 1 == 1)
    }
    let reference: StateNodes.Reference = nodes.child(at: edge)
    if reference == 0 { return .empty }
    if reference > 0 { return .many(nodes.hash(at: edge)) }
    let leaf: StateNodes.Leaf = nodes.leaf(reference)
    return .record(path: leaf.path, valueHash: leaf.valueHash)
  }

  // MARK: - Hashes

  /// The place of a record in the tree.
  public static func path(table: TableID, key: [UInt8]) -> Digest {
    key.withUnsafeBytes { path(table: table, key: $0) }
  }

  public static func path(table: TableID, key: UnsafeRawBufferPointer) -> Digest {
    withUnsafeTemporaryAllocation(byteCount: key.count + 1, alignment: 1) { input in
      input[0] = table.rawValue
      UnsafeMutableRawBufferPointer(rebasing: input[1...]).copyMemory(from: key)
      return Blake2b.hash(UnsafeRawBufferPointer(input))
    }
  }

  static let leafTag: UInt8 = 0x10
  static let innerTag: UInt8 = 0x11

  static func leafHash(path: Digest, valueHash: Digest) -> Digest { Blake2b.hashPair(tag: leafTag, path, valueHash) }
  static func innerHash(_ left: Digest, _ right: Digest) -> Digest { Blake2b.hashPair(tag: innerTag, left, right) }
}

// MARK: - All at once

extension StateTree {
  /// Over all records of a store.
  public init(of store: any LedgerStore) throws(StoreError) {
    var builder = Builder(count: try store.recordCount())
    try store.scan { table, key, value in
      builder.add(table: table, key: key, value: value)
      return true
    }
    self = builder.finish()
  }

  /// Makes a tree of records that come one by one.
  ///
  /// Inserting each batch as it comes would hash the upper nodes again for every batch, and miss the processor's cache on all
  /// others. So the builder only stores leaves at first. In the end it orders them by path, and hashes each node once.
  /// Beside the tree it needs eight bytes a record.
  public struct Builder {
    private static let batchSize: Int = 1 << 10

    private var tree: StateTree = StateTree()
    private var pending: StateUpdate

    /// `count`: how many records will come, more or less.
    public init(count: Int) {
      tree.nodes.reserve(leaves: count)
      pending = StateUpdate(capacity: min(count, Self.batchSize))
    }

    /// The last of several with one key counts.
    public mutating func add(table: TableID, key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) {
      pending.add(table: table, key: key, value: value)
      if pending.count == Self.batchSize { pending.storeLeaves(in: &tree.nodes) }
    }

    /// The tree over all that came; the builder is empty afterwards.
    public mutating func finish() -> StateTree {
      pending.storeLeaves(in: &tree.nodes)
      TreeAssembly.linkStoredLeaves(of: &tree.nodes)
      defer { tree = StateTree() }
      return tree
    }
  }
}
