// `novation status`: one screen about one node.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Node
import Platform
import Primitives

struct StatusCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status", abstract: "Show a node's chain, height, role, peers, finality and warnings.")
  @OptionGroup var socket: SocketOption
  @OptionGroup var timeout: TimeoutOption
  @OptionGroup var json: JSONFlag

  func run() async throws {
    let status = try await socket.api.read(RequestPath("status"), timeout: timeout.timeout.duration)
    if json.json { return Terminal.output.line(JSONText.render(status)) }
    Terminal.output.show(StatusView.render(status, style: Terminal.output.style))
  }
}

enum StatusView {
  static func render(_ status: JSONValue, style: Style) -> String {
    let typed = try? status.decoded(as: StatusDocument.self)
    var warnings = MarketWarnings(status: typed).render(style)
    warnings += MeasuresInForce(status: typed).marginRaises.render(style)
    for warning in ["priceWarnings", "warnings", "allowanceWarnings"].flatMap({ status[$0]?.array ?? [] }) {
      warnings += style(.yellow, "warning:") + " " + printable(warning.scalarText ?? "") + "\n"
    }
    // A test network is not meant to last, so there only the line about the standbys says it.
    if let warning = status["healing"]?["warning"]?.string, status.text("network") != "test" {
      warnings += style(.yellow, "warning:") + " " + printable(warning) + "\n"
    }
    var facts = Facts(showsCents: true)
    let network = [status.text("name"), status.text("network")].filter { !$0.isEmpty }.joined(separator: ", ")
    facts.add("network", network.isEmpty ? nil : network)
    facts.add("chain", status["chainId"]?.string)
    facts.add("role", role(status))
    facts.add("standby", standby(status["standby"]))
    facts.add("state", state(status))
    facts.add("height", height(status))
    let terms = StatusTerms(status, isExplained: style.isTerminal)
    terms.addView(to: &facts)
    facts.add("state root", status["stateRoot"]?.string)
    facts.add("group key", status["groupKey"]?.string)
    facts.add("key generation", status["groupKeyGeneration"]?.integer.flatMap { $0 > 0 ? String($0) : nil })
    terms.addShares(to: &facts)
    facts.add("sealing", sealing(status["sealing"]))
    terms.addFallback(to: &facts)
    facts.add("peers", peers(status))
    if let healing = status["healing"] { facts.add("standbys", standbys(healing)) }
    facts.add("finality", finality(status))
    addTotals(status, to: &facts)
    terms.addViewCounts(to: &facts)
    InterchainStatusView.add(status["interchain"], to: &facts)
    facts.add("ledger", ledger(status["ledger"]))
    addPrices(status, to: &facts)
    facts.add("market time", market(status))
    facts.add("protocol", version(status))
    facts.add("margin notice", status["marginNoticeEnd"]?.string.map { "new maintenance margin from \($0)" })
    for notice in ((try? status["notices"]?.decoded(as: [MarketChangeDocument].self)) ?? []).map(\.notice) {
      facts.add("notice", TextTable.Cell(notice, .yellow))
    }
    facts.add("build", status.text("build") == BuildKind.quick.rawValue ? "quick, not optimised" : nil)
    facts.add("uptime", status["uptimeSeconds"]?.integer.map(uptime))
    return warnings + (warnings.isEmpty ? "" : "\n") + facts.render(style: style)
  }

  /// Nil on the trading listener.
  private static func ledger(_ ledger: JSONValue?) -> String? {
    ledger.flatMap { JSONText.parse(LedgerForecast.self, Array(JSONText.render($0).utf8)) }?.summary
  }

  private static func uptime(_ seconds: Int64) -> String {
    HumanText.duration(seconds.multiplied(by: Duration64.second) ?? .max)
  }

  private static func version(_ status: JSONValue) -> String? {
    guard let present = status["protocolVersion"]?.integer else { return nil }
    guard let next = status["upgrade"], next["version"] != nil else { return "version \(present)" }
    return "version \(present), upgrading to \(next.text("version")) at block \(next.text("from"))"
  }

  /// Nil while sealing is off and no batch is left to open.
  private static func sealing(_ sealing: JSONValue?) -> String? {
    guard let sealing, sealing["enabled"]?.bool == true || sealing["locked"]?.bool == true else { return nil }
    var parts: [String] = [
      sealing["enabled"]?.bool != true ? "off" : sealing["key"]?.string == nil ? "generating a key" : "available"
    ]
    if let own: String = sealing["ownShare"]?.string { parts.append("own share \(printable(own))") }
    if let queued: Int64 = sealing["queued"]?.integer, queued > 0 { parts.append("\(queued) queued") }
    if let span: Int64 = sealing["lockedMilliseconds"]?.integer?.multiplied(by: Duration64.millisecond) {
      parts.append("locked for \(HumanText.duration(span)), \(sealing["held"]?.integer ?? 0) held")
    }
    return parts.joined(separator: "; ")
  }

