// The numbers and times of the API's documents as text and as table cells.

import Platform
import Primitives

extension TextTable.Cell {
  /// A decimal without its trailing zeros; empty for nil.
  init(decimal: String?, _ colour: Style.Colour? = nil) { self.init(HumanText.decimal(decimal ?? ""), colour) }

  init(number: some BinaryInteger) { self.init(String(number)) }

  /// Green for "buy" and red for "sell".
  init(side: String) { self.init(side, side == "buy" ? .green : side == "sell" ? .red : nil) }
}

extension HumanText {
  static func count(_ value: some BinaryInteger) -> String { count(Int64(clamping: value)) }

  static func duration(seconds: some BinaryInteger) -> String {
    duration(Int64(clamping: seconds).multiplied(by: Duration64.second) ?? .max)
  }

  /// Nil for a figure that no clock could have measured.
  static func duration(milliseconds: Double) -> String? { Int64(exactly: (milliseconds * 1e6).rounded()).map(duration) }

  /// "14:05:09" of a time in ISO 8601.
  static func timeOfDay(_ time: String) -> String { String(time.dropFirst("2026-03-27T".count).prefix(8)) }

  /// An amount of money in whole cents, rounded half away from zero.
  static func cents(_ amount: String) -> String {
    guard let micros = Decimal.parse(amount, scale: Decimal.moneyScale) else { return amount }
    return Decimal.format(micros.saturatingAdding(micros.signum() * 5_000) / 10_000, scale: 2)
  }
}
