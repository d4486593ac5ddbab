// The documents of the asynchronous fallback: the `fallback` member of `/v1/status`, and how a block's leader was chosen.

/// Whether this node can elect leaders by coin, and whether it does (docs/spec/protocol/asynchrony.md).
public struct FallbackDocument: Codable, Sendable {
  /// Why the fallback is not available.
  public enum Reason: String, Codable, Sendable {
    /// The chain runs version 1.
    case notActive
    /// The parameter `fallback` is 0.
    case disabled
    /// The genesis turns key generation off, so there will never be a coin key.
    case noGroupKey
    /// The validators have not finished a coin key, or are replacing one whose shares were lost.
    case generating

    public var explanation: String {
      switch self {
      case .notActive: "it needs protocol version 2"
      case .disabled: "the parameter fallback is 0"
      case .noGroupKey: "the genesis turns key generation off"
      case .generating: "the validators have no coin key yet"
      }
    }
  }

  public enum Share: String, Codable, Sendable {
    case held, missing
  }

  /// Whether the committee has a coin key.
  public var available: Bool
  /// On a validator, whether it now prefers elections to scheduled leaders (ASYNC-1). On an observer, whether its last
  /// final block was elected.
  public var active: Bool
  /// Elections that this node has joined since it started. Observers join none.
  public var elections: UInt64
  /// Elected blocks that became final at this node since it started.
  public var finalised: UInt64
  /// Null while the fallback is available.
  @Nullable public var reason: Reason?
  /// held or missing; null without a coin key, on an observer and on the trading listener.
  @Nullable public var ownShare: Share?

  public init(available: Bool, active: Bool, elections: UInt64, finalised: UInt64, reason: Reason?, ownShare: Share?) {
    self.available = available
    self.active = active
    self.elections = elections
    self.finalised = finalised
    self.reason = reason
    self.ownShare = ownShare
  }

  /// One line for people.
  public var summary: String {
    var parts: [String] = []
    if active {
      parts.append("active")
    } else if available {
      parts.append("available, not active")
    } else {
      parts.append("unavailable" + (reason.map { ": \($0.explanation)" } ?? ""))
    }
    if ownShare == .missing { parts.append("own coin share missing") }
    if elections > 0 || finalised > 0 { parts.append(tally) }
    return parts.joined(separator: "; ")
  }

  /// The counters in words. An observer joins no elections.
  public var tally: String {
    let blocks: String = "\(finalised) elected block\(finalised == 1 ? "" : "s")"
    return elections == 0 ? blocks : "\(elections) election\(elections == 1 ? "" : "s"), \(blocks)"
  }
}

/// How the leader of a block was chosen.
public enum LeaderChoice: String, Codable, Sendable {
  /// It was the view's scheduled leader (CONS-12).
  case rotation
  /// It won an election (ASYNC-5).
  case coin

  public init(isElected: Bool) { self = isElected ? .coin : .rotation }
}
