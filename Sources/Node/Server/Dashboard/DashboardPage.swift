// The page at `/` of the read-only listener: written by the node, so that its numbers need no script; a small script
// fetches it again when something became final, and draws the price charts.

import APIModel
import Clearing
import Node
import PageAssets
import Platform
import Primitives

struct DashboardPage {
  private let data: DashboardData
  /// Drawn once for all who get this page.
  private let reliability: String
  private let prices: String
  private let markets: String
  private let waterfall: String
  private let accountLink: String

  init(
    _ data: DashboardData, reliability: ReliabilityDocument, stress: StressReport, history: DashboardPrices.History,
    hasAccountPage: Bool
  ) {
    accountLink = hasAccountPage ? "<a href=account>Look up an account</a>" : ""
    self.data = data
    self.reliability = ReliabilitySections.html(reliability)
    prices = DashboardPrices(data: data, history: history).html
    markets = Self.markets(data)
    waterfall = DashboardWaterfall.html(stress)
  }

  func render(nonce: String) -> String {
    let status = data.status
    let raises = status.underlyings.flatMap(\.measures).filter { !$0.restrictsTrading }.map(\.summary)
    return """
      \(HTML.head(title: status.name, style: PageAssets.dashboardStyle, nonce: nonce))
      \(HTML.alerts(status.marketWarnings, id: "halts"))
      <header id=head><h1>\(escaped(status.name))</h1><p>\(headline)</p>\(accountLink)</header>
      <main>\(HTML.alerts(raises + (status.priceWarnings ?? []) + status.warnings, id: "warnings"))
      \(prices)\(tiles)
      \(markets)
      <div class=two>\(HTML.section("funds", "Margin and funds", funds))\(HTML.section("trades", "Latest trades", trades))</div>
      \(DashboardInterchain(status: status.interchain, links: data.links).html)
      \(reliability)
      <div class=two>\(HTML.section("finality", "Time to finality of blocks", DashboardCharts.histogram(data.finality)))
      \(HTML.section("validators", "Validators", validators))</div>
      \(waterfall)
      \(HTML.section("liquidations", "Liquidations", liquidations))</main>
      <footer id=foot><p>Height \(status.height) of chain <code>\(status.chainId)</code>, state root
      <code>\(status.stateRoot)</code>. All figures come from this final state as reported by one node. Verify them with
      <code>novation query --proof</code> and <code>novation verify</code>. <a href="/metrics">Metrics</a></p></footer>
      <script nonce=\(nonce)>\(PageAssets.dashboardScript)</script></body></html>

      """
  }

  private var headline: String {
    let status = data.status
    let role = status.index.map { "validator \($0)" } ?? "observer"
    let state = status.syncing ? "<b class=warn>catching up</b>" : "<b class=good>in sync</b>"
    let fallback: String = status.fallback.active ? ", <b class=warn>fallback active</b>" : ""
    return "\(escaped(status.network)) network, seen by \(role), <span id=state>\(state)\(fallback)</span> "
      + "<span id=live class=quiet role=status></span>"
  }

  private var tiles: String {
    let status = data.status
    func milliseconds(_ value: Double?) -> String { value.map { HTML.point($0) + " ms" } ?? "none yet" }
    let up = data.peers.count { $0.isConnected || $0.isOwn }
    let tiles: [(String, String, String)] = [
      ("Height", "\(status.height)", "certified \(status.certifiedHeight)"),
      (
        "Finality p50", milliseconds(status.finality.p50Milliseconds),
        "p99 \(milliseconds(status.finality.p99Milliseconds))"
      ),
      ("Validators", "\(up) of \(data.peers.count)", "quorum \(status.quorum)"),
      fallbackTile,
      (
        "Trades", HumanText.count(Int64(status.totals.trades)), "\(HTML.contracts(Int64(data.totals.volume))) contracts"
      ),
      ("Open interest", HTML.contracts(data.openInterest), "contracts"),
      ("Open orders", HumanText.count(Int64(status.totals.openOrders)), "\(status.totals.accounts) accounts"),
    ]
    return HTML.tiles(tiles.map(HTML.Tile.init))
  }

  private var fallbackTile: (String, String, String) {
    let fallback = data.status.fallback
    if !fallback.active, let reason = fallback.reason { return ("Fallback", "unavailable", reason.explanation) }
    return ("Fallback", fallback.active ? "active" : "ready", fallback.tally)
  }

