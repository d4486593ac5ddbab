// The decimal strings of the API's documents, rounded for reading.

import Glibc
import Platform

enum PageNumber {
  /// The API has no more decimals than this for a price.
  private static let pricePlacesMax: Int = 6
  /// More would not fit on a phone, and a smaller gamma changes no delta that is shown.
  private static let gammaPlacesMax: Int = 7

  static func usd(_ text: String) -> String { grouped(Double(text) ?? 0, places: 2) }

  /// An amount with its sign, unless it rounds to zero.
  static func gain(_ text: String) -> String { signed(Double(text) ?? 0, places: 2) }

  static func gainCell(_ text: String) -> HTML.Cell {
    let shown = gain(text)
    return HTML.Cell(shown, shown.hasPrefix("+") ? "good" : shown.hasPrefix("-") ? "bad" : "")
  }

  /// In cents, or with four significant digits where that is more.
  static func price(_ text: String) -> String {
    let value = Double(text) ?? 0
    return grouped(value, places: places(of: value, digits: 4, within: 2...pricePlacesMax))
  }

  /// A fraction as a percentage with its sign.
  static func percent(_ text: String) -> String { signed((Double(text) ?? 0) * 100, places: 1) + "%" }

  static func delta(_ text: String) -> String { signed(Double(text) ?? 0, places: 3) }

  static func greeks(delta: String, gamma: String, vega: String, theta: String) -> [HTML.Cell] {
    let curvature = Double(gamma) ?? 0
    let shown = [
      Self.delta(delta),
      signed(curvature, places: places(of: curvature, digits: 3, within: 0...gammaPlacesMax)), gain(vega), gain(theta),
    ]
    return shown.map { HTML.Cell($0) }
  }

  /// Rounded to so many decimals, with separators between the thousands.
  static func grouped(_ value: Double, places: Int) -> String {
    let scale = pow(10, Double(places))
    guard let units = Int64(exactly: (abs(value) * scale).rounded()), let unit = Int64(exactly: scale), unit > 0 else {
      return "\(value)"
    }
    let fraction = String(units % unit)
    let decimals = places > 0 ? "." + String(repeating: "0", count: places - fraction.count) + fraction : ""
    return (value < 0 && units > 0 ? "-" : "") + HumanText.count(units / unit) + decimals
  }

  private static func signed(_ value: Double, places: Int) -> String {
    let text = grouped(value, places: places)
    return value > 0 && text.contains { ("1"..."9").contains($0) } ? "+" + text : text
  }

  /// The decimals that show so many significant digits.
  private static func places(of value: Double, digits: Int, within range: ClosedRange<Int>) -> Int {
    guard value.isNormal else { return range.lowerBound }
    return min(range.upperBound, max(range.lowerBound, digits - 1 - Int(log10(abs(value)).rounded(.down))))
  }
}
