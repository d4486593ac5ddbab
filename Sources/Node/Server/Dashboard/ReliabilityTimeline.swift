// The dashboard's 24-hour timeline: a bar for each interval, whose red part is the share of late or failed probes.

import Platform

struct ReliabilityTimeline {
  private typealias Interval = ReliabilityDocument.Timeline.Interval

  /// A single failure still has to be visible: the least height of a red part, in percent.
  private static let leastFailure: Double = 8

  private let timeline: ReliabilityDocument.Timeline
  private let failed: [Interval]

  init(_ timeline: ReliabilityDocument.Timeline) {
    self.timeline = timeline
    failed = timeline.intervals.filter { $0.within < $0.samples }
  }

  var html: String {
    """
    <p>\(summary)</p><div class=strip><svg class=timeline role=img aria-label="The last 24 hours. \(summary)">\(bars)\
    \(labels)</svg></div><ul class=legend><li><i class=key-met></i>Final within \(deadline)\
    <li><i class=key-failed></i>Late, failed or node down<li><i class=key-empty></i>No data</ul>\(table)
    """
  }

  private var deadline: String { ReliabilityText.deadline(timeline.milliseconds) }

  private var summary: String {
    let samples: Int = timeline.intervals.reduce(0) { $0 + $1.samples }
    let late: Int = failed.reduce(0) { $0 + $1.samples - $1.within }
    guard samples > 0 else { return "No probes yet." }
    guard late > 0 else { return "Every probe was final within \(deadline)." }
    return "\(HumanText.count(Int64(late))) of \(HumanText.count(Int64(samples))) probes missed \(deadline)."
  }

  private var bars: String {
    let step: Double = 100 / Double(max(1, timeline.intervals.count))
    return timeline.intervals.enumerated().map { (index: Int, interval: Interval) -> String in
      func bar(_ style: String, from top: Double, to bottom: Double) -> String {
        "<rect class=\(style) x=\(HTML.point(Double(index) * step))% width=\(HTML.point(step * 0.8))% "
          + "y=\(HTML.point(top))% height=\(HTML.point(bottom - top))% />"
      }
      let start: String = "<g><title>\(Self.time(interval)) UTC: "
      guard interval.samples > 0 else { return start + "no data</title>\(bar("empty", from: 94, to: 100))</g>" }
      let late: Double = Double(interval.samples - interval.within) / Double(interval.samples) * 100
      let split: Double = late == 0 ? 0 : max(late, Self.leastFailure)
      return start + "\(interval.within) of \(interval.samples) within \(deadline)</title>"
        + (split > 0 ? bar("failed", from: 0, to: split) : "") + (split < 100 ? bar("met", from: split, to: 100) : "")
        + "</g>"
    }.joined()
  }

  private var labels: String {
    [
      (0, "start", "-24 h"), (25, "middle", "-18 h"), (50, "middle", "-12 h"), (75, "middle", "-6 h"),
      (100, "end", "now"),
    ]
    .map { "<text x=\($0)% y=100% dy=17 text-anchor=\($1)>\($2)</text>" }.joined()
  }

  private var table: String {
    guard !failed.isEmpty else { return "" }
    let rows: [[HTML.Cell]] = failed.reversed().map {
      [HTML.Cell(Self.time($0)), HTML.Cell("\($0.samples - $0.within)"), HTML.Cell("\($0.samples)")]
    }
    return "<details id=timeline-figures><summary>Intervals with failures</summary>"
      + HTML.table(
        [
          .init(title: "From (UTC)"), .init(title: "Missed \(deadline)", style: "n"),
          .init(title: "Probes", style: "n"),
        ],
        rows, caption: "Newest first; \(timeline.intervalSeconds / 60) minutes each") + "</details>"
  }

  /// The time of day, such as "08:45".
  private static func time(_ interval: Interval) -> String { String(interval.from.dropFirst(11).prefix(5)) }
}
