// Copies of a ledger, whole or without the blocks of long ago, from a store that goes on meanwhile.

public import Ledger
public import Primitives

extension LMDBStore {
  /// Writes a compact, consistent copy into a directory, from which a store can be opened. The copy appears whole or not at
  /// all. Nothing waits for it. `wrote` is told the bytes that are written, every few megabytes.
  public func copy(to directory: String, wrote: (_ bytes: Int) throws(StoreError) -> Void = { _ in }) throws(StoreError)
  {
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
  /// a whole copy, at the cost of what is kept. `history` has the verified files of the blocks before this ledger's.
  /// `progress` is told the blocks that are done and all. After an error the directory holds no ledger that can be used.
  public func copy(
    to directory: String, blocksFrom first: Height, after history: [(path: String, part: HistoryPart)] = [],
    progress: (_ done: Height, _ total: Height) throws(StoreError) -> Void = { _, _ in }
  ) throws(StoreError) {
    _ = try Self.place(in: directory)
    let copy = try LMDBStore(path: directory, chain: chain, opening: .new)
    defer { copy.close() }
    try environment.read { (view) throws(StoreError) in
      guard let head = try head(in: view), let oldest = try self.first(in: view) else { return }
      let first = min(max(first, history.first?.part.first ?? oldest), head.height)
      let total = head.height - first + 1
      // Index entries that wait (STORE-4) take no room in the copy either.
      if let value = try view.get(.meta, Key.unindexed) {
        try copy.environment.write { (target) throws(StoreError) in try target.put(.meta, Key.unindexed, value) }
      }
      let unindexed = try TransactionIndex.unindexedHeight(in: view) ?? .max
      var copier = try BlockCopier(into: copy.environment, chain: chain)
      func add(_ past: PastBlock) throws(StoreError) {
        let height = past.block.height
        guard height >= first else { return }
        for (index, hash) in past.block.transactions.enumerated() where height < unindexed {
          if history.isEmpty, first > 0, isRepetition(hash, at: height, in: view) { continue }
          try copier.index(hash, at: TransactionPlace(height: height, index: UInt32(truncatingIfNeeded: index)))
        }
        if try copier.add(past) { try progress(height - first + 1, total) }
      }
      for (path, part) in history where part.last >= first { try HistoryFile.read(part, at: path, add) }
      for height in stride(from: max(first, oldest), through: head.height, by: 1) {
        try add(past(at: height, in: view))
      }
      func step() throws(StoreError) { try progress(total, total) }
      try copier.finish(step: step)
      try copyTable(.records, from: view, to: copy, step: step)
      try copyTable(.notes, from: view, to: copy, step: step)
    }
  }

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

  /// A repetition does not take the place of a transaction whose block is gone. A damaged entry is derived again.
  private func isRepetition(_ hash: Digest, at height: Height, in view: Transaction) -> Bool {
    do {
      if let place = try place(of: hash, in: view) { return place.height != height }
      try view.checkNeighbours(.transactions, of: hash.bytes)
      return true
    } catch {
      return false
    }
  }

  private func copyTable(
    _ table: Schema, from view: Transaction, to copy: LMDBStore, step: () throws(StoreError) -> Void
  ) throws(StoreError) {
    var next: [UInt8]? = []
    while let start = next {
      next = try copy.environment.write { (target) throws(StoreError) in
        try target.append(table, of: view, from: start, bytesEnough: BlockCopier.stepBytes)
      }
      try step()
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
