// Keeps a network from retiring group keys while its money is in a vault that cannot follow them (VAULT-16).
//
// The chain cannot see Ethereum, so the voter has to show a vault that follows successions and holds all the money. Naming a new
// vault that is still empty does not pass, and neither does naming none.

import Client
import CommandKit
import Ethereum
import Platform
import Primitives
import VaultServices

struct VaultUpgradeReview {
  private static let steps: String = "CHANGELOG.md says how to move the funds to a successor first"

  let api: NodeAPI
  let timeout: Duration

  func objections(toUpgradeFrom present: ProtocolVersion, to version: ProtocolVersion) async throws -> Objections {
    guard ProtocolRules(version: version).retiresGroupKeys, !ProtocolRules(version: present).retiresGroupKeys,
      try await NetworkTerms.load(from: api, timeout: timeout).sources.contains(where: NetworkTerms.isVault(named:))
    else { return Objections() }
    guard let obstacle = try await obstacle() else { return Objections() }
    return .refusal(
      "version \(version) retires group keys, and a vault of release 0.6.0 would then stop paying; \(obstacle)")
  }

  private func obstacle() async throws -> String? {
    guard let vault = try VaultVariables.vault() else {
      return "set \(VaultVariables.address) and \(VaultVariables.url) to the vault that has the funds; \(Self.steps)"
    }
    let progress = Progress("reading the vault")
    defer { progress.finish() }
    let survey = try await VaultSurvey(vault, api, from: .latest)
    if let successor = survey.report.successor { return "set \(VaultVariables.address) to the successor \(successor)" }
    guard try await vault.isRetired(survey.report.network.groupKey, at: survey.latest) != nil else {
      return "\(vault.address) is such a vault, and \(Self.steps)"
    }
    guard let reserves = survey.reserves else { return "the Ethereum node is too far behind to show the funds" }
    return reserves.surplus < 0 ? "\(vault.address) does not hold the funds, and \(Self.steps)" : nil
  }
}