  private static func role(_ status: JSONValue) -> String {
    status["index"]?.integer.map { "\(status.text("role")) \($0)" } ?? status.text("role")
  }

  /// Nil for a validator, and for an observer that is not to become one.
  private static func standby(_ standby: JSONValue?) -> String? {
    guard let standby, let state = standby["state"]?.string else { return nil }
    let isAutomatic = standby["rejoins"]?.bool == true
    switch state {
    case "nominated": return "nominated, awaiting a quorum"
    case "ready": return "ready to fill the next vacancy"
    case "resting":
      return "in cooldown for \(standby.text("restEpochs")) more epochs, then "
        + (isAutomatic ? "signals readiness automatically" : "needs `novation validator rejoin`")
    default:
      return isAutomatic
        ? "signals readiness automatically, once per epoch"
        : "not ready: run `novation validator rejoin`"
    }
  }

  /// Names those that are ready, and what each of the others lacks first.
  private static func standbys(_ healing: JSONValue) -> TextTable.Cell {
    let all = healing["standbys"]?.array ?? []
    let ready = all.filter { $0["ready"]?.bool == true }.map { $0.text("name") }
    let concerns = all.compactMap { ($0["obstacles"]?.array?.first ?? $0["warnings"]?.array?.first)?.text("reason") }
    let summary = ready.isEmpty ? "none ready" : "\(ready.count) ready (\(ready.joined(separator: ", ")))"
    return TextTable.Cell(printable(([summary] + concerns).joined(separator: "; ")), ready.isEmpty ? .yellow : nil)
  }

  private static func state(_ status: JSONValue) -> TextTable.Cell {
    guard status["syncing"]?.bool == true else { return TextTable.Cell("in sync", .green) }
    let sync = status["sync"]
    var text = "catching up"
    if let height = sync?["stateHeight"]?.integer {
      text += ", \(sync?.text("statePercent") ?? "0") % of the state at height \(height)"
    }
    if let left = sync?["secondsLeft"]?.integer { text += ", about \(uptime(left)) left" }
    return TextTable.Cell(text, .yellow)
  }

  private static func height(_ status: JSONValue) -> String {
    var text = status["height"]?.scalarText ?? "-"
    if let certified = status["certifiedHeight"]?.scalarText { text += ", certified \(certified)" }
    if let stored = status["storedHeight"]?.scalarText { text += ", stored \(stored)" }
    return text
  }

  private static func peers(_ status: JSONValue) -> TextTable.Cell {
    let connected = status["peers"]?.integer ?? 0
    guard let validators = status["validators"]?.integer, let quorum = status["quorum"]?.integer else {
      return TextTable.Cell("\(connected)")
    }
    let enough = connected.saturatingAdding(1) >= quorum
    return TextTable.Cell(
      "\(connected) connected; \(validators) validator\(validators == 1 ? "" : "s"), quorum \(quorum)",
      enough ? nil : .red)
  }

  private static func finality(_ status: JSONValue) -> String {
    guard let p50 = milliseconds(status["finality"]?["p50Milliseconds"]),
      let p99 = milliseconds(status["finality"]?["p99Milliseconds"])
    else { return "no transactions yet" }
    return "p50 \(p50), p99 \(p99)"
  }

  private static func milliseconds(_ value: JSONValue?) -> String? {
    switch value {
    case .decimal(let value) where (0..<1e9).contains(value.double): HumanText.duration(Int64(value.double * 1e6))
    case .integer(let value) where value >= 0 && value < 1_000_000_000:
      HumanText.duration(value * Duration64.millisecond)
    default: nil
    }
  }

  private static func addTotals(_ status: JSONValue, to facts: inout Facts) {
    guard let totals = status["totals"] else { return }
    func sum(_ names: [(key: String, label: String)]) -> String {
      names.compactMap { name in totals[name.key]?.integer.map { "\(HumanText.count($0)) \(name.label)" } }
        .joined(separator: ", ")
    }
    facts.add("cleared", sum([("transactions", "transactions"), ("actions", "actions"), ("trades", "trades")]))
    facts.add(
      "contains", sum([("accounts", "accounts"), ("instruments", "instruments"), ("openOrders", "open orders")]))
  }

  /// One line for each underlying whose sources or surface the node tells.
  private static func addPrices(_ status: JSONValue, to facts: inout Facts) {
    for entry in status["underlyings"]?.array ?? [] {
      guard let underlying = JSONText.parse(UnderlyingStatus.self, Array(JSONText.render(entry).utf8)) else { continue }
      facts.add("prices", underlying.priceSummary.map { printable("\(underlying.name): \($0)") })
    }
  }

  private static func market(_ status: JSONValue) -> String? {
    guard let time = status["marketTime"]?.string else { return nil }
    guard let rate = status["clockRate"]?.integer, rate != 1 else { return time }
    return "\(time), \(HumanText.count(rate)) times real time"
  }
}
