// `novation init --join` for a node that exists already: it gets the new invitation, and keeps its keys and settings.

import APIModel
import CommandKit
import Execution
import Node
import Platform
import Primitives

struct InvitationRenewal {
  /// What `--json` prints.
  private struct Report: Encodable {
    let configuration: String
    let invitation: String
    let chainId: String
    let fingerprint: String
    let seat: SeatSettingsReport
  }

  let file: InvitationFile
  let configurationPath: String

  /// Changes nothing if the node belongs to another chain.
  func run(json: Bool) throws {
    let genesisPath = try explained { try NodeConfiguration.load(from: configurationPath).node.genesis }
    try explained {
      if FileAccess.exists(genesisPath) { try file.check(chain: try GenesisFile.read(genesisPath).chain) }
      try file.install(besideGenesis: genesisPath)
    }
    let report = Report(
      configuration: configurationPath, invitation: InvitationFile.path(besideGenesis: genesisPath),
      chainId: file.genesis.chain.hex, fingerprint: file.invitation.fingerprint,
      seat: SeatSettingsReport(file.invitation.seat))
    guard !json else { return Terminal.output.line(JSONText.render(report)) }
    var facts = Facts()
    facts.add("invitation", report.invitation)
    facts.add("chain", report.chainId)
    facts.add("fingerprint", report.fingerprint)
    Terminal.output.write(facts.render(style: Terminal.output.style))
    Terminal.output.line("\nThe node keeps its keys and settings. Next: compare the fingerprint, and restart the node.")
  }
}
