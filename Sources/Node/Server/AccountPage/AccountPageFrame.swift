// The frame of the account page: the form for an address, the warnings and the option chain. As on the dashboard, the node
// writes every figure, so the page needs its script only to stay up to date.

import APIModel
import HTTPTypes
import Hummingbird
import PageAssets
import Platform

struct AccountPageFrame {
  /// No address is longer, so more of what was typed is not shown again.
  private static let typedLengthMax: Int = 100

  let market: PageMarket
  let typedAddress: String
  /// The name of the series whose chain was asked for.
  let chain: String?

  func response(_ account: PageAccount, pauseSeconds: Int) -> Response {
    let footer = """
      Account <code>\(escaped(account.address))</code> at height <span id=height>\(account.height)</span>, as one node \
      reports it every <span id=pause>\(pauseSeconds)</span> s. Verify it with \
      <code>novation query account --proof</code> and <code>novation verify</code>.
      """
    let firstHeld = market.series.first { account.heldSeries.contains($0.name) }
    return HTML.response(hasForm: true) { nonce in
      render(
        title: HumanText.short(account.address), warnings: account.warnings,
        body: account.html + chains(linkingTo: account.address, or: firstHeld), footer: footer, nonce: nonce)
    }
  }

  /// The page without an account, because none was asked for or because of a problem with the address.
  func response(problem: APIError?) -> Response {
    let invitation = HTML.nothing("Enter an account's address to see its positions, P&L and margin.")
    // An account that does not exist yet appears with its first deposit, so the chain's links keep its address.
    let address = problem?.status == .notFound ? typedAddress : nil
    return HTML.response(problem?.status ?? .ok, hasForm: true) { nonce in
      render(
        title: "Account", warnings: problem.map { [HumanText.advise($0.message, $0.hint)] } ?? [],
        body: (problem == nil ? invitation : "") + chains(linkingTo: address, or: nil),
        footer: "Height <span id=height>\(market.status.height)</span>, as one node reports it.", nonce: nonce)
    }
  }

  private func render(title: String, warnings: [String], body: String, footer: String, nonce: String) -> String {
    let status = market.status
    let lag = status.syncing ? ["This node is catching up, so its figures are out of date."] : []
    return """
      \(HTML.head(title: title, style: PageAssets.accountStyle, nonce: nonce))
      <header><h1>Account</h1><p>\(escaped(status.network)) network <span id=live class=quiet role=status></span></p>
      <form><input name=address aria-label=Address placeholder="Address (never a secret key)" autocomplete=off \
      autocapitalize=off spellcheck=false value="\(escaped(String(typedAddress.prefix(Self.typedLengthMax))))">\
      <button>Show</button></form></header>
      <main>\(HTML.alerts(status.marketWarnings, id: "halts"))\
      \(HTML.alerts(lag + warnings + (status.priceWarnings ?? []), id: "warnings"))\(body)\
      <footer><p>\(footer)</p></footer></main>
      <script nonce=\(nonce)>\(PageAssets.accountScript)</script></body></html>

      """
  }

  /// A link to each expiry, and the chain of the chosen one. All chains would be hundreds of kilobytes every second.
  private func chains(linkingTo address: String?, or fallback: PageMarket.Series?) -> String {
    let asked = market.series.first { $0.name == chain?.uppercased() }
    guard let shown = asked ?? fallback ?? market.series.first else {
      return HTML.section("chain", "Option chain", HTML.nothing("No instruments are listed."))
    }
    let account = address.map { "address=\(escaped($0))&amp;" } ?? ""
    let links = market.series.map { series in
      let current = series.name == shown.name ? " aria-current=true" : ""
      return "<a href=\"?\(account)chain=\(escaped(series.name))#chain\"\(current)>\(escaped(series.name))</a>"
    }
    return HTML.section("chain", "Option chain", "<nav>\(links.joined())</nav>" + market.chain(of: shown))
  }
}
