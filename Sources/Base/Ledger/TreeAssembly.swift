// Builds the inner nodes of a state tree over leaves that are stored already.

import Primitives

/// Takes the leaves in the order of their paths, and so never has to search the tree.
///
/// Neighbours whose paths share n bits have their lowest common ancestor at depth n. A leaf that shares 5 bits with the leaf before
/// it and 7 with the one after it therefore finds its ancestors down to depth 5 in place, adds those at depths 6 and 7, and hangs
/// below the last. Nodes are hashed after each group of leaves, while they are in the processor's cache.
struct TreeAssembly {
  private typealias Reference = StateNodes.Reference

  /// The newest leaf, which can be linked only when the next is known, and the bits that it shares with the one before it.
  private var waiting: PathGroups.Member?
  private var sharedBefore: Int = -1
  /// By depth, the inner nodes that are not hashed yet. The last of each depth up to `sharedBefore` is an ancestor of `waiting`.
  private var levels: [[StateNodes.Stale]] = []
  /// The edges to the leaves that are not hashed yet.
  private var leafEdges: [StateNodes.Edge] = []

  /// `nodes` must hold nothing but stored leaves. Of several with one path the last counts.
  static func linkStoredLeaves(of nodes: inout StateNodes) {
    var assembly = TreeAssembly()
    let groups = PathGroups(count: nodes.leafCount) { nodes.leaf(~Reference($0)).path }
    groups.forEach { group in
      let order: [Int] = WordSort.places(group.map { UInt64($0.prefix) }) { a, b in
        (path(of: group[a], in: nodes), a) < (path(of: group[b], in: nodes), b)
      }
      for place in order { assembly.add(group[place], to: &nodes) }
      assembly.hashCompleteNodes(in: &nodes)
    }
    if let last = assembly.waiting { assembly.link(last, sharedAfter: -1, in: &nodes) }
    assembly.hashCompleteNodes(in: &nodes)
  }

  private static func path(of leaf: PathGroups.Member, in nodes: borrowing StateNodes) -> Digest {
    nodes.leaf(~leaf.number).path
  }

  private mutating func add(_ leaf: PathGroups.Member, to nodes: inout StateNodes) {
    defer { waiting = leaf }
    guard let waiting else { return }
    var shared: Int = (waiting.prefix ^ leaf.prefix).leadingZeroBitCount
    if shared == UInt32.bitWidth {
      let first = Self.path(of: waiting, in: nodes)
      let second = Self.path(of: leaf, in: nodes)
      guard first != second else { return nodes.discard(~waiting.number) }
      while first.bit(shared) == second.bit(shared) { shared += 1 }
    }
    link(waiting, sharedAfter: shared, in: &nodes)
  }

  private mutating func link(_ leaf: PathGroups.Member, sharedAfter: Int, in nodes: inout StateNodes) {
    var depth: Int = sharedBefore
    var edge: StateNodes.Edge = .top
    if depth >= 0, let ancestor = levels[depth].last {
      // The leaf before this one went left here.
      edge = StateNodes.Edge(ancestor.inner, isRight: true)
    }
    while depth < sharedAfter {
      depth += 1
      let inner: Reference = nodes.appendInner(at: edge)
      if depth == levels.count { levels.append([]) }
      levels[depth].append(StateNodes.Stale(inner: inner, edge: edge))
      let isRight: Bool =
        depth < UInt32.bitWidth ? (leaf.prefix &<< depth) >> 31 == 1 : Self.path(of: leaf, in: nodes).bit(depth)
      edge = StateNodes.Edge(inner, isRight: isRight)
    }
    nodes.attach(~leaf.number, at: edge)
    leafEdges.append(edge)
    sharedBefore = sharedAfter
  }

  private mutating func hashCompleteNodes(in nodes: inout StateNodes) {
    nodes.hashLeaves(at: leafEdges)
    leafEdges.removeAll(keepingCapacity: true)
    for depth in levels.indices.reversed() {
      let complete: Int = levels[depth].count - (depth <= sharedBefore ? 1 : 0)
      levels[depth].withUnsafeBufferPointer { nodes.rehash(UnsafeBufferPointer(rebasing: $0[..<complete])) }
      levels[depth].removeFirst(complete)
    }
  }
}
