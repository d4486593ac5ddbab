// Whether a vault belongs to a network. Pure.

public import Platform
import Primitives

public enum VaultBinding: Sendable {
  /// The vault accepts this network's proofs.
  case current
  /// The network has resumed under a new chain ID, which the guardian has announced and not yet enacted.
  case announced

  /// Throws if the vault is another network's, or its index is not that of a vault among this network's sources.
  public init(of report: VaultReport, to terms: NetworkTerms) throws(CommandFailure) {
    if report.network.chain == terms.chain {
      self = .current
    } else if report.announcement?.network.chain == terms.chain {
      self = .announced
    } else {
      throw CommandFailure(
        .failed, "the vault belongs to chain \(report.network.chain.hex), and the node to chain \(terms.chain.hex)",
        hint: "check --vault; if the network has resumed, freeze the vault and have its guardian announce the new chain"
      )
    }
    guard terms.isVault(report.source) else {
      throw CommandFailure(
        .failed, "the vault pays for source \(report.source), which is no vault in this network's custody.sources",
        hint: "check --vault")
    }
  }
}
