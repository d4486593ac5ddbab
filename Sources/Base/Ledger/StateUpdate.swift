// Applies many changes to the state tree at once.

import Primitives
import Sodium

/// Changes that wait to be applied. `apply` works in three passes, each of which has many independent things to do at a time:
///
/// 1. It hashes all keys and values, and then all leaves.
/// 2. It descends one depth at a time, dividing the changes by the bits of their paths and placing the leaves. The nodes of a
///    depth are prefetched ahead of their turn, so their cache misses overlap.
/// 3. It climbs back one depth at a time and hashes the inner nodes that it passed.
///
/// The nodes that thousands of changes pass would not stay in the processor's cache from the second pass to the third. So many
/// changes go through these passes in groups of neighbouring paths.
struct StateUpdate {
  /// The key and the value of each change in turn. A deletion repeats its key, which keeps the digests in pairs.
  private var messages: Blake2bBatch
  private var isDeletion: [Bool] = []

  init(capacity: Int) {
    messages = Blake2bBatch(capacity: 2 * capacity)
    isDeletion.reserveCapacity(capacity)
  }

  var count: Int { isDeletion.count }

  /// `value` is nil for a deletion.
  mutating func add(table: TableID, key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer?) {
    messages.add(table.rawValue, key)
    messages.add(value ?? key)
    isDeletion.append(value == nil)
  }

  /// Of several changes of one key the last counts. The update is empty afterwards.
  mutating func apply(to nodes: inout StateNodes) {
    guard count > 0 else { return }
    let digests: [Digest] = messages.finish()
    defer { isDeletion = [] }
    guard count > 2 * PathGroups.expectedCountMax else {
      return Descent.apply(digests, isDeletion: isDeletion, to: &nodes)
    }
    PathGroups(count: count) { digests[2 * $0] }.forEach { group in
      var some: [Digest] = []
      some.reserveCapacity(2 * group.count)
      for member in group {
        some.append(digests[2 * Int(member.number)])
        some.append(digests[2 * Int(member.number) + 1])
      }
      Descent.apply(some, isDeletion: group.map { isDeletion[Int($0.number)] }, to: &nodes)
    }
  }

  /// Stores the records as leaves for `TreeAssembly`. None may be a deletion. The update is empty afterwards.
  mutating func storeLeaves(in nodes: inout StateNodes) {
    let digests: [Digest] = messages.finish()
    for number in 0..<count {
      nodes.store(StateNodes.Leaf(path: digests[2 * number], valueHash: digests[2 * number + 1]))
    }
    isDeletion.removeAll(keepingCapacity: true)
  }
}

/// The passes of `StateUpdate` that follow the hashing of keys and values.
private struct Descent {
  /// The changes `order[start..<end]` belong below `edge`, which leads to `node`.
  private struct Visit {
    let edge: StateNodes.Edge
    let node: StateNodes.Reference
    let start: Int32
    let end: Int32
  }

  /// A change by its index, with the 32 bits of its path that include the present depth.
  private struct Change {
    let index: Int32
    var bits: UInt32 = 0
  }

  private typealias Order = UnsafeMutableBufferPointer<Change>

  /// The path and the value hash of each change in turn.
  private let digests: [Digest]
  private let leafHashes: [Digest]
  private let isDeletion: [Bool]
  /// The inner nodes that were passed, by depth, and where each depth starts.
  private var stale: [StateNodes.Stale] = []
  private var levelStarts: [Int] = []

  static func apply(_ digests: [Digest], isDeletion: [Bool], to nodes: inout StateNodes) {
    var descent: Descent = Descent(digests: digests, isDeletion: isDeletion)
    descent.run(in: &nodes)
    descent.stale.withUnsafeBufferPointer { stale in
      var end: Int = stale.count
      for start in descent.levelStarts.reversed() {
        nodes.rehash(UnsafeBufferPointer(rebasing: stale[start..<end]))
        end = start
      }
    }
  }

  private init(digests: [Digest], isDeletion: [Bool]) {
    self.digests = digests
    self.isDeletion = isDeletion
    leafHashes = Blake2b.hashAdjacentPairs(tag: StateTree.leafTag, digests)
    // A hundred changes among a million records pass about thirteen inner nodes each that they do not share.
    stale.reserveCapacity(16 * isDeletion.count + 128)
    levelStarts.reserveCapacity(48)
  }

