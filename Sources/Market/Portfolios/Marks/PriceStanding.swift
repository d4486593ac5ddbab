// DOUBT-1: the one answer to "may the house act on this price now?". Nothing else compares a price's age, confidence or grace
// with a limit in order to admit an action.

public import Primitives

/// What a price is wanted for.
public enum PriceUse: Sendable {
  /// A trader's own order that only reduces a position.
  case reduce
  /// What its parties have chosen, and may need in the grace after an outage: orders, auctions and position transfers.
  case trade
  /// LIST-4: as `trade`, except that it ignored doubt before version 3.
  case listing
  /// Money leaves an account, or a value is fixed for somebody who has no say. As `trade` before version 3.
  case irreversible
  /// The house closes a position or fires a trigger: as `irreversible`, in every version.
  case liquidation
}

/// The age, doubt and grace of the rounds that a mark stands on. All times are real.
public struct PriceStanding: Equatable, Sendable {
  /// Of the oldest round.
  public private(set) var time: Timestamp
  /// The end of the grace after the latest outage (LIQ-2).
  public private(set) var graceUntil: Timestamp = .min
  /// The time of the oldest round that is in doubt (Y5).
  private var doubtedAt: Timestamp?

  public init(time: Timestamp, isInDoubt: Bool = false) {
    self.time = time
    doubtedAt = isInDoubt ? time : nil
  }

  public var isInDoubt: Bool { doubtedAt != nil }

  /// For views, which have one figure for age and doubt: a round in doubt shows as just too old for more risk.
  public var apparentTime: Timestamp { doubtedAt.map { min(time, $0 - Limits.freshFor - 1) } ?? time }

  /// Of a mark that stands on both.
  public mutating func join(_ other: PriceStanding) {
    time = min(time, other.time)
    graceUntil = max(graceUntil, other.graceUntil)
    if let theirs = other.doubtedAt { doubtedAt = min(doubtedAt ?? theirs, theirs) }
  }

  public mutating func extendGrace(until end: Timestamp) { graceUntil = max(graceUntil, end) }

  /// `moment` precedes `time` if a forced action was sent before its prices came (SHARD-2).
  public func permits(_ use: PriceUse, at moment: Timestamp, under rules: ProtocolRules) -> Bool {
    let isFresh = moment - time <= Limits.freshFor
    let isTrusted = rules.refusesDoubt ? !isInDoubt : moment - apparentTime <= Limits.freshFor
    let isPastGrace = graceUntil <= max(moment, time)
    return switch use {
    case .reduce: moment - apparentTime <= Limits.cancelOnlyAfter
    case .trade: isFresh && isTrusted
    case .listing: isFresh && (isTrusted || !rules.refusesDoubt)
    case .irreversible: isFresh && isTrusted && (isPastGrace || !rules.awaitsOutageGrace)
    case .liquidation: isFresh && isTrusted && isPastGrace
    }
  }

  /// Whether doubt or grace would forbid an irreversible step however young the price were. Never before version 3.
  public func isContested(at moment: Timestamp, under rules: ProtocolRules) -> Bool {
    rules.refusesDoubt && isInDoubt || rules.awaitsOutageGrace && graceUntil > moment
  }
}

extension ProtocolRules {
  /// DOUBT-1
  public var refusesDoubt: Bool { separatesDoubtFromAge && !Mutant.has(.doubtCountsAsAge) }
  /// DOUBT-2
  public var awaitsOutageGrace: Bool { separatesDoubtFromAge && !Mutant.has(.outageGraceIgnored) }
}
