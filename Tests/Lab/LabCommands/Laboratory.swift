// The commands of `novation-lab`.

package import ArgumentParser

package struct Laboratory: AsyncParsableCommand {
  package static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "novation-lab", abstract: "Simulate, attack and measure Novation networks.",
    discussion: """
      Nodes and services are started from the executable that NOVATION_EXECUTABLE names, or else from the `novation` \
      beside this one.
      """,
    subcommands: [SimulateCommand.self, BenchCommand.self, DevnetCommand.self])

  package init() {}
}

struct BenchCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "bench", abstract: "Measure faults, features and primitives. `novation bench` has the plain loads.",
    subcommands: [
      Venue.self, Link.self, Shard.self, Private.self, Kill.self, Siege.self, Signatures.self, Stress.self,
      Holders.self, Library.self,
    ])
}

struct DevnetCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "devnet", abstract: "Act with the keys of a running devnet's parties, honestly or not.",
    subcommands: [Forge.self, Trade.self, Overdraw.self])
}
