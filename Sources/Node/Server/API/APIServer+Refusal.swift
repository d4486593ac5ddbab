// What a change would do, and whether it would be refused, before anybody signs it.

public import APIModel
import Clearing
import Consensus
import Governance
import Hummingbird
import NIOCore
import Node
import Primitives
import Replica
import Sodium
import Wire

/// Why a proposal, an approval or a withdrawal would be refused now.
public struct RefusalDocument: Codable, Sendable {
  /// A pending change that asks for the same as a proposal.
  public struct EqualChange: Codable, Sendable {
    public var id: UInt64
    /// Whether the signer has proposed it.
    public var isOwn: Bool
  }

  /// A rejection code as in a receipt; notActive if the change needs an upgrade first; notConnected or notSynced if the
  /// node with the change's new key is not yet following the chain (before protocol version 5, only for a proposed
  /// addition); notInstalled if too few validators could follow an upgrade at a height (UPGRADE-4); aheadOfAnchor, notBonded or anchorUnknown if the change could close a shard; null if the
  /// action would be accepted (SERVICE-3).
  @Nullable public var code: String?
  @Nullable public var message: String?
  /// What is proposed or approved.
  public var change: ChangeForecastDocument?
  /// For a change that moves a seat: what it would cost in blocks, proofs, prices and gateways (GUARD-2). The chain
  /// does not enforce this, so it is no part of code.
  public var safety: SafetyVerdict?
  /// For a proposal: the pending changes that ask for the same, the approved ones first, and then the oldest. Empty for
  /// a payment or a correction.
  public var equalChanges: [EqualChange]?
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
}

extension APIServer {
  func refusal(_ request: Request) async throws -> Response {
    let query = request.uri.queryParameters
    guard let signer = query["signer"].flatMap({ PublicKey(hex: String($0)) }) else {
      throw APIError.malformed(
        "signer is not a valid public key", hint: "Give the 64 hexadecimal digits of a validator's key.")
    }
    guard let bytes = query["action"].flatMap({ Hex.decode(String($0)) }),
      let action = try? WireReader.decode(Action.self, from: bytes)
    else {
      throw APIError.malformed(
        "action cannot be decoded",
        hint: "Give the canonical bytes of a change's proposal, approval or withdrawal as hex.")
    }
    let withImpact = try query.flag("impact")
    var (document, forecast) = try await read(try ReadOptions(request)) { [host] replica, point in
      let change = action.votedChange(in: replica.clearing)
      let refusal =
        Self.premature(bytes, under: replica.committee.protocolRules) ?? Self.unfit(change, replica)
        ?? Self.rejection(of: action, by: signer, replica)
        ?? Self.unready(change, of: action, replica, host)
      let document = RefusalDocument(
        code: refusal?.code, message: refusal?.message, safety: change.flatMap(SeatSurvey(replica, host).verdict),
        equalChanges: Self.changes(equalTo: action, by: signer, in: replica.clearing), height: point.height,
        stateRoot: point.stateRoot, consistency: point.consistency)
      return (document, change.map { ChangeForecast($0, in: replica, withImpact: withImpact) })
    }
    if document.code == nil || ["notConnected", "notSynced"].contains(document.code),
      let obstacle = try await AnchorGuard(host, info)?.obstacle(to: [action], by: signer)
    {
      (document.code, document.message) = (obstacle.code, obstacle.message)
    }
    if document.code == nil, let obstacle = try await UpgradeGuard.obstacle(to: [action], by: signer, host) {
      (document.code, document.message) = (UpgradeGuard.code, obstacle)
    }
    document.change = try await offLoop { [forecast] in forecast?.document }
    return APIResponse.json(document)
  }

  private static func changes(
    equalTo action: Action, by signer: PublicKey, in clearing: ClearingHouse
  ) -> [RefusalDocument.EqualChange]? {
    guard case .proposeChange(let change) = action else { return nil }
    switch change {
    // These move money each time, so two equal ones can both be meant.
    case .market(.payment), .market(.correction): return []
    default: break
    }
    let equal = clearing.changes.filter { $0.record.change == change }
    return (equal.filter { $0.record.approvedAt != nil } + equal.filter { $0.record.approvedAt == nil }).map {
      RefusalDocument.EqualChange(id: $0.id, isOwn: $0.record.proposer == signer)
    }
  }

  /// Why the engine would refuse it.
  private static func rejection(
    of action: Action, by signer: PublicKey, _ replica: Replica
  ) -> (code: String, message: String)? {
    guard let code = replica.clearing.refusal(of: action, by: signer) else { return nil }
    return (code.name, RefusalReason(to: signer, in: replica.clearing).message(for: code, of: action))
  }

  /// A receipt has only the code; this names the value and its range.
  private static func unfit(_ change: ValidatorChange?, _ replica: Replica) -> (code: String, message: String)? {
    if case .parameter(let new) = change {
      return new.fault(under: replica.clearing.rules).map { (RejectionCode.badTerms.name, $0) }
    }
    return change?.market.flatMap { replica.clearing.refusal(of: $0) }.map { ($0.code.name, $0.reason) }
  }

  /// VER-2
  private static func premature(_ action: [UInt8], under rules: ProtocolRules) -> (code: String, message: String)? {
    do { _ = try WireReader.decode(Action.self, from: action, rules: rules) } catch {
      guard case .needsVersion(let version) = error.reason else { return nil }
      return ("notActive", "This needs protocol version \(version), but the network runs version \(rules.version).")
    }
    return nil
  }

  /// Blocks that a node may lack and still take part in the next key generation.
  private static let lag: Height = 100

  /// What the chain cannot know: whether the node with a change's new key is there and follows. A validator's node sees it, for
  /// whoever is to join dials all of them.
  private static func unready(
    _ change: ValidatorChange?, of action: Action, _ replica: Replica, _ host: ReplicaHost
  ) -> (code: String, message: String)? {
    guard let change, let key = change.newKey, replica.index != nil else { return nil }
    // CHANGE-2: the last approval starts the resharing. Under earlier rules, only a proposed addition is checked.
    let isAddition = change.newcomer.map { action == .proposeChange(.add($0)) } ?? false
    guard isAddition || replica.clearing.rules.changesValidatorsPromptly else { return nil }
    let name = change.newcomer?.name ?? change.subject.map(ValidatorNames(of: replica.clearing).label) ?? key.hex
    let node = change.rotation == nil ? "The node of \(name)" : "The node with the new key of \(name)"
    guard let peer = Ed25519.agreementKey(of: key).flatMap(host.observer) else {
      // ROTATE-1: the node takes up that key only after the last approval.
      if change.rotatesInPlace(among: replica.members) { return nil }
      return (
        "notConnected",
        "\(node) is not connected to this node: start it with `novation start` and check that it can reach this node."
      )
    }
    guard let held = replica.progress(of: peer), held + lag < replica.finalHeight else { return nil }
    return ("notSynced", "\(node) has blocks up to \(held) of \(replica.finalHeight): let it catch up first.")
  }
}
