// Names as people type them: instruments, and words from a fixed list. Whether an instrument is listed is not known here.

import Primitives

public enum TypedName {
  /// The canonical spelling of an instrument's name: `btc-01apr2026-100k-call` is `BTC-1APR26-100000-C`.
  ///
  /// Parts may be separated by hyphens, underscores or spaces. The expiry is any date of `TypedTime`.
  public static func instrument(_ text: some StringProtocol) throws(TypedValueError) -> String {
    let malformed: TypedValueError = TypedValueError(
      text, "is not an instrument name such as BTC-27MAR26-100000-C or BTC-27MAR26")
    guard text.utf8.count <= 80 else { throw malformed }
    var parts: [String] = text.uppercased()
      .split { $0.isWhitespace || "-_\u{2010}\u{2011}\u{2013}\u{2212}".contains($0) }.map { String($0) }
    guard parts.count >= 2 else { throw malformed }
    let symbol: String = parts.removeFirst()
    guard symbol.utf8.count <= 16, symbol.utf8.allSatisfy({ $0.isASCIILetter || $0.isASCIIDigit }) else {
      throw malformed
    }
    if parts.count == 2, parts[0] == "COMBO", let number: UInt32 = UInt32(parts[1]) {
      return "\(symbol)-COMBO-\(number)"
    }
    if parts == ["PERP"] || parts == ["PERPETUAL"] { return "\(symbol)-PERP" }
    var option: String = ""
    if parts.count >= 3, let kind: String = ["C": "C", "CALL": "C", "P": "P", "PUT": "P"][parts[parts.count - 1]] {
      parts.removeLast()
      option = "-\(try strike(parts.removeLast(), in: text))-\(kind)"
    }
    guard parts.count == 1 || parts.count == 3 else { throw malformed }
    let date: TypedTime
    do {
      date = try TypedTime(parts.joined(separator: "-"))
    } catch {
      throw error.isAmbiguous
        ? TypedValueError(text, "has an expiry that \(error.reason)", isAmbiguous: true) : malformed
    }
    let expiry: Timestamp = date.hasTimeOfDay ? date.time : date.time.saturatingAdding(8 * Duration64.hour)
    // A name holds a whole hour of this century.
    guard expiry >= 0, ExpiryName.parse(ExpiryName.format(expiry)) == expiry else { throw malformed }
    return "\(symbol)-\(ExpiryName.format(expiry))\(option)"
  }

  private static func strike(_ part: String, in name: some StringProtocol) throws(TypedValueError) -> String {
    do {
      let isDecimal: Bool = part.utf8.allSatisfy { $0.isASCIIDigit || $0 == 0x44 }
      let price: Price = try TypedDecimal.money(isDecimal ? String(part.map { $0 == "D" ? "." : $0 }) : part)
      return String(HumanText.decimal(Decimal.format(price, scale: Decimal.moneyScale)).map { $0 == "." ? "d" : $0 })
    } catch {
      throw TypedValueError(name, "has a strike that \(error.reason)", isAmbiguous: error.isAmbiguous)
    }
  }

  /// The one of `choices` that `text` spells, ignoring case, hyphens, underscores and spaces.
  public static func match(_ text: some StringProtocol, in choices: [String]) -> String? {
    let wanted: [UInt8] = folded(text)
    return choices.first { $0 == text } ?? choices.first { folded($0) == wanted }
  }

  /// The one of an enumeration's `cases` whose name `text` spells.
  public static func match<Case>(_ text: String, cases: [Case]) -> Case? {
    cases.first { folded(String(describing: $0)) == folded(text) }
  }

  /// Like `match`, but throws an error that suggests the closest choice or lists them all.
  /// - Parameter noun: What a choice is, with its article: "an underlying of this network".
  public static func choose(
    _ text: some StringProtocol, from choices: [String], noun: String
  ) throws(TypedValueError) -> String {
    if let choice: String = match(text, in: choices) { return choice }
    let guess: String = closest(to: text, in: choices).map { "did you mean \($0)? " } ?? ""
    let list: String = "\(guess.isEmpty ? "choose" : "Choose") one of \(choices.joined(separator: ", "))"
    throw TypedValueError(text, "is not \(noun); \(guess)\(list)")
  }

  /// The choice that a slip of the fingers would explain: at most one edit for every three characters.
  public static func closest(to text: some StringProtocol, in choices: [String]) -> String? {
    guard text.utf8.count <= 80 else { return nil }
    let wanted: [UInt8] = folded(text)
    let scored: [(choice: String, edits: Int)] = choices.map { ($0, distance(wanted, folded($0))) }
    return scored.filter { $0.edits <= min(3, wanted.count / 3) }.min { $0.edits < $1.edits }?.choice
  }

  private static func folded(_ text: some StringProtocol) -> [UInt8] {
    text.trimmed.lowercased().utf8.filter { $0 != 0x2d && $0 != 0x5f && $0 != 0x20 }
  }

  /// Insertions, deletions, substitutions and swaps of neighbours (optimal string alignment).
  private static func distance(_ a: [UInt8], _ b: [UInt8]) -> Int {
    var (older, previous): ([Int], [Int]) = ([], Array(0...b.count))
    for i in a.indices {
      var row: [Int] = [i + 1]
      for j in b.indices {
        var best: Int = min(previous[j + 1] + 1, row[j] + 1, previous[j] + (a[i] == b[j] ? 0 : 1))
        if i > 0, j > 0, a[i] == b[j - 1], a[i - 1] == b[j] { best = min(best, older[j - 1] + 1) }
        row.append(best)
      }
      (older, previous) = (previous, row)
    }
    return previous[b.count]
  }
}
