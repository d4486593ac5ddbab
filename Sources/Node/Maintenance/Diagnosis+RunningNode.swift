// What `novation doctor` learns from the status of a node that runs.

import APIModel
import Client
import Networking
import Node
import Platform

extension Diagnosis {
  /// The warnings of a status that are findings, by how they begin.
  private static let checksOfWarnings: [(check: String, prefix: String)] = [
    ("scrub", Scrubber.damagePrefix), ("pruning", PruningWatch.prefix), ("links", ShareReport.cutLinksPrefix),
    ("listeners", WaitingListeners.warningPrefix), ("address", NodeWarnings.unpublishedPortPrefix),
    ("peers", PeerAdvice.prefix), ("descriptors", TroubleReport.descriptorsPrefix),
  ]

  /// The same for those that make a node unhealthy. Their remedy replaces the advice of the checks in `overruled`.
  private static let failuresOfWarnings: [(check: String, prefix: String, overruled: Set<String>)] = [
    ("history", ForkWatch.prefix, []),
    ("chain", ChainEnd.prefix, ["journal", "share", "sealing", "coin", "signing", "holders", "market"]),
    ("files", FileKeeper.prefix, ["ledger", "journal", "share"]),
  ]

  /// Whether a running node has answered.
  public var isOfRunningNode: Bool { findings.contains { $0.check == "market" } }

  /// Adds what only a running node knows.
  public mutating func askRunningNode(configurationPath: String) async {
    guard let configuration = try? NodeConfiguration.load(from: configurationPath),
      let status = try? await NodeAPI(socket: configuration.api.socket).read(
        StatusDocument.self, at: RequestPath("status"), timeout: .seconds(2))
    else { return }
    if let finding = ShareAudit.holders(in: status) { findings.append(finding) }
    if let finding = Self.clock(in: status.warnings), let place = findings.firstIndex(where: { $0.check == "clock" }) {
      findings[place] = finding
    }
    for warning in status.warnings {
      if warning.hasPrefix(DiskStall.prefix) {
        // The finding has its own advice.
        let detail: Substring = warning.dropLast(HumanText.advise("", DiskStall.remedy).count)
        findings.removeAll { $0.check == "disk" && $0.state == .fine }
        findings.append(Finding(stalledDisk: String(detail)))
      }
      for (check, prefix) in Self.checksOfWarnings where warning.hasPrefix(prefix) {
        findings.append(Finding(check: check, state: .warning, detail: warning))
      }
    }
    marketWarnings = status.marketWarnings
    findings.append(market(status.underlyings))
    for warning in status.priceWarnings ?? [] where warning.hasPrefix(TroubleReport.ownPricesPrefix) {
      findings.append(Finding(check: "prices", state: .warning, detail: warning))
    }
    addFailures(of: status)
  }

  private mutating func addFailures(of status: StatusDocument) {
    halt = status.halt
    if let halt, !halt.permanent {
      findings.append(
        Finding(
          check: "chain", state: .warning, detail: "no block for \(halt.seconds) s",
          advice: "`novation status` names the cause."))
    }
    for (check, prefix, overruled) in Self.failuresOfWarnings {
      for warning in status.warnings where warning.hasPrefix(prefix) {
        for place in findings.indices where overruled.contains(findings[place].check) { findings[place].advice = nil }
        findings.append(Finding(check: check, state: .bad, detail: warning))
      }
    }
  }

  private func market(_ underlyings: [UnderlyingStatus]) -> Finding {
    let detail = underlyings.map { "\($0.name) \($0.condition.rawValue)" }.joined(separator: ", ")
    guard !marketWarnings.isEmpty else { return Finding(check: "market", state: .fine, detail: detail) }
    return Finding(
      check: "market", state: .warning, detail: detail, advice: "See \"The market has stopped\" in docs/recovery.md.")
  }

  /// CLOCK-1, CLOCK-3: the ledger shows neither a jump that the node ignores, nor a block that is only notarised.
  private static func clock(in warnings: [String]) -> Finding? {
    for (prefix, state) in [
      (NodeWarnings.ignoredJumpPrefix, Finding.State.warning), (NodeWarnings.chainAheadPrefix, .bad),
    ] {
      guard let warning = warnings.first(where: { $0.hasPrefix(prefix) }) else { continue }
      return Finding(
        check: "clock", state: state, detail: warning,
        advice: "Compare the clock with a time source: `chronyc tracking`.")
    }
    return nil
  }
}
