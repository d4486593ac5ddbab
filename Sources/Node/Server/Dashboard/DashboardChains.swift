// The option chains of the dashboard: a line for the perpetual, and one collapsible table for each expiry.

import APIModel
import Clearing
import Platform
import Primitives

struct DashboardChains {
  let data: DashboardData

  func html(of symbol: String, surfaces: [FeedView]) -> String {
    let listed: [InstrumentView] = data.instruments.filter { $0.underlying == symbol && $0.state != .settled }
    guard !listed.isEmpty else { return HTML.nothing("No instruments are listed.") }
    var text: String = listed.first(where: \.id.isPerpetual).map(line(ofPerpetual:)) ?? ""
    let dated: [InstrumentView] = listed.filter { !$0.id.isPerpetual }
    var shown: Int = 0
    for (expiry, series) in Dictionary(grouping: dated, by: \.expiry).sorted(by: { $0.key < $1.key }) {
      guard shown < ExpiryChain.instrumentsMax else { return text + HTML.nothing("Later expiries are not shown.") }
      let surface: FeedView? = surfaces.first { $0.expiry == expiry }
      let chain = ExpiryChain(series, surface: surface, markets: data.markets)
      text += "<details id=x-\(escaped(symbol))-\(expiry / Duration64.hour)\(shown == 0 ? " open" : "")>"
      text += "<summary>\(ExpiryName.format(expiry)) <span class=quiet>\(chain.facts)</span></summary>"
      text += "\(chain.table)</details>"
      shown += series.count
    }
    return text
  }

  private func line(ofPerpetual view: InstrumentView) -> String {
    let facts = ExpiryChain([view], surface: nil, markets: data.markets).facts
    return "<p><b>\(escaped(view.name))</b> <span class=quiet>\(facts)</span></p>"
  }
}
