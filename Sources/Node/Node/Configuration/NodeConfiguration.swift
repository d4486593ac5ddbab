// What an operator may choose about one node: the values of its configuration file with their defaults. What every node
// of a network must agree on stands in the genesis, never here.

import Gossip
public import Platform
import Primitives
public import ServiceKit

/// One node's configuration. Paths are absolute after loading; durations are nanoseconds, sizes bytes.
public struct NodeConfiguration: Sendable, Equatable {
  public enum Role: String, Sendable, CaseIterable { case validator, observer }
  public enum History: String, Sendable, CaseIterable { case full, pruned }
  /// When a node builds its index of orders and P&L (docs/spec/market/history.md).
  public enum AccountHistory: String, Sendable, CaseIterable { case auto, always, off }
  /// What a node does that finds its ledger damaged when it starts.
  public enum OnDamage: String, Sendable, CaseIterable { case resync, stop }
  /// Who says that a validator that was put on standby is ready again: the node, or its operator.
  public enum Rejoin: String, Sendable, CaseIterable { case automatic, manual }
  /// Whether a validator names slow leaders (docs/spec/protocol/tuning.md). Stored files may say `learned`, which means `online`.
  public enum TuningMode: String, Sendable, CaseIterable { case heuristic, learned, online }

  public struct Node: Sendable, Equatable {
    public var home = "/var/lib/novation"
    public var role = Role.validator
    public var rejoin = Rejoin.automatic
    public var genesis = "genesis.json"
  }

  public struct Identity: Sendable, Equatable {
    /// A path, or `credential:NAME`.
    public var key = "credential:identity"
    /// A path, or `credential:NAME`; empty when the key file is not encrypted or the terminal is asked.
    public var passwordFile = ""
  }

  public struct Network: Sendable, Equatable {
    public var listen = "0.0.0.0:7470"
    /// Addresses that replace or add to those of the genesis.
    public var peers: [Peer] = []
    /// Observers served at once.
    public var maxPeers: Int64 = 64
    /// OBS-11: identity keys of observers, in hexadecimal digits.
    public var gateways: [String] = []
    public var gatewayTransactionsPerSecond: Int64 = 5_000
  }

  public enum Switch: String, Sendable, CaseIterable { case off, on }

  public struct API: Sendable, Equatable {
    public var socket = "/run/novation/novation.sock"
    /// Octal permissions of the socket.
    public var socketMode = "0660"
    /// Group that owns the socket; empty leaves the process's own.
    public var socketGroup = ""
    /// Read-only listener; empty for none.
    public var listen = ""
    public var accountHistory: AccountHistory = .auto
    /// Whether the read-only and the trading listener serve an account's page, and the document of its risk.
    public var accountPage: Switch = .off
  }

  public struct Consensus: Sendable, Equatable {
    public static let minimumBlockIntervals: ClosedRange<Int64> = Duration64.millisecond...BlockInterval.intervalMax

    public var heartbeat: Int64 = Duration64.second
    /// Nil makes a block as soon as there is a transaction.
    public var minimumBlockInterval: Int64?
    public var minimumDelay: Int64 = 10 * Duration64.millisecond
    public var maximumDelay: Int64 = Duration64.second
    public var tuning: TuningMode = .online
    /// Stored files may have it. It has no effect.
    public var tuningModel: String = ""
  }

  public struct Ledger: Sendable, Equatable {
    /// The default, which leaves the disk as the only limit.
    public static let mapSizeMax: Int64 = 16 << 40

    public var mapSize: Int64 = mapSizeMax
    public var history = History.full
    public var keepBlocks: Int64 = 1_000_000
    public var keepAge: Int64?
    public var keepSize: Int64?
    public var onDamage = OnDamage.resync
    public var scrubPercent: Int64 = 1
    /// In hexadecimal digits; empty for none.
    public var groupKey = ""
  }

  public struct Limits: Sendable, Equatable {
    public var requestBody: Int64 = 1 << 20
    public var requestsPerSecond: Int64 = 20_000
    public var concurrentRequests: Int64 = 4_096
    public var connections: Int64 = 4_096
    public var idleTimeout: Int64 = Duration64.minute
    public var streams: Int64 = 1_024
    /// Above the largest block that a leader can make of one lane (13 MB) and what others have in theirs.
    public var peerMessage: Int64 = 32 << 20
    public var peerQueue: Int64 = 64 << 20
  }

  public struct Log: Sendable, Equatable {
    public var level = LogLevel.info
    public var format = LogFormat.text
  }

  /// The TCP listener for remote traders.
  public struct Trading: Sendable, Equatable {
    /// Empty for none.
    public var listen: String = ""
    /// Addresses and CIDR ranges whose X-Forwarded-For is believed.
    public var trustedProxies: [String] = []
    public var transactionsPerSecond: Int64 = 2_000
    public var clientTransactionsPerSecond: Int64 = 100
    public var clientRequestsPerSecond: Int64 = 200
    public var clientPendingRequests: Int64 = 32
    public var clientConnections: Int64 = 32
    public var clientStreams: Int64 = 8
    public var requestTimeout: Int64 = 10 * Duration64.second
  }

  public var node = Node()
  public var identity = Identity()
  public var network = Network()
  public var api = API()
  public var consensus = Consensus()
  public var ledger = Ledger()
  public var limits = Limits()
  public var log = Log()
  public var trading: Trading = Trading()

  public init() {}
}
