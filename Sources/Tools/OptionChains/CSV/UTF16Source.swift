/// Converts UTF-16, which Excel's "Unicode Text" and PowerShell's `>` write, to UTF-8.
final class UTF16Source: ByteSource {
  private static let chunkBytes: Int = 64 << 10

  private let source: any ByteSource
  private let isLittleEndian: Bool
  private var output: ArraySlice<UInt8> = []
  /// The first half of a surrogate pair that ended the previous chunk.
  private var lead: UInt16?

  init(_ source: any ByteSource, isLittleEndian: Bool) {
    self.source = source
    self.isLittleEndian = isLittleEndian
  }

  func read(into buffer: UnsafeMutableRawBufferPointer) throws(CSVError) -> Int {
    while output.isEmpty {
      let bytes: [UInt8] = try source.take(Self.chunkBytes)
      guard !bytes.isEmpty else { return 0 }
      convert(bytes)
    }
    let count: Int = min(output.count, buffer.count)
    buffer.copyBytes(from: output.prefix(count))
    output.removeFirst(count)
    return count
  }

  /// Only the last chunk can have an odd length. Half a character becomes U+FFFD, so a cut number is no number.
  private func convert(_ bytes: [UInt8]) {
    var units: [UInt16] = lead.map { [$0] } ?? []
    for index in stride(from: 0, to: bytes.count - 1, by: 2) {
      let unit: UInt16 = UInt16(bytes[index]) << 8 | UInt16(bytes[index + 1])
      units.append(isLittleEndian ? unit.byteSwapped : unit)
    }
    if bytes.count % 2 == 1, bytes[bytes.count - 1] > 0x20 { units.append(0xfffd) }
    lead = units.last.map(UTF16.isLeadSurrogate) == true ? units.removeLast() : nil
    output = Array(String(decoding: units, as: UTF16.self).utf8)[...]
  }
}
