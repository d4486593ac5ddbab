// A state in chunks. The records whose paths in the state tree begin with the same bits are a chunk; the hashes of the tree
// at that depth are the manifest. They fold to the state root, so the manifest is proven by what proves the root, and each
// chunk by the manifest, alone and in any order. A chunk that is too large is split by further bits (BOUND-2).

public import Primitives
import Sodium
public import Wire

/// What the state tree holds below one point.
public enum Subtree: Hashable, Sendable, WireCodable {
  case empty
  /// A record alone: its hash is the same at every depth, so its parts say that it is one.
  case record(path: Digest, valueHash: Digest)
  case many(Digest)

  /// Zero where there is nothing.
  public var hash: Digest {
    switch self {
    case .empty: .zero
    case .record(let path, let valueHash): StateTree.leafHash(path: path, valueHash: valueHash)
    case .many(let hash): hash
    }
  }

  /// The point above two others.
  static func above(_ left: Subtree, _ right: Subtree) -> Subtree {
    switch (left, right) {
    case (.empty, .empty), (.record, .empty): left
    case (.empty, .record): right
    default: .many(StateTree.innerHash(left.hash, right.hash))
    }
  }

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .empty: writer.write(UInt8(0))
    case .record(let path, let valueHash):
      writer.write(UInt8(1))
      writer.write(path)
      writer.write(valueHash)
    case .many(let hash):
      writer.write(UInt8(2))
      writer.write(hash)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    switch try reader.read(UInt8.self) {
    case 0: self = .empty
    case 1: self = .record(path: try reader.readBytes32(), valueHash: try reader.readBytes32())
    case 2: self = .many(try reader.readBytes32())
    default: throw reader.invalid("subtree")
    }
  }
}

public struct StateManifest: Hashable, Sendable, WireCodable {
  /// Records of a chunk at most, on average.
  public static let recordsPerChunk = 1024
  static let depthMax = 16

  /// By chunk: a power of two.
  public let subtrees: [Subtree]
  /// BOUND-2: split `i` replaces a chunk by those numbered `subtrees.count + 2 * i` and the next. Usually there are none.
  public private(set) var splits: [ChunkSplit] = []

  /// Nil unless there are as many as a depth has, and records alone stand where they belong. So a state has one manifest of
  /// each depth with chunks that can be proven.
  public init?(_ subtrees: [Subtree]) {
    guard subtrees.count.nonzeroBitCount == 1, subtrees.count <= 1 << Self.depthMax else { return nil }
    self.subtrees = subtrees
    for (chunk, subtree) in subtrees.enumerated() {
      if case .record(let path, _) = subtree, Self.chunk(of: path, depth: depth) != chunk { return nil }
    }
  }

  /// Nil unless each split divides an earlier chunk, once, into halves that hash to it.
  public init?(_ subtrees: [Subtree], splits: [ChunkSplit]) {
    guard splits.count <= ChunkSplit.countMax else { return nil }
    self.init(subtrees)
    var divided: Set<Int> = []
    var depths: [Int] = Array(repeating: depth, count: subtrees.count)
    for split in splits {
      let chunk: Int = Int(split.chunk)
      guard chunk < depths.count, depths[chunk] < ChunkSplit.depthMax, divided.insert(chunk).inserted,
        case .many = subtree(of: chunk), Subtree.above(split.left, split.right) == subtree(of: chunk)
      else { return nil }
      self.splits.append(split)
      depths += [depths[chunk] + 1, depths[chunk] + 1]
    }
  }

  public var depth: Int { subtrees.count.trailingZeroBitCount }

  /// The numbers of the chunks that together hold every record once, ascending.
  public var chunks: [Int] {
    let divided: Set<Int> = Set(splits.map { Int($0.chunk) })
    return (0..<subtrees.count + 2 * splits.count).filter { !divided.contains($0) }
  }

