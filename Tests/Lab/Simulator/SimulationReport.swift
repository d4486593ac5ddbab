// What a run did and found.

import Clearing
import Governance
public import Primitives

/// A broken rule.
public struct SimulationViolation: Sendable, Hashable, CustomStringConvertible {
  /// Virtual time since the start.
  public var at: Instant
  public var rule: String
  public var detail: String

  package init(at: Instant, rule: String, detail: String) { (self.at, self.rule, self.detail) = (at, rule, detail) }

  public var description: String { "\(rule) after \(at / Duration64.millisecond) ms: \(detail)" }
}

/// What committees that took over changed about their predecessors.
public struct Turnover: Sendable, Hashable {
  /// Validators that came in, that left, and that went on with another key.
  public var joined: UInt64 = 0
  public var left: UInt64 = 0
  public var rekeyed: UInt64 = 0
  /// Of those that left: by the rules of health, for somebody who stood by (H8).
  public var replaced: UInt64 = 0

  public var changes: UInt64 { joined + left + rekeyed }

  mutating func count(from former: [Validator], to members: [Validator], isReplaced: (PublicKey) -> Bool) {
    for old in former {
      if let new = members.first(where: { $0.name == old.name }) {
        rekeyed += new.key == old.key ? 0 : 1
      } else {
        left += 1
        replaced += isReplaced(old.key) ? 1 : 0
      }
    }
    joined += UInt64(members.count { new in !former.contains { $0.name == new.name } })
  }
}

public struct SimulationReport: Sendable {
  public var options: SimulationOptions
  public var violations: [SimulationViolation] = []
  /// Of every event and every final block.
  public var traceHash: UInt64 = 0
  public var events: UInt64 = 0
  public var messages: UInt64 = 0
  /// Cast by honest validators; each once, however often and to how many it was sent.
  public var votes: UInt64 = 0
  /// Virtual time that was run.
  public var elapsed: Instant = 0
  /// Highest final height, and views entered by the node that entered most.
  public var height: Height = 0
  public var views: UInt64 = 0
  public var nullifiedViews: UInt64 = 0
  public var healings: UInt64 = 0
  /// Longest time from a healing until a new block was final, and until it was everywhere and every client was answered.
  public var slowestFinality: Instant = 0
  public var slowestHealing: Instant = 0
  public var transactions: UInt64 = 0
  public var receipts: UInt64 = 0
  /// Receipts of executed transactions, the other receipts by the name of their rejection code, and trades in final blocks.
  public var accepted: UInt64 = 0
  public var rejections: [String: UInt64] = [:]
  public var trades: UInt64 = 0
  public var reads: UInt64 = 0
  /// Of the clients that are judged.
  public var history = History()
  /// Sessions that validators ended with strangers, and transactions in blocks of accounts that do not exist.
  public var dismissals: UInt64 = 0
  public var unpaid: UInt64 = 0
  public var faults: [FaultKind: UInt64] = [:]
  public var restarts: UInt64 = 0
  /// Transactions that the reference model has cleared as well.
  public var judged: UInt64 = 0
  public var marks = Marks()
  /// From submission to receipt at the node that was asked, ascending; at most `latenciesMax`.
  public var latencies: [Instant] = []
  /// Those of them that needed two message delays, and more.
  public var fastLatencies: [Instant] = []
  public var slowLatencies: [Instant] = []
  /// Submissions that were not answered within `patience` before the end.
  public var overdue: UInt64 = 0
  /// Blocks with a threshold signature somewhere, shares that were sent, and epochs of keys that signed.
  public var certified = 0
  public var shares: UInt64 = 0
  public var keyEpochs = 0
  /// Changes of the validators that operators proposed, and committees that took over.
  public var changes: UInt64 = 0
  public var successions: Epoch = 0
  public var turnover = Turnover()
  /// Height at which the first group key was seen.
  public var firstKeyHeight: Height = 0
  /// The most blocks that a running validator executed one after the other without a share that signs.
  public var longestLockout: Height = 0
  public var fallback: FallbackReport = FallbackReport()
  public var largestQueue = 0
  public var largestJournal = 0

  public static let latenciesMax = 100_000
  public static let patience = 2 * Duration64.second

  /// Of a run that has not begun.
  public init(options: SimulationOptions) { self.options = options }

  /// The one command that runs this again.
  public var command: String { options.command }

  /// A quantile of `latencies`.
  public func latency(perMille share: Int) -> Instant? { latencies.quantile(perMille: share) }
}

extension SimulationOptions {
  /// The one command that runs this again, for options that a family made.
  public var command: String {
    if clients.count > 0, family != .elections {
      return "novation-lab simulate --seed \(seed) --operations \(clients.operations)"
    }
    return
      "novation-lab simulate --seed \(seed) --validators \(validators) --duration \(requestedDuration / Duration64.second)"
      + (family == (isAsynchronous ? .calm : .swarm) ? "" : " --\(family.rawValue)")
      + (isAsynchronous && family != .elections ? " --asynchronous" : "")
      + (fallback.map { $0 ? " --fallback" : " --no-fallback" } ?? "")
  }
}
