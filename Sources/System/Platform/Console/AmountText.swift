// Amounts as a terminal shows them: with thousands separators and a fixed number of decimals. Programs never see this form.

/// A decimal number of any size, such as "-993169.998523". It works on the digits, so nothing overflows or loses precision.
struct AmountText {
  private let isNegative: Bool
  private let whole: [UInt8]
  /// Without trailing zeros.
  private let fraction: [UInt8]

  private static let zero: UInt8 = UInt8(ascii: "0")
  private static let nine: UInt8 = UInt8(ascii: "9")
  private static let centPlaces: Int = 2

  /// Nil unless the text is digits, with an optional minus sign and decimal point.
  init?(_ text: some StringProtocol) {
    isNegative = text.first == "-"
    let parts = Array(text.utf8).dropFirst(isNegative ? 1 : 0)
      .split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    guard parts.count <= 2, parts.allSatisfy({ !$0.isEmpty && $0.allSatisfy((Self.zero...Self.nine).contains) })
    else { return nil }
    whole = Array(parts[0])
    fraction = Array((parts.dropFirst().first ?? []).reversed().drop { $0 == Self.zero }.reversed())
  }

  /// The decimals that show all of these amounts exactly.
  static func exactPlaces(of amounts: [AmountText]) -> Int { amounts.map(\.fraction.count).max() ?? 0 }

  /// The decimals for amounts of money that stand together: cents, or as many as there are if `isExact`. Where all are below
  /// a dollar, cents would hide too much, so the largest keeps three significant digits.
  static func moneyPlaces(of amounts: [AmountText], isExact: Bool) -> Int {
    let exact = max(centPlaces, exactPlaces(of: amounts))
    if isExact { return exact }
    guard amounts.allSatisfy({ $0.whole == [zero] }) else { return centPlaces }
    let leadingZeros = amounts.compactMap { amount in amount.fraction.firstIndex { $0 != zero } }.min() ?? 0
    return min(exact, leadingZeros + 3)
  }

  /// "-993,170.00". Rounds half away from zero, or cuts the further digits off if `isCut`. An amount that would look like
  /// zero keeps its own decimals.
  func text(places: Int, isCut: Bool = false) -> String {
    var digits = whole + (fraction + repeatElement(Self.zero, count: places)).prefix(places)
    if !isCut, fraction.count > places, fraction[places] >= UInt8(ascii: "5") { Self.increment(&digits) }
    if fraction.count > places, digits.allSatisfy({ $0 == Self.zero }) { return exactText }
    var text = isNegative ? "-" : ""
    for (position, digit) in digits.enumerated() {
      let beforePoint = digits.count - places - position
      if beforePoint == 0 { text += "." }
      if position > 0, beforePoint > 0, beforePoint.isMultiple(of: 3) { text += "," }
      text.unicodeScalars.append(Unicode.Scalar(digit))
    }
    return text
  }

  /// The amount with separators and its own decimals.
  var exactText: String { text(places: fraction.count) }

  private static func increment(_ digits: inout [UInt8]) {
    let raised = digits.lastIndex { $0 != nine }
    for position in (raised.map { $0 + 1 } ?? 0)..<digits.count { digits[position] = zero }
    if let raised { digits[raised] += 1 } else { digits.insert(zero + 1, at: 0) }
  }
}

extension Style {
  /// An amount of money within a sentence: in cents on a terminal, and unchanged elsewhere.
  /// - Parameter isExact: Keeps further decimals, as `TextTable.Alignment.exactMoney` does.
  public func money(_ text: String, isExact: Bool = false) -> String {
    guard isTerminal, let amount = AmountText(text) else { return text }
    return amount.text(places: AmountText.moneyPlaces(of: [amount], isExact: isExact))
  }
}
