// The dashboard's chart of DSR(T): observed with its 95 % band, and predicted. The lines stretch with the page while the
// text keeps its size, so the chart stays legible on a phone.

import Glibc
import Primitives

struct ReliabilityCurve {
  private typealias Point = ReliabilityText.Point

  /// From 1 ms to 10 s in milliseconds, about evenly spaced on a logarithmic axis.
  static let deadlines: [Int64] =
    [1, 2, 3, 4, 5, 6, 8]
    + [1, 10, 100].flatMap { (decade: Int64) -> [Int64] in [10, 13, 16, 20, 25, 32, 40, 50, 63, 80].map { $0 * decade }
    } + [10_000]

  private let report: ReliabilityDocument
  private let observed: [Point]
  private let low: [Point]
  private let high: [Point]
  private let predicted: [Point]

  /// Draws a validator's probes, or the transactions that an observer accepted.
  init(_ report: ReliabilityDocument) {
    let rows: [(deadline: Int64, share: String?, low: String?, high: String?)] =
      report.probeWindow == nil
      ? report.deadlines.map { ($0.milliseconds, $0.final.share, $0.final.low, $0.final.high) }
      : report.probes.map { ($0.milliseconds, $0.share, $0.low, $0.high) }
    self.report = report
    observed = rows.compactMap { Point(milliseconds: $0.deadline, share: $0.share) }
    low = rows.compactMap { Point(milliseconds: $0.deadline, share: $0.low) }
    high = rows.compactMap { Point(milliseconds: $0.deadline, share: $0.high) }
    predicted = (report.predicted.first?.deadlines ?? []).compactMap {
      Point(milliseconds: $0.milliseconds, share: $0.final)
    }
  }

  var html: String {
    let summary: String = "<p id=summary class=lead>\(escaped(report.summary))</p>"
    return observed.isEmpty ? summary : summary + chart + legend + tradable + table
  }

  private var tradable: String {
    guard let window = report.probeWindow, let share = Decimal.parse(window.tradableShare ?? "", scale: 6) else {
      return ""
    }
    return "<p id=tradable>Tradable: <b>\(ReliabilityText.percent(share))</b> of the last "
      + "\(ReliabilityText.span(window.seconds))</p>"
  }

  private var chart: String {
    var text: String = "<div class=plot><svg class=curve role=img aria-label=\"Share of orders final by deadline. "
    text += "\(escaped(report.summary)) The table below has the figures.\">"
    for percent in stride(from: 0, through: 100, by: 25) {
      text += "<line class=grid x1=0 x2=100% y1=\(100 - percent)% y2=\(100 - percent)% />"
      text += "<text x=-6 y=\(100 - percent)% dy=4 text-anchor=end>\(percent)%</text>"
    }
    for deadline: Int64 in [1, 10, 100, 1_000, 10_000] {
      let x: String = HTML.point(Self.x(deadline))
      text += "<line class=grid x1=\(x)% x2=\(x)% y1=0 y2=100% />"
      text += "<text x=\(x)% y=100% dy=17 text-anchor=middle>\(ReliabilityText.deadline(deadline))</text>"
    }
    text += "<svg viewBox=\"0 0 100 100\" preserveAspectRatio=none>"
    text += "<polygon class=band points=\"\(Self.coordinates(band))\" />"
    text += "<polyline class=\"line s0 observed\" points=\"\(Self.coordinates(observed))\" />"
    if !predicted.isEmpty {
      text += "<polyline class=\"line s1 predicted\" points=\"\(Self.coordinates(predicted))\" />"
    }
    return text + "</svg></svg></div>"
  }

  /// It starts at the first deadline that was ever met. Before that the window is one run of failures, for which DSR-2 gives
  /// an interval that says nothing.
  private var band: [Point] {
    let unmet: Int = observed.firstIndex { $0.share > 0 } ?? 0
    return Array(high.dropFirst(unmet)) + low.dropFirst(unmet).reversed()
  }

  private var legend: String {
    var text: String = "<ul class=legend><li><i class=key-observed></i>Observed<li><i class=key-band></i>95 % interval"
    if !predicted.isEmpty { text += "<li><i class=key-predicted></i>Predicted now\(escaped(error))" }
    return text + "</ul>"
  }

  private var error: String {
    guard let text: String = report.predictionError?.p50, let error: Int64 = Decimal.parse(text, scale: 6) else {
      return ""
    }
    return " (its median has been off by \(error / 10_000) % on average)"
  }

  private var table: String {
    let rows: [[HTML.Cell]] = ReliabilityQuery.standardDeadlines.map { (deadline: Int64) -> [HTML.Cell] in
      [HTML.Cell(ReliabilityText.deadline(deadline))]
        + [(observed, false), (low, false), (high, true), (predicted, false)].map { (points, isUpperBound) in
          let point: Point? = points.first { $0.milliseconds == deadline }
          return HTML.Cell(point.map { ReliabilityText.cell($0.share, roundingUp: isUpperBound) } ?? "-")
        }
    }
    let columns: [HTML.Column] = ["Within", "Observed", "Low", "High", "Predicted"].map { .init(title: $0, style: "n") }
    return "<details id=reliability-figures><summary>Figures</summary>"
      + HTML.table(columns, rows, caption: "Percent of orders that are final within each deadline") + "</details>"
  }

  /// In percent of the width.
  private static func x(_ milliseconds: Int64) -> Double { log10(Double(milliseconds)) * 25 }

  private static func coordinates(_ points: [Point]) -> String {
    points.map { "\(HTML.point(x($0.milliseconds))),\(HTML.point(100 - Double($0.share) / 10_000))" }
      .joined(separator: " ")
  }
}
