// `novation-lab devnet forge`: a fraud on a local shard, to see the dispute that follows.

import ArgumentParser
import Client
import CommandKit
import DevTools
import Experiments
import Platform
import Primitives

extension DevnetCommand {
  struct Forge: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "forge", abstract: "Make all validators of a devnet's shard sign a checkpoint that mints money.",
      discussion: """
        Stops the shard's signers, alters the next checkpoint, signs it with their keys and returns once the anchor \
        has posted it. The watcher should then challenge it, which closes the shard for good.
        """)
    @OptionGroup var directory: DevnetDirectory
    @Option(help: "Name of the shard.") var shard: String = "shard0"
    @Option(help: "Account on the shard to credit: a key name or an account ID.") var to: String
    @Option(help: "USD, at most 6 decimals.") var amount: MoneyArgument
    @OptionGroup var json: JSONFlag

    func validate() throws {
      if amount.value <= 0 {
        throw ValidationError("--amount is \(amount), but must be above zero.")
      }
    }

    func run() async throws {
      let devnet: Devnet = try directory.open()
      let forgery: DevnetForgery = try explained { try DevnetForgery(of: devnet, shard: shard) }
      let account: AccountID = try KeyLocator(socket: devnet.layout.socket(0)).account(to)
      let progress: Progress = Progress("forging")
      defer { progress.finish() }
      let report: DevnetForgery.Report = try await forgery.mint(amount.value, for: account) {
        progress.update($0)
      }
      progress.finish()
      guard !json.json else { return Terminal.output.line(JSONText.render(report)) }
      Terminal.output.show(
        """
        \(report.signers) of \(report.signers) validators signed checkpoint \(report.checkpoint), which mints \
        \(amount) USD
        the anchor has posted it; the last valid one is \(report.lastValid), at height \(report.lastValidHeight)

        """)
    }
  }
}
