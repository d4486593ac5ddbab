// STORE-6: how runs of blocks lie in the ledger's `blocks` table, which ledger format 3 adds.
//
// A run is cut into pieces of one page each, so that it never needs neighbouring free pages. Their keys begin with the height of
// the run's last block, so the first key at or after a height leads to that height's run.

import Ledger
import Primitives
import Synchronization

struct RunTable {
  /// The heights of a run.
  struct Span: Hashable, Sendable {
    let last: Height
    let count: Int

    var first: Height { last - Height(count - 1) }

    fileprivate func key(piece: Int) -> [UInt8] {
      last.keyBytes + [RunTable.tag, UInt8(count)] + Height(piece).keyBytes.suffix(4)
    }
  }

  private static let tag: UInt8 = 2
  private static let keyBytes: Int = 14
  /// A page without its header and the checksum.
  private static let pieceBytes: Int = 4072
  /// Blocks make a run once they are so many, or so large.
  private static let blocksMax: Int = 64
  private static let bytesMin: Int = 256 << 10
  /// A run ends with the block that makes it so large, since reading one block decompresses all of them.
  private static let bytesEnough: Int = 512 << 10
  /// An idle network takes at least so long to fill a run, and commits its blocks as they come.
  private static let idleRunTime: Timestamp = 20 * Duration64.second
  private static let idleCommitBlocksMax: Int = 2

  let transaction: Transaction

  /// Nil unless the key is that of a run's piece.
  static func span(ofKey key: [UInt8]) -> Span? {
    let last = Height(keyBytes: key)
    guard key.count == keyBytes, key[8] == tag, key[9] > 0, Height(key[9] - 1) <= last else { return nil }
    return Span(last: last, count: Int(key[9]))
  }

  // MARK: Writing

  /// Makes runs of the new blocks and of those before them that are in none. Returns the blocks that are still too few for a
  /// run, which the caller stores one by one.
  func add(_ new: [BlockRun.Member], chain: Digest) throws(StoreError) -> ArraySlice<BlockRun.Member> {
    guard let next = new.first?.block.height else { return [] }
    let (single, stored) = try singleBlocks(below: next)
    guard single.count + new.count >= Self.blocksMax || new.reduce(stored, { $0 + $1.plainBytes }) >= Self.bytesMin
    else { return new[...] }
    var rest = (try takeOut(single) + new)[...]
    var oversized: [BlockRun.Member] = []
    while let count = Self.runLength(of: rest) {
      let members = rest.prefix(count)
      rest = rest.dropFirst(count)
      let isThorough: Bool = Self.isIdle(members, newBlocks: new.count)
      guard let frame = BlockRun.compress(members, chain: chain, isThorough: isThorough),
        let last = members.last?.block.height
      else {
        oversized += members
        continue
      }
      let span = Span(last: last, count: count)
      let pieces = stride(from: 0, to: frame.count, by: Self.pieceBytes).map {
        (key: span.key(piece: $0 / Self.pieceBytes), value: Array(frame[$0...].prefix(Self.pieceBytes)))
      }
      try transaction.put(.blocks, pieces, .append)
    }
    return oversized + rest
  }

  /// Whether the node has time to spare for this run. One that catches up or restores a backup commits many blocks at once.
  private static func isIdle(_ members: ArraySlice<BlockRun.Member>, newBlocks: Int) -> Bool {
    guard newBlocks <= idleCommitBlocksMax, let first = members.first, let last = members.last else { return false }
    return last.block.timestamp.subtracting(first.block.timestamp) ?? 0 >= idleRunTime
  }

  /// Nil if the blocks are too few for a run.
  private static func runLength(of members: ArraySlice<BlockRun.Member>) -> Int? {
    var (count, bytes) = (0, 0)
    for member in members where count < blocksMax && bytes < bytesEnough {
      (count, bytes) = (count + 1, bytes + member.plainBytes)
    }
    return count == blocksMax || bytes >= bytesMin ? count : nil
  }

  /// The newest blocks that are stored one by one, at most a run of them, and their stored size.
  private func singleBlocks(below next: Height) throws(StoreError) -> (heights: Range<Height>, bytes: Int) {
    var (first, bytes) = (next, 0)
    while first > 0, next - first < Self.blocksMax - 1, bytes < Self.bytesMin,
      let length = try transaction.length(.blocks, (first - 1).keyBytes)
    {
      first -= 1
      bytes += length + (try transaction.length(.events, first.keyBytes) ?? 0)
    }
    return (first..<next, bytes)
  }

