// Streaming decompression of gzip (RFC 1952) through zlib.

import CZlib

/// The contents of all members, one after the other. Each member's checksum is verified at its end.
final class GzipSource: ByteSource {
  static let magic: [UInt8] = [0x1f, 0x8b]

  private let path: String
  private let source: any ByteSource
  private let input: UnsafeMutableRawBufferPointer = .allocate(byteCount: 128 << 10, alignment: 1)
  /// zlib keeps a pointer to the stream, so it must not move.
  private let stream: UnsafeMutablePointer<z_stream> = .allocate(capacity: 1)
  private var isBetweenMembers: Bool = false

  init(_ source: any ByteSource, path: String) throws(CSVError) {
    self.source = source
    self.path = path
    stream.initialize(to: z_stream())
    // A window of 15 bits, plus 16 to select the gzip wrapper.
    guard inflateInit2_(stream, 15 + 16, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size)) == Z_OK else {
      throw CSVError("\(path): zlib cannot start")
    }
  }

  deinit {
    inflateEnd(stream)
    stream.deallocate()
    input.deallocate()
  }

  func read(into buffer: UnsafeMutableRawBufferPointer) throws(CSVError) -> Int {
    let room: UInt32 = UInt32(clamping: buffer.count)
    stream.pointee.next_out = buffer.baseAddress?.assumingMemoryBound(to: UInt8.self)
    stream.pointee.avail_out = room
    while stream.pointee.avail_out == room {
      if stream.pointee.avail_in == 0, try !refill() {
        guard isBetweenMembers else { throw CSVError("\(path): the compressed file is truncated") }
        return 0
      }
      if isBetweenMembers, !startMember() { continue }
      switch inflate(stream, Z_NO_FLUSH) {
      case Z_OK: break
      case Z_STREAM_END: isBetweenMembers = true
      default: throw CSVError("\(path): damaged gzip data")
      }
    }
    return Int(room - stream.pointee.avail_out)
  }

  private func refill() throws(CSVError) -> Bool {
    stream.pointee.avail_in = UInt32(try source.read(into: input))
    stream.pointee.next_in = input.baseAddress?.assumingMemoryBound(to: UInt8.self)
    return stream.pointee.avail_in > 0
  }

  /// Skips the zeros with which block devices pad a file, as gzip(1) does. False if that used up the input.
  private func startMember() -> Bool {
    while stream.pointee.avail_in > 0, stream.pointee.next_in.pointee == 0 {
      stream.pointee.next_in += 1
      stream.pointee.avail_in -= 1
    }
    guard stream.pointee.avail_in > 0 else { return false }
    inflateReset(stream)
    isBetweenMembers = false
    return true
  }
}
