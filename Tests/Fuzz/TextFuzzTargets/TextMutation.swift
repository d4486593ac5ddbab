// Mutations that leave most of a text's syntax whole, so that they reach what gives it a meaning.

public import FuzzTargets
public import Primitives

extension FuzzTarget {
  private static let numbers = [
    "0", "-1", "255", "256", "65536", "4294967296", "9223372036854775807", "-9223372036854775808",
    "18446744073709551615", "18446744073709551616", "9223372036854.775807", "-9223372036854.775808",
    "9223372036854775.807", "-9223372036854775.808", "0.000001", "1e308", "1e999", "1e-320", "nan", "inf", "-inf",
    "0x7f", "1678", "2262", "9999",
  ].map { Array($0.utf8) }

  private static let oddities: [[UInt8]] = {
    let short = [
      "", "[]", "{}", "[}", "[", "null", "true", "\"\"", "\"", "'''", "\\", "\\u0000", "\\ud800", "%", "%ff", "\0",
      "\n", "=", ",", "é", "\u{301}", "\u{2028}", "\u{feff}", "2026-01-05T", "1678-01-01T00:00:00Z",
    ]
    let long = ["[", "{\"a\":", "{a=", "a.", "9"].map { String(repeating: $0, count: 600) }
    let nested = String(repeating: "[", count: 200) + String(repeating: "]", count: 200)
    return (short + long + [nested]).map { Array($0.utf8) } + [
      [0xff], [0xc0, 0x80], [0xed, 0xa0, 0x80], [0xe2, 0x82],
    ]
  }()

  /// One number, word or list replaced by an extreme one, the end cut off, or bytes changed as for any other target.
  public static func mutatedText(_ seed: [UInt8], _ round: Int, _ random: inout SeededRandom) -> [UInt8] {
    func pick<Element>(_ list: [Element]) -> Element? {
      list.isEmpty ? nil : list[Int(random.below(UInt64(list.count)))]
    }
    func replacing(_ pieces: [ArraySlice<UInt8>], with others: [[UInt8]]) -> [UInt8] {
      guard let piece = pick(pieces), let other = pick(others) else { return seed }
      return Array(seed[..<piece.startIndex]) + other + seed[piece.endIndex...]
    }
    func words(between separators: String) -> [ArraySlice<UInt8>] {
      seed.split(whereSeparator: Set(separators.utf8).contains)
    }
    switch round % 8 {
    case 0, 1:
      let figures = words(between: "\" \n,:=[]{}/&").filter { Double(String(decoding: $0, as: UTF8.self)) != nil }
      return replacing(figures, with: numbers)
    case 2: return replacing(seed.split { !(0x30...0x39).contains($0) }, with: numbers)
    case 3: return replacing(words(between: "\" \n,=[]{}/&"), with: oddities)
    case 4: return replacing(words(between: " \n,:=[]{}"), with: oddities)
    case 5: return replacing(words(between: "[]"), with: [[]])
    case 6: return Array(seed.prefix(Int(random.below(UInt64(seed.count + 1)))))
    default: return mutated(seed, round, &random)
    }
  }
}
