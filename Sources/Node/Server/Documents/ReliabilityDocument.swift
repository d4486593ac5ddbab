// The report on reliability as a document: what was measured, from how much, and how sure that makes one.

public import APIModel

/// DSR(T), the share of orders that are final and executed within T. `probes`, `probeWindow` and `timeline` come from a
/// validator's probes. `deadlines`, `final`, `proven` and `window` come from the transactions that the node accepted.
public struct ReliabilityDocument: Codable, Sendable {
  /// A share from 0 to 1 with its 95 % Wilson confidence interval; null without samples.
  public struct Share: Codable, Sendable {
    public var within: Int
    @Nullable public var share: DecimalText?
    @Nullable public var low: DecimalText?
    @Nullable public var high: DecimalText?
  }

  public struct Deadline: Codable, Sendable {
    public var milliseconds: Int64
    /// Transactions that are old enough to be judged; the same for every deadline.
    public var samples: Int
    public var final: Share
    public var proven: Share
  }

  public struct Quantiles: Codable, Sendable {
    @Nullable public var p50Milliseconds: Double?
    @Nullable public var p90Milliseconds: Double?
    @Nullable public var p99Milliseconds: Double?
    @Nullable public var p999Milliseconds: Double?
  }

  /// The samples that the figures come from.
  public struct Window: Codable, Sendable {
    /// Transactions that the node accepted: of clients, and its own observation of each round.
    public var samples: Int
    public var clients: Int
    /// The validator's own price observations, one per round.
    public var own: Int
    /// From the oldest of them until now.
    public var seconds: Double
    /// Of them, those that are not final yet or never will be.
    public var unfinished: Int
    /// Transactions rejected since the node started. They are not samples.
    public var refused: UInt64
    /// Of the bounds `low` and `high`.
    public var confidence: DecimalText
  }

  public struct Blocks: Codable, Sendable {
    @Nullable public var meanIntervalMilliseconds: Double?
    @Nullable public var p99IntervalMilliseconds: Double?
    /// Counted since the node started, like the following fields.
    public var final: UInt64
    public var fast: UInt64
    public var viewsEntered: UInt64
    public var viewsSkipped: UInt64
  }

  /// DSR(T) as predicted from link measurements (DSR-3).
  public struct Prediction: Codable, Sendable {
    /// now, oneDown (one more validator down than now) or faultyDown (f validators down).
    public var scenario: String
    /// The validators that are down in this scenario, chosen for the worst case.
    public var down: [String]
    /// The mean part of the finality latency spent on network paths; null if nothing would become final.
    @Nullable public var pathsMilliseconds: Double?
    /// The predicted median latency; null if it is infinite.
    @Nullable public var p50Milliseconds: Double?
    @Nullable public var p90Milliseconds: Double?
    public var deadlines: [PredictedShare]
  }

  public struct PredictedShare: Codable, Sendable {
    public var milliseconds: Int64
    /// From 0 to 1; null without samples.
    @Nullable public var final: DecimalText?
  }

  /// How many operators or hosts it takes, if those with most validators are taken first.
  public struct Fewest: Codable, Sendable {
    public var validators: Int
    /// Host names or addresses of the genesis.
    public var hosts: Int
    /// Null unless every validator declares its operator.
    @Nullable public var operators: Int?
  }

  /// Validators that declare the same value.
  public struct Group: Codable, Sendable {
    /// Empty for validators that declare nothing.
    public var name: String
    public var validators: Int
  }

  public struct Structure: Codable, Sendable {
    public var validators: Int
    /// Number of distinct host names or addresses in the genesis.
    public var hosts: Int
    public var faulty: Int
    public var quorum: Int
    public var fastQuorum: Int
    /// Reached from here, this node among them where it is a validator.
    public var reached: Int
    /// How many of the reachable validators can still be lost.
    public var spare: Int
    /// Without them nothing becomes final.
    public var toStop: Fewest
    /// If they are dishonest, no safety is claimed.
    public var toBreak: Fewest
    /// Validators grouped by the operator declared in the genesis or a validator change, largest group first. networks,
    /// countries and versions are grouped likewise.
    public var operators: [Group]
    public var networks: [Group]
    public var countries: [Group]
    public var versions: [Group]
    public var concentration: [GroupCounts]
  }

