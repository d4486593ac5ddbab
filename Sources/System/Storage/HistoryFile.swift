// A range of final blocks, with their events and certificates, in a file that never changes: what a backup keeps of the past.
// One frame a block (its length in four bytes, then the encoding), ascending and without gaps. What is in it is known by its
// digest, which is kept elsewhere.

public import Ledger
public import Primitives
import Sodium
import Wire

/// What a history file holds.
public struct HistoryPart: Hashable, Sendable {
  /// Heights of its first and last block.
  public var first: Height
  public var last: Height
  /// Length of the file.
  public var bytes: Int
  /// Of the whole file.
  public var digest: Digest

  public init(first: Height, last: Height, bytes: Int, digest: Digest) {
    self.first = first
    self.last = last
    self.bytes = bytes
    self.digest = digest
  }
}

extension LedgerStore {
  /// A block with its events and its certificate, without the records that it changed. Throws `missing` if it is forgotten.
  public func past(at height: Height) throws(StoreError) -> LedgerCommit {
    guard let block = try block(at: height) else {
      throw StoreError(.missing, "The ledger does not have block \(height).")
    }
    var commit = LedgerCommit(blocks: [block])
    if let certificate = try certificate(at: height) { commit.certificates = [certificate] }
    if let bytes = try events(at: height) { commit.events = [StoredEvents(height: height, bytes: bytes)] }
    return commit
  }
}

/// One block in such a file.
private struct HistoryEntry: WireCodable {
  var block: StoredBlock
  /// Empty for none; neither events nor a certificate ever are.
  var events: [UInt8]
  var certificate: [UInt8]

  init(_ commit: LedgerCommit) {
    block = commit.blocks[0]
    events = commit.events.first?.bytes ?? []
    certificate = commit.certificates.first?.bytes ?? []
  }

  func encode(to writer: inout WireWriter) {
    writer.write(block)
    writer.write(bytes: events)
    writer.write(bytes: certificate)
  }

  init(from reader: inout WireReader) throws(WireError) {
    block = try StoredBlock(from: &reader)
    // One expiry can settle a million positions; the frame has the file's bounds.
    events = try reader.readBytes(limit: reader.remaining)
    certificate = try reader.readBytes(limit: StoredBlock.Limits.bytes)
  }
}

public enum HistoryFile {
  /// Bytes between two syncs of a file that is written, of a read, and of the blocks of one commit.
  private static let stepBytes = 8 << 20

  /// Writes the blocks of a store into a new file, and reads it back from the disk. `progress` is told the last height that
  /// is done. Throws `missing` if the store has forgotten one of them.
  public static func write(
    _ heights: ClosedRange<Height>, of store: any LedgerStore, to path: String, progress: (Height) -> Void = { _ in }
  ) throws(StoreError) -> HistoryPart {
    let file = try PosixFile.create(path)
    var (end, synced) = (0, 0)
    var digest = Blake2bStream()
    for height in heights {
      var frame = WireWriter(capacity: 1 << 16)
      frame.write(bytes: HistoryEntry(try store.past(at: height)).wireBytes)
      try file.write(frame.bytes, at: end)
      digest.update(frame.bytes)
      end += frame.bytes.count
      guard end - synced >= stepBytes || height == heights.upperBound else { continue }
      // Little at a time, so that a node on the same disk does not wait for much.
      try file.synchronise(metadata: height == heights.upperBound)
      file.dropFromCache()
      synced = end
      progress(height)
    }
    try PosixFile.synchroniseDirectory(of: path)
    let part = HistoryPart(first: heights.lowerBound, last: heights.upperBound, bytes: end, digest: digest.finish())
    try verify(part, at: path) { _ in progress(part.last) }
    return part
  }

  /// Reads the file whole and throws `missing` or `damaged` unless it is the one that was written. `progress` is told the bytes
  /// that are done.
  public static func verify(
    _ part: HistoryPart, at path: String, progress: (Int) -> Void = { _ in }
  ) throws(StoreError) {
    let file = try open(path)
    let size = try file.size()
    guard size == part.bytes else { throw damage(path, "has \(size) bytes instead of \(part.bytes)") }
    var digest = Blake2bStream()
    for offset in stride(from: 0, to: part.bytes, by: stepBytes) {
      digest.update(try file.read(min(stepBytes, part.bytes - offset), at: offset))
      progress(offset)
    }
    file.dropFromCache()
    guard digest.finish() == part.digest else { throw damage(path, "does not match its checksum") }
  }

  /// Gives the blocks of a verified file in commits that follow each other.
  public static func read(
    _ part: HistoryPart, at path: String, _ body: (LedgerCommit) throws(StoreError) -> Void
  ) throws(StoreError) {
    let file = try open(path)
    var commit = LedgerCommit()
    var (offset, begun) = (0, 0)
    var next = part.first
    while offset < part.bytes {
      let entry = try Self.entry(of: file, at: &offset, end: part.bytes)
      guard entry.block.height == next else {
        throw damage(path, "has block \(entry.block.height) in place of \(next)")
      }
      commit.blocks.append(entry.block)
      if !entry.events.isEmpty { commit.events.append(StoredEvents(height: next, bytes: entry.events)) }
      if !entry.certificate.isEmpty {
        commit.certificates.append(StoredCertificate(height: next, bytes: entry.certificate))
      }
      next = next &+ 1
      if offset - begun >= stepBytes || offset == part.bytes {
        try body(commit)
        commit = LedgerCommit()
        begun = offset
      }
    }
    guard next == part.last &+ 1 else { throw damage(path, "ends before block \(part.last)") }
  }

  /// The entry in a file that has bytes up to `end`; moves `offset` behind it.
  private static func entry(of file: PosixFile, at offset: inout Int, end: Int) throws(StoreError) -> HistoryEntry {
    let begin = offset
    var head = WireReader(try file.read(4, at: begin))
    let length = try? head.readCount(limit: end - begin)
    let bytes = try file.read(length ?? 0, at: begin + 4)
    guard let length, let entry = try? WireReader.decode(HistoryEntry.self, from: bytes) else {
      throw damage(file.path, "cannot be decoded from byte \(begin) on")
    }
    offset = begin + 4 + length
    return entry
  }

  private static func open(_ path: String) throws(StoreError) -> PosixFile {
    guard let file = try PosixFile.open(path, readOnly: true) else {
      throw StoreError(.missing, "The backup needs \(path), which is missing.", advice: advice)
    }
    return file
  }

  private static func damage(_ path: String, _ what: String) -> StoreError {
    StoreError(.damaged, "\(path) \(what).", advice: advice)
  }

  private static let advice = "Restore that file from another copy, or use a different full backup."
}