  /// Ends by depth 256, where the changes of a visit and its leaf all have the same path.
  private mutating func run(in nodes: inout StateNodes) {
    let count: Int = isDeletion.count
    let order: Order = Order.allocate(capacity: count)
    // Visits of one depth share no change, so there are at most `count`. A side without changes needs a spare place.
    var visits: UnsafeMutableBufferPointer<Visit> = .allocate(capacity: count + 1)
    var below: UnsafeMutableBufferPointer<Visit> = .allocate(capacity: count + 1)
    defer {
      order.deallocate()
      visits.deallocate()
      below.deallocate()
    }
    for index in 0..<count { order.initializeElement(at: index, to: Change(index: Int32(index))) }
    visits[0] = Visit(edge: .top, node: nodes.child(at: .top), start: 0, end: Int32(count))
    var (depth, width): (Int, Int) = (0, 1)
    while width > 0 {
      levelStarts.append(stale.count)
      var next: Int = 0
      for visit in visits[..<min(width, StateNodes.prefetchDistance)] { nodes.prefetch(visit.node) }
      for place in 0..<width {
        if place + StateNodes.prefetchDistance < width {
          nodes.prefetch(visits[place + StateNodes.prefetchDistance].node)
        }
        let visit: Visit = visits[place]
        let changes: Order = Order(rebasing: order[Int(visit.start)..<Int(visit.end)])
        var inner: StateNodes.Reference = visit.node
        if inner <= 0 {
          if settle(changes, at: visit, in: &nodes) { continue }
          inner = nodes.insertInner(at: visit.edge, depth: depth)
        }
        stale.append(StateNodes.Stale(inner: inner, edge: visit.edge))
        let middle: Int32 = visit.start + partition(changes, depth: depth)
        // A side without changes is written and then overwritten, because a branch on it could not be predicted.
        below[next] = self.visit(inner, isRight: false, visit.start, middle, in: nodes)
        next += middle > visit.start ? 1 : 0
        below[next] = self.visit(inner, isRight: true, middle, visit.end, in: nodes)
        next += visit.end > middle ? 1 : 0
      }
      swap(&visits, &below)
      (depth, width) = (depth + 1, next)
    }
  }

  @inline(__always) private func visit(
    _ inner: StateNodes.Reference, isRight: Bool, _ start: Int32, _ end: Int32, in nodes: borrowing StateNodes
  ) -> Visit {
    let edge: StateNodes.Edge = StateNodes.Edge(inner, isRight: isRight)
    return Visit(edge: edge, node: nodes.child(at: edge), start: start, end: end)
  }

  /// Moves the changes whose path has a zero at bit `depth` to the front, and returns their number.
  @inline(__always) private func partition(_ changes: Order, depth: Int) -> Int32 {
    if depth & 31 == 0 { loadBits(of: changes, from: depth) }
    var zeros: Int = 0
    for place in changes.indices {
      let change: Change = changes[place]
      changes[place] = changes[zeros]
      changes[zeros] = change
      zeros &+= Int(truncatingIfNeeded: (~change.bits &>> UInt32(truncatingIfNeeded: 31 &- (depth & 31))) & 1)
    }
    return Int32(truncatingIfNeeded: zeros)
  }

  private func loadBits(of changes: Order, from depth: Int) {
    for place in changes.indices {
      let word: UInt64 = withUnsafeBytes(of: digests[2 * Int(changes[place].index)].words) {
        $0.load(fromByteOffset: 8 * (depth / 64), as: UInt64.self)
      }
      changes[place].bits = UInt32(truncatingIfNeeded: depth % 64 == 0 ? word >> 32 : word)
    }
  }

  /// Applies the changes at an empty subtree or a leaf. Returns false, and changes nothing, if they need an inner node.
  private func settle(_ changes: Order, at visit: Visit, in nodes: inout StateNodes) -> Bool {
    var last: Int = Int(changes[0].index)
    let path: Digest = digests[2 * last]
    for change in changes[1...] {
      guard digests[2 * Int(change.index)] == path else { return false }
      last = max(last, Int(change.index))
    }
    if visit.node < 0, nodes.leaf(visit.node).path != path { return isDeletion[last] }
    if !isDeletion[last] {
      nodes.put(StateNodes.Leaf(path: path, valueHash: digests[2 * last + 1]), hash: leafHashes[last], at: visit.edge)
    } else if visit.node < 0 {
      nodes.removeLeaf(at: visit.edge)
    }
    return true
  }
}
