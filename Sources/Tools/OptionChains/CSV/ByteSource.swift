// The layers under the CSV reader: a file, then gzip, then UTF-16. Each holds one small buffer.

import Glibc
import Platform

protocol ByteSource: AnyObject {
  /// Writes at least one byte into `buffer`, which is not empty, or returns 0 at the end.
  func read(into buffer: UnsafeMutableRawBufferPointer) throws(CSVError) -> Int
}

extension ByteSource {
  /// Fills `buffer`, unless the source ends first.
  func fill(_ buffer: UnsafeMutableRawBufferPointer) throws(CSVError) -> Int {
    var filled: Int = 0
    while filled < buffer.count {
      let count: Int = try read(into: UnsafeMutableRawBufferPointer(rebasing: buffer[filled...]))
      guard count > 0 else { break }
      filled += count
    }
    return filled
  }

  /// The next `count` bytes; fewer only at the end.
  func take(_ count: Int) throws(CSVError) -> [UInt8] {
    let buffer: UnsafeMutableRawBufferPointer = .allocate(byteCount: count, alignment: 1)
    defer { buffer.deallocate() }
    return Array(buffer[..<(try fill(buffer))])
  }
}

/// A regular file or a pipe.
final class FileSource: ByteSource {
  /// Bytes on disk; 0 for a pipe.
  let size: Int64
  private(set) var consumed: Int64 = 0
  private let path: String
  private let descriptor: Int32
  private var first: [UInt8]

  init(path: String) throws(CSVError) {
    self.path = path
    do throws(FileError) {
      (descriptor, first) = try FileAccess.openToRead(path)
    } catch {
      throw CSVError(error.description)
    }
    size = FileAccess.size(of: path)
  }

  deinit { close(descriptor) }

  func read(into buffer: UnsafeMutableRawBufferPointer) throws(CSVError) -> Int {
    guard first.isEmpty else {
      buffer[0] = first.removeFirst()
      return 1
    }
    while true {
      let count: Int = Glibc.read(descriptor, buffer.baseAddress, buffer.count)
      if count >= 0 {
        consumed += Int64(count)
        return count
      }
      guard errno == EINTR else { throw CSVError("cannot read \(path): \(String(cString: strerror(errno)))") }
    }
  }
}

/// Puts back the bytes that were read to recognise a format.
final class PrefixedSource: ByteSource {
  private var prefix: ArraySlice<UInt8>
  private let rest: any ByteSource

  init(_ prefix: ArraySlice<UInt8>, _ rest: any ByteSource) {
    self.prefix = prefix
    self.rest = rest
  }

  func read(into buffer: UnsafeMutableRawBufferPointer) throws(CSVError) -> Int {
    guard !prefix.isEmpty else { return try rest.read(into: buffer) }
    let count: Int = min(prefix.count, buffer.count)
    buffer.copyBytes(from: prefix.prefix(count))
    prefix.removeFirst(count)
    return count
  }
}
