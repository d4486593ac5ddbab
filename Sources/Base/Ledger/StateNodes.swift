// How the nodes of the state tree lie in memory. `StateTree` defines their hashes, and `StateUpdate` changes them.

import CBlake2
import Primitives
import Sodium

/// An inner node holds the hashes of its two children instead of its own. It is then the very message to hash, and a change
/// never has to load the sibling of a node on its path.
struct StateNodes: Sendable {
  /// 0 is the empty subtree, a positive number an inner node, and a negative number the complement of a leaf's index.
  typealias Reference = Int32

  /// The left or right side of an inner node.
  struct Edge {
    private let bits: UInt32

    /// The edge to the root. Inner node 0 exists only for it.
    static var top: Edge { Edge(0, isRight: false) }

    init(_ inner: Reference, isRight: Bool) { bits = UInt32(truncatingIfNeeded: inner) << 1 | (isRight ? 1 : 0) }

    var inner: Int { Int(bits >> 1) }
    var side: Int { Int(bits & 1) }
  }

  /// An inner node whose hash is out of date, and the edge that leads to it.
  struct Stale {
    let inner: Reference
    let edge: Edge
  }

  /// The two digests are the message that `hashLeaves` hashes in place.
  struct Leaf: Sendable {
    let path: Digest
    let valueHash: Digest
  }

  private struct Inner: Sendable {
    /// Must stay the first field: `rehash` passes the node's address as that of the two hashes.
    var hashes: InlineArray<2, Digest> = InlineArray(repeating: .zero)
    var children: InlineArray<2, Reference> = InlineArray(repeating: 0)
  }

  /// How many nodes ahead a pass prefetches: about as many cache misses as a processor can have in flight.
  static var prefetchDistance: Int { 12 }

  private var inners: PagedArray<Inner> = PagedArray()
  private var leaves: PagedArray<Leaf> = PagedArray()
  private var freeInners: ContiguousArray<Reference> = []
  private var freeLeaves: ContiguousArray<Reference> = []

  init() { inners.append(Inner()) }

  var leafCount: Int { leaves.count - freeLeaves.count }

  func child(at edge: Edge) -> Reference { inners[edge.inner].children[edge.side] }
  func hash(at edge: Edge) -> Digest { inners[edge.inner].hashes[edge.side] }
  func leaf(_ reference: Reference) -> Leaf { leaves[Int(~reference)] }

  /// Starts to load a node into the processor's cache.
  @inline(__always) func prefetch(_ reference: Reference) {
    let start: UnsafeRawPointer =
      reference < 0 ? UnsafeRawPointer(leaves.base + Int(~reference)) : UnsafeRawPointer(inners.base + Int(reference))
    Self.prefetch(nodeAt: start)
  }

  /// Either kind of node spans at most two cache lines.
  @inline(__always) private static func prefetch(nodeAt start: UnsafeRawPointer) {
    cblake2_prefetch(start)
    cblake2_prefetch(start + 64)
  }

  /// A trie over random paths has 1 / ln 2 inner nodes for each leaf.
  mutating func reserve(leaves count: Int) {
    leaves.reserveCapacity(count)
    inners.reserveCapacity(count + count / 2 + 1)
  }

  // MARK: Changing

  /// Puts a leaf at an edge that leads to nothing, or to a leaf that it replaces.
  mutating func put(_ leaf: Leaf, hash: Digest, at edge: Edge) {
    var reference: Reference = child(at: edge)
    if reference == 0 { reference = freeLeaves.popLast() ?? 0 }
    if reference == 0 { reference = store(leaf) } else { leaves[Int(~reference)] = leaf }
    link(reference, hash: hash, at: edge)
  }

  /// Keeps a leaf to which no edge leads yet. It must then be passed to `attach` or to `discard`.
  @discardableResult mutating func store(_ leaf: Leaf) -> Reference {
    precondition(leaves.count < Int(Int32.max), "state tree full")
    leaves.append(leaf)
    return ~Reference(truncatingIfNeeded: leaves.count - 1)
  }

  mutating func discard(_ leaf: Reference) { freeLeaves.append(leaf) }

  /// Lets an edge lead to a node, whose hash is still to be computed.
  mutating func attach(_ reference: Reference, at edge: Edge) { inners[edge.inner].children[edge.side] = reference }

