// The Merkle-sum tree: its root depends on the leaves alone, and a path shows one of them and nothing else.

import Ledger
import Primitives
import Testing
import Wire

@Suite struct SumTreeTests {
  func leaves(_ count: Int, _ random: inout SeededRandom) -> [SumTree.Node] {
    (0..<count).map {
      SumTree.Node(name: Digest(words: (random.next(), 0, 0, UInt64($0))), sum: Int64(random.below(1_000_000)))
    }
  }

  func tree(_ leaves: [SumTree.Node]) -> SumTree {
    var tree = SumTree()
    tree.update(Array(leaves.indices)) { leaves[$0] }
    return tree
  }

  @Test func `Changes and new leaves, block by block, give the root of all leaves at once`() {
    var random = SeededRandom(seed: 1)
    var all = leaves(1, &random)
    var tree = tree(all)
    for _ in 0..<200 {
      var changed = (0..<random.below(8)).map { _ in Int(random.below(UInt64(all.count))) }
      for place in changed { all[place].sum = Int64(random.below(1_000)) }
      let new = leaves(Int(random.below(5)), &random)
      changed += Array(all.count..<all.count + new.count)
      all += new
      tree.update(changed.reversed()) { all[$0] }
      #expect(tree.root == self.tree(all).root)
      #expect(tree.root.sum == all.reduce(0) { $0 + $1.sum })
    }
    #expect(all.count > 243)
  }

  @Test func `A truncated tree is that of its first leaves, and grows again`() {
    var random = SeededRandom(seed: 3)
    let all = leaves(30, &random)
    for count in 0...all.count {
      var cut = tree(all)
      cut.truncate(to: count)
      #expect(cut.root == tree(Array(all.prefix(count))).root)
      cut.update(Array(count..<all.count)) { all[$0] }
      #expect(cut.root == tree(all).root)
    }
  }

  @Test(arguments: [1, 2, 3, 4, 9, 10, 27, 28, 100]) func `Each leaf has a path, and no other amount has`(count: Int) {
    var random = SeededRandom(seed: 2)
    let leaves = leaves(count, &random)
    let tree = tree(leaves)
    for (number, leaf) in leaves.enumerated() {
      let path = tree.path(to: number)
      #expect(path.verify(leaf, root: tree.root))
      #expect((try? WireReader.decode(SumPath.self, from: path.wireBytes)) == path)
      for change in [-1, 1] as [Int64] {
        #expect(!path.verify(.init(name: leaf.name, sum: leaf.sum + change), root: tree.root))
      }
      #expect(!path.verify(.init(name: .zero, sum: leaf.sum), root: tree.root))
      #expect(!path.verify(leaf, root: .init(name: tree.root.name, sum: tree.root.sum + 1)))
      var other = path
      other.number = (path.number + 1) % 3 + path.number / 3 * 3
      #expect(!other.verify(leaf, root: tree.root))
      other = path
      other.siblings.removeLast(2)
      #expect(!other.verify(leaf, root: tree.root))
    }
  }

  @Test func `A negative amount beside a leaf hides nothing`() {
    let mine = SumTree.Node(name: Digest(words: (1, 2, 3, 4)), sum: 100)
    let liar = SumTree.Node(name: Digest(words: (5, 6, 7, 8)), sum: -99)
    let tree = tree([mine, liar])
    #expect(tree.root.sum == 1)
    #expect(!tree.path(to: 0).verify(mine, root: tree.root))
  }

  /// The bytes that other programs hash.
  @Test func `The root of one leaf is pinned`() {
    let tree = tree([SumTree.Node(name: Digest(words: (1, 2, 3, 4)), sum: 5)])
    var bytes: [UInt8] = [0x20]
    for word in [1, 2, 3, 4] as [UInt8] { bytes += [0, 0, 0, 0, 0, 0, 0, word] }
    bytes += [5] + Array(repeating: 0, count: 7 + 80)
    // The place of a record in the state tree is the same hash, of a table's number and a key.
    #expect(tree.root.name == StateTree.path(table: TableID(bytes[0]), key: Array(bytes[1...])))
  }
}
