// The account's value against the price of one underlying, today and at the first expiry, as SVG.
//
// Positions are in percent of the plot, so that it fills any width while its text keeps its size.

import APIModel
import Glibc

struct ValueChart {
  /// A range of prices or of values, with round numbers to label it.
  private struct Axis {
    let low: Double
    let high: Double

    /// From 0 at the low end to 100 at the high one.
    func percent(_ value: Double) -> Double { (value - low) / (high - low) * 100 }

    /// Two to five multiples of 1, 2 or 5 times a power of ten, each with its label.
    var ticks: [(value: Double, label: String)] {
      let least = (high - low) / 5
      let power = pow(10, log10(least).rounded(.down))
      let step = power * ([1, 2, 5].first { $0 * power >= least } ?? 10)
      let places = Int(max(0, -log10(step).rounded(.down)))
      return stride(from: (low / step).rounded(.up) * step, through: high, by: step).map {
        ($0, PageNumber.grouped($0, places: places))
      }
    }
  }

  private typealias Point = (price: Double, value: Double)

  private let outlook: AccountRiskDocument.Outlook
  private let symbol: String
  private let now: Point
  private let today: [Point]
  private let atExpiry: [Point]

  init(_ outlook: AccountRiskDocument.Outlook, index: String, value: String, symbol: String) {
    func point(_ price: String, _ value: String) -> Point { (Double(price) ?? 0, Double(value) ?? 0) }
    self.outlook = outlook
    self.symbol = symbol
    now = point(index, value)
    today = outlook.today.map { point($0.price, $0.value) }
    atExpiry = outlook.atExpiry.map { point($0.price, $0.value) }
  }

  var html: String {
    let values = (today + atExpiry).map(\.value)
    guard let first = today.first, let last = today.last, first.price < last.price, let lowest = values.min(),
      let highest = values.max()
    else { return HTML.nothing("There is nothing to draw.") }
    // A flat line still needs a range around it, and one that its value can resolve.
    let padding = max((highest - lowest) / 20, abs(highest) / 1e6, 1)
    let prices = Axis(low: first.price, high: last.price)
    let amounts = Axis(low: lowest - padding, high: highest + padding)
    func x(_ price: Double) -> String { HTML.point(prices.percent(price)) }
    func y(_ value: Double) -> String { HTML.point(100 - amounts.percent(value)) }
    func line(_ points: [Point], _ style: String) -> String {
      "<polyline class=\"line \(style)\" points=\"\(points.map { "\(x($0.price)),\(y($0.value))" }.joined(separator: " "))\"/>"
    }

    var drawing = ""
    for (value, label) in amounts.ticks {
      drawing += "<line class=\(label == "0" ? "zero" : "grid") x1=0 x2=100% y1=\(y(value))% y2=\(y(value))% />"
      drawing += "<text x=-6 y=\(y(value))% dy=4 text-anchor=end>\(label)</text>"
    }
    for (price, label) in prices.ticks {
      drawing += "<text x=\(x(price))% y=100% dy=16 text-anchor=middle>\(label)</text>"
    }
    var legend = "<li><i class=key-observed></i>Today</li>"
    if let expiry = outlook.expiry {
      legend += "<li><i class=key-predicted></i>At the expiry of \(escaped(expiry))</li>"
    }
    for limit in outlook.limits {
      let visible = [limit.fall, limit.rise].compactMap { $0.flatMap { Double($0.price) } }
        .filter { (prices.low...prices.high).contains($0) }
      for price in visible {
        drawing += "<line class=\"limit \(limit.level.rawValue)\" x1=\(x(price))% x2=\(x(price))% y1=0 y2=100% />"
      }
      if !visible.isEmpty {
        legend += "<li><i class=\"key-limit \(limit.level.rawValue)\"></i>\(limit.level.title)</li>"
      }
    }
    drawing += "<svg viewBox=\"0 0 100 100\" preserveAspectRatio=none>"
    drawing += line(atExpiry, "s1 predicted") + line(today, "s0") + "</svg>"
    // An outdated outlook may no longer contain the present point.
    if (prices.low...prices.high).contains(now.price), (amounts.low...amounts.high).contains(now.value) {
      drawing += "<circle class=bar cx=\(x(now.price))% cy=\(y(now.value))% r=4 />"
    }
    let label = "The account's value in USD against the price of \(symbol)"
    return "<div class=\"plot value\"><svg class=curve role=img aria-label=\"\(escaped(label))\">\(drawing)</svg></div>"
      + "<ul class=legend>\(legend)</ul>"
  }
}
