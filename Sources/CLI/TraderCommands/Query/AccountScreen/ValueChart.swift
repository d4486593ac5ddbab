// A drawing of an account's value against one underlying's price: a line for today, and dots for the first expiry.

import APIModel
import Platform

struct ValueChart {
  private typealias Point = (price: Double, value: Double)

  /// The legend, four rows of dots and the prices.
  static let heightMin: Int = 6
  static let widthMin: Int = 60

  private let symbol: String
  private let index: Double?
  private let expiry: String?
  private let today: [Point]
  private let atExpiry: [Point]
  private let prices: ClosedRange<Double>
  private let values: ClosedRange<Double>

  /// No amount of the protocol is larger, and differences of smaller numbers are finite.
  private static let figureMax: Double = 1e13

  /// Nil if there is no curve to draw.
  init?(_ underlying: AccountRiskDocument.Underlying) {
    guard let outlook = underlying.outlook else { return nil }
    let today = Self.points(outlook.today)
    let atExpiry = Self.points(outlook.atExpiry)
    let all = (today + atExpiry).map(\.value)
    guard let first = today.first?.price, let last = today.last?.price, first < last, let least = all.min(),
      let most = all.max()
    else { return nil }
    symbol = printable(underlying.symbol)
    index = Double(underlying.index ?? "")
    expiry = atExpiry.isEmpty ? nil : outlook.expiry.map(printable)
    self.today = today
    self.atExpiry = atExpiry
    prices = first...last
    // A value that hardly moves is drawn as a level line, and not magnified.
    values = most - least < 2 ? (least - 1)...(most + 1) : least...most
  }

  /// Exactly `height` lines, which must be at least `heightMin`.
  func lines(width: Int, height: Int, _ style: Style) -> [String] {
    let rows = height - 2
    let labels = (0..<rows).map { label(ofRow: $0, of: rows) }
    let margin = labels.map(\.count).max() ?? 0
    let columns = max(1, width - margin - 2)
    var canvas = DotCanvas(columns: columns, rows: rows)
    draw(atExpiry, .yellow, isDotted: true, on: &canvas)
    draw(today, .cyan, isDotted: false, on: &canvas)
    let body = zip(labels, canvas.lines(style)).map { (label: String, dots: String) -> String in
      style(.dim, Self.spaces(margin - label.count) + label + (label.isEmpty ? " │" : " ┤")) + dots
    }
    return [legend(style)] + body + [Self.spaces(margin + 2) + style(.dim, axis(columns: columns))]
  }

  private func legend(_ style: Style) -> String {
    let later = expiry.map { "  " + style(.yellow, "⠂⠂⠂") + " at expiry \($0)" } ?? ""
    return style(.dim, "VALUE BY \(symbol) PRICE") + "  " + style(.cyan, "⠒⠒⠒") + " today" + later
  }

  /// The highest value, the lowest, and the one in the middle if a row stands there.
  private func label(ofRow row: Int, of rows: Int) -> String {
    if row == 0 { return Rounding.short(values.upperBound) }
    if row == rows - 1 { return Rounding.short(values.lowerBound) }
    return 2 * row == rows - 1 ? Rounding.short((values.lowerBound + values.upperBound) / 2) : ""
  }

  /// The lowest and the highest price, and a pointer at the index if there is room for it.
  private func axis(columns: Int) -> String {
    var line = Rounding.short(prices.lowerBound)
    let last = Rounding.short(prices.upperBound)
    if let index, let column = Self.step(of: index, in: prices, steps: columns) {
      let pointer = "▲ \(Rounding.short(index)) now"
      if column > line.count, column + pointer.count < columns - last.count {
        line += Self.spaces(column - line.count) + pointer
      }
    }
    return line + Self.spaces(max(1, columns - line.count - last.count)) + last
  }

  private func draw(_ curve: [Point], _ colour: Style.Colour, isDotted: Bool, on canvas: inout DotCanvas) {
    var previous: Int?
    for x in stride(from: 0, to: canvas.width, by: isDotted ? 2 : 1) {
      let share = Double(x) / Double(canvas.width - 1)
      let price = min(prices.upperBound, prices.lowerBound + share * (prices.upperBound - prices.lowerBound))
      guard let value = Self.value(of: curve, at: price),
        let level = Self.step(of: value, in: values, steps: canvas.height)
      else { continue }
      let y = canvas.height - 1 - level
      // A steep line has no gaps.
      let start = isDotted ? y : previous.map { $0 + (y - $0).signum() } ?? y
      for dot in min(start, y)...max(start, y) { canvas.set(x: x, y: dot, colour) }
      previous = y
    }
  }

  /// Linear between the two nearest points. Nil beyond the curve's ends.
  private static func value(of curve: [Point], at price: Double) -> Double? {
    guard let next = curve.firstIndex(where: { $0.price >= price }) else { return nil }
    let right = curve[next]
    guard next > 0 else { return right.price == price ? right.value : nil }
    let left = curve[next - 1]
    return left.value + (right.value - left.value) * (price - left.price) / (right.price - left.price)
  }

  /// The nearest of `steps` equally spaced places in a range. Nil outside of it.
  private static func step(of figure: Double, in range: ClosedRange<Double>, steps: Int) -> Int? {
    let share = (figure - range.lowerBound) / (range.upperBound - range.lowerBound)
    return Int(exactly: (share * Double(steps - 1)).rounded()).flatMap { (0..<steps).contains($0) ? $0 : nil }
  }

  private static func points(_ points: [AccountRiskDocument.Point]) -> [Point] {
    let numbers = points.compactMap { (point: AccountRiskDocument.Point) -> Point? in
      guard let price = Double(point.price), let value = Double(point.value), price.magnitude < figureMax,
        value.magnitude < figureMax
      else { return nil }
      return (price, value)
    }
    return numbers.sorted { $0.price < $1.price }
  }

  private static func spaces(_ count: Int) -> String { String(repeating: " ", count: max(0, count)) }
}
