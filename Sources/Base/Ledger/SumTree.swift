// A Merkle tree that also adds up: each node carries the sum of the amounts below it, so that whoever knows the root can check
// that an amount is in the total (a Merkle-sum tree, as proofs of solvency use it).
//
// Leaves are numbered from 0 without a gap; each is an identifier and an amount that is not negative. Three stand under a
// node, because three fit into one block of the hash: a million leaves are 13 levels, and a node is
//
//     H(0x20 | child 0 | child 1 | child 2)    over leaves, and with 0x21 over nodes
//
// where a child is its identifier or hash (32 bytes) and its amount (8, little-endian), and all zero where there is none.

public import Primitives
import Sodium
public import Wire

public struct SumTree: Sendable {
  /// A leaf, by its identifier, or a node, by its hash.
  public struct Node: Hashable, Sendable, WireCodable {
    public var name: Digest
    public var sum: Amount

    static let empty = Node(name: .zero, sum: 0)

    public init(name: Digest, sum: Amount) {
      self.name = name
      self.sum = sum
    }

    public func encode(to writer: inout WireWriter) {
      writer.write(name)
      writer.write(sum)
    }

    public init(from reader: inout WireReader) throws(WireError) {
      name = try reader.readBytes32()
      sum = try reader.read()
    }
  }

  /// Leaves first, the root alone in the last.
  private var levels: [PagedArray<Node>] = []

  public init() {}

  public var isEmpty: Bool { levels.isEmpty }

  /// Hash and sum of everything; zero for no leaves.
  public var root: Node { levels.last?.first ?? .empty }

  /// Takes in the leaves that changed or are new, in any order, also repeated. `leaf` gives each of them by its number.
  public mutating func update(_ leaves: [Int], leaf: (Int) -> Node) {
    var places = leaves.sorted()
    guard !places.isEmpty else { return }
    for place in places { set(leaf(place), at: place, in: 0) }
    var batch: Blake2bBatch = Blake2bBatch(capacity: places.count)
    var level = 0
    repeat {
      places = Self.parents(of: places)
      for place in places {
        let (a, b, c) = (node(3 * place, in: level), node(3 * place + 1, in: level), node(3 * place + 2, in: level))
        Self.withMessage(a, b, c, overLeaves: level == 0) { batch.add($0) }
        set(Node(name: .zero, sum: a.sum &+ b.sum &+ c.sum), at: place, in: level + 1)
      }
      for (place, name) in zip(places, batch.finish()) { levels[level + 1][place].name = name }
      level += 1
    } while levels[level].count > 1
  }

  /// Keeps only the first `count` leaves.
  public mutating func truncate(to count: Int) {
    guard count < levels.first?.count ?? 0 else { return }
    guard count > 0 else { return levels.removeAll() }
    var (level, width) = (0, count)
    while level < 2 || levels[level - 1].count > 1 {
      while levels[level].count > width { levels[level].removeLast() }
      (level, width) = (level + 1, (width + 2) / 3)
    }
    levels.removeSubrange(level...)
    let last = levels[0][count - 1]
    update([count - 1]) { _ in last }
  }

  private mutating func set(_ node: Node, at place: Int, in level: Int) {
    if level == levels.count { levels.append(PagedArray()) }
    if place < levels[level].count { levels[level][place] = node } else { levels[level].append(node) }
  }

  private func node(_ place: Int, in level: Int) -> Node {
    place < levels[level].count ? levels[level][place] : .empty
  }

  /// Of ascending places; each parent once.
  private static func parents(of places: [Int]) -> [Int] {
    var parents: [Int] = []
    parents.reserveCapacity(places.count)
    for place in places where parents.last != place / 3 { parents.append(place / 3) }
    return parents
  }

  /// Sums wrap: their owner keeps them in range, and nothing that comes in may stop a network.
  static func join(_ a: Node, _ b: Node, _ c: Node, overLeaves: Bool) -> Node {
    Node(name: withMessage(a, b, c, overLeaves: overLeaves) { Blake2b.hash($0) }, sum: a.sum &+ b.sum &+ c.sum)
  }

  /// The bytes whose hash names the node over three children.
  private static func withMessage<Result>(
    _ a: Node, _ b: Node, _ c: Node, overLeaves: Bool, _ body: (UnsafeRawBufferPointer) -> Result
  ) -> Result {
    withUnsafeTemporaryAllocation(byteCount: 128, alignment: 8) { input in
      // The tag stands before the first word, byte 7, so that the children are aligned.
      input.storeBytes(of: overLeaves ? 0x20 : 0x21, toByteOffset: 7, as: UInt8.self)
      func write(_ node: Node, at offset: Int) {
        input.storeBytes(of: node.name.words.0.bigEndian, toByteOffset: offset, as: UInt64.self)
        input.storeBytes(of: node.name.words.1.bigEndian, toByteOffset: offset + 8, as: UInt64.self)
        input.storeBytes(of: node.name.words.2.bigEndian, toByteOffset: offset + 16, as: UInt64.self)
        input.storeBytes(of: node.name.words.3.bigEndian, toByteOffset: offset + 24, as: UInt64.self)
        input.storeBytes(of: node.sum.littleEndian, toByteOffset: offset + 32, as: Int64.self)
      }
      write(a, at: 8)
      write(b, at: 48)
      write(c, at: 88)
      return body(UnsafeRawBufferPointer(rebasing: UnsafeRawBufferPointer(input)[7...]))
    }
  }

  /// The way from a leaf to the root.
  public func path(to number: Int) -> SumPath {
    var path = SumPath(number: UInt32(truncatingIfNeeded: number), siblings: [])
    var place = number
    for level in levels.indices.dropLast() {
      for sibling in 3 * (place / 3)..<3 * (place / 3) + 3 where sibling != place {
        path.siblings.append(node(sibling, in: level))
      }
      place /= 3
    }
    return path
  }
}

/// Shows that a leaf is in the sum of a root.
public struct SumPath: Hashable, Sendable, WireCodable {
  public var number: UInt32
  /// Two for each level, in their order, from the leaf upwards.
  public var siblings: [SumTree.Node]

  /// More than 2^32 leaves need.
  private static let siblingsMax = 2 * 21

  init(number: UInt32, siblings: [SumTree.Node]) {
    self.number = number
    self.siblings = siblings
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(number)
    writer.write(siblings)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    number = try reader.read()
    siblings = try reader.readArray(limit: Self.siblingsMax)
  }

  /// Whether `leaf` is in the sum of `root`, and no amount beside it is negative. Total: any path.
  public func verify(_ leaf: SumTree.Node, root: SumTree.Node) -> Bool {
    guard !siblings.isEmpty, siblings.count.isMultiple(of: 2), leaf.sum >= 0 else { return false }
    var (node, place) = (leaf, Int(number))
    for first in stride(from: 0, to: siblings.count, by: 2) {
      let (a, b) = (siblings[first], siblings[first + 1])
      guard a.sum >= 0, b.sum >= 0, let both = a.sum.adding(b.sum), both.adding(node.sum) != nil else { return false }
      switch place % 3 {
      case 0: node = SumTree.join(node, a, b, overLeaves: first == 0)
      case 1: node = SumTree.join(a, node, b, overLeaves: first == 0)
      default: node = SumTree.join(a, b, node, overLeaves: first == 0)
      }
      place /= 3
    }
    return place == 0 && node == root
  }
}
