// A range of final blocks, with their events and certificates, in a file that never changes: what a backup keeps of the past.
// Its frames ascend without gaps, and each is a run (STORE-6) or one plain block: see docs/spec/operations/storage.md. What is in
// it is known by its digest, which is kept elsewhere.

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

private enum HistoryFrame {
  static let blocksMax: Int = 64
  static let bytesEnough: Int = 1 << 20
  /// Begins a run. No plain block begins with it: it is not a height.
  private static let marker: [UInt8] = Array(repeating: 0xff, count: 8)

  /// One frame, or one for each block if they are too large for a run.
  static func encode(_ blocks: [PastBlock], chain: Digest) -> [UInt8] {
    if let run = BlockRun.compress(blocks.map(\.member)[...], chain: chain) {
      return encode(run: run, certificates: blocks.map(\.certificate))
    }
    var file = WireWriter()
    for past in blocks {
      var frame = WireWriter()
      frame.write(past.block)
      frame.write(bytes: past.events ?? [])
      frame.write(bytes: past.certificate ?? [])
      file.write(bytes: frame.bytes)
    }
    return file.bytes
  }

  /// The frame of blocks that are already compressed into `run`, with the certificate of each.
  static func encode(run: [UInt8], certificates: [[UInt8]?]) -> [UInt8] {
    var frame = WireWriter()
    frame.write(raw: marker)
    frame.write(UInt32(certificates.count))
    frame.write(bytes: run)
    for certificate in certificates { frame.write(bytes: certificate ?? []) }
    var file = WireWriter()
    file.write(bytes: frame.finish())
    return file.finish()
  }

  /// `bytes`: a frame without its length.
  static func decode(_ bytes: [UInt8]) throws(WireError) -> [PastBlock] {
    var reader = WireReader(bytes)
    func field() throws(WireError) -> [UInt8]? {
      let value = try reader.readBytes(limit: bytes.count)
      return value.isEmpty ? nil : value
    }
    var blocks: [PastBlock] = []
    if bytes.starts(with: marker) {
      _ = try reader.read(raw: marker.count)
      let count = try reader.readCount(limit: blocksMax)
      guard let frame = try field(), let run = BlockRun(frame: frame, count: count) else { throw reader.invalid("run") }
      for index in 0..<count {
        guard let block = run.block(at: index) else { throw reader.invalid("block") }
        blocks.append(PastBlock(block: block, events: run.events(at: index), certificate: try field()))
      }
    } else {
      blocks = [PastBlock(block: try StoredBlock(from: &reader), events: try field(), certificate: try field())]
    }
    try reader.finish()
    return blocks
  }
}

/// Makes frames of consecutive blocks. A run of the ledger becomes a frame as it is, and other blocks wait to fill one.
private struct FrameBuilder {
  private let chain: Digest
  private var waiting: [PastBlock] = []
  private var waitingBytes: Int = 0

  init(chain: Digest) { self.chain = chain }

  /// Returns the frames that are complete now, which may be none.
  mutating func add(_ stretch: PastStretch, isLast: Bool) -> [UInt8] {
    switch stretch {
    case .run(let run, let certificates): return flush() + HistoryFrame.encode(run: run, certificates: certificates)
    case .single(let past):
      waiting.append(past)
      waitingBytes += past.member.plainBytes
      let isFull = waiting.count >= HistoryFrame.blocksMax || waitingBytes >= HistoryFrame.bytesEnough
      return isFull || isLast ? flush() : []
    }
  }

  private mutating func flush() -> [UInt8] {
    guard !waiting.isEmpty else { return [] }
    let frames = HistoryFrame.encode(waiting, chain: chain)
    waiting = []
    waitingBytes = 0
    return frames
  }
}

public enum HistoryFile {
  private static let stepBytes: Int = BlockCopier.stepBytes