  private var validators: String {
    let rows = data.peers.enumerated().map { index, peer -> [HTML.Cell] in
      let state =
        peer.isOwn
        ? HTML.Cell("this node") : peer.isConnected ? HTML.Cell("connected", "good") : HTML.Cell("disconnected", "bad")
      let share = data.blocksCounted > 0 ? "\(peer.led * 100 / data.blocksCounted)%" : "-"
      return [
        .init("\(index)"), .init(peer.name), state,
        .init(peer.isOwn ? "" : peer.silence.map(HumanText.duration) ?? "never"),
        .init(share), .init(peer.address),
      ]
    }
    return HTML.table(
      [
        .init(title: "#", style: "n"), .init(title: "Name"), .init(title: "State"),
        .init(title: "Last seen", style: "n"),
        .init(title: "Proposed", style: "n"), .init(title: "Address"),
      ], rows, caption: "Each validator's share of the last \(data.blocksCounted) blocks")
  }

  // MARK: Markets

  private static func markets(_ data: DashboardData) -> String {
    data.underlyings.map { terms in
      let symbol = terms.symbol
      let feeds = data.feeds.filter { $0.underlying == symbol }
      let surfaces = feeds.filter { $0.expiry != 0 }
      let smile = HTML.section(
        "smile-\(escaped(symbol))", "\(symbol) volatility smile", DashboardCharts.smile(surfaces, underlying: symbol))
      let chain = HTML.section(
        "chain-\(escaped(symbol))", "\(symbol) option chain",
        DashboardChains(data: data).html(of: symbol, surfaces: surfaces))
      return "<div class=\"two market\">\(chain)\(smile)</div>"
    }.joined()
  }

  // MARK: Money

  private var funds: String {
    let funds = data.funds
    let rows: [(String, String)] = [
      ("Insurance fund", HTML.usd(funds.insurance)), ("House capital", HTML.usd(funds.houseCapital)),
      ("Default fund, \(funds.members.count) members", HTML.usd(funds.defaultFund)),
      ("Default fund required", HTML.usd(funds.required)),
      ("Outstanding claims", HTML.usd(funds.claims)), ("Deposited, all time", HTML.usd(data.totals.deposits)),
      ("Margin calls, all time", HumanText.count(Int64(data.totals.marginCalls))),
      ("Accounts in liquidation", "\(data.inLiquidation)"),
    ]
    return HTML.table(
      [.init(title: ""), .init(title: "", style: "n")], rows.map { [.init($0.0), .init($0.1)] },
      caption: "Funds that back the market, in USD")
  }

  private var trades: String {
    guard !data.recent.trades.isEmpty else { return HTML.nothing("None since this node started.") }
    let rows = data.recent.trades.reversed().map { trade -> [HTML.Cell] in
      let name: String = InstrumentName.format(trade.event.instrument, underlyings: data.underlyings)
      return [
        .init(time(trade.time)), .init(trade.combo == nil ? name : name + " (leg)"),
        .init(trade.event.takerSide == .buy ? "bought" : "sold", trade.event.takerSide == .buy ? "good" : "bad"),
        .init(HTML.contracts(trade.event.quantity)), .init(HTML.usd(trade.event.price)),
      ]
    }
    return HTML.table(
      [
        .init(title: "Time"), .init(title: "Instrument"), .init(title: "Taker"), .init(title: "Contracts", style: "n"),
        .init(title: "Price", style: "n"),
      ], rows, caption: "Newest first, since this node started")
  }

  private var liquidations: String {
    guard !data.recent.liquidations.isEmpty else { return HTML.nothing("None since this node started.") }
    let rows = data.recent.liquidations.reversed().map { event -> [HTML.Cell] in
      let prices = event.prices.map { price in
        let name = Int(price.underlying) < data.underlyings.count ? data.underlyings[Int(price.underlying)].symbol : "?"
        let what = price.expiry == 0 ? name : "\(name) \(ExpiryName.format(price.expiry))"
        return "\(what) \(HTML.usd(price.price)) (round \(price.round))"
      }
      let proof = "<a href=\"/v1/certificates/\(event.height)\">height \(event.height)</a>: "
      return [
        .init(HumanText.short(event.account.hex)), .init(event.stage.name), .init(HTML.usd(event.equity)),
        .init(HTML.usd(event.maintenance)), .init(html: proof + escaped(prices.joined(separator: ", "))),
      ]
    }
    return HTML.table(
      [
        .init(title: "Account"), .init(title: "Stage"), .init(title: "Equity", style: "n"),
        .init(title: "Maintenance margin", style: "n"), .init(title: "Certified prices"),
      ], rows, caption: "Newest first, since this node started")
  }

  /// The time of day.
  private func time(_ time: Timestamp) -> String {
    String(ISO8601.format(time / Duration64.second * Duration64.second).dropFirst(11).prefix(8))
  }
}
