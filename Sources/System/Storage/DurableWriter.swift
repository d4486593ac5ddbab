// Writes to the journal that are durable when they return, in one system call each.

import Glibc
import Ledger

/// A second descriptor of a file, opened with `O_DSYNC` and, where the file system allows it, `O_DIRECT`. Direct writes send just
/// their sectors to the disk; through the page cache every write would dirty and write back whole pages.
///
/// Offsets and lengths are multiples of 512. Not safe for use by two threads at once.
final class DurableWriter {
  private static let alignment: Int = 4096
  private static let bufferBytes: Int = 256 << 10

  private let direct: PosixFile?
  private let buffered: PosixFile
  /// False once the file system has refused a direct write, as it does on a disk with larger sectors.
  private var isDirect: Bool = true
  /// Direct writes need aligned memory.
  private let buffer: UnsafeMutableRawBufferPointer

  /// Both descriptors are opened now, so the file may be renamed afterwards.
  init(path: String) throws(StoreError) {
    buffered = try PosixFile.openForDurableWrites(path, isDirect: false)
    direct = try? PosixFile.openForDurableWrites(path, isDirect: true)
    buffer = .allocate(byteCount: Self.bufferBytes, alignment: Self.alignment)
  }

  deinit { buffer.deallocate() }

  /// `name`: what the file is called now, for errors.
  func write(_ bytes: [UInt8], at offset: Int, name: String) throws(StoreError) {
    let isLarge: Bool = bytes.count > buffer.count
    let aligned: UnsafeMutableRawBufferPointer =
      isLarge ? .allocate(byteCount: bytes.count, alignment: Self.alignment) : buffer
    defer { if isLarge { aligned.deallocate() } }
    bytes.withUnsafeBytes { aligned.copyMemory(from: $0) }
    let code: Int32 = write(UnsafeRawBufferPointer(rebasing: aligned[..<bytes.count]), at: offset)
    guard code == 0 else { throw PosixFile.failure("write", name, code: code) }
  }

  /// In small pieces, so that another file's sync never waits for much.
  func writeZeros(_ range: Range<Int>, name: String) throws(StoreError) {
    buffer.initializeMemory(as: UInt8.self, repeating: 0)
    for offset in stride(from: range.lowerBound, to: range.upperBound, by: buffer.count) {
      let count: Int = min(buffer.count, range.upperBound - offset)
      let code: Int32 = write(UnsafeRawBufferPointer(rebasing: buffer[..<count]), at: offset)
      guard code == 0 else { throw PosixFile.failure("write", name, code: code) }
    }
  }

  /// Returns zero or an error number.
  private func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) -> Int32 {
    if isDirect, let direct {
      let code: Int32 = direct.tryWrite(bytes, at: offset)
      guard code == EINVAL else { return code }
      isDirect = false
    }
    return buffered.tryWrite(bytes, at: offset)
  }
}
