// What a host may tune in a replica.

public import Consensus
public import Gossip
import Ledger
public import Primitives
public import StateSync

public struct ReplicaSettings: Sendable {
  public var consensus = ConsensusSettings()
  public var lanes = LaneSettings()
  /// TUNE-12: whether this validator names slow leaders, so that they can be passed over. It needs `measuresLinks`.
  public var learnsSlowLeaders: Bool = false
  /// PACE-7: zero for none, and at most `BlockInterval.intervalMax`.
  public var minimumBlockInterval: Instant = 0
  /// Journal bytes after which it is rewritten.
  public var journalBytesMax = 8 << 20
  /// STORE-3: under load, blocks are committed together this often, or as soon as their batches have `commitBytes`.
  public var commitInterval: Instant = 200 * Duration64.millisecond
  public var commitBytes: Int = 512 << 10
  /// A commit begins at the earliest this many times its predecessor's duration after that began, so that what changes
  /// in many blocks is written once; and at most `commitPauseMax` after it, since peers catch up from what is committed.
  public var commitPause: Int64 = 2
  public var commitPauseMax: Instant = 100 * Duration64.millisecond
  /// The same of an observer, which passes blocks on from memory: its ledger is for its own readers.
  public var observerCommitPause: Int64 = 10
  public var observerCommitPauseMax: Instant = Duration64.second
  /// Blocks above the last committed one after which the replica stops executing until the ledger has caught up.
  public var uncommittedMax = 512
  /// What a validator may have of the ledger and of states in a second (OBS-10).
  public var answerBytesPerSecond: Int64 = 64 << 20
  /// Observers served at once (OBS-3).
  public var observersMax = 64
  /// OBS-11: the observers that a validator names, and what each of them may forward.
  public var gateways: Set<NodeKey> = []
  public var gatewayAllowance: GatewayAllowance = GatewayAllowance(transactionsPerSecond: 5_000)
  /// CKPT-3: how this node comes to the present when it is behind.
  public var catchUpBy = CatchUpBy.blocks
  public var overlay = OverlaySettings()
  /// H4: measures round trips to the other validators, and tells the chain once an epoch whom it found late.
  public var reportsLate = true
  /// RTT-1, RTT-2: sends echoes even where rule H4 does not need them, and reports their round trips to the other validators.
  public var measuresLinks: Bool = false
  /// H4: no validator is late whose answers take less. Light in a cable goes half around the Earth and back in 200 ms, and
  /// real paths seldom take twice that: distance alone costs nobody its place.
  public var lateAfter: Instant = 400 * Duration64.millisecond
  /// CHANGE-8: false for a node that is configured as an observer, which declines any seat.
  public var mayVote: Bool = true
  /// H9: says by itself that it is ready again, after it was put on standby.
  public var rejoins = true
  /// J8: tells the chain of misbehaviour that this node has proof of.
  public var reportsEvidence = true
  /// Every so many blocks the node adds up the money and the positions of all before it votes, and stops if a unit is missing.
  public var sumsEvery: Height = 1_000
  /// V14: the newest version of the protocol that this node runs.
  public var newestVersion = newestProtocolVersion
  /// Sees each coin before consensus gets it. The simulator uses this to check a share once for all its nodes.
  public var wrapCoin: (@Sendable (any LeaderCoin) -> any LeaderCoin)?

  /// CKPT-2: records of a chunk at most, on average; one number for a whole network.
  public var recordsPerChunk = StateManifest.recordsPerChunk

  public init() {
    // A block's execution occupies the loop: at some 50 bytes an action this is about 20,000 of them.
    lanes.cutBytes = 1 << 20
  }
}
