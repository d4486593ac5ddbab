// The default waterfall, drawn to the same scale as the worst stress loss.

import APIModel
import Primitives
import Stress

enum DashboardWaterfall {
  static func html(_ report: StressReport) -> String {
    guard let worst = report.outcomes.max(by: { $0.uncovered < $1.uncovered }) else { return "" }
    let verdict = worst.reaches.map { "The worst move (\(worst.name)) reaches the \($0.title(under: report.rules))." }
    var text = "<p class=lead>\(escaped(verdict ?? "Every account covers its loss in every move."))</p>"
    if !report.stale.isEmpty {
      text += "<p class=warn>Stale prices: \(escaped(report.stale.map(\.underlying).joined(separator: ", ")))</p>"
    }
    for gap in report.gaps where gap.beyond {
      text += "<p class=warn>\(escaped(gap.underlying)) is beyond its gap allowance.</p>"
    }
    text += chart(worst, report.rules)
    text += "<ul class=legend><li><i class=key-failed></i>loss</li><li><i class=key-met></i>funds left</li>"
    text += "<li>In USD, over \(report.outcomes.count) built-in moves at height \(report.point.height)</li></ul>"
    return HTML.section("waterfall", "Default waterfall under stress", text)
  }

  /// One row for the loss, then one for each layer, which starts where the layer before it ends.
  private static func chart(_ outcome: StressOutcome, _ rules: ProtocolRules) -> String {
    let total = outcome.waterfall.reduce(1.0) { $0 + Double($1.available ?? $1.used) }
    var (text, start, top) = ("", 0.0, 0)
    func row(_ label: String, used: Amount, left: Amount) {
      text += "<text x=0 y=\(top + 13)>\(escaped(label))</text>"
      text += "<line class=grid x1=0 x2=100% y1=\(top + 24) y2=\(top + 24) />"
      for (style, amount) in [("failed", used), ("met", left)] where amount > 0 {
        let width = Double(amount) / total * 100
        text += "<rect class=\(style) x=\(HTML.point(start))% y=\(top + 18) "
        text += "width=\(HTML.point(max(0.2, width)))% height=12 />"
        start += width
      }
      top += 36
    }
    row("uncovered loss: \(HTML.usd(outcome.uncovered))", used: outcome.uncovered, left: 0)
    start = 0
    for draw in outcome.waterfall {
      let size = draw.available.map { " of \(HTML.usd($0))" } ?? ""
      row(
        "\(draw.layer.title(under: rules)): \(HTML.usd(draw.used))\(size)", used: draw.used,
        left: (draw.available ?? 0) - draw.used)
    }
    return "<svg role=group aria-label=\"What each layer of the waterfall pays\">\(text)</svg>"
  }
}
