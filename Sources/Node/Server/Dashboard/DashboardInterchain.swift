// The dashboard's tables of links and shards, and of a shard's link to its anchor.

import APIModel
import Platform
import Primitives

struct DashboardInterchain {
  /// Anybody can open a link, so the page shows only the busiest.
  static let linksMax: Int = 16

  let status: InterchainStatus?
  let links: [LinkSummary]

  /// The element is there even while it is empty, so that the page's script can fill it.
  var html: String {
    let sections: [String?] = [
      status.flatMap(linkSection), status.flatMap(shardSection), status?.home.map(homeSection),
    ]
    return "<div id=interchain>" + sections.compactMap { $0 }.joined() + "</div>"
  }

  private func linkSection(_ status: InterchainStatus) -> String? {
    guard !links.isEmpty else { return nil }
    let rows: [[HTML.Cell]] = links.map { link in
      let state: String = link.stalled && link.state == "open" ? "stalled" : link.state
      return [
        .init(html: "<a href=\"/v1/links/\(escaped(link.id))\">\(escaped(HumanText.short(link.id)))</a>"),
        .init(HumanText.short(link.peer.chainId)),
        .init(state, state == "open" ? "good" : state == "opening" ? "quiet" : "bad"),
        count(link.sent), count(link.sent &- link.settled), count(link.received), usd(link.escrow),
        usd(link.outbound.available), usd(link.inbound.available),
      ]
    }
    let shown: String = links.count < status.links.count ? "The \(links.count) busiest of \(status.links.count). " : ""
    return HTML.section(
      "links", "Links",
      HTML.table(
        columns(
          ["Link", "Peer", "State"], ["Sent", "Unsettled", "Received", "Escrow", "Left to send", "Left to receive"]),
        rows, caption: shown + "Packets, and amounts in USD. Anybody can open a link: check its peer before you send."))
  }

  private func shardSection(_ status: InterchainStatus) -> String? {
    guard !status.shards.isEmpty else { return nil }
    let rows: [[HTML.Cell]] = status.shards.map { shard in
      let disputes: String = shard.disputes.map { String($0) }.joined(separator: ", ")
      return [
        .init(html: "<a href=\"/v1/shards/\(escaped(shard.id))\">\(escaped(shard.name))</a>"),
        .init(shard.condition, shard.state == "open" ? "good" : shard.closure == nil ? "quiet" : "bad"),
        disputes.isEmpty ? .init("none", "quiet") : .init("checkpoint \(disputes)", "bad"),
        count(shard.signed), count(shard.posted), count(shard.accepted),
        count(shard.messagesSent.subtracting(shard.messagesExecuted) ?? 0), usd(shard.vault),
      ]
    }
    return HTML.section(
      "shards", "Shards",
      HTML.table(
        columns(["Shard", "State", "Disputes"], ["Signed", "Posted", "Accepted", "Queued", "Vault"]), rows,
        caption: "The newest checkpoint in each state, queued messages, and the vault in USD"))
  }

  private func homeSection(_ home: HomeDocument) -> String {
    let row: [HTML.Cell] = [
      .init(HumanText.short(home.anchor)), .init(home.anchorTime.map(HumanText.time) ?? "none yet"),
      count(home.messagesExecuted), usd(home.received), usd(home.sentHome),
    ]
    return HTML.section(
      "home", "Anchor",
      HTML.table(
        columns(["Chain", "Latest prices"], ["Messages", "Deposited", "Sent home"]), [row],
        caption: "This network is a shard. Its trades stand once the anchor accepts their checkpoint. Amounts in USD."))
  }

  private func columns(_ texts: [String], _ numbers: [String]) -> [HTML.Column] {
    texts.map { HTML.Column(title: $0) } + numbers.map { HTML.Column(title: $0, style: "n") }
  }

  private func count(_ value: UInt64) -> HTML.Cell { HTML.Cell(HumanText.count(Int64(clamping: value))) }

  private func usd(_ amount: String) -> HTML.Cell {
    HTML.Cell(Decimal.parse(amount, scale: Decimal.moneyScale).map(HTML.usd) ?? amount)
  }
}
