/// Recognises a file's compression and encoding by its first bytes, whatever its name.
enum TextSource {
  private static let sniffedBytes: Int = 512

  private static let otherFormats: [(offset: Int, magic: [UInt8], name: String, advice: String)] = [
    (0, [0x50, 0x4b, 3, 4], "a ZIP archive or an Excel workbook", "unpack it, or save the sheet as CSV"),
    (0, [0xd0, 0xcf, 0x11, 0xe0], "an Excel workbook", "save the sheet as CSV"),
    (0, Array("PAR1".utf8), "a Parquet file", "convert it to CSV"),
    (0, [0x28, 0xb5, 0x2f, 0xfd], "compressed with zstd", "unpack it"),
    (0, [0xfd, 0x37, 0x7a, 0x58, 0x5a], "compressed with xz", "unpack it"),
    (4, Array("1AY&SY".utf8), "compressed with bzip2", "unpack it"),
    (0, GzipSource.magic, "compressed with gzip twice", "unpack it once"),
    (257, Array("ustar".utf8), "a tar archive", "unpack it"),
    (0, [0xff, 0xfe, 0, 0], "UTF-32 text", "save it as UTF-8"),
    (0, [0, 0, 0xfe, 0xff], "UTF-32 text", "save it as UTF-8"),
  ]

  /// The text of `file` without a byte order mark, in UTF-8 or Windows-1252.
  static func open(_ file: any ByteSource, path: String) throws(CSVError) -> any ByteSource {
    var source: any ByteSource = file
    var start: [UInt8] = try source.take(sniffedBytes)
    if start.starts(with: GzipSource.magic) {
      source = try GzipSource(PrefixedSource(start[...], source), path: path)
      start = try source.take(sniffedBytes)
    }
    for format in otherFormats where start.dropFirst(format.offset).starts(with: format.magic) {
      throw CSVError("\(path) is \(format.name), not CSV or CSV.gz; \(format.advice)", kind: .notCSV)
    }
    if start.starts(with: [0xef, 0xbb, 0xbf]) { return PrefixedSource(start[3...], source) }
    if start.starts(with: [0xff, 0xfe]) || start.starts(with: [0xfe, 0xff]) {
      return UTF16Source(PrefixedSource(start[2...], source), isLittleEndian: start[0] == 0xff)
    }
    guard !start.prefix(2).contains(0) else {
      throw CSVError("\(path) is not UTF-8 text, and has no byte order mark; save it as UTF-8", kind: .notCSV)
    }
    return PrefixedSource(start[...], source)
  }

  /// Windows-1252 differs from Latin-1 in 0x80 to 0x9f only.
  private static let windows1252: [UInt16] = [
    0x20ac, 0x81, 0x201a, 0x192, 0x201e, 0x2026, 0x2020, 0x2021, 0x2c6, 0x2030, 0x160, 0x2039, 0x152, 0x8d, 0x17d, 0x8f,
    0x90, 0x2018, 0x2019, 0x201c, 0x201d, 0x2022, 0x2013, 0x2014, 0x2dc, 0x2122, 0x161, 0x203a, 0x153, 0x9d, 0x17e,
    0x178,
  ]

  /// Bytes that are not valid UTF-8 are read as Windows-1252, in which Excel saves plain CSV in western Europe and the
  /// Americas. Only full Foundation decodes it.
  static func decode(_ bytes: some Collection<UInt8>) -> String {
    if let text: String = String(validating: bytes, as: UTF8.self) { return text }
    let units: [UInt16] = bytes.map { (0x80...0x9f).contains($0) ? windows1252[Int($0) - 0x80] : UInt16($0) }
    return String(decoding: units, as: UTF16.self)
  }
}
