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

  public var kind: String
  /// For people, without a capital or a full stop. The wording may change.
  public var reason: String

  public init(_ kind: Kind, _ reason: String) {
    self.kind = kind.rawValue
    self.reason = reason
  }
}

/// What a step would cost the network. It is safe if there is no obstacle, whatever the warnings say.
public struct SafetyVerdict: Codable, Sendable, Equatable {
  public var obstacles: [SafetyConcern]
  public var warnings: [SafetyConcern]

  public init(obstacles: [SafetyConcern] = [], warnings: [SafetyConcern] = []) {
    self.obstacles = obstacles
    self.warnings = warnings
  }
}

/// The `safeToStop` member of `/v1/status`.
public struct SafeToStopDocument: Codable, Sendable {
  public var safe: Bool
  /// The first obstacle, or why it is safe.
  public var reason: String
  public var obstacles: [SafetyConcern]
  public var warnings: [SafetyConcern]

  public init(_ verdict: SafetyVerdict, reasonIfSafe: String) {
    safe = verdict.obstacles.isEmpty
    reason = verdict.obstacles.first?.reason ?? reasonIfSafe
    obstacles = verdict.obstacles
    warnings = verdict.warnings
  }
}

/// The `healing` member of `/v1/status`: whether a validator that fails would be replaced without a vote.
public struct HealingDocument: Codable, Sendable {
  public struct Standby: Codable, Sendable {
    public var name: String
    public var publicKey: String
    /// The chain's word: nominated | standby | resting | ready
    public var state: String
    /// Whether it could fill a seat now, which is so if there is no obstacle.
    public var ready: Bool
    public var obstacles: [SafetyConcern]
    public var warnings: [SafetyConcern]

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
