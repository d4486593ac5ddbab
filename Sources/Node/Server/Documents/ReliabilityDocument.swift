// The report on reliability as a document: what was measured, from how much, and how sure that makes one.

public import APIModel

/// DSR(T), the share of orders that are final and executed within T. `probes`, `probeWindow` and `timeline` come from a
/// validator's probes. `deadlines`, `final`, `proven` and `window` come from the transactions that the node accepted.
public struct ReliabilityDocument: Codable, Sendable {
  /// Shares from 0 to 1 as decimal strings, with the bounds of the interval; null without a sample.
  public struct Share: Codable, Sendable {
    public var within: Int
    @Nullable public var share: String?
    @Nullable public var low: String?
    @Nullable public var high: String?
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

  /// What was looked at.
  public struct Window: Codable, Sendable {
    /// Transactions that the node accepted: of clients, and its own observation of each round.
    public var samples: Int
    public var clients: Int
    public var own: Int
    /// From the oldest of them until now.
    public var seconds: Double
    /// Of them, those that are not final yet or never will be.
    public var unfinished: Int
    /// Refused before they were accepted, since start; not in the window.
    public var refused: UInt64
    /// Of the bounds `low` and `high`.
    public var confidence: String
  }

  public struct Blocks: Codable, Sendable {
    @Nullable public var meanIntervalMilliseconds: Double?
    @Nullable public var p99IntervalMilliseconds: Double?
    /// Since start.
    public var final: UInt64
    public var fast: UInt64
    public var viewsEntered: UInt64
    public var viewsSkipped: UInt64
  }

  /// DSR(T) as predicted from link measurements (DSR-3).
  public struct Prediction: Codable, Sendable {
    /// now | oneDown | faultyDown
    public var scenario: String
    /// Names of the validators that are down in it. Of several choices the one that costs most; never this node.
    public var down: [String]
    /// Of the time until finality, the part on the paths: the mean over the leaders; null where nothing becomes final.
    @Nullable public var pathsMilliseconds: Double?
    /// Null if infinite.
    @Nullable public var p50Milliseconds: Double?
    @Nullable public var p90Milliseconds: Double?
    public var deadlines: [PredictedShare]
  }

  public struct PredictedShare: Codable, Sendable {
    public var milliseconds: Int64
    /// From 0 to 1 as a decimal string; null without a sample.
    @Nullable public var final: String?
  }

  /// How many of something it takes, those with most validators first.
  public struct Fewest: Codable, Sendable {
    public var validators: Int
    /// Host names or addresses of the genesis.
    public var hosts: Int
    /// Null unless all validators name theirs.
    @Nullable public var operators: Int?
  }

  /// Validators that say the same of themselves.
  public struct Group: Codable, Sendable {
    /// Empty for those that say nothing.
    public var name: String
    public var validators: Int
  }

  public struct Structure: Codable, Sendable {
    public var validators: Int
    public var hosts: Int
    public var faulty: Int
    public var quorum: Int
    public var fastQuorum: Int
    /// Reached from here, this node among them where it is a validator.
    public var reached: Int
    /// Of these, those that may still be lost.
    public var spare: Int
    /// Without them nothing becomes final.
    public var toStop: Fewest
    /// If they are dishonest, no safety is claimed.
    public var toBreak: Fewest
    /// As genesis and changes of the set declare it, the largest first.
    public var operators: [Group]
    public var networks: [Group]
    public var countries: [Group]
    public var versions: [Group]
    public var concentration: [GroupCounts]
  }

  /// The result in words. Its wording may change.
  public var summary: String
  /// Empty on an observer.
  public var probes: [ProbeDeadline] = []
  /// Null on an observer, like `timeline`.
  @Nullable public var probeWindow: ProbeTotals?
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
  /// Empty where this node measures no paths: it is no validator, has just begun, or there are too many validators.
  public var predicted: [Prediction] = []
  public var structure: Structure
  public var height: UInt64
  public var stateRoot: String
  public var consistency: String
}

extension ReliabilityDocument {
  /// DSR(T) from probes, with its 95 % interval (DSR-2). Decimal strings from 0 to 1; null before the first probe.
  public struct ProbeDeadline: Codable, Sendable {
    public var milliseconds: Int64
    @Nullable public var share: String?
    @Nullable public var low: String?
    @Nullable public var high: String?
    public var effectiveSamples: Double
  }

  /// Probes by outcome. The last four are failures.
  public struct Outcomes: Codable, Sendable {
    public var measured: Int
    public var carried: Int
    public var pending: Int
    public var refused: Int
    public var missed: Int
    public var unfinished: Int
    public var down: Int
  }

  /// The probes behind `probes`.
  public struct ProbeTotals: Codable, Sendable {
    /// The window that was asked for: 1h | 24h.
    public var name: String
    /// How much of it the node has probed.
    public var seconds: Int64
    public var samples: Int
    public var outcomes: Outcomes
    /// How long probes have now failed without a break.
    public var failingSeconds: Int64
    /// DSR-10: the share of time in which one could trade, from 0 to 1; null before the first probe.
    @Nullable public var tradableShare: String?
    /// A quantile that falls on a failed probe is infinite, and null. The whole object is null before the first probe.
    @Nullable public var latency: Quantiles?
  }

  /// The last 24 hours in equal intervals, oldest first.
  public struct Timeline: Codable, Sendable {
    public struct Interval: Codable, Sendable {
      public var from: String
      /// Zero where the node has no data. Downtime is not missing data: its probes have failed.
      public var samples: Int
      public var within: Int
    }

    /// The deadline that `within` counts.
    public var milliseconds: Int64
    public var intervalSeconds: Int
    public var intervals: [Interval]
  }

  /// Predictions against the probes of the minute after each (DSR-3). Errors are fractions of the observed latency.
  public struct PredictionError: Codable, Sendable {
    /// The values are null where a latency is infinite.
    public struct Pair: Codable, Sendable {
      @Nullable public var predictedMilliseconds: Double?
      @Nullable public var observedMilliseconds: Double?
      /// Negative if the prediction was too low.
      @Nullable public var error: String?
    }

    public struct Minute: Codable, Sendable {
      public var until: String
      public var samples: Int
      public var p50: Pair
      public var p90: Pair
    }

    /// Minutes compared, at most 60, and those in which both quantiles were within 20 %.
    public var minutes: Int
    public var minutesWithinTolerance: Int
    /// Mean absolute errors over those minutes.
    @Nullable public var p50: String?
    @Nullable public var p90: String?
    public var latest: Minute
  }

  /// DSR-4: the fewest groups of validators that can stop the network or break its safety.
  public struct GroupCounts: Codable, Sendable {
    /// operator | host | network | country | version
    public var by: String
    public var toStop: Int
    public var toBreak: Int
    /// One over the sum of the groups' squared shares of seats.
    public var effectiveGroups: Double
  }
}