  /// Puts a new, empty inner node at an edge that leads to nothing.
  mutating func appendInner(at edge: Edge) -> Reference {
    let reference: Reference = store(Inner())
    attach(reference, at: edge)
    return reference
  }

  @inline(__always) private mutating func store(_ inner: Inner) -> Reference {
    precondition(inners.count < Int(Int32.max), "state tree full")
    inners.append(inner)
    return Reference(truncatingIfNeeded: inners.count - 1)
  }

  mutating func removeLeaf(at edge: Edge) {
    discard(child(at: edge))
    link(0, hash: .zero, at: edge)
  }

  /// Inserts an inner node at an edge that leads to nothing or to a leaf. The leaf moves below it, by bit `depth` of its path.
  mutating func insertInner(at edge: Edge, depth: Int) -> Reference {
    var inner: Inner = Inner()
    let old: Reference = child(at: edge)
    if old < 0 {
      let side: Int = leaf(old).path.bit(depth) ? 1 : 0
      (inner.children[side], inner.hashes[side]) = (old, hash(at: edge))
    }
    let reference: Reference
    if let free = freeInners.popLast() {
      reference = free
      inners[Int(free)] = inner
    } else {
      reference = store(inner)
    }
    attach(reference, at: edge)
    return reference
  }

  /// Computes the hashes of the leaves to which these edges lead.
  mutating func hashLeaves(at edges: [Edge]) {
    inners.withUnsafeMutableBufferPointer { inners in
      guard let base = inners.baseAddress else { return }
      let pairs: [Blake2bPair] = edges.map { edge in
        let leaf: UnsafeMutablePointer<Leaf> = leaves.base + Int(~inners[edge.inner].children[edge.side])
        Self.prefetch(nodeAt: leaf)
        let result = UnsafeMutableRawPointer(base + edge.inner) + edge.side * MemoryLayout<Digest>.stride
        return Blake2bPair(children: leaf, result: result)
      }
      pairs.withUnsafeBufferPointer { Blake2bBackend.best.hash(pairs: $0, tag: StateTree.leafTag) }
    }
  }

  /// Hashes stale nodes of one depth, whose children are up to date. A node over fewer than two records gives way to its child.
  mutating func rehash(_ level: UnsafeBufferPointer<Stale>) {
    inners.withUnsafeMutableBufferPointer { inners in
      withUnsafeTemporaryAllocation(of: Blake2bPair.self, capacity: 64) { pairs in
        guard let base = inners.baseAddress else { return }
        var count: Int = 0
        func hashPairs() {
          Blake2bBackend.best.hash(pairs: UnsafeBufferPointer(rebasing: pairs[..<count]), tag: StateTree.innerTag)
          count = 0
        }
        for place in level.indices {
          let stale: Stale = level[place]
          if place + Self.prefetchDistance < level.count {
            Self.prefetch(nodeAt: base + Int(level[place + Self.prefetchDistance].inner))
          }
          let node: UnsafeMutablePointer<Inner> = base + Int(stale.inner)
          let parent: UnsafeMutablePointer<Inner> = base + stale.edge.inner
          let (left, right): (Reference, Reference) = (node.pointee.children[0], node.pointee.children[1])
          // True only if one child is empty and the other is empty or a leaf.
          if max(left, right) == 0 {
            let side: Int = left == 0 ? 1 : 0
            parent.pointee.children[stale.edge.side] = node.pointee.children[side]
            parent.pointee.hashes[stale.edge.side] = node.pointee.hashes[side]
            freeInners.append(stale.inner)
            continue
          }
          let result: UnsafeMutableRawPointer =
            UnsafeMutableRawPointer(parent) + stale.edge.side * MemoryLayout<Digest>.stride
          pairs.initializeElement(at: count, to: Blake2bPair(children: node, result: result))
          count += 1
          if count == pairs.count { hashPairs() }
        }
        hashPairs()
      }
    }
  }

  private mutating func link(_ reference: Reference, hash: Digest, at edge: Edge) {
    inners[edge.inner].children[edge.side] = reference
    inners[edge.inner].hashes[edge.side] = hash
  }
}
