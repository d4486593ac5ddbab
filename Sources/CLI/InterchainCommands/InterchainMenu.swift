package import ArgumentParser

/// This module's commands, in the order of the help.
package enum InterchainMenu {
  package static let all: [any ParsableCommand.Type] = [
    SwapCommand.self, LinkCommand.self, ShardCommand.self, PrivateCommand.self,
  ]
}
