import Ledger
import Primitives
import Testing
import Wire

/// A key whose hash is its upper half, so that a test can choose its place in the index.
private struct PlacedKey: TableKey {
  let number: UInt32

  var tableHash: Int { Int(number >> 16) }

  init(_ number: UInt32) { self.number = number }
  init(from reader: inout WireReader) throws(WireError) { number = try reader.read() }
  func encode(to writer: inout WireWriter) { writer.write(number) }
}

@Suite struct TableGrowthTests {
  private typealias Numbers = Table<NumberKey, NumberRecord>

  /// The index begins to grow with its 641st record, and takes four changes to move its 1,024 buckets. Some keys gather at the
  /// end of the buckets, from where they spill into those that have been moved.
  @Test(arguments: 0..<6 as Range<UInt64>) func everyRecordIsFoundWhileTheIndexGrows(seed: UInt64) {
    var random = SeededRandom(seed: seed)
    var table = Table<PlacedKey, NumberRecord>(id: TableID(1))
    var keys: [PlacedKey] = []
    for serial in 0..<646 as Range<UInt32> {
      let isAtEnd = random.below(serial < 640 ? 100 : 2) == 0
      let hash = UInt32(isAtEnd ? 1_023 + 1_024 * random.below(2) : random.below(2_048))
      keys.append(PlacedKey(hash << 16 | serial))
      table.put(NumberRecord(UInt64(serial)), for: PlacedKey(hash << 16 | serial))
      guard serial >= 640 else { continue }
      if seed.isMultiple(of: 2) {
        let gone = keys.remove(at: Int(random.below(UInt64(keys.count))))
        #expect(table.remove(gone) != nil && !table.contains(gone))
      }
      #expect(table.count == keys.count && keys.allSatisfy { table[$0]?.value == UInt64($0.number & 0xffff) })
    }
  }

  private static func add(_ key: [UInt8], _ value: [UInt8], to run: inout RecordRun) {
    key.withUnsafeBytes { key in value.withUnsafeBytes { run.add(key: key, value: $0) } }
  }

  @Test func recordsThatCameInRunsAreFoundAndRolledBack() {
    var table = Numbers(id: TableID(1))
    var other = Numbers(id: TableID(2))
    var run = RecordRun(of: TableID(1))
    for number in 0..<300 as Range<UInt32> {
      Self.add(NumberKey(number).wireBytes, NumberRecord(UInt64(number), list: [1]).wireBytes, to: &run)
      guard number % 100 == 99 else { continue }
      run.isLast = number == 299
      run.visit(&other)
      #expect(!run.isEmpty && other.count == 0)
      run.visit(&table)
      #expect(run.isEmpty && run.error == nil)
    }
    let mark = table.mark()
    table.put(NumberRecord(0), for: NumberKey(7))
    table.remove(NumberKey(8))
    table.rollback(to: mark)
    #expect(table.count == 300 && (0..<300).allSatisfy { table[NumberKey($0)] == NumberRecord(UInt64($0), list: [1]) })
  }

  /// A run holds keys and values side by side, and none may borrow bytes from its neighbour.
  @Test func aRunIsRefusedAsASingleRecordIs() {
    let key = NumberKey(2).wireBytes
    let value = NumberRecord(2).wireBytes
    let first = NumberKey(1).wireBytes
    for (key, value) in [(first, value), (key + [0], value), (Array(key.dropLast()), value), (key, value.dropLast())] {
      var single = Numbers(id: TableID(1))
      single.load(NumberRecord(1), for: NumberKey(1))
      let expected = #expect(throws: WireError.self) { try single.load(keyBytes: key, valueBytes: value) }
      var table = Numbers(id: TableID(1))
      var run = RecordRun(of: TableID(1))
      Self.add(first, NumberRecord(1).wireBytes, to: &run)
      Self.add(key, value, to: &run)
      Self.add(NumberKey(3).wireBytes, NumberRecord(3).wireBytes, to: &run)
      run.isLast = true
      run.visit(&table)
      #expect(run.error == expected)
    }
  }
}
