// A state in chunks: the manifest is proven by the root, and each chunk by the manifest.

import Ledger
import Primitives
import Testing
import Wire

@Suite struct StateManifestTests {
  private func records(_ count: Int, _ random: inout SeededRandom) -> [RecordChange] {
    var records: [RecordChange] = []
    for number in 0..<count {
      var key = WireWriter()
      key.write(UInt64(number))
      records.append(
        RecordChange(table: TableID(UInt8(number % 3)), key: key.bytes, value: [UInt8(random.below(256))]))
    }
    return records.sorted { RecordCoding.precedes($0, $1.table, $1.key) }
  }

  /// As a node that serves it cuts a state: by chunk.
  private func cut(_ records: [RecordChange], depth: Int) -> (manifest: StateManifest?, chunks: [[RecordChange]]) {
    var chunks = Array(repeating: [RecordChange](), count: 1 << depth)
    for record in records {
      chunks[StateManifest.chunk(of: StateTree.path(table: record.table, key: record.key), depth: depth)].append(record)
    }
    let subtrees = chunks.enumerated().map { number, records in
      var tree = StateTree()
      tree.update(records)
      return tree.subtree(number, depth: depth)
    }
    return (StateManifest(subtrees), chunks)
  }

  private func bytes(_ records: [RecordChange]) -> [UInt8] {
    var writer = WireWriter()
    for record in records { RecordCoding.write(record, to: &writer) }
    return writer.bytes
  }

  /// Few records leave chunks empty or with one, which is where the tree's shape is special.
  @Test(arguments: [0, 1, 2, 3, 7, 40, 1_000]) func chunksProveThemselvesUnderTheRoot(count: Int) throws {
    var random = SeededRandom(seed: UInt64(count + 1))
    let records = records(count, &random)
    var tree = StateTree()
    tree.update(records)
    for depth in 0...6 {
      let (found, chunks) = cut(records, depth: depth)
      let manifest = try #require(found)
      #expect(manifest.root == tree.root && manifest.depth == depth)
      #expect(try WireReader.decode(StateManifest.self, from: manifest.wireBytes) == manifest)
      for (number, chunk) in chunks.enumerated() {
        #expect(manifest.holds(bytes(chunk), as: number))
        guard let last = chunk.last else { continue }
        #expect(!manifest.holds(bytes(chunk.dropLast()), as: number))
        var changed = chunk
        changed[chunk.count - 1] = RecordChange(table: last.table, key: last.key, value: (last.value ?? []) + [0])
        #expect(!manifest.holds(bytes(changed), as: number))
        #expect(!manifest.holds(bytes(chunk + [RecordChange(table: TableID(9), key: [1], value: [1])]), as: number))
        if depth > 0 { #expect(!manifest.holds(bytes(chunk), as: number ^ 1)) }
        // Each chunk has one form.
        #expect(!manifest.holds(bytes(chunk + [last]), as: number))
        if chunk.count > 1 { #expect(!manifest.holds(bytes(chunk.reversed()), as: number)) }
        for length in 0..<min(200, bytes(chunk).count) {
          #expect(!manifest.holds(Array(bytes(chunk).prefix(length)), as: number))
        }
      }
      #expect(!manifest.holds([], as: 1 << depth))
    }
  }

  /// Nobody can say of one state, at one depth, two things that both fold to its root and have the same chunks.
  @Test(arguments: 1...20 as ClosedRange<UInt64>) func aStateHasOneManifestOfEachDepth(seed: UInt64) throws {
    var random = SeededRandom(seed: seed)
    let (found, chunks) = cut(records(Int(seed), &random), depth: 4)
    let manifest = try #require(found)
    for place in manifest.subtrees.indices {
      for other in [Subtree.empty, .many(manifest.subtrees[place ^ 1].hash), .many(manifest.subtrees[place].hash)]
      where other != manifest.subtrees[place] {
        var subtrees = manifest.subtrees
        subtrees[place] = other
        let forged = StateManifest(subtrees)
        #expect(forged?.root != manifest.root || forged?.holds(bytes(chunks[place]), as: place) == false)
      }
      var moved = manifest.subtrees
      moved.swapAt(place, place ^ 1)
      #expect(moved == manifest.subtrees || StateManifest(moved)?.root != manifest.root)
    }
    #expect(StateManifest(Array(manifest.subtrees.dropLast())) == nil && StateManifest([]) == nil)
  }

  /// Keys of all lengths, some of which begin alike.
  @Test(arguments: [0, 1, 63, 64, 2_000]) func aPileGivesItsRecordsInOrder(count: Int) {
    var random = SeededRandom(seed: UInt64(count))
    var keys: Set<[UInt8]> = []
    while keys.count < count { keys.insert((0..<random.below(12)).map { _ in UInt8(random.below(3)) }) }
    let records = keys.sorted(by: bytesPrecede).map { key in
      RecordChange(table: TableID(UInt8(random.below(2))), key: key, value: key + [UInt8(random.below(256))])
    }.sorted { RecordCoding.precedes($0, $1.table, $1.key) }
    var pile = RecordPile(bytes: 0)
    for record in records.shuffled(using: &random) {
      record.key.withUnsafeBytes { key in (record.value ?? []).withUnsafeBytes { pile.add(record.table, key, $0) } }
    }
    pile.sort()
    #expect(pile.count == count && pile.records(0..<count) == records)
  }

  @Test func theRangeBeforeItsLastLeafIsTheRangeOfThen() {
    var range = HistoryTree()
    #expect(range.withoutLast == nil)
    for height in 0..<100 as Range<UInt64> {
      let before = range
      range.append(Digest(words: (height, 0, 0, 0)))
      #expect(range.withoutLast == (height % 2 == 0 ? before : nil))
    }
  }
}
