// Copies of a ledger, whole or without the blocks of long ago, from a store that goes on meanwhile.

public import Ledger
public import Primitives
import Wire

extension LMDBStore {
  /// Writes a compact, consistent copy into a directory, from which a store can be opened. The copy appears whole or not at
  /// all. Nothing waits for it. `wrote` is told the bytes that are written, every few megabytes.
  public func copy(to directory: String, wrote: (_ bytes: Int) -> Void = { _ in }) throws(StoreError) {
    let target = try Self.place(in: directory)
    let temporary = target + ".new"
    do throws(StoreError) {
      try environment.copy(to: temporary, wrote: wrote)
      guard let file = try PosixFile.open(temporary) else { throw PosixFile.failure("open", temporary) }
      try file.makePrivate()
      try file.synchronise(metadata: true)
      try PosixFile.rename(temporary, to: target)
      try PosixFile.synchroniseDirectory(of: target)
    } catch {
      PosixFile.remove(temporary)
      throw error
    }
  }

  /// Where the file goes in a directory that is made if need be, and has none yet.
  private static func place(in directory: String) throws(StoreError) -> String {
    try PosixFile.makeDirectory(directory)
    let target = directory + "/" + fileName
    guard !PosixFile.exists(target) else {
      throw StoreError(.invalidCommit, "A ledger already exists at \(target).", advice: "Choose another directory.")
    }
    return target
  }

  /// Writes a consistent copy that has all records, and of the blocks only those from `first` on: what `prune` would leave of
  /// a whole copy, at the cost of what is kept. `progress` is told the blocks that are done and all. After an error the
  /// directory holds no ledger that can be used.
  public func copy(
    to directory: String, blocksFrom first: Height, progress: (_ done: Height, _ total: Height) -> Void = { _, _ in }
  ) throws(StoreError) {
    _ = try Self.place(in: directory)
    let copy = try LMDBStore(path: directory, chain: chain, opening: .new)
    defer { copy.close() }
    try environment.read { (view) throws(StoreError) in
      guard let head = try head(in: view), let oldest = try self.first(in: view) else { return }
      let first = min(max(first, oldest), head.height)
      var next = first
      while next <= head.height {
        next = try copy.environment.write { (target) throws(StoreError) in
          var (height, bytes) = (next, 0)
          while height <= head.height, bytes < Self.copyBytes {
            bytes += try copyBlock(at: height, notBelow: first, from: view, to: target)
            height += 1
          }
          return height
        }
        progress(next - first, head.height - first + 1)
      }
      try copyTable(.records, from: view, to: copy)
      try copyTable(.notes, from: view, to: copy)
      try copy.environment.write { (target) throws(StoreError) in
        if let format = try view.get(.meta, Key.format) { try target.put(.meta, Key.format, format) }
        try target.put(.meta, Key.head, head.wireBytes)
        try target.put(.meta, Key.first, StoredHeight(first).wireBytes)
      }
    }
  }

  /// Bytes of one durable transaction: little enough for the writes of a node on the same disk to pass between.
  private static let copyBytes = 8 << 20

  /// Roughly the size of the file that such a copy would have.
  public func copySize(blocksFrom first: Height) throws(StoreError) -> Int {
    try environment.read { (view) throws(StoreError) in
      guard let head = try head(in: view), let oldest = try self.first(in: view) else { return 0 }
      var size = view.size(.records)
      for height in max(first, oldest)...max(first, head.height) {
        guard let block = try block(at: height, in: view) else { continue }
        // With its share of pages that are not full, a transaction's place takes some 80 bytes.
        size += 80 * (block.transactions.count + 1)
        var lengths: [Int] = try BlockTable(transaction: view).entries(at: height).map(\.value.count)
        for table in [Schema.certificates, .events] { lengths.append(try view.get(table, height.keyBytes)?.count ?? 0) }
        for length in lengths {
          // What does not fit half a page has pages of its own.
          size += length < 2000 ? length + 24 : (length + 4119) / 4096 * 4096
        }
      }
      return size
    }
  }

  /// Gives the bytes of the block.
  private func copyBlock(
    at height: Height, notBelow first: Height, from view: Transaction, to target: Transaction
  ) throws(StoreError) -> Int {
    let key = height.keyBytes
    guard let block = try block(at: height, in: view) else {
      throw Schema.blocks.damage(at: key, in: path, "is missing")
    }
    let entries: [(key: [UInt8], value: [UInt8])] = try BlockTable(transaction: view).entries(at: height)
    for entry in entries { try target.put(.blocks, entry.key, entry.value) }
    try target.put(.heights, block.hash.bytes, StoredHeight(height).wireBytes)
    let isDeferred: Bool = try height >= TransactionIndex.unindexedHeight(in: view) ?? .max
    for (index, hash) in block.transactions.enumerated() {
      let own: TransactionPlace = TransactionPlace(height: height, index: UInt32(truncatingIfNeeded: index))
      guard let place = try place(of: hash, in: view) ?? (isDeferred ? own : nil), place.height >= first else {
        continue
      }
      try target.put(.transactions, hash.bytes, place.wireBytes, .unlessPresent)
    }
    for table in [Schema.certificates, .events] {
      if let value = try view.get(table, key) { try target.put(table, key, value) }
    }
    return entries.reduce(0) { $0 + $1.value.count }
  }

  private func copyTable(_ table: Schema, from view: Transaction, to copy: LMDBStore) throws(StoreError) {
    var next: [UInt8]? = []
    while let start = next {
      next = try copy.environment.write { (target) throws(StoreError) in
        var (rest, bytes): ([UInt8]?, Int) = (nil, 0)
        try view.walk(table, from: start) { (key, value) throws(StoreError) in
          guard bytes < Self.copyBytes else {
            rest = key
            return false
          }
          try target.put(table, key, value)
          bytes += key.count + value.count
          return true
        }
        return rest
      }
    }
  }

  /// Puts the ledger in `directory`, a copy of this one, in its place, and closes this one. After a crash there is the
  /// old file or the new one.
  public func replace(byCopyIn directory: String) throws(StoreError) {
    environment.close()
    try PosixFile.rename(directory + "/" + Self.fileName, to: path)
    // LMDB's lock file belongs to the old file, which a copy that is being made may still read.
    PosixFile.remove(path + "-lock")
    try PosixFile.synchroniseDirectory(of: path)
  }
}
