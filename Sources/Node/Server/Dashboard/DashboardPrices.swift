// The top of the dashboard: each underlying's index price, whether it can be traded, its sources, and room for its chart.

import APIModel
import Clearing
import Node
import Platform
import Primitives

struct DashboardPrices {
  /// Whether the page's script may ask for candles.
  enum History: String, Sendable {
    case off
    /// A request would start to build the history index, so the reader has to ask for it.
    case unbuilt
    case built

    init(_ configuration: NodeConfiguration) {
      let isBuilt = AccountHistoryFile(ledger: configuration.node.home + "/ledger").exists
      self = configuration.api.accountHistory == .off ? .off : isBuilt ? .built : .unbuilt
    }
  }

  let data: DashboardData
  let history: History

  var html: String { "<div id=prices class=two>" + data.underlyings.map { card($0.symbol) }.joined() + "</div>" }

  /// The script replaces the quote as it does a section, and takes a point from it. The chart is the script's own.
  private func card(_ symbol: String) -> String {
    let name = escaped(symbol)
    let feed = data.feeds.first { $0.underlying == symbol && $0.expiry == 0 }
    let point = feed.map {
      " data-time=\($0.time / Duration64.millisecond) data-price=\(Decimal.format($0.price, scale: Decimal.moneyScale))"
    }
    let status = data.status.underlyings.first { $0.name == symbol }
    let listed = data.instruments.filter { $0.underlying == symbol && !$0.state.hasExpired }
    let (state, style) = Self.state(status?.condition ?? .unknown, listed)
    let facts: [String?] = [
      status?.priceAgeSeconds.map { "price \(HumanText.duration($0.multiplied(by: Duration64.second) ?? 0)) old" },
      "\(HumanText.count(Int64(listed.count))) instruments",
      "open interest \(HTML.contracts(listed.reduce(0) { $0.saturatingAdding($1.openInterest) }))",
    ]
    let isCarried = status?.surface?.carriedExpiries ?? 0 > 0
    let sources = status?.priceSummary.map { "<p class=\(isCarried ? "warn" : "quiet")>\(escaped($0))</p>" }
    return """
      <article data-symbol="\(name)"><div id="quote-\(name)" class=quote data-history=\(history.rawValue)\(point ?? "")>\
      <h2>\(name) index <strong>\(feed.map { HTML.usd($0.price) } ?? "no price yet")</strong> \
      <b class=\(style)>\(escaped(state))</b></h2><p class=quiet>\(facts.compactMap { $0 }.joined(separator: ", "))</p>\
      \(sources ?? "")</div>\
      <figure hidden><svg role=img></svg><figcaption class=quiet><span></span> <button hidden \
      title="The node starts its history index, which takes processor time and disk from then on.">Load history</button>\
      </figcaption></figure></article>
      """
  }

  /// The prices' condition, or else how many instruments are not in continuous trading.
  private static func state(_ condition: UnderlyingStatus.Condition, _ listed: [InstrumentView]) -> (String, String) {
    guard condition == .open else { return (condition.rawValue, condition == .halted ? "bad" : "warn") }
    let others = listed.filter { $0.state != .open }
    guard let first = others.first else { return listed.isEmpty ? ("not listed", "quiet") : ("open", "good") }
    let state = others.allSatisfy { $0.state == first.state } ? String(describing: first.state) : "restricted"
    return others.count == listed.count ? (state, "warn") : ("open, \(others.count) \(state)", "good")
  }
}
