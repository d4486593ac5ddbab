// Text files as Windows saves them: Notepad adds a byte order mark, and PowerShell's `>` writes UTF-16.

public enum TextEncoding {
  /// The text as UTF-8 without a byte order mark. Bytes that have no mark, or are not valid UTF-16 after one, come back
  /// unchanged.
  public static func utf8(_ bytes: [UInt8]) -> [UInt8] {
    if bytes.starts(with: [0xef, 0xbb, 0xbf]) { return Array(bytes.dropFirst(3)) }
    let isLittleEndian: Bool = bytes.starts(with: [0xff, 0xfe])
    guard isLittleEndian || bytes.starts(with: [0xfe, 0xff]) else { return bytes }
    // An odd byte at the end is what remains of a line ending after a Unix tool has edited the file.
    let units = stride(from: 2, to: bytes.count - 1, by: 2).lazy.map { (index: Int) -> UInt16 in
      let unit: UInt16 = UInt16(bytes[index]) << 8 | UInt16(bytes[index + 1])
      return isLittleEndian ? unit.byteSwapped : unit
    }
    var text: [UInt8] = []
    // Reserved at once: growing would leave copies of a password behind.
    text.reserveCapacity(bytes.count / 2 * 3)
    let isInvalid: Bool = transcode(units.makeIterator(), from: UTF16.self, to: UTF8.self, stoppingOnError: true) {
      text.append($0)
    }
    return isInvalid ? bytes : text
  }

  /// The same for a format that starts with an ASCII character and has no zero bytes in UTF-8, such as JSON. Its first
  /// bytes also reveal UTF-16 without a mark, and UTF-32 (RFC 4627, section 3).
  public static func utf8(startingWithASCII bytes: [UInt8]) -> [UInt8] {
    guard bytes.count >= 4, bytes[..<4].contains(0) else { return utf8(bytes) }
    let isBigEndian: Bool = bytes[0] == 0
    guard bytes.count % 4 == 0, isBigEndian ? bytes[1] == 0 : bytes[2] == 0 && bytes[3] == 0 else {
      guard isBigEndian != (bytes[1] == 0) else { return utf8(bytes) }
      let text: [UInt8] = utf8((isBigEndian ? [0xfe, 0xff] : [0xff, 0xfe]) + bytes)
      return text.count < bytes.count ? text : bytes
    }
    var text: [UInt8] = []
    for start in stride(from: 0, to: bytes.count, by: 4) {
      let unit: UInt32 = bytes[start..<start + 4].reduce(0) { $0 << 8 | UInt32($1) }
      guard let scalar = Unicode.Scalar(isBigEndian ? unit : unit.byteSwapped), unit != 0 else { return bytes }
      UTF8.encode(scalar) { text.append($0) }
    }
    return utf8(text)
  }
}
