// What `novation doctor` learns from the status of a node that runs.

import Client
import Node
import Platform

extension Diagnosis {
  /// Adds what only a running node knows.
  public mutating func askRunningNode(configurationPath: String) async {
    guard let configuration = try? NodeConfiguration.load(from: configurationPath),
      let status = try? await NodeAPI(socket: configuration.api.socket).read(
        RequestPath("status"), timeout: .seconds(2))
    else { return }
    if let finding = ShareAudit.holders(in: status) { findings.append(finding) }
    if let finding = Self.clock(in: status), let place = findings.firstIndex(where: { $0.check == "clock" }) {
      findings[place] = finding
    }
  }

  /// CLOCK-1, CLOCK-3: the ledger shows neither a jump that the node ignores, nor a block that is only notarised.
  private static func clock(in status: JSONValue) -> Finding? {
    let warnings = status["warnings"]?.array?.compactMap(\.string) ?? []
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
