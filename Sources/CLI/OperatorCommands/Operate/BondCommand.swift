// `novation validator bond post|release`: the collateral of a validator's key (rules G1 to G5).

import ArgumentParser
import Clearing
import CommandKit

extension ValidatorCommand {
  struct Bond: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "bond", abstract: "Manage a validator's bond, which is slashed for proven misbehaviour.",
      discussion: "The bond that a shard's validator keeps on the anchor is under `novation shard bond`.",
      subcommands: [Post.self, Release.self])

    struct Post: AsyncParsableCommand {
      static let configuration = CommandConfiguration(
        commandName: "post", abstract: "Post a bond from the key's own account.",
        discussion: "The bond is locked while the key belongs to a validator, and for the evidence window afterwards.")
      @Argument(help: "USD, at most 6 decimals.") var amount: MoneyArgument
      @OptionGroup var signing: OperatorSigningOptions

      func validate() throws {
        if amount.value <= 0 { throw ValidationError("The amount is \(amount), but must be above zero.") }
      }

      func run() async throws { try await signing.send { _ in [.postBond(amount: amount.value)] } }
    }

    struct Release: AsyncParsableCommand {
      static let configuration = CommandConfiguration(
        commandName: "release", abstract: "Release a bond after the evidence window has ended.")
      @Argument(help: "USD, at most 6 decimals.") var amount: MoneyArgument
      @OptionGroup var signing: OperatorSigningOptions

      func validate() throws {
        if amount.value <= 0 { throw ValidationError("The amount is \(amount), but must be above zero.") }
      }

      func run() async throws { try await signing.send { _ in [.releaseBond(amount: amount.value)] } }
    }
  }
}
