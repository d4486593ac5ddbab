// The option chains of the dashboard: one collapsible table for each expiry.

import APIModel
import Clearing
import Platform
import Primitives

struct DashboardChains {
  let data: DashboardData

  /// The most instruments of one underlying that a page shows.
  private static let instrumentsMax: Int = 1_500

  func html(of symbol: String, surfaces: [FeedView]) -> String {
    let listed: [InstrumentView] = data.instruments.filter { $0.underlying == symbol && $0.state != .settled }
    guard !listed.isEmpty else { return HTML.nothing("No instruments are listed.") }
    var text: String = ""
    var shown: Int = 0
    for (expiry, series) in Dictionary(grouping: listed, by: \.expiry).sorted(by: { $0.key < $1.key }) {
      guard shown < Self.instrumentsMax else { return text + HTML.nothing("Later expiries are not shown.") }
      let surface: FeedView? = surfaces.first { $0.expiry == expiry }
      let forward: Price? = surface?.price
      let facts: [String?] = [
        surface.flatMap { $0.origin.isCarried ? "<b class=warn>\($0.origin.rawValue) surface</b>" : nil },
        forward.map { "forward \(HTML.usd($0))" }, series.first { !$0.kind.isOption }.map(summary(ofFuture:)),
      ]
      text += "<details id=x-\(escaped(symbol))-\(expiry / Duration64.hour)\(shown == 0 ? " open" : "")>"
      text +=
        "<summary>\(ExpiryName.format(expiry)) <span class=quiet>\(facts.compactMap { $0 }.joined(separator: ", "))"
      text +=
        "</span></summary>\(options(series.prefix(Self.instrumentsMax), expiry: expiry, forward: forward))</details>"
      shown += series.count
    }
    return text
  }

  private func summary(ofFuture view: InstrumentView) -> String {
    "future \(price(view.bestBid)) / \(price(view.bestAsk)), mark \(price(view.markPrice)), "
      + "open interest \(HTML.contracts(view.openInterest))"
  }

  private func options(_ series: ArraySlice<InstrumentView>, expiry: Timestamp, forward: Price?) -> String {
    let strikes: [Price: [InstrumentView]] = Dictionary(grouping: series.filter(\.kind.isOption), by: \.strike)
    guard !strikes.isEmpty else { return "" }
    let left: Int64 = max(0, expiry.subtracting(data.marketTime) ?? 0)
    let rows: [[HTML.Cell]] = strikes.sorted { $0.key < $1.key }.map { (strike, pair) -> [HTML.Cell] in
      let call: InstrumentView? = pair.first { $0.kind == .call }
      let put: InstrumentView? = pair.first { $0.kind == .put }
      let implied: Int64? = forward.flatMap {
        ImpliedVolatility(forward: $0, strike: strike, nanoseconds: left)
          .ofMarks(call: call?.markPrice, put: put?.markPrice)
      }
      let volatility: String = implied.flatMap { $0 > 0 ? HTML.percent($0 / 1_000) : nil } ?? "-"
      let middle: [HTML.Cell] = [.init(HumanText.decimal(price(strike)), "strike"), .init(volatility, "iv")]
      return side(call) + middle + side(put)
    }
    let titles: [String] = ["Bid", "Ask", "Mark", "OI"]
    return HTML.table(
      (titles + ["Strike", "IV"] + titles).map { HTML.Column(title: $0, style: "n") }, rows,
      caption: "Calls, then puts, in USD. IV: implied volatility of the mark. OI: open interest in contracts.",
      style: "chain")
  }

  private func side(_ view: InstrumentView?) -> [HTML.Cell] {
    guard let view else { return Array(repeating: HTML.Cell(""), count: 4) }
    return [
      .init(price(view.bestBid), view.bestBid == nil ? "quiet" : ""),
      .init(price(view.bestAsk), view.bestAsk == nil ? "quiet" : ""), .init(price(view.markPrice)),
      .init(HTML.contracts(view.openInterest), view.openInterest == 0 ? "quiet" : ""),
    ]
  }

  /// Below 10 USD, a tenth of a cent is shown too.
  private func price(_ value: Price?) -> String {
    guard let value else { return "-" }
    return value.magnitude < 10_000_000 && value % 10_000 != 0
      ? Decimal.format(value / 1_000, scale: 3) : HTML.usd(value)
  }
}
