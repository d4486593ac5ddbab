import OptionChains
import Platform
import Primitives
import Testing

@Suite struct CSVReaderTests {
  /// Runs `body` on a reader whose header has the columns `a` and `b`.
  private func reading<Result>(
    _ bytes: [UInt8], limits: CSVLimits = CSVLimits(), _ body: (CSVReader) throws -> Result
  ) throws -> Result {
    let scratch = Scratch()
    let reader = try CSVReader(path: scratch.write(bytes, as: "f"), limits: limits)
    withExtendedLifetime(scratch) {}
    let header = try reader.findHeader { header in ["a", "b"].count { header.columns(named: $0).isEmpty } }
    guard header?.keys.contains("b") == true else { throw CSVError("no header") }
    return try body(reader)
  }

  /// Each row as "line:first|second".
  private func rows(_ bytes: [UInt8], limits: CSVLimits = CSVLimits()) throws -> [String] {
    try reading(bytes, limits: limits) { reader in
      var rows: [String] = []
      while try reader.next() { rows.append("\(reader.line):\(reader.text(0))|\(reader.text(1))") }
      return rows
    }
  }

  private func rows(_ text: String, limits: CSVLimits = CSVLimits()) throws -> [String] {
    try rows(Array(text.utf8), limits: limits)
  }

  private static let dialects = [
    ("a,b\n1,2\n3,4", ["2:1|2", "3:3|4"]), ("a;b\r\n1,5;2\r\n", ["2:1,5|2"]), ("a\tb\r1\t2\r\t4\r", ["2:1|2", "3:|4"]),
    ("a|b\n1|2\n", ["2:1|2"]), ("sep=:\na:b\n1:2\n", ["3:1|2"]), ("\"sep=;\"\na;b\n1;2\n", ["3:1|2"]),
    (" A , B (USD) \n 1 , \" 2 \" \n", ["2:1|2"]), ("\u{feff}a,b\n1,2\0\n\u{1a}", ["2:1|2"]),
    ("a,b\n1,\"x,\r\n\"\"y\"\"\"\n3,5\" disk\n", ["2:1|x,\r\n\"y\"", "4:3|5\" disk"]),
    ("\"Prices, 2026\n\n# from \"x\n,\na,b\n1,2\n", ["6:1|2"]), ("# a,b\n1,2\n", ["2:1|2"]),
    ("a,b\n\n  \n,\n,,,\n1,2\n#3,\"4\n\r\n5,6\n", ["6:1|2", "9:5|6"]), ("a,b\n#N/A,2\n", ["2:#N/A|2"]),
    ("a,b\n1,2\n\u{feff}A,B\n3,4\n", ["2:1|2", "4:3|4"]), ("a,b\nUSD,%\n1,2\nTotal,2\n", ["3:1|2"]),
    ("a,b,\n1,2,\n3,4\n", ["2:1|2", "3:3|4"]), ("a,b\n1,2,\n3,4,\n", ["2:1|2", "3:3|4"]),
    ("\"a\",\"b\"\n\"1\",7,8\n\"2\",9,\n", ["2:7|8", "3:9|"]), ("```csv\na,b\n1,2\n```\n", ["3:1|2"]),
  ]