  /// The result in words, which leads with any outage or halt; its wording may change.
  public var summary: String
  /// Empty on an observer.
  public var probes: [ProbeDeadline] = []
  /// Null on an observer.
  @Nullable public var probeWindow: ProbeTotals?
  /// Null on an observer.
  @Nullable public var timeline: Timeline?
  /// Only on an observer, once it has first served.
  public var downtime: Downtime?
  /// Null until a prediction has been compared with a minute of probes.
  @Nullable public var predictionError: PredictionError?
  public var deadlines: [Deadline]
  public var final: Quantiles
  public var proven: Quantiles
  public var window: Window
  public var blocks: Blocks
  /// Predictions from link measurements; empty on an observer, without a quorum, and above 31 validators.
  public var predicted: [Prediction] = []
  public var structure: Structure
  public var height: UInt64
  public var stateRoot: HashText
  /// Always local, because the samples are this node's own.
  public var consistency: ConsistencyText
}

extension ReliabilityDocument {
  /// DSR(T) from probes, with its 95 % interval (DSR-2). Decimal strings from 0 to 1; null before the first probe.
  public struct ProbeDeadline: Codable, Sendable {
    public var milliseconds: Int64
    @Nullable public var share: DecimalText?
    @Nullable public var low: DecimalText?
    @Nullable public var high: DecimalText?
    /// The seconds probed, divided by the larger of 60 and twice the longest run of failures.
    public var effectiveSamples: Double
  }

  /// Probes by outcome. Refused, missed, unfinished and down are failures.
  public struct Outcomes: Codable, Sendable {
    public var measured: Int
    /// Not sent: the latency is inferred from other probes and blocks.
    public var carried: Int
    public var pending: Int
    public var refused: Int
    /// The process was paused.
    public var missed: Int
    public var unfinished: Int
    /// The node was not running.
    public var down: Int
  }

  /// The probes behind `probes`.
  public struct ProbeTotals: Codable, Sendable {
    /// Either 1h or 24h.
    public var name: String
    /// How much of the window the node has probed.
    public var seconds: Int64
    public var samples: Int
    public var outcomes: Outcomes
    /// How long probes have now failed without a break.
    public var failingSeconds: Int64
    /// The share of time in which the market was open and a probe was final within 3 s, as a decimal from 0 to 1
    /// (DSR-10). Null before the first probe.
    @Nullable public var tradableShare: DecimalText?
    /// A quantile that falls on a failed probe is infinite, and null. The whole object is null before the first probe.
    @Nullable public var latency: Quantiles?
  }

  /// The last 24 hours in equal intervals, whichever window was asked for.
  public struct Timeline: Codable, Sendable {
    public struct Interval: Codable, Sendable {
      public var from: TimeText
      /// Zero if there is no data. Downtime has samples, which failed.
      public var samples: Int
      public var within: Int
    }

    /// The deadline that `within` counts.
    public var milliseconds: Int64
    public var intervalSeconds: Int
    /// Oldest first; the last one is still open.
    public var intervals: [Interval]
  }

  /// Predicted latency against the probes of the following minute, over at most 60 minutes (DSR-3).
  public struct PredictionError: Codable, Sendable {
    /// Null stands for an infinite latency.
    public struct Pair: Codable, Sendable {
      @Nullable public var predictedMilliseconds: Double?
      @Nullable public var observedMilliseconds: Double?
      /// (predicted - observed) / observed.
      @Nullable public var error: DecimalText?
    }

    public struct Minute: Codable, Sendable {
      public var until: TimeText
      public var samples: Int
      public var p50: Pair
      public var p90: Pair
    }

    /// Minutes compared, at most 60.
    public var minutes: Int
    /// Minutes in which both quantiles were within 20 %.
    public var minutesWithinTolerance: Int
    /// The mean absolute error as a fraction of the observed median; null if no minute had finite values.
    @Nullable public var p50: DecimalText?
    @Nullable public var p90: DecimalText?
    public var latest: Minute
  }

  /// The fewest groups of validators that can stop the network or break its safety (DSR-4). Validators that declare
  /// nothing form one group.
  public struct GroupCounts: Codable, Sendable {
    /// One of operator, host, network, country or version.
    public var by: String
    /// The fewest groups whose failure halts the network.
    public var toStop: Int
    /// The fewest groups that hold more than f seats.
    public var toBreak: Int
    /// One over the sum of the groups' squared shares of seats.
    public var effectiveGroups: Double
  }
}
