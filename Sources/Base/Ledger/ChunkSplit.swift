// Splitting the chunks of a state that are too large for one message (BOUND-2 of docs/spec/protocol/bounds.md).
//
// Users choose their keys, so they can put any number of records into one chunk. Such a chunk is halved by the next bit of its
// records' paths until every part is small enough. The halves are the children of its node in the state tree, so the root
// proves each of them.

import Primitives
import Sodium
public import Wire

/// The two children of a chunk's node in the state tree.
public struct ChunkSplit: Hashable, Sendable, WireCodable {
  /// Of one manifest, which then still fits into a message.
  static let countMax: Int = 1 << 15
  /// Bits of a path.
  static let depthMax: Int = 256

  public var chunk: UInt32
  public var left: Subtree
  public var right: Subtree

  public func encode(to writer: inout WireWriter) {
    writer.write(chunk)
    writer.write(left)
    writer.write(right)
  }

  public init(chunk: UInt32, left: Subtree, right: Subtree) {
    self.chunk = chunk
    self.left = left
    self.right = right
  }

  public init(from reader: inout WireReader) throws(WireError) {
    chunk = try reader.read()
    left = try Subtree(from: &reader)
    right = try Subtree(from: &reader)
  }
}

extension StateManifest {
  /// The manifest of the same state in which these chunks are split into parts of at most `bytesMax`, or of one record. The
  /// parts are added to `archive`, which holds the chunks. The result depends on the state alone.
  ///
  /// One oversized chunk at a time is in memory.
  public func splitting(
    _ oversized: [Int], in archive: any StateArchive, bytesMax: Int
  ) throws(StoreError) -> StateManifest {
    guard !oversized.isEmpty else { return self }
    var splitter: ChunkSplitter = ChunkSplitter(archive: archive, bytesMax: bytesMax, firstNumber: subtrees.count)
    for chunk in oversized { try splitter.split(chunk, depth: depth) }
    guard let manifest = StateManifest(subtrees, splits: splitter.splits) else {
      throw StoreError(.inconsistent, "The state cannot be cut into chunks of at most \(bytesMax) bytes.")
    }
    return manifest
  }
}

private struct ChunkSplitter {
  private struct Record {
    let path: Digest
    let valueHash: Digest
    /// Where its encoding is in the chunk.
    let range: Range<Int>
  }

  private let archive: any StateArchive
  private let bytesMax: Int
  private let firstNumber: Int
  private(set) var splits: [ChunkSplit] = []

  init(archive: any StateArchive, bytesMax: Int, firstNumber: Int) {
    self.archive = archive
    self.bytesMax = bytesMax
    self.firstNumber = firstNumber
  }

  mutating func split(_ chunk: Int, depth: Int) throws(StoreError) {
    let bytes: [UInt8] = try archive.read(UInt32(truncatingIfNeeded: chunk)) ?? []
    var records: [Record] = []
    do throws(WireError) {
      try RecordCoding.scan(bytes) { table, key, value in
        let start: Int = records.last?.range.upperBound ?? 0
        // A table number and two lengths precede key and value.
        let end: Int = start + 9 + key.count + value.count
        records.append(
          Record(path: StateTree.path(table: table, key: key), valueHash: Blake2b.hash(value), range: start..<end))
        return true
      }
    } catch {
      throw StoreError(.damaged, "Chunk \(chunk) of the checkpoint does not decode: \(error).")
    }
    if isOversized(records, depth: depth) { _ = try halve(records, of: bytes, number: chunk, depth: depth) }
  }

  private func isOversized(_ records: [Record], depth: Int) -> Bool {
    records.count > 1 && depth < ChunkSplit.depthMax && records.reduce(0) { $0 + $1.range.count } > bytesMax
  }

  /// Recursion is bounded by the bits of a path.
  private mutating func halve(
    _ records: [Record], of bytes: [UInt8], number: Int, depth: Int
  ) throws(StoreError) -> Subtree {
    let place: Int = splits.count
    splits.append(ChunkSplit(chunk: UInt32(truncatingIfNeeded: number), left: .empty, right: .empty))
    let first: Int = firstNumber + 2 * place
    let left: Subtree = try store(records.filter { !$0.path.bit(depth) }, of: bytes, number: first, depth: depth + 1)
    let right: Subtree = try store(
      records.filter { $0.path.bit(depth) }, of: bytes, number: first + 1, depth: depth + 1)
    splits[place].left = left
    splits[place].right = right
    return .above(left, right)
  }

  private mutating func store(
    _ records: [Record], of bytes: [UInt8], number: Int, depth: Int
  ) throws(StoreError) -> Subtree {
    if isOversized(records, depth: depth) { return try halve(records, of: bytes, number: number, depth: depth) }
    var part: [UInt8] = []
    for record in records { part += bytes[record.range] }
    try archive.append(part, to: UInt32(truncatingIfNeeded: number))
    return Self.subtree(records, depth: depth)
  }

  private static func subtree(_ records: [Record], depth: Int) -> Subtree {
    guard records.count > 1, depth < ChunkSplit.depthMax else {
      return records.first.map { .record(path: $0.path, valueHash: $0.valueHash) } ?? .empty
    }
    return .above(
      subtree(records.filter { !$0.path.bit(depth) }, depth: depth + 1),
      subtree(records.filter { $0.path.bit(depth) }, depth: depth + 1))
  }
}
