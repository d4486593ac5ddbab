// `novation invite`: an invitation from a running node.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform

struct InviteCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "invite", abstract: "Print an invitation with which another node joins this network.",
    discussion: """
      The invitation holds the genesis, a recent block, the validators with their addresses, and this validator's \
      gateways. It holds no secret, gives no seat, and lasts a week. Whoever uses it trusts this node, so compare the \
      fingerprint that both commands print, for example by telephone. It also works while the network is halted.

        novation invite > invitation
        novation init --service --join invitation --address 192.0.2.14:7470
      """)

  @OptionGroup var node: OwnNodeOption
  @OptionGroup var timeout: TimeoutOption
  @OptionGroup var json: JSONFlag

  func run() async throws {
    let document = try await node.api.read(
      InvitationDocument.self, at: RequestPath("invitation"), timeout: timeout.timeout.duration)
    guard !json.json else { return Terminal.output.line(JSONText.render(document)) }
    for line in document.invitation.split(separator: "\n") { Terminal.output.line(printable(String(line))) }
    var facts = Facts()
    facts.add("fingerprint", document.fingerprint)
    facts.add("block", "\(document.height), made at \(document.blockTime)")
    facts.add("expires", document.expires)
    Terminal.error.write(facts.render(style: Terminal.error.style))
    for warning in document.warnings { Terminal.warn(warning) }
  }
}
