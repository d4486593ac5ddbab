// Everything a run depends on. A seed expands into one such value; a run is a function of it alone.

public import Primitives
public import Sodium

/// What goes wrong in the fault phases. Each seed turns on a subset (swarm testing: Groce et al., ISSTA 2012).
public enum FaultKind: String, CaseIterable, Sendable {
  case isolateOne, isolateLeader, halves, oneWay
  case clog
  case crash, crashAll
  case stall
  case clockJump
  case failedSync, diskFull
  case bitRot, lostJournal, olderDisk
  case burst, priceCrash
}

/// All times in nanoseconds of virtual time, all rates in thousandths.
public struct SimulationOptions: Sendable {
  public var seed: UInt64
  public var validators: Int
  public var signatures: SignatureScheme = .standIn
  /// Length of the run.
  public var duration: Instant
  /// Length that was asked for; large or costly networks run shorter.
  public let requestedDuration: Instant
  public internal(set) var family = SimulationFamily.calm
  /// Length of each phase with faults, after which all is healed and finality must return. Zero: calm, no faults at all.
  public var faultPhase: Instant
  public var network = NetworkOptions()
  public var disk = DiskOptions()
  public var clock = ClockOptions()
  public var load = LoadOptions()
  /// What the check of a transaction takes, its signature included.
  public var checkTime: Instant = 20 * Duration64.microsecond
  /// Whether arrivals, jitter and disk times have their stated means, as a forecast needs; see `SeededRandom.exponential`.
  var drawsExactTimes: Bool = false
  /// Nil: every node uses the heuristic.
  public var tuning: TuningOptions?
  /// Kinds of faults in use, and the mean pause between two of them.
  public var faults: [FaultKind] = []
  public var faultEvery: Instant = 5 * Duration64.second
  /// The reference model judges the clearing, if it knows the version of the genesis. Slow.
  public var hasOracle = false
  /// Byzantine validators; at most f of them.
  public var adversaries: [AdversaryAssignment] = []
  /// Clients whose history is judged, and strangers at the validators' doors.
  public var clients = ClientOptions()
  public var strangers: [StrangerKind] = []
  /// Validators exchange echoes and link reports, as real nodes do.
  public var measuresLinks: Bool = false
  /// Validators that never start.
  public var absent: Set<Int> = []
  /// A leader with nothing to order waits this long (CONS-13), and D before votes were measured (CONS-1).
  public var heartbeat: Instant = Duration64.second
  public var delayInitial: Instant = 200 * Duration64.millisecond
  /// Journal bytes after which a replica rewrites it.
  public var journalBytesMax = 256 << 10
  /// Blocks of an epoch of signing keys; 0: no group key, for key generation and signatures cost real arithmetic even where
  /// identities sign with the stand-in.
  public var epochBlocks: UInt64 = 0
  /// Machines that follow at first and may become validators, and the mean pause between two decisions of the operators
  /// about who is one (V1 to V8, RECONF-1 to RECONF-5; 0: never); with one adversary at most, and without twins.
  public var joiners = 0
  public var changeEvery: Instant = 0
  /// Else operators only nominate standbys: a validator is replaced for its health only while nothing else is decided (H8).
  public var operatorsPropose = true
  /// Attacks on the changes of version 5, and declared operators.
  public var handovers: HandoverOptions?
  /// The protocol version of the genesis.
  public var version: ProtocolVersion = newestProtocolVersion
  /// An upgrade from `version` to the next: the nodes start with a program that runs nothing newer.
  public var upgrade: UpgradeOptions?
  /// Pruned histories. Without them nodes catch up by blocks alone.
  public var stateSync: StateSyncOptions?
  /// More shares of the group key are lost at once than it tolerates.
  public var keyLoss: KeyLossOptions?
  /// Sealed orders. Without them sealing is off.
  public var sealing: SealingOptions?
  /// Clients also use custody, swaps, links, shards and private books. The reference model must be off.
  public var usesAllSystems: Bool = false
  /// Now and then all system clocks jump together (CLOCK-1).
  public var sharesClockErrors: Bool = false
  /// The scheduler delays every known leader. It needs keys; see `underScheduler`.
  public var isAsynchronous: Bool = false
  /// The parameter `fallback`, if the run sets it; see `withFallback`.
  public var fallback: Bool?
  /// A script that replaces the run's fixed duration.
  var electionScenario: ElectionScenario?
  /// A view may go by for each of these before finality has to return after healing, and one for each adversary.
  public var viewsToFinality: View

  public init(seed: UInt64, validators: Int = 4, duration: Instant = 60 * Duration64.second, faultPhase: Instant = 0) {
    self.seed = seed
    self.validators = validators
    self.duration = duration
    requestedDuration = duration
    self.faultPhase = faultPhase
    // Below four every vote is needed, so one early timer spoils a view until D has grown. A lone validator's views take
    // no time, and measure none.
    viewsToFinality = validators == 1 ? ordinalLimit : validators < 4 ? 24 : 10
  }
}

