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
  @OptionGroup var halt: HaltFlag

  func run() async throws {
    let path = RequestPath("status")
    let status = try await socket.api.answer(StatusDocument.self, at: path, timeout: timeout.timeout.duration)
    if json.json {
      Terminal.output.line(JSONText.render(status))
    } else {
      Terminal.output.show(StatusView.render(status.document, style: Terminal.output.style))
    }
    try halt.check(status.document.halt)
  }
}

enum StatusView {
  static func render(_ status: StatusDocument, style: Style) -> String {
    var facts = Facts(showsCents: true)
    facts.add("network", [status.name, status.network].filter { !$0.isEmpty }.joined(separator: ", "))
    facts.add("chain", status.chainId)
    facts.add("role", status.index.map { "\(status.role) \($0)" } ?? status.role)
    facts.add("standby", status.standby.map(standby))
    facts.add("state", state(status))
    facts.add("height", "\(status.height), certified \(status.certifiedHeight), stored \(status.storedHeight)")
    let terms = StatusTerms(status, isExplained: style.isTerminal)
    terms.addView(to: &facts)
    facts.add("state root", status.stateRoot)
    facts.add("group key", status.groupKey)
    facts.add("key generation", status.groupKeyGeneration > 0 ? String(status.groupKeyGeneration) : nil)
    terms.addShares(to: &facts)
    facts.add("sealing", sealing(status.sealing))
    terms.addFallback(to: &facts)
    facts.add("peers", peers(status))
    if let healing = status.healing { facts.add("standbys", standbys(healing)) }
    facts.add("finality", finality(status.finality))
    addTotals(status.totals, to: &facts)
    terms.addViewCounts(to: &facts)
    if let interchain = status.interchain { InterchainStatusView.add(interchain, to: &facts) }
    facts.add("ledger", status.ledger?.summary)
    for underlying in status.underlyings {
      facts.add("prices", underlying.priceSummary.map { "\(underlying.name): \($0)" })
    }
    facts.add("market time", marketTime(status))
    facts.add("protocol", version(status))
    facts.add("margin notice", status.marginNoticeEnd.map { "new maintenance margin from \($0)" })
    for change in status.notices ?? [] { facts.add("notice", TextTable.Cell(change.notice, .yellow)) }
    facts.add("build", status.build == BuildKind.quick.rawValue ? "quick, not optimised" : nil)
    facts.add("uptime", HumanText.duration(seconds: status.uptimeSeconds))
    let warnings = warnings(status, style)
    return warnings + (warnings.isEmpty ? "" : "\n") + facts.render(style: style)
  }

  private static func warnings(_ status: StatusDocument, _ style: Style) -> String {
    func lines(_ sentences: [String]) -> String {
      sentences.map { style(.yellow, "warning:") + " " + printable($0) + "\n" }.joined()
    }
    // These explain a stopped market, so they go even before that.
    let grave = status.warnings.filter { $0.hasPrefix(ForkWatch.prefix) || $0.hasPrefix(ChainEnd.prefix) }
    var sentences =
      (status.priceWarnings ?? []) + status.warnings.filter { !grave.contains($0) } + (status.allowanceWarnings ?? [])
    if let warning = status.backstopWarning { sentences.append(warning) }
    // A test network is not meant to last, so there only the line about the standbys says it.
    if let warning = status.healing?.warning, status.network != "test" { sentences.append(warning) }
    return lines(grave) + MarketWarnings(status: status).render(style)
      + MeasuresInForce(status: status).marginRaises.render(style)
      + lines(sentences)
  }

  private static func version(_ status: StatusDocument) -> String {
    if let next = status.timedUpgrade {
      return "version \(status.protocolVersion); the upgrade to \(next.version) waits for \(printable(next.waitsFor))"
    }
    guard let next = status.upgrade else { return "version \(status.protocolVersion)" }
    return "version \(status.protocolVersion), upgrading to \(next.version) at block \(next.from)"
  }

