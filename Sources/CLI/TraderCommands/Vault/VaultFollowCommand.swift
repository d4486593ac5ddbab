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
        wallet can. After a freeze has rolled a succession back, the guardian must send them before it can thaw. Once \
        the notice of a new key is over, the first call enacts that key.
        """)

    private struct Document: Encodable {
      /// Whether the vault takes the first call only from its guardian.
      let needsGuardian: Bool
      let calls: [CallDocument]
    }

    private struct Plan {
      /// Whether the successions begin at an announced key, which the guardian can enact now.
      let enacts: Bool
      let needsGuardian: Bool
      let successions: [CertifiedSuccession]
    }

    @OptionGroup var vault: VaultOptions
    @OptionGroup var socket: SocketOption
    @OptionGroup var timeout: TimeoutOption
    @OptionGroup var json: JSONFlag

    func run() async throws {
      let contract = try vault.open()
      let plan = try await plan(for: contract)
      let chain = vault.ethereumChain
      var steps = plan.successions.map {
        (call: VaultCall.follow($0, at: contract.address), purpose: "Follow to the group key \($0.next.newKey.hex).")
      }
      if plan.enacts { steps.insert((.enact(at: contract.address), "Enact the announced change."), at: 0) }
      let calls = steps.map { CallDocument($0.call, onChain: chain) }
      if json.json {
        return Terminal.output.line(JSONText.render(Document(needsGuardian: plan.needsGuardian, calls: calls)))
      }
      guard !calls.isEmpty else { return Terminal.output.line("The vault has the network's group key.") }
      // Between two transactions, whoever has a retired key could name a successor of their own.
      let how = plan.needsGuardian ? "as one batch from the guardian's wallet" : "in order from any wallet"
      Terminal.output.line("Send these \(how) on Ethereum's chain \(chain), with no ether.")
      for (index, step) in steps.enumerated() { calls[index].show(step: index + 1, step.purpose) }
    }

    private func plan(for contract: VaultContract) async throws -> Plan {
      let progress = Progress("reading the vault")
      defer { progress.finish() }
      let terms = try await NetworkTerms.load(from: socket.api, timeout: timeout.timeout.duration)
      let block = try await contract.block(.latest)
      let report = try await contract.report(at: block)
      let binding = try VaultBinding(of: report, to: terms)
      // The network may have retired an announced key during the notice, which the vault cannot know.
      if let change = report.announcement, change.network.chain == terms.chain, change.network != report.network,
        change.due / Duration64.second <= block.seconds,
        try await contract.isRetired(change.network.groupKey, at: block) == false
      {
        let successions = try await successions(from: change.network.groupKey, isRetired: false)
        return Plan(enacts: true, needsGuardian: true, successions: successions)
      }
      guard binding == .current else { throw VaultContract.resumed }
      let key = report.network.groupKey
      guard let isRetired = try await contract.isRetired(key, at: block) else {
        throw CommandFailure(
          .failed, "this vault is of release 0.6.0, and follows no successions", hint: "move its funds to a successor")
      }
      let successions = try await successions(from: key, isRetired: isRetired)
      return Plan(enacts: false, needsGuardian: isRetired, successions: successions)
    }

    private func successions(from key: PublicKey, isRetired: Bool) async throws -> [CertifiedSuccession] {
      guard let (successions, areAll) = try await VaultKey.missedSuccessions(from: key, at: socket.api) else {
        throw CommandFailure(
          .failed, "the network has never signed with the group key \(key.hex)",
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
      return successions
    }
  }
}
