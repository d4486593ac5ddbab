// `novation vault follow`, which prints the calls that give a vault the network's present group key.

import ArgumentParser
import ChainModel
import Client
import CommandKit
import Ethereum
import Platform
import Primitives
import VaultServices

extension VaultCommand {
  struct Follow: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "follow", abstract: "Print the calls that give the vault the network's present group key.",
      discussion: """
        There is one for each succession that the vault has missed. An operator's payer usually sends them, and any \
        wallet can. After a freeze has rolled a succession back, the guardian must send them before it can thaw.
        """)

    private struct Document: Encodable {
      /// Whether the vault takes the first call only from its guardian.
      let needsGuardian: Bool
      let calls: [CallDocument]
    }

    @OptionGroup var vault: VaultOptions
    @OptionGroup var socket: SocketOption
    @OptionGroup var timeout: TimeoutOption
    @OptionGroup var json: JSONFlag

    func run() async throws {
      let contract = try vault.open()
      let (successions, needsGuardian) = try await missed(by: contract)
      let chain = vault.ethereumChain
      let calls = successions.map { CallDocument(.follow($0, at: contract.address), onChain: chain) }
      if json.json {
        return Terminal.output.line(JSONText.render(Document(needsGuardian: needsGuardian, calls: calls)))
      }
      guard !calls.isEmpty else { return Terminal.output.line("The vault has the network's group key.") }
      let sender = needsGuardian ? "the guardian's wallet" : "any wallet"
      Terminal.output.line("Send these in order from \(sender) on Ethereum's chain \(chain), with no ether.")
      for (index, succession) in successions.enumerated() {
        calls[index].show(step: index + 1, "Follow to the group key \(succession.next.newKey.hex).")
      }
    }

    private func missed(by contract: VaultContract) async throws -> ([CertifiedSuccession], needsGuardian: Bool) {
      let progress = Progress("reading the vault")
      defer { progress.finish() }
      let terms = try await NetworkTerms.load(from: socket.api, timeout: timeout.timeout.duration)
      let (block, report) = try await contract.currentReport(for: terms)
      let key = report.network.groupKey
      guard let isRetired = try await contract.isRetired(key, at: block) else {
        throw CommandFailure(
          .failed, "this vault is of release 0.6.0, and follows no successions", hint: "move its funds to a successor")
      }
      guard let (successions, areAll) = try await VaultKey.missedSuccessions(from: key, at: socket.api) else {
        throw CommandFailure(
          .failed, "the vault has the group key \(key.hex), with which the network has never signed",
          hint: "see `novation vault status`")
      }
      if successions.isEmpty, !areAll {
        throw CommandFailure(
          .failed, "the vault's group key was lost, and has named no successor",
          hint: "the guardian must announce the network's key")
      }
      if successions.isEmpty, isRetired {
        throw CommandFailure(
          .failed, "somebody has used the network's present group key for a false succession",
          hint: "keep the vault frozen, and make a new key with `novation validator propose group-key`")
      }
      if !areAll { Terminal.warn("a later group key was lost, so the guardian must also announce the network's key") }
      return (successions, isRetired)
    }
  }
}
