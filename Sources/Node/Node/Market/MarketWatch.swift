// Judges the market from where this node stands. The state alone cannot: its prices do not age while no block comes.

import APIModel
import Clearing
import Consensus
import Platform
public import Primitives
public import Replica

/// Confined to the host's loop.
public final class MarketWatch {
  /// Anybody may ask, and a report reads every instrument.
  private static let reuseFor: Int64 = 100 * Duration64.millisecond
  /// A block is overdue this long after the heartbeat.
  private static let patience: Int64 = 2 * Duration64.second

  private var latest: (at: Instant, measures: [ActiveMeasure], report: MarketReport)?
  /// Since when each underlying has been seen in its condition. The state does not record when a dispute began.
  private var onsets: [String: (condition: UnderlyingStatus.Condition, at: Instant)] = [:]
  /// When this node last saw the market closed.
  public private(set) var closedAt: Instant?

  public func report(_ replica: Replica, _ host: ReplicaHost) -> MarketReport {
    let (instant, measures) = (Clock.monotonic, replica.clearing.terms.controls.measures)
    if let latest, instant - latest.at < Self.reuseFor, latest.measures == measures { return latest.report }
    let (now, sight) = Self.view(replica, host)
    let surveys = UnderlyingSurvey.all(in: replica.clearing, at: now).map { survey in
      if onsets[survey.symbol]?.condition != survey.condition { onsets[survey.symbol] = (survey.condition, instant) }
      return (survey: survey, lasted: instant - (onsets[survey.symbol]?.at ?? instant))
    }
    let source: MarketReport.Source =
      replica.clearing.genesis.anchor == nil
      ? .validators(replica.committee.n, quorum: replica.committee.quorum) : .anchor
    let report = MarketReport(surveys, source: source, sight: sight)
    if report.closure != nil { closedAt = instant }
    latest = (instant, measures, report)
    return report
  }

  /// The time that the next block would have. While blocks come it follows theirs, so a wrong clock here raises no alarm.
  private static func view(_ replica: Replica, _ host: ReplicaHost) -> (now: Timestamp, sight: MarketReport.Sight) {
    let (blockTime, silence) = (host.clock.blockTime, host.sinceLastBlock)
    let byBlocks = max(replica.clearing.timestamp, blockTime.saturatingAdding(silence))
    let now = max(byBlocks, host.clock.wall)
    if replica.isBehind { return (now, .catchingUp) }
    if silence <= Limits.freshFor { return host.clockLead == nil ? (now, .starting) : (byBlocks, .current) }
    let isOverdue = silence > replica.settings.consensus.heartbeat + patience
    return (now, isOverdue ? .stalled(for: now - replica.clearing.timestamp) : .current)
  }
}