  /// Removes and returns the blocks. A damaged one must not fail a commit, so it stays, with those before it.
  private func takeOut(_ heights: Range<Height>) throws(StoreError) -> [BlockRun.Member] {
    let table = BlockTable(transaction: transaction)
    var members: [BlockRun.Member] = []
    for height in heights.reversed() {
      do throws(StoreError) {
        guard let block = try table.block(at: height), block.height == height else { break }
        members.append(BlockRun.Member(block: block, events: try transaction.get(.events, height.keyBytes)))
      } catch {
        guard error.isDamage else { throw error }
        break
      }
      try table.remove(at: height)
      try transaction.remove(.events, height.keyBytes)
    }
    return members.reversed()
  }

  /// Removes the run that ends at this height, if there is one.
  func remove(endingAt height: Height) throws(StoreError) {
    guard let span = try span(covering: height), span.last == height || Mutant.has(.runPrunedEarly) else { return }
    var piece = 0
    while try transaction.remove(.blocks, span.key(piece: piece)) { piece += 1 }
  }

  // MARK: Reading

  /// Nil if no run has the height, or if it is pruned and only its run is still there.
  func block(at height: Height) throws(StoreError) -> StoredBlock? {
    guard let (run, span) = try run(at: height) else { return nil }
    guard let block = run.block(at: Int(height - span.first)) else { throw damage(span, "cannot be decoded") }
    return block
  }

  func events(at height: Height) throws(StoreError) -> [UInt8]? {
    try run(at: height).flatMap { run, span in run.events(at: Int(height - span.first)) }
  }

  /// The pieces of the run that ends at this height, as they are stored.
  func entries(endingAt height: Height) throws(StoreError) -> [(key: [UInt8], value: [UInt8])] {
    guard let span = try span(covering: height), span.last == height else { return [] }
    var entries: [(key: [UInt8], value: [UInt8])] = []
    while let value = try transaction.get(.blocks, span.key(piece: entries.count)) {
      entries.append((span.key(piece: entries.count), value))
    }
    return entries
  }

  /// The compressed run that begins with the first of these heights and ends within them, and its last height. Nil if
  /// there is none, or if a repair has stored some of its blocks or events by themselves.
  func frame(beginning heights: ClosedRange<Height>) throws(StoreError) -> (bytes: [UInt8], last: Height)? {
    // The key of a block that stands by itself comes before those of its run, so then no span is found.
    guard let span = try span(covering: heights.lowerBound), span.first == heights.lowerBound,
      span.last <= heights.upperBound
    else { return nil }
    var hasSingleEvents = false
    try transaction.scanLengths(.events, from: span.first.keyBytes) { key, _ in
      hasSingleEvents = Height(keyBytes: key) <= span.last
      return false
    }
    guard !hasSingleEvents else { return nil }
    return (bytes: try joinedPieces(of: span), last: span.last)
  }

  private func joinedPieces(of span: Span) throws(StoreError) -> [UInt8] {
    var bytes: [UInt8] = []
    for piece in try entries(endingAt: span.last) { bytes += piece.value }
    return bytes
  }

  private func span(covering height: Height) throws(StoreError) -> Span? {
    var found: Span?
    try transaction.scanLengths(.blocks, from: height.keyBytes) { key, _ in
      found = Self.span(ofKey: key)
      return false
    }
    return found.flatMap { $0.first <= height ? $0 : nil }
  }

  private func run(at height: Height) throws(StoreError) -> (BlockRun, Span)? {
    guard let span = try span(covering: height),
      let first = try transaction.get(StoredHeight.self, .meta, LMDBStore.Key.first), height >= first.height
    else { return nil }
    if let known = transaction.runs[span] { return (known, span) }
    let frame: [UInt8] = try joinedPieces(of: span)
    guard let run = BlockRun(frame: frame, count: span.count) else { throw damage(span, "cannot be decompressed") }
    transaction.runs.keep(run, as: span)
    return (run, span)
  }

  private func damage(_ span: Span, _ what: String) -> StoreError {
    Schema.blocks.damage(at: span.key(piece: 0), in: transaction.path, what)
  }
}

/// The runs that were read last, since readers mostly go on with the next block. Final blocks never change, so an entry is
/// valid for every transaction that finds its span.
final class RunCache: Sendable {
  private static let runsMax: Int = 8
  private static let bytesMax: Int = 4 << 20

  /// The most recently used last.
  private let entries: Mutex<[(span: RunTable.Span, run: BlockRun)]> = Mutex([])

  subscript(span: RunTable.Span) -> BlockRun? {
    entries.withLock { entries in
      guard let index = entries.lastIndex(where: { $0.span == span }) else { return nil }
      entries.append(entries.remove(at: index))
      return entries.last?.run
    }
  }

  func keep(_ run: BlockRun, as span: RunTable.Span) {
    guard run.plainBytes <= Self.bytesMax else { return }
    entries.withLock { entries in
      entries.append((span, run))
      while entries.count > Self.runsMax || entries.reduce(0, { $0 + $1.run.plainBytes }) > Self.bytesMax {
        entries.removeFirst()
      }
    }
  }
}
