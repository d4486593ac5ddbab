// PROOF-5: paths in the history tree, against the roots that headers carry.

import Ledger
import Primitives
import Testing
import Wire

@Suite struct HistoryPathTests {
  private static func block(_ index: UInt64) -> Digest { Digest(words: (index, 1, 2, 3)) }

  /// The mark of each of the first leaves.
  private static func marks(_ count: UInt64) -> [HistoryMark] {
    var tree = HistoryTree()
    return (0..<count).map { index in
      defer { tree.append(block(index)) }
      return HistoryMark(earlier: tree, block: block(index))
    }
  }

  @Test func `PROOF-5: every leaf of every small tree has a path, which proves nothing else`() throws {
    let marks = Self.marks(70)
    for count in 1...UInt64(marks.count) {
      let root = marks[Int(count) - 1].tree.root
      #expect(HistoryPath(to: count, of: count) { marks[Int($0)] } == nil)
      for index in 0..<count {
        let found = HistoryPath(to: index, of: count) { marks[Int($0)] }
        let path = try #require(found)
        let (block, depth) = (Self.block(index), count - index)
        #expect(path.proves(block, depth: depth, under: root), "\(index) of \(count)")
        var forgeries = [count - 1, count + 1, 2 * count, .max].map { HistoryPath(blocks: $0, siblings: path.siblings) }
        forgeries.append(HistoryPath(blocks: count, siblings: path.siblings + [.zero]))
        for place in path.siblings.indices {
          var changed = path
          changed.siblings[place] = block
          forgeries.append(changed)
        }
        #expect(!forgeries.contains { $0.proves(block, depth: depth, under: root) })
        #expect(![0, depth - 1, depth + 1, .max].contains { path.proves(block, depth: $0, under: root) })
        #expect(!path.proves(Self.block(index + 1), depth: depth, under: root))
      }
    }
  }

  @Test func `a tree gives exactly those earlier trees that end with one of its peaks`() {
    let marks = Self.marks(40)
    for whole in marks.map(\.earlier) {
      for earlier in marks.map(\.earlier) {
        #expect(whole.prefix(earlier.count) == (whole.peaks.starts(with: earlier.peaks) ? earlier : nil))
      }
    }
  }

  @Test func `marks survive their encoding, and their names sort by height`() throws {
    for mark in Self.marks(9) { #expect(try WireReader.decode(HistoryMark.self, from: mark.wireBytes) == mark) }
    let names = [0, 255, 256, 65_535, 1 << 40].map { HistoryMark.note(at: $0) }
    #expect(names == names.sorted() && Set(names).count == names.count)
  }
}
