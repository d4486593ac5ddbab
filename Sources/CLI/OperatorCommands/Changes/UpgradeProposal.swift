// `novation validator propose upgrade`: schedules the next protocol version (V11, UPGRADE-1).

import ArgumentParser
import CommandKit
import Governance
import Platform
import Primitives

extension ValidatorCommand.Propose {
  struct Upgrade: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "upgrade", abstract: "Schedule a protocol upgrade.",
      discussion: """
        The version activates once its time has come and a quorum of the validators runs it; `novation validator list` \
        shows which do. It must be approved in the first half of the time until then. An upgrade approved later \
        replaces it.

          novation validator propose upgrade 8 --at 2027-03-01T09:00Z

        A network at protocol version 6 or earlier takes a height instead. Traffic can bring that forward, so the vote \
        is refused until a quorum runs a release with the new version.
        """)
    @Argument(help: "The next protocol version.") var version: UInt32
    @Option(help: ArgumentHelp("The earliest time of the activation, such as 2027-03-01T09:00Z.", valueName: "time"))
    var at: TimeArgument?
    @Option(name: .customLong("from"), help: "Up to protocol version 6: the first block under the new version.")
    var height: UInt64?
    @OptionGroup var options: ProposalOptions

    func validate() throws {
      guard (at == nil) == (height == nil) else { return }
      throw ValidationError("Give either --at TIME, or --from HEIGHT on a network at protocol version 6 or earlier.")
    }

    func run() async throws {
      let rules = ProtocolRules(version: try await options.signing.protocolVersion())
      try await options.propose(change(under: rules), try await options.validators())
    }

    private func change(under rules: ProtocolRules) throws(CommandFailure) -> ValidatorChange {
      if let at, rules.schedulesUpgradesByTime { return .timedUpgrade(TimedUpgrade(version: version, time: at.value)) }
      if let height, !rules.schedulesUpgradesByTime {
        return .upgrade(Governance.Upgrade(version: version, from: height))
      }
      let (unit, option) = rules.schedulesUpgradesByTime ? ("a time", "--at TIME") : ("a height", "--from HEIGHT")
      throw CommandFailure(
        .failed, "the network runs protocol version \(rules.version), which schedules an upgrade for \(unit)",
        hint: "nothing was sent; use \(option)")
    }
  }
}