/// Links between nodes.
public struct NetworkOptions: Sendable {
  /// Of each link drawn below these: the least latency and the mean of the exponential part above it.
  public var latencyMin: Instant = 5 * Duration64.millisecond
  public var latencyMean: Instant = 2 * Duration64.millisecond
  /// Each link draws its own latencies, else all are alike.
  public var isUneven = false
  /// One-way latency from row to column instead of `latencyMin`, by place of the validator.
  public var latencies: [[Instant]] = []
  public var loss: UInt64 = 0
  public var duplication: UInt64 = 0
  /// Messages of one link arrive in the order in which they left, as on one connection.
  public var isOrdered = true

  public init() {}
}

public struct DiskOptions: Sendable {
  public var syncMin: Instant = 300 * Duration64.microsecond
  public var syncMean: Instant = 200 * Duration64.microsecond
  public var commitMin: Instant = Duration64.millisecond
  public var commitMean: Instant = Duration64.millisecond

  public init() {}
}

public struct ClockOptions: Sendable {
  /// Largest distance of a wall clock from true time.
  public var skew: Instant = 20 * Duration64.millisecond
  /// Largest drift of a monotonic clock, in parts per million.
  public var drift: Int64 = 50

  public init() {}
}

public struct LoadOptions: Sendable {
  /// Transactions a second on the whole network, in thousandths.
  public var rate: UInt64 = 10_000
  /// How much faster in a burst.
  public var burst: UInt64 = 10
  /// Linearizable reads a second, in thousandths.
  public var reads: UInt64 = 1_000
  /// TSS-13: a client waits for a proof at every node all the time, so leaders plan a signature for every block.
  public var wantsProofs: Bool = false
  public var traders = 6
  /// Of the richest trader, in 1e-6 USD; each next one has half. Payments are in proportion to it.
  public var funds: Amount = 1_000_000_000_000
  /// Market seconds in a real one.
  public var clockRate: Int64 = 60
  /// Pause between two observations of a validator; zero turns prices off.
  public var oracleEvery: Instant = Duration64.second
  /// Validators that vote but withhold their prices.
  public var withholdingPrices: Set<Int> = []
  /// Replaces the one calm smile, and turns on the checks of surfaces.
  package var surfaces: CrashSurfaces?

  public init() {}
}

public struct AdversaryAssignment: Sendable, Hashable {
  public var validator: Int
  public var kind: AdversaryKind

  public init(validator: Int, kind: AdversaryKind) {
    self.validator = validator
    self.kind = kind
  }
}

extension SimulationOptions {
  /// Byzantine validators that agreement tolerates.
  public var f: Int { validators < 4 ? 0 : (validators - 1) / 3 }
}

extension SimulationOptions: CustomStringConvertible {
  /// One option a line, so that a failing run says all that it depended on.
  public var description: String {
    func milliseconds(_ time: Instant) -> String { "\(time / Duration64.microsecond) us" }
    let lines = [
      "seed \(seed)", "validators \(validators) (f \(f))", "signatures \(signatures)",
      "duration \(duration / Duration64.millisecond) ms, fault phases of \(faultPhase / Duration64.millisecond) ms",
      "latency at least \(milliseconds(network.latencyMin)) and exponential with mean "
        + "\(milliseconds(network.latencyMean)), \(network.isUneven ? "uneven" : "even")"
        + (network.latencies.isEmpty ? "" : ", by table"),
      "loss \(network.loss) per mille, duplication \(network.duplication) per mille, "
        + (network.isOrdered ? "ordered" : "reordered"),
      "sync at least \(milliseconds(disk.syncMin)) and mean \(milliseconds(disk.syncMean)); "
        + "commit \(milliseconds(disk.commitMin)) and \(milliseconds(disk.commitMean)); "
        + "check of a transaction \(milliseconds(checkTime))",
      "clock skew \(milliseconds(clock.skew)), drift \(clock.drift) ppm",
      """
      load \(load.rate) milli-transactions per second, burst x\(load.burst), \(load.reads) milli-reads per \
      second, traders \(load.traders) with up to \(load.funds / 1_000_000) USD, market clock \
      x\(load.clockRate), prices every \(milliseconds(load.oracleEvery))
      """,
      "journal rewritten above \(journalBytesMax) bytes",
      epochBlocks == 0 ? "no group key" : "epochs of \(epochBlocks) blocks",
      joiners == 0
        ? "fixed validator set"
        : "\(joiners) more machines, operators \(operatorsPropose ? "propose" : "only nominate") "
          + "every \(changeEvery / Duration64.millisecond) ms",
      "clearing checked against the model: \(consultsModel ? "yes" : "no")",
      "faults every \(faultEvery / Duration64.millisecond) ms: \(faults.map(\.rawValue).joined(separator: ", "))",
      "adversaries: \(adversaries.map { "\($0.validator) \($0.kind.rawValue)" }.joined(separator: ", "))",
    ]
    let versions: [String?] = [
      "protocol version \(version)", upgrade?.description, stateSync?.description, keyLoss?.description,
      tuning?.description, sealing?.description, handovers?.description,
      usesAllSystems ? "clients use all systems" : nil, sharesClockErrors ? "all clocks jump together" : nil,
      electionScenario.map { "scenario \($0.rawValue)" },
      isAsynchronous ? "the scheduler delays known leaders" : nil, fallback.map { "fallback \($0 ? "on" : "off")" },
    ]
    return (lines + versions.compactMap { $0 }).joined(separator: "\n")
  }
}
