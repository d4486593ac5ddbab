// Finds values of a change that the chain would accept, but that cannot work.
//
// The chain checks only what every node can decide alike, and its released rules never change. So the command that signs makes these
// checks. It refuses a value that cannot work or looks mistyped, and warns of a consequence that a sound change can have too.
// `--no-strict` skips them all.

import APIModel
import Client
import CommandKit
import Governance
import Platform
import Primitives
import Server
import Sodium

/// What speaks against a change, in phrases without a capital or a full stop.
struct Objections {
  var refusals: [String] = []
  var warnings: [String] = []

  static func refusal(_ text: String) -> Objections { Objections(refusals: [text]) }
  static func warning(_ text: String) -> Objections { Objections(warnings: [text]) }

  static func + (first: Objections, second: Objections) -> Objections {
    Objections(refusals: first.refusals + second.refusals, warnings: first.warnings + second.warnings)
  }

  /// Refuses a key that is no Ed25519 point of the right order.
  static func toSigning(with key: PublicKey) -> Objections {
    guard Ed25519.agreementKey(of: key) == nil else { return Objections() }
    return .refusal("\(key.hex) is not a valid public key, so nobody can sign with it")
  }
}

/// Asks the node for what the checks of one change need.
struct ChangeReview {
  /// Over how many blocks the pace of the chain is measured.
  private static let paceBlocks: Height = 100

  let roster: Roster
  let api: NodeAPI
  let timeout: Duration

  /// - Parameter values: The old and new values, as the node describes the change.
  func objections(to change: ValidatorChange, values: [ChangedValue], isProposal: Bool) async throws -> Objections {
    let set = SetReview(roster)
    switch change {
    case .add, .remove, .replace, .replaceKey, .replaceKeyAndAddress, .address, .data:
      return set.objections(toCommitteeChange: change)
    case .operatorKey(let key, let identity):
      return set.objections(toOperatorKey: key, of: identity)
    case .upgrade(let upgrade):
      let status = try await api.read(StatusDocument.self, at: RequestPath("status"), timeout: timeout)
      // The vault comes first, so that nobody overrides its objection while reading only another.
      let vault = try await VaultUpgradeReview(api: api, timeout: timeout)
        .objections(toUpgradeFrom: status.protocolVersion, to: upgrade.version)
      let review = UpgradeReview(upgrade, roster: roster, scheduled: status.upgrade?.from, blockTime: await blockTime())
      return vault + review.objections(isProposal: isProposal)
    case .timedUpgrade(let upgrade):
      return TimedUpgradeReview(upgrade, roster: roster, now: await time(of: roster.height))
        .objections(isProposal: isProposal)
    case .market(.role(let role, let key)):
      return role == .riskManager && key == .zero ? Objections() : set.objections(toRoleKey: key)
    case .parameter(let new):
      return TermsReview.objections(to: new, values: values, roster: roster)
    case .market(.settings):
      return try await terms().objections(toSettings: values)
    case .attestationKey(let key):
      return key == nil ? Objections() : try await terms().objectionsToAttestationKey
    case .newGroupKey: return Objections()
    // The chain refuses every value of these that cannot work.
    case .market(.underlying), .market(.payment), .market(.measure), .market(.correction): return Objections()
    }
  }

  private func terms() async throws -> TermsReview {
    TermsReview(try await api.read(ParametersDocument.self, at: RequestPath("parameters"), timeout: timeout).market)
  }

  /// The mean time between the latest blocks.
  private func blockTime() async -> Instant? {
    let count = min(Self.paceBlocks, roster.height / 2)
    guard count > 0, let first = await time(of: roster.height - count), let last = await time(of: roster.height)
    else { return nil }
    return (last - first) / Instant(count)
  }

  private func time(of height: Height) async -> Timestamp? {
    let block = try? await api.read(BlockDocument.self, at: RequestPath("blocks", String(height)), timeout: timeout)
    return block.flatMap { ISO8601.parse($0.timestamp) }
  }
}