  /// The one of `chunks` that holds the record with this path.
  public func chunk(of path: Digest) -> Int {
    var (chunk, bit): (Int, Int) = (Self.chunk(of: path, depth: depth), depth)
    for (place, split) in splits.enumerated() where Int(split.chunk) == chunk {
      chunk = subtrees.count + 2 * place + (path.bit(bit) ? 1 : 0)
      bit += 1
    }
    return chunk
  }

  private func subtree(of chunk: Int) -> Subtree {
    guard chunk >= subtrees.count else { return subtrees[chunk] }
    let (place, side): (Int, Int) = (chunk - subtrees.count).quotientAndRemainder(dividingBy: 2)
    return side == 0 ? splits[place].left : splits[place].right
  }

  /// The same for everybody who cuts the same state.
  public static func depth(records: Int, perChunk: Int = recordsPerChunk) -> Int {
    var depth = 0
    while depth < depthMax, records >> depth > perChunk { depth += 1 }
    return depth
  }

  /// The chunk of a record.
  public static func chunk(of path: Digest, depth: Int) -> Int {
    depth == 0 ? 0 : Int(truncatingIfNeeded: path.words.0 >> UInt64(64 - depth))
  }

  /// Names the chunks: who cuts the same state in another way has others.
  public var name: Digest { Blake2b.hash(domain: "novation/manifest/v1", wireBytes) }

  /// What it is a manifest of.
  public var root: Digest {
    var level = subtrees
    while level.count > 1 {
      level = stride(from: 0, to: level.count - 1, by: 2).map { Subtree.above(level[$0], level[$0 + 1]) }
    }
    return level.first?.hash ?? .zero
  }

  /// Whether these bytes are all records of a chunk and no others (`RecordCoding`).
  public func holds(_ bytes: [UInt8], as chunk: Int) -> Bool {
    guard (0..<subtrees.count + 2 * splits.count).contains(chunk) else { return false }
    // The root of a tree that has nothing else.
    var alone = subtree(of: chunk)
    var chunk: Int = chunk
    while chunk >= subtrees.count {
      let (place, side): (Int, Int) = (chunk - subtrees.count).quotientAndRemainder(dividingBy: 2)
      alone = side == 1 ? .above(.empty, alone) : .above(alone, .empty)
      chunk = Int(splits[place].chunk)
    }
    for level in 0..<depth {
      alone = (chunk >> level) & 1 == 1 ? .above(.empty, alone) : .above(alone, .empty)
    }
    var builder = StateTree.Builder(count: Self.recordsPerChunk)
    do throws(WireError) {
      try RecordCoding.scan(bytes) { table, key, value in
        builder.add(table: table, key: key, value: value)
        return true
      }
    } catch {
      return false
    }
    return builder.finish().root == alone.hash
  }

  /// Without splits these are the bytes of protocol version 1. With splits they begin with an empty list, which no manifest of
  /// that version does.
  public func encode(to writer: inout WireWriter) {
    guard !splits.isEmpty else { return writer.write(subtrees) }
    writer.write([Subtree]())
    writer.write(subtrees)
    writer.write(splits)
  }

  /// Whether the manifest that the reader is at has splits, without decoding it.
  public static func hasSplits(_ reader: inout WireReader) throws(WireError) -> Bool {
    try reader.read(UInt32.self) == 0
  }

  public init(from reader: inout WireReader) throws(WireError) {
    var subtrees: [Subtree] = try reader.readArray(limit: 1 << Self.depthMax)
    var splits: [ChunkSplit] = []
    if subtrees.isEmpty {
      subtrees = try reader.readArray(limit: 1 << Self.depthMax)
      splits = try reader.readArray(limit: ChunkSplit.countMax)
      guard !splits.isEmpty else { throw reader.invalid("manifest") }
    }
    guard let manifest = Self(subtrees, splits: splits) else { throw reader.invalid("manifest") }
    self = manifest
  }
}