  /// Writes the blocks of a store into a new file, and reads it back from the disk. `progress` is told the last height that
  /// is done. Throws `missing` if the store has forgotten one of them, and `damaged` if one of them is not whole.
  public static func write(
    _ heights: ClosedRange<Height>, of store: LMDBStore, to path: String,
    progress: (Height) throws(StoreError) -> Void = { _ in }
  ) throws(StoreError) -> HistoryPart {
    let oldest: Height? = try store.firstHeight()
    let file = try PosixFile.create(path)
    var (end, unsynced) = (0, 0)
    var next: Height = heights.lowerBound
    var builder = FrameBuilder(chain: store.chain)
    var digest = Blake2bStream()
    while next <= heights.upperBound {
      let frameLimit: Height = next.saturatingAdding(Height(HistoryFrame.blocksMax - 1))
      let stretch = try store.stretch(beginning: next...min(heights.upperBound, frameLimit))
      next += Height(stretch.count)
      unsynced += stretch.plainBytes
      let isLast = next > heights.upperBound
      let frames: [UInt8] = builder.add(stretch, isLast: isLast)
      guard !frames.isEmpty else { continue }
      try file.write(frames, at: end)
      digest.update(frames)
      end += frames.count
      guard unsynced >= stepBytes || isLast else { continue }
      // Little at a time, so that a node on the same disk does not wait for much.
      try file.synchronise(metadata: isLast)
      file.dropFromCache()
      unsynced = 0
      try progress(next - 1)
    }
    try PosixFile.synchroniseDirectory(of: path)
    let part = HistoryPart(first: heights.lowerBound, last: heights.upperBound, bytes: end, digest: digest.finish())
    // Nothing more is written, so nothing needs to be stopped.
    try verify(part, at: path) { _ in try? progress(part.last) }
    // The ledger's runs were copied unread, so this is also their check. Only a ledger's first block may lack events.
    func step() { try? progress(part.last) }
    try read(part, at: path, step: step) { (past) throws(StoreError) in
      if past.events == nil, past.block.height != oldest { throw store.missingEvents(at: past.block.height) }
    }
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
    var offset = 0
    guard try frame(of: file, at: &offset, end: size).first?.block.height == part.first else {
      throw damage(path, "does not begin with block \(part.first)")
    }
  }

  /// Throws `damaged` unless the file decodes to the part's heights. `step` is called every few megabytes.
  public static func decode(_ part: HistoryPart, at path: String, step: () -> Void = {}) throws(StoreError) {
    try read(part, at: path, step: step) { _ in }
  }

  private static func read(
    _ part: HistoryPart, at path: String, step: () -> Void, _ body: (PastBlock) throws(StoreError) -> Void
  ) throws(StoreError) {
    var bytes = 0
    try read(part, at: path) { (past) throws(StoreError) in
      try body(past)
      bytes += past.member.plainBytes
      guard bytes >= stepBytes else { return }
      bytes = 0
      step()
    }
  }

  /// Throws `damaged` unless each of the file's blocks that `store` still has is the same there. Certificates are left out,
  /// since a ledger may have replaced them. `step` is called every thousand blocks.
  public static func compare(_ part: HistoryPart, at path: String, with store: LMDBStore, step: () -> Void)
    throws(StoreError)
  {
    try read(part, at: path) { (past) throws(StoreError) in
      let height = past.block.height
      if height % 1000 == 0 { step() }
      guard try !store.contradicts(past.block, events: past.events) else {
        throw damage(path, "has another block \(height) than the ledger")
      }
    }
  }

  static func read(
    _ part: HistoryPart, at path: String, _ body: (PastBlock) throws(StoreError) -> Void
  ) throws(StoreError) {
    let file = try open(path)
    defer { file.dropFromCache() }
    var (offset, next) = (0, part.first)
    while offset < part.bytes {
      for past in try frame(of: file, at: &offset, end: part.bytes) {
        guard past.block.height == next else {
          throw damage(path, "has block \(past.block.height) in place of \(next)")
        }
        try body(past)
        next = next &+ 1
      }
    }
    guard next == part.last &+ 1 else { throw damage(path, "does not end with block \(part.last)") }
  }

  /// The frame in a file that has bytes up to `end`; moves `offset` behind it.
  private static func frame(of file: PosixFile, at offset: inout Int, end: Int) throws(StoreError) -> [PastBlock] {
    let begin = offset
    var head = WireReader(try file.read(4, at: begin))
    let length = try? head.readCount(limit: end - begin)
    let bytes = try file.read(length ?? 0, at: begin + 4)
    guard let length, let blocks = try? HistoryFrame.decode(bytes) else {
      throw damage(file.path, "cannot be decoded from byte \(begin) on")
    }
    offset = begin + 4 + length
    return blocks
  }

  private static func open(_ path: String) throws(StoreError) -> PosixFile {
    guard let file = try PosixFile.open(path, readOnly: true, remedy: advice) else {
      throw StoreError(.missing, "The backup needs \(path), which is missing.", advice: advice)
    }
    return file
  }

  private static func damage(_ path: String, _ what: String) -> StoreError {
    StoreError(.damaged, "\(path) \(what).", advice: advice)
  }

  private static let advice = "Restore that file from another copy, or use a different full backup."
}
