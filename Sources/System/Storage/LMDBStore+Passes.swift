// Long reads that do not keep the pages that they have passed in the process's resident memory.

import Glibc
public import Ledger
public import Primitives

extension LMDBStore {
  private static let recordsPerRelease: Int = 4096
  private static let blocksPerRelease: Int = 256
  private static let eventBytesPerRelease: Int = 2 << 20

  /// The records of some tables, in that order, and the block that they belong to. `body` must not call the store.
  public func scan(
    _ tables: [TableID], _ body: (TableID, UnsafeRawBufferPointer, UnsafeRawBufferPointer) throws(StoreError) -> Void
  ) throws(StoreError) -> LedgerHead? {
    try environment.read { (view) throws(StoreError) in
      var count = 0
      for table in tables {
        try view.scan(.records, from: [table.rawValue]) { (key, value) throws(StoreError) in
          guard key.first == table.rawValue else { return false }
          try body(table, UnsafeRawBufferPointer(rebasing: key.dropFirst()), value)
          count += 1
          if count.isMultiple(of: Self.recordsPerRelease) { try releasePages(of: view) }
          return true
        }
      }
      return try head(in: view)
    }
  }

  /// The events of the first few of these blocks, in one short transaction. Empty if the first block is pruned.
  public func events(startingAt heights: Range<Height>) throws(StoreError) -> [[UInt8]] {
    try environment.read { (view) throws(StoreError) in
      var (found, bytes): ([[UInt8]], Int) = ([], 0)
      for height in heights.prefix(Self.blocksPerRelease) {
        guard bytes < Self.eventBytesPerRelease, let events = try events(at: height, in: view) else { break }
        found.append(events)
        bytes += events.count
      }
      try releasePages(of: view)
      return found
    }
  }

  /// They stay in the page cache. LMDB does not say where its map is, so this looks for the one that holds a key.
  private func releasePages(of view: Transaction) throws(StoreError) {
    guard !isWriter, let maps = try? PosixFile.open("/proc/self/maps", readOnly: true)?.read(1 << 16, at: 0) else {
      return
    }
    var address: UInt = 0
    try view.scan(.meta) { (key, _) throws(StoreError) in
      address = UInt(bitPattern: key.baseAddress)
      return false
    }
    for line in maps.split(separator: UInt8(ascii: "\n")) {
      let ends = line.prefix { $0 != UInt8(ascii: " ") }.split(separator: UInt8(ascii: "-"))
        .compactMap { UInt(String(decoding: $0, as: UTF8.self), radix: 16) }
      guard ends.count == 2, ends[0] <= address, address < ends[1] else { continue }
      madvise(UnsafeMutableRawPointer(bitPattern: ends[0]), Int(ends[1] - ends[0]), MADV_DONTNEED)
    }
  }
}
