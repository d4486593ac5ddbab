// The option chain of one expiry, as the dashboard and the account page show it. A perpetual is a chain of its own.

import APIModel
import Clearing
import Platform
import Primitives

struct ExpiryChain {
  /// The most instruments of one underlying that a page shows.
  static let instrumentsMax: Int = 1_500

  private let series: [InstrumentView]
  private let surface: FeedView?
  /// In the settlement window, its forward is the expected settlement price, and that of `surface` is not.
  private let market: ExpiryMarket?
  private let fundingRate: FundingRate?

  init(_ series: [InstrumentView], surface: FeedView?, markets: ExpiryMarkets) {
    self.series = series
    self.surface = surface
    market = series.first.flatMap(markets.market)
    fundingRate = series.first.flatMap(markets.fundingRate)
  }

  /// The state of the surface, the forward and the future, as one line of HTML.
  var facts: String {
    if let fundingRate, let perpetual = series.first {
      return "\(summary(ofFuture: perpetual)), funding \(FundingText.describe(ppb: fundingRate.totalPpb))"
    }
    let facts: [String?] = [
      surface.flatMap { $0.origin.isCarried ? "<b class=warn>\($0.origin.rawValue) surface</b>" : nil },
      market.map { "forward \(HTML.usd($0.forward))" }, series.first { !$0.kind.isOption }.map(summary(ofFuture:)),
    ]
    return facts.compactMap { $0 }.joined(separator: ", ")
  }

  private func summary(ofFuture view: InstrumentView) -> String {
    "\(view.id.isPerpetual ? "perpetual" : "future") \(price(view.bestBid)) / \(price(view.bestAsk)), mark \(price(view.markPrice)), "
      + "open interest \(HTML.contracts(view.openInterest))"
  }

  /// Empty if the expiry has no options.
  var table: String {
    let strikes = Dictionary(grouping: series.prefix(Self.instrumentsMax).filter(\.kind.isOption), by: \.strike)
    guard !strikes.isEmpty else { return "" }
    let rows: [[HTML.Cell]] = strikes.sorted { $0.key < $1.key }.map { (strike, pair) -> [HTML.Cell] in
      let call: InstrumentView? = pair.first { $0.kind == .call }
      let put: InstrumentView? = pair.first { $0.kind == .put }
      let implied: Int64? = pair.first { !$0.state.hasExpired }.flatMap { market?.greeks($0.id)?.volatility }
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
