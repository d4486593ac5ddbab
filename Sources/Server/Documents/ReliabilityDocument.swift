// The report on reliability as a document: what was measured, from how much, and how sure that makes one.

public import APIModel

/// DSR(T): of what this node accepted, the part that was final and executed, and the part that was proven, within T.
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
    /// Transactions that have had this time.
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

  /// DSR(T) as it would be with others up: the measured times, moved by what the paths between validators take more or less.
  public struct Prediction: Codable, Sendable {
    /// now | oneDown | faultyDown
    public var scenario: String
    /// Names of the validators that are down in it. Of several choices the one that costs most; never this node.
    public var down: [String]
    /// Of the time until finality, the part on the paths: the mean over the leaders; null where nothing becomes final.
    @Nullable public var pathsMilliseconds: Double?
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
  }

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
