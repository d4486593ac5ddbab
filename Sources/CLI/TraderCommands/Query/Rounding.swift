// Figures with as many digits as a person can use. They are only shown, so binary floating point is exact enough.

import Platform
import Primitives

struct Rounding {
  let places: Int

  static let cents: Rounding = Rounding(places: 2)
  /// What stands for a figure that is missing, or is no number of a size that could be true.
  static let missing: String = "-"

  private static let placesMax: Int = 12

  init(places: Int) { self.places = places }

  /// For figures that stand in one column: the largest keeps four significant digits, and all have at least two decimals.
  init(for values: [Double?]) {
    var largest = values.compactMap { $0?.magnitude }.filter(\.isFinite).max() ?? 0
    var places = 2
    while largest > 0, largest < 10, places < Self.placesMax {
      largest *= 10
      places += 1
    }
    self.places = places
  }

  /// Without separators, as the cells of a table take it.
  func format(_ value: Double?) -> String {
    let scale = (0..<places).reduce(1.0) { product, _ in product * 10 }
    guard let value, let scaled = Int64(exactly: (value * scale).rounded()) else { return Self.missing }
    return Decimal.format(scaled, scale: places)
  }

  /// A price or an amount where room is short: "94,120" or "2.315".
  static func short(_ value: Double) -> String {
    guard value.magnitude >= 1_000 else { return HumanText.decimal(Rounding(for: [value]).format(value)) }
    return Int64(exactly: value.rounded()).map(HumanText.count) ?? missing
  }
}
