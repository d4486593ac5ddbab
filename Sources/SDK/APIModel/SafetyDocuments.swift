// What a node answers to "is this safe?", about a stop, a change of the validators or a standby
// (docs/spec/operations/safety.md).

/// One thing that speaks against a step.
public struct SafetyConcern: Codable, Sendable, Equatable {
  /// The words of `kind`. The document holds text, because a later release may add words.
  public enum Kind: String, Sendable, CaseIterable {
    case blocks, proofs, prices, gateways
    /// A process beside the node needs it, such as a shard's signer.
    case services
    /// The chain does not list a standby as ready.
    case standing
  }

  /// blocks, proofs, prices, gateways, services or standing. A later release may add words.
  public var kind: String
  /// For people, without a capital or a full stop. The wording may change.
  public var reason: String

  public init(_ kind: Kind, _ reason: String) {
    self.kind = kind.rawValue
    self.reason = reason
  }
}

public typealias SafetyConcerns = [SafetyConcern]

/// What a step would cost the network. It is safe if there is no obstacle, whatever the warnings say.
public struct SafetyVerdict: Codable, Sendable, Equatable {
  public var obstacles: SafetyConcerns
  public var warnings: SafetyConcerns

  public init(obstacles: [SafetyConcern] = [], warnings: [SafetyConcern] = []) {
    self.obstacles = obstacles
    self.warnings = warnings
  }
}

/// Whether the other validators keep blocks, proofs and prices going without this node. It is safe if there is no
/// obstacle.
public struct SafeToStopDocument: Codable, Sendable {
  public var safe: Bool
  /// The first obstacle, or why it is safe.
  public var reason: String
  public var obstacles: SafetyConcerns
  public var warnings: SafetyConcerns

  public init(_ verdict: SafetyVerdict, reasonIfSafe: String) {
    safe = verdict.obstacles.isEmpty
    reason = verdict.obstacles.first?.reason ?? reasonIfSafe
    obstacles = verdict.obstacles
    warnings = verdict.warnings
  }
}

/// Whether a standby could replace a validator that fails. Absent without a group key, with fewer than four validators,
/// and while the node catches up. An observer knows only the chain's word about other nodes.
public struct HealingDocument: Codable, Sendable {
  public struct Standby: Codable, Sendable {
    public var name: String
    public var publicKey: String
    /// The chain's word: nominated, standby, resting or ready.
    public var state: String
    /// Whether it could fill a seat now, which is so if there is no obstacle.
    public var ready: Bool
    public var obstacles: SafetyConcerns
    public var warnings: SafetyConcerns

    public init(name: String, publicKey: String, state: String, verdict: SafetyVerdict) {
      self.name = name
      self.publicKey = publicKey
      self.state = state
      ready = verdict.obstacles.isEmpty
      obstacles = verdict.obstacles
      warnings = verdict.warnings
    }
  }

  public var readyStandbys: Int
  /// Says that no standby is ready, and what to do. Null while one is.
  @Nullable public var warning: String?
  /// Ascending by key.
  public var standbys: [Standby]

  public init(readyStandbys: Int, warning: String?, standbys: [Standby]) {
    self.readyStandbys = readyStandbys
    self.warning = warning
    self.standbys = standbys
  }
}
