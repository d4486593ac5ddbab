// Finds names that were probably meant to be the same, and so split a move or a portfolio in two.

struct SimilarNames {
  private var seen: [(name: String, key: [Character])] = []

  /// For a new name, returns an earlier one that it resembles.
  mutating func add(_ name: String) -> String? {
    guard !seen.contains(where: { $0.name == name }) else { return nil }
    let key = Self.key(name)
    defer { seen.append((name, key)) }
    return seen.first { $0.key == key || Self.isTypo($0.key, key) }?.name
  }

  /// Without case, width, invisible characters and punctuation. A sign or a point before a digit stays.
  private static func key(_ name: String) -> [Character] {
    let visible = name.lowercased().unicodeScalars.filter { !$0.properties.isDefaultIgnorableCodePoint }
    let narrow = visible.map { (0xff01...0xff5e).contains($0.value) ? Unicode.Scalar(UInt8($0.value - 0xfee0)) : $0 }
    let letters = narrow.map { Character($0) }.filter { $0 != " " && $0 != "_" }
    return zip(letters, letters.dropFirst() + [" "]).filter { !$0.0.isPunctuation || $0.1.isNumber }.map(\.0)
  }

  /// A missing letter, or two that are swapped. A different letter may be meant, as in "case A" and "case B".
  private static func isTypo(_ one: [Character], _ other: [Character]) -> Bool {
    let (long, short) = one.count >= other.count ? (one, other) : (other, one)
    let place = short.indices.first { long[$0] != short[$0] } ?? short.count
    guard long.count >= 5, place < long.count, long[place].isLetter else { return false }
    var edited = long
    if long.count == short.count, place + 1 < long.count {
      edited.swapAt(place, place + 1)
    } else {
      edited.remove(at: place)
    }
    return edited == short
  }
}
