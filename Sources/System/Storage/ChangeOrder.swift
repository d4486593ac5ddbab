// Reduces the record changes of many blocks to one change for each record, in the order of the ledger's keys.

import Glibc
import Ledger

/// The last change of each record in a commit, ascending by table and key.
///
/// Under load most changes are superseded within their commit, so duplicates are removed by hashing before anything is sorted.
struct ChangeOrder: ~Copyable {
  private struct Entry {
    /// The key's first eight bytes as a number, which decides most comparisons.
    var prefix: UInt64
    /// The table number and the key, in `keys`.
    var key: UnsafeRawPointer
    var count: Int
    var list: Int
    var index: Int
  }

  /// Traders choose parts of keys, and must not be able to choose their slots.
  private static let seed: UInt64 = UInt64.random(in: .min ... .max)

  private let lists: [[RecordChange]]
  /// Each key is padded with zeros to whole words.
  private let keys: UnsafeMutableRawPointer
  private let entries: [Entry]

  /// `lists`: the changes of each block, oldest first.
  init(_ lists: [[RecordChange]]) {
    var (count, bytes): (Int, Int) = (0, 8)
    for list in lists {
      count += list.count
      for index in list.indices { bytes += list[index].withBytes { key, _ in Self.padded(key.count + 1) } }
    }
    let keys: UnsafeMutableRawPointer = .allocate(byteCount: bytes, alignment: 8)
    var entries: [Entry] = Self.newest(of: lists, count: count, keys: keys)
    entries.sort { a, b in
      guard a.prefix == b.prefix else { return a.prefix < b.prefix }
      let order: Int32 = memcmp(a.key, b.key, min(a.count, b.count))
      return order < 0 || (order == 0 && a.count < b.count)
    }
    self.lists = lists
    self.keys = keys
    self.entries = entries
  }

  deinit { keys.deallocate() }

  var count: Int { entries.count }

  /// Calls `body` with each key as the ledger stores it, and the record's value; nil for a record that is deleted.
  func forEach(
    _ body: (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?) throws(StoreError) -> Void
  ) throws(StoreError) {
    for entry in entries {
      let key: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: entry.key, count: entry.count)
      let failure: StoreError? = lists[entry.list][entry.index].withBytes { _, value in
        do throws(StoreError) { try body(key, value) } catch { return error }
        return nil
      }
      if let failure { throw failure }
    }
  }

  /// Goes from the last change to the first, and keeps those whose key it has not met.
  private static func newest(of lists: [[RecordChange]], count: Int, keys: UnsafeMutableRawPointer) -> [Entry] {
    let mask: Int = (1 << (Int.bitWidth - (2 * count).leadingZeroBitCount)) - 1
    // Open addressing: a place in `entries` plus one, or zero.
    var slots: [UInt32] = Array(repeating: 0, count: mask + 1)
    var entries: [Entry] = []
    var next: UnsafeMutableRawPointer = keys
    for (number, list) in lists.enumerated().reversed() {
      for index in list.indices.reversed() {
        let length: Int = copyKey(of: list[index], to: next)
        var slot: Int = hash(next, count: length) & mask
        while slots[slot] != 0 {
          let other: Entry = entries[Int(slots[slot]) - 1]
          if other.count == length, memcmp(other.key, next, length) == 0 { break }
          slot = (slot + 1) & mask
        }
        guard slots[slot] == 0 else { continue }
        entries.append(
          Entry(
            prefix: UInt64(bigEndian: next.loadUnaligned(as: UInt64.self)), key: UnsafeRawPointer(next), count: length,
            list: number, index: index))
        slots[slot] = UInt32(entries.count)
        next += padded(length)
      }
    }
    // Each block's changes ascend, and the sort profits from such runs.
    entries.reverse()
    return entries
  }

  /// Returns the length without the padding.
  private static func copyKey(of change: RecordChange, to target: UnsafeMutableRawPointer) -> Int {
    change.withBytes { key, _ in
      target.storeBytes(of: 0, toByteOffset: padded(key.count + 1) - 8, as: UInt64.self)
      target.storeBytes(of: change.table.rawValue, as: UInt8.self)
      if let base = key.baseAddress { (target + 1).copyMemory(from: base, byteCount: key.count) }
      return key.count + 1
    }
  }

  private static func hash(_ key: UnsafeMutableRawPointer, count: Int) -> Int {
    var state: UInt64 = seed &+ UInt64(count)
    for offset in stride(from: 0, to: count, by: 8) {
      let word: UInt64 = key.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
      let product: (high: UInt64, low: UInt64) = (state ^ word).multipliedFullWidth(by: 0x9e37_79b9_7f4a_7c15)
      state = product.high ^ product.low
    }
    return Int(truncatingIfNeeded: state)
  }

  private static func padded(_ count: Int) -> Int { (count + 7) & ~7 }
}
