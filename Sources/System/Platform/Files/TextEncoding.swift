// Text files as Windows saves them: Notepad adds a byte order mark, and PowerShell's `>` writes UTF-16.
// Only a mark selects an encoding. Everything else is taken for UTF-8, and its reader refuses it if it is not.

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
}