  @Test func readsDialects() throws {
    for (text, expected) in Self.dialects { #expect(try rows(text) == expected, "\(text.debugDescription)") }
  }

  private static let faults = [
    ("a,b\n1,2\n3\n", "f:3: expected 2 comma-separated fields, but found 1"),
    ("a;b\n1;2\n3;4;5\n", "f:3: expected 2 semicolon-separated fields, but found 3"),
    (
      "a,b\n1,2\n3,4,\n",
      "f:3: expected 2 comma-separated fields, but found 3; a value that contains a comma needs quotes"
    ),
    ("a,b\n1,\"2\n3,4\n", "f:2: the quote that opens column 2 is never closed"),
    ("a,b\n\"1\"x,2\n", "f:2: column 1 has text after its closing quote"),
    ("a,b\n1,2\nb,a\n3,4\n", "f:3: this header orders the columns differently from line 1"),
    ("1,2,3,4\na,b,c,d\n5,6,7,8\n", "f:1: this looks like data, but the header is in line 2"),
    ("PK\u{3}\u{4}....", "is a ZIP archive or an Excel workbook"), ("PAR1", "is a Parquet file"),
  ]

  @Test func namesWhatIsWrong() {
    for (text, message) in Self.faults { #expect(refusal { try rows(text) }.contains(message)) }
  }

  @Test func readsUTF16AndWindows1252() throws {
    // Long enough for a surrogate pair to cross a chunk of the converter.
    let long = "1" + String(repeating: "😀", count: 40_000)
    let units = Array("\u{feff}a\tb\r\n\(long)\té\r\n".utf16)
    for shifts: [UInt16] in [[0, 8], [8, 0]] {
      let bytes = units.flatMap { unit in shifts.map { UInt8(truncatingIfNeeded: unit >> $0) } }
      #expect(try rows(bytes) == ["2:\(long)|é"])
      #expect(refusal { try rows(Array(bytes.dropFirst(2))) }.hasSuffix("no byte order mark; save it as UTF-8"))
    }
    #expect(try rows(Array("a;b\n1;".utf8) + [0xe9, 0x80]) == ["2:1|é€"])
  }

  /// With rows of at most 64 bytes the buffer is refilled at every kind of place.
  @Test(arguments: 0..<12 as Range<UInt64>) func anyTableSurvivesSmallBuffers(seed: UInt64) throws {
    var random = SeededRandom(seed: seed)
    var limits = CSVLimits()
    limits.rowBytes = 64
    let (separator, end) = ([",", ";", "\t", "|"][Int(seed % 4)], ["\n", "\r\n", "\r"][Int(seed % 3)])
    var (text, expected, line) = ("a\(separator)b\(end)", [String](), 2)
    for number in 0..<200 {
      let parts = (0..<random.below(6)).map { _ in ["é", separator, "\"", end, " x"][Int(random.below(5))] }
      let blanks = Int(random.below(3) * random.below(200))
      let quoted = parts.map { $0 == "\"" ? "\"\"" : $0 }.joined()
      text += "\(number)\(separator)\"<\(quoted)>\"" + String(repeating: end, count: 1 + blanks)
      expected.append("\(line):\(number)|<\(parts.joined())>")
      line += 1 + blanks + parts.count { $0 == end }
    }
    #expect(try rows(text, limits: limits) == expected)
    let bytes = Array(text.utf8)
    let cut = Int(random.below(UInt64(bytes.count)))
    #expect(try rows(gzip(bytes[..<cut]) + gzip([]) + gzip(bytes[cut...]) + [0, 0], limits: limits) == expected)
  }

  @Test func refusesEveryTruncationAndDamage() throws {
    let member = try gzip("a,b\n1,2\n3,4\n".utf8)
    for length in 2..<member.count {
      #expect(refusal { try rows(Array(member[..<length])) }.hasSuffix("the compressed file is truncated"))
      #expect(refusal { try rows(member + member[..<length]) }.hasSuffix("the compressed file is truncated"))
    }
    var damaged = member
    damaged[member.count - 6] ^= 1
    #expect(refusal { try rows(damaged) }.hasSuffix("damaged gzip data"))
    #expect(refusal { try rows(member + Array("junk".utf8)) }.hasSuffix("damaged gzip data"))
    #expect(refusal { try rows(gzip(member)) }.contains("gzip twice"))
  }

  @Test func refusesBeyondEachLimit() throws {
    var limits = CSVLimits()
    (limits.rowBytes, limits.fields, limits.rows, limits.asides, limits.textBytes) = (1_024, 4, 3, 2, 16_384)
    func message(_ start: String, _ piece: String, _ count: Int) -> String {
      refusal { try rows(start + String(repeating: piece, count: count), limits: limits) }
    }
    #expect(message("a,b\n1,", "x", 1_022) == "accepted")
    #expect(message("a,b\n1,", "x", 9_000).hasSuffix(":2: the row is longer than the limit of 1KiB"))
    #expect(message("", "x", 9_000).hasSuffix(":1: the row is longer than the limit of 1KiB"))
    #expect(message("a,b\n1,\"", "x\n", 900).hasSuffix("is a quote not closed?"))
    #expect(message("a,b\n1", ",", 4).hasSuffix(":2: the row has more than the limit of 4 fields"))
    #expect(message("a,b\n", "1,2\n", 3) == "accepted")
    #expect(message("a,b\n", "1,2\n", 4).hasSuffix(":5: the file has more than the limit of 3 rows"))
    #expect(message("a,b\n", "#\n", 3).contains(":4: the file has more than the limit of 2 comments"))
    #expect(message("a,b\n", "\n", 20_000).hasSuffix("the text is longer than the limit of 16KiB"))
    #expect(refusal { try rows(String(repeating: "title\n", count: 100) + "a,b\n") } == "no header")
  }

  private func numbers(_ text: String, mark: DecimalMark = .unknown) throws -> [Double?] {
    try reading(Array(text.utf8)) { reader in
      var numbers = CSVNumbers(reader, columns: [0, 1], mark: mark)
      var values: [Double?] = []
      while try reader.next() { values += [try numbers.read(0)?.value, try numbers.read(1)?.value] }
      return values
    }
  }

  @Test func oneDecimalMarkHoldsForTheWholeFile() throws {
    #expect(try numbers("a;b\n80.000;1,250\n0,5;1 234,5\n") == [80_000, 1.25, 0.5, 1_234.5])
    #expect(try numbers("a;b\n80.000;1,250\n0.5;1'234.5\n") == [80, 1_250, 0.5, 1_234.5])
    #expect(try numbers("a,b\n\"1,250\",1.250\n2E3,NA\n") == [1_250, 1.25, 2_000, nil])
    #expect(try numbers("a,b\n\"1,250\",\"0,5\"\n") == [1.25, 0.5])
    #expect(try numbers("a;b\n1;80.000\n", mark: .comma) == [1, 80_000])
    #expect(refusal { try numbers("a;b\n1;80.000\n") }.contains(":2: b (column 2) \"80.000\" is ambiguous"))
    #expect(refusal { try numbers("a;b\n1;1,250\n") }.contains(":2: b (column 2) \"1,250\" is ambiguous"))
    #expect(refusal { try numbers("a;b\n1;0,5\n1;0.5\n") }.hasSuffix("a decimal comma, as in line 2"))
    for bad in ["nan", "inf", "0x10", "1.2.3", "#DIV/0!", "1e999", "about 5"] {
      #expect(refusal { try numbers("a,b\n1,\(bad)\n") }.contains(":2: b (column 2) \"\(bad)\" is "), "\(bad)")
    }
  }

  @Test func plainNumbersAreCorrectlyRounded() throws {
    var random = SeededRandom(seed: 1)
    let texts = (0..<2_000).map { _ in
      "\(random.below(100_000))." + (0...random.below(24)).map { _ in "\(random.below(10))" }.joined()
    }
    let values = try numbers("a,b\n" + texts.map { "\($0),\n" }.joined(), mark: .point)
    #expect(values.compactMap { $0 } == texts.compactMap { Double($0) })
  }

  private func times(_ cells: [String], order: DateOrder = .unknown) throws -> [String] {
    try reading(Array(("a;b\n" + cells.map { "\($0);1\n" }.joined()).utf8)) { reader in
      var times = CSVTimes(reader, columns: [0], order: order)
      var values: [String] = []
      while try reader.next() { values.append(ISO8601.format(try times.read(0).time)) }
      return values
    }
  }

  @Test func readsTimesInEveryUnitAndOneOrder() throws {
    let spellings = [
      "2026-04-07 12:15:00+0200", "1775556900", "1775556900000", "1775556900000000", "1775556900000000000",
      "1775556900.0", "46119.42708333", "46119,42708333", "7 Apr 2026 10:15", "07.04.2026 10:15",
    ]
    #expect(try times(spellings) == spellings.map { _ in Table.time })
    #expect(try times(["4/7/2026 10:15", "4/24/2026 8:00"]) == [Table.time, Table.expiry])
    #expect(try times(["07/04/2026 10:15"], order: .dayFirst) == [Table.time])
    #expect(refusal { try times(["07/04/2026 10:15"]) }.contains(":2: a (column 1) \"07/04/2026 10:15\" is ambiguous"))
    #expect(refusal { try times(["4/24/2026 8:00", "24/4/2026 8:00"]) }.contains(":3: "))
    #expect(refusal { try times(["1.77556E+15"]) }.contains("lost digits"))
    #expect(refusal { try times(["9999999999999999999"]) }.contains(":2: "))
  }
}
