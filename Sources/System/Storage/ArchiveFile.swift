// A state in chunks as one file: pieces in the order in which they came, each behind its number, its length and a checksum.
// Nothing is synced. What a crash of the process leaves is whole up to the last piece; what a loss of power leaves is found
// by its checksum when it is read, and fetched or made again.

public import Ledger
import Primitives
import Sodium
import Synchronization
import Wire

public final class ArchiveFile: StateArchive {
  private struct Piece {
    var offset: Int
    var count: Int
  }

  private struct Content {
    var pieces: [UInt32: [Piece]] = [:]
    var end = 0
    var isClosed = false
  }

  private static let headBytes = 16
  private static let pieceBytesMax = 64 << 20

  /// SCRUB-1
  public let damage: DamageLog = DamageLog()
  private let file: PosixFile
  private let content = Mutex(Content())

  private init(_ file: PosixFile) { self.file = file }

  /// An empty one, in the place of what was there.
  public static func create(_ path: String) throws(StoreError) -> ArchiveFile {
    PosixFile.remove(path)
    return ArchiveFile(try PosixFile.create(path))
  }

  /// What an earlier process wrote, without a last piece that is not whole; nil if there is no file.
  public static func open(_ path: String) throws(StoreError) -> ArchiveFile? {
    guard let file = try PosixFile.open(path) else { return nil }
    let archive = ArchiveFile(file)
    try archive.content.withLock { (content) throws(StoreError) in try archive.scan(&content) }
    try file.truncate(to: archive.content.withLock { $0.end })
    return archive
  }

  private func scan(_ content: inout Content) throws(StoreError) {
    let size = try file.size()
    var last: UInt32?
    while let (number, count, checksum) = try head(at: content.end), count <= Self.pieceBytesMax,
      content.end + Self.headBytes + count <= size, count > 0 || checksum == Self.checksum([], number)
    {
      content.pieces[number, default: []].append(Piece(offset: content.end + Self.headBytes, count: count))
      content.end += Self.headBytes + count
      last = number
    }
    if let last, let piece = content.pieces[last]?.last, try bytes(of: piece, last) == nil {
      content.pieces[last]?.removeLast()
      if content.pieces[last]?.isEmpty == true { content.pieces[last] = nil }
      content.end = piece.offset - Self.headBytes
    }
  }

  private func head(at offset: Int) throws(StoreError) -> (number: UInt32, count: Int, checksum: UInt64)? {
    var reader = WireReader(try file.read(Self.headBytes, at: offset))
    guard let number = try? reader.read(UInt32.self), let count = try? reader.read(UInt32.self),
      let checksum = try? reader.read(UInt64.self)
    else { return nil }
    return (number, Int(count), checksum)
  }

  /// Nil where they are not what was written.
  private func bytes(of piece: Piece, _ number: UInt32) throws(StoreError) -> [UInt8]? {
    guard let head = try head(at: piece.offset - Self.headBytes) else { return nil }
    let bytes = try file.read(piece.count, at: piece.offset)
    return head.checksum == Self.checksum(bytes, number) ? bytes : nil
  }

  /// Everything after this throws `closed`: whoever writes or reads a whole state in another thread ends soon.
  public func close() { content.withLock { $0.isClosed = true } }

  private var closed: StoreError { StoreError(.closed, "\(file.path) is closed.") }

  private static func checksum(_ bytes: [UInt8], _ number: UInt32) -> UInt64 {
    bytes.withUnsafeBytes { Checksum.of($0) } &+ UInt64(number)
  }

  public func append(_ bytes: [UInt8], to number: UInt32) throws(StoreError) {
    var writer = WireWriter(capacity: Self.headBytes + bytes.count)
    writer.write(number)
    writer.write(UInt32(truncatingIfNeeded: bytes.count))
    writer.write(Self.checksum(bytes, number))
    writer.write(raw: bytes)
    let piece = writer.bytes
    try content.withLock { (content) throws(StoreError) in
      guard !content.isClosed else { throw closed }
      try file.write(piece, at: content.end)
      content.pieces[number, default: []].append(Piece(offset: content.end + Self.headBytes, count: bytes.count))
      content.end += piece.count
    }
  }

  public func read(_ number: UInt32) throws(StoreError) -> [UInt8]? {
    let (found, isClosed) = content.withLock { ($0.pieces[number], $0.isClosed) }
    if isClosed { throw closed }
    guard let pieces = found else { return nil }
    var all: [UInt8] = []
    for piece in pieces {
      let found: [UInt8]?
      do throws(StoreError) {
        found = try bytes(of: piece, number)
      } catch {
        throw error.isDamage ? damage.note(error, at: .file) : error
      }
      guard let bytes = found else {
        let message = "Part \(number) of \(file.path) does not match its checksum."
        throw damage.note(StoreError(.damaged, message), at: .file)
      }
      all += bytes
    }
    return all
  }

  /// Reads every piece of a finished file, if there is one, without changing it.
  public static func verify(at path: String) throws(StoreError) {
    guard let file = try PosixFile.open(path, readOnly: true) else { return }
    let archive = ArchiveFile(file)
    try archive.content.withLock { (content) throws(StoreError) in try archive.scan(&content) }
    let found = archive.content.withLock { $0 }
    guard try file.size() == found.end else {
      throw StoreError(.damaged, "\(path) is damaged after byte \(found.end).")
    }
    for number in found.pieces.keys { _ = try archive.read(number) }
  }

  public func has(_ number: UInt32) -> Bool { content.withLock { $0.pieces[number] != nil } }
}
