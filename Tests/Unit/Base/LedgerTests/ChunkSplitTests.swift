// BOUND-2: chunks that are split stay small, complete and proven by the root.

import Ledger
import Primitives
import Testing
import Wire

@Suite struct ChunkSplitTests {
  private static let depth: Int = 2
  private static let bytesMax: Int = 400

  private struct State {
    var records: [RecordChange]
    var whole: StateManifest
    var split: StateManifest
    var archive: InMemoryArchive
  }

  /// Most keys are ground so that their paths begin with six zero bits.
  private func state(seed: UInt64) throws -> State {
    var random = SeededRandom(seed: seed)
    var records: [RecordChange] = []
    while records.count < 60 {
      let key = withUnsafeBytes(of: random.next()) { Array($0) }
      let path = StateTree.path(table: TableID(1), key: key)
      guard records.count < 8 || StateManifest.chunk(of: path, depth: 6) == 0 else { continue }
      records.append(
        RecordChange(table: TableID(1), key: key, value: Array(repeating: 1, count: 1 + Int(random.below(200)))))
    }
    records.sort { RecordCoding.precedes($0, $1.table, $1.key) }
    var tree = StateTree()
    tree.update(records)
    let archive = InMemoryArchive()
    var subtrees: [Subtree] = []
    for chunk in 0..<1 << Self.depth {
      var writer = WireWriter()
      for record in records where StateManifest.chunk(of: path(record), depth: Self.depth) == chunk {
        RecordCoding.write(record, to: &writer)
      }
      archive.append(writer.bytes, to: UInt32(chunk))
      subtrees.append(writer.bytes.isEmpty ? .empty : tree.subtree(chunk, depth: Self.depth))
    }
    let whole = try #require(StateManifest(subtrees))
    try #require(whole.root == tree.root)
    let split = try whole.splitting(whole.chunks, in: archive, bytesMax: Self.bytesMax)
    return State(records: records, whole: whole, split: split, archive: archive)
  }

  private func path(_ record: RecordChange) -> Digest { StateTree.path(table: record.table, key: record.key) }

  @Test(arguments: 1...5 as ClosedRange<UInt64>) func bound2_everyRecordIsInOneSmallProvenChunk(seed: UInt64) throws {
    let state = try state(seed: seed)
    #expect(state.split.root == state.whole.root && state.split.name != state.whole.name)
    var count = 0
    for chunk in state.split.chunks {
      let bytes = try #require(state.archive.read(UInt32(chunk)))
      #expect(bytes.count <= Self.bytesMax && state.split.holds(bytes, as: chunk))
      #expect(bytes.isEmpty || !state.split.holds([], as: chunk) && !state.split.holds(bytes, as: chunk ^ 1))
      try RecordCoding.scan(bytes) { table, key, _ in
        count += state.split.chunk(of: StateTree.path(table: table, key: key)) == chunk ? 1 : 0
        return true
      }
    }
    #expect(count == state.records.count)
    #expect(try WireReader.decode(StateManifest.self, from: state.split.wireBytes) == state.split)
  }

  @Test func bound2_aSplitThatTheRootDoesNotProveIsRefused() throws {
    let split = try state(seed: 6).split
    for place in split.splits.indices {
      var (swapped, emptied, forward) = (split.splits, split.splits, split.splits)
      (swapped[place].left, swapped[place].right) = (swapped[place].right, swapped[place].left)
      (emptied[place].left, emptied[place].right) = (.empty, .empty)
      forward[place].chunk = UInt32(split.subtrees.count + 2 * place)
      for forged in [swapped, emptied, forward, split.splits + [split.splits[place]]] {
        #expect(StateManifest(split.subtrees, splits: forged) == nil)
      }
    }
  }

  @Test func bound2_aManifestWithoutSplitsKeepsItsReleasedBytes() throws {
    let state = try state(seed: 7)
    var released = WireWriter()
    released.write(state.whole.subtrees)
    #expect(
      try state.whole.splitting(state.whole.chunks, in: state.archive, bytesMax: 1 << 20).wireBytes == released.bytes)
  }
}