  /// Nil while sealing is off and no batch is left to open.
  private static func sealing(_ sealing: SealingStatusDocument) -> String? {
    guard sealing.enabled || sealing.locked else { return nil }
    var parts = [!sealing.enabled ? "off" : sealing.key == nil ? "generating a key" : "available"]
    if let own = sealing.ownShare { parts.append("own share \(own)") }
    if sealing.queued > 0 { parts.append("\(sealing.queued) queued") }
    if let span = sealing.lockedMilliseconds?.multiplied(by: Duration64.millisecond) {
      parts.append("locked for \(HumanText.duration(span)), \(sealing.held) held")
    }
    return parts.joined(separator: "; ")
  }

  private static func standby(_ standby: StatusDocument.Standby) -> String {
    switch standby.state {
    case "nominated": "nominated, awaiting a quorum"
    case "ready": "ready to fill the next vacancy"
    case "resting":
      "in cooldown for \(standby.restEpochs) more epochs, then "
        + (standby.rejoins ? "signals readiness automatically" : "needs `novation validator rejoin`")
    default:
      standby.rejoins ? "signals readiness automatically, once per epoch" : "not ready: run `novation validator rejoin`"
    }
  }

  /// Names those that are ready, and what each of the others lacks first.
  private static func standbys(_ healing: HealingDocument) -> TextTable.Cell {
    let ready = healing.standbys.filter(\.ready).map(\.name)
    let concerns = healing.standbys.compactMap { ($0.obstacles.first ?? $0.warnings.first)?.reason }
    let summary = ready.isEmpty ? "none ready" : "\(ready.count) ready (\(ready.joined(separator: ", ")))"
    return TextTable.Cell(([summary] + concerns).joined(separator: "; "), ready.isEmpty ? .yellow : nil)
  }

  private static func state(_ status: StatusDocument) -> TextTable.Cell {
    if status.halt?.permanent == true { return TextTable.Cell("halted for good", .red) }
    guard status.syncing else { return TextTable.Cell("in sync", .green) }
    var text = "catching up"
    if let height = status.sync?.stateHeight, let percent = status.sync?.statePercent {
      text += ", \(HumanText.decimal(String(percent))) % of the state at height \(height)"
    }
    if let left = status.sync?.secondsLeft { text += ", about \(HumanText.duration(seconds: left)) left" }
    return TextTable.Cell(text, .yellow)
  }

  private static func peers(_ status: StatusDocument) -> TextTable.Cell {
    let validators = "\(status.validators) validator\(status.validators == 1 ? "" : "s")"
    let isEnough = status.peers.saturatingAdding(1) >= status.quorum
    return TextTable.Cell("\(status.peers) connected; \(validators), quorum \(status.quorum)", isEnough ? nil : .red)
  }

  private static func finality(_ finality: StatusDocument.Finality) -> String {
    func duration(_ milliseconds: Double?) -> String? {
      milliseconds.flatMap { (0..<1e9).contains($0) ? HumanText.duration(Int64($0 * 1e6)) : nil }
    }
    guard let p50 = duration(finality.p50Milliseconds), let p99 = duration(finality.p99Milliseconds) else {
      return "no transactions yet"
    }
    return "p50 \(p50), p99 \(p99)"
  }

  private static func addTotals(_ totals: StatusDocument.Totals, to facts: inout Facts) {
    func list(_ counts: (UInt64, String)...) -> String {
      counts.map { "\(HumanText.count($0)) \($1)" }.joined(separator: ", ")
    }
    facts.add(
      "cleared", list((totals.transactions, "transactions"), (totals.actions, "actions"), (totals.trades, "trades")))
    facts.add(
      "contains",
      list((totals.accounts, "accounts"), (totals.instruments, "instruments"), (totals.openOrders, "open orders")))
  }

  private static func marketTime(_ status: StatusDocument) -> String {
    status.marketTime + (status.clockRate == 1 ? "" : ", \(HumanText.count(status.clockRate)) times real time")
  }
}
