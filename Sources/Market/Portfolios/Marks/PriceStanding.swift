// The one answer to "may the house act on this price now?" (DOUBT-1).
//
// The harder an action is to undo, the better its price must be. A price can be unfit in three ways. It can be too
// old. It can be *in doubt*, which means that too few validators reported it or that they disagreed (Confidence.swift).
// Or it can be *in the grace*, the minute after an outage in which traders may repair their accounts.
//
// For example, an index is missing for 30 s and then returns. A holder of its future can trade again at once, but can
// withdraw only after the grace. Nothing else compares a price's age, confidence or grace with a limit in order to
// admit an action.

public import Primitives

/// What a price is wanted for.
public enum PriceUse: Sendable {
  /// Something that its parties have chosen, and may need in the grace: an order, an auction or a position transfer.
  case trade
  /// The automatic listing of new contracts (LIST-4). It needs the same price as a trade.
  case listing
  /// Money leaves an account, or a value is fixed for somebody who has no say.
  case irreversible
  /// The house closes a position or fires a trigger. It needs the same price as any irreversible step.
  case liquidation
}

/// The age, doubt and grace of the rounds that a mark stands on. All times are real, and not market time.
public struct PriceStanding: Equatable, Sendable {
  /// The time of the oldest round.
  public private(set) var time: Timestamp
  /// The end of the grace after the latest outage (LIQ-2).
  public private(set) var graceUntil: Timestamp = .min
  /// The time of the oldest round that is in doubt (Y5), or nil if none is.
  private var doubtedAt: Timestamp?

  /// The standing of a single round.
  public init(time: Timestamp, isInDoubt: Bool = false) {
    self.time = time
    doubtedAt = isInDoubt ? time : nil
  }

  public var isInDoubt: Bool { doubtedAt != nil }

  /// One figure for both age and doubt, which views show. A round in doubt
  /// counts as just too old for a trade from the start, and goes on ageing from there.
  public var apparentTime: Timestamp {
    guard let doubtedAt else { return time }
    return min(time, doubtedAt - Limits.freshFor - 1)
  }

  /// Makes this the standing of a mark that also stands on `other`. In each respect the worse of the two counts.
  public mutating func join(_ other: PriceStanding) {
    time = min(time, other.time)
    graceUntil = max(graceUntil, other.graceUntil)
    if let theirs = other.doubtedAt { doubtedAt = min(doubtedAt ?? theirs, theirs) }
  }

  /// Makes the grace last at least until `end`.
  public mutating func extendGrace(until end: Timestamp) { graceUntil = max(graceUntil, end) }

  /// Whether the price is good enough for a use at `moment`. That moment precedes `time` if a forced action was sent
  /// before its prices came (SHARD-2).
  public func permits(_ use: PriceUse, at moment: Timestamp, under rules: ProtocolRules) -> Bool {
    guard rules.separatesDoubtFromAge, !Mutant.has(.doubtCountsAsAge) else {
      return EarlierRules.permits(use, on: self, at: moment, under: rules)
    }
    let isSound = moment - time <= Limits.freshFor && !isInDoubt
    // The grace is for repairs, so traders may trade in it, but nothing happens that cannot be undone (DOUBT-2).
    let isPastGrace = graceUntil <= max(moment, time)
    return switch use {
    case .trade, .listing: isSound
    case .irreversible: isSound && (isPastGrace || Mutant.has(.outageGraceIgnored))
    case .liquidation: isSound && isPastGrace
    }
  }

  /// Whether the price is good enough for an order. One that closes a position needs the same price as any other (rule 19).
  public func permitsOrder(isReducing: Bool, at moment: Timestamp, under rules: ProtocolRules) -> Bool {
    guard rules.tradesOnlyOnUsablePrices, !Mutant.has(.closingOnUnusablePrice) else {
      return EarlierRules.permitsOrder(isReducing: isReducing, on: self, at: moment, under: rules)
    }
    return permits(.trade, at: moment, under: rules)
  }

  /// Whether doubt or grace would forbid an irreversible step, however young the price were.
  public func isContested(at moment: Timestamp, under rules: ProtocolRules) -> Bool {
    guard rules.separatesDoubtFromAge else { return false }
    if isInDoubt, !Mutant.has(.doubtCountsAsAge) { return true }
    return graceUntil > moment && !Mutant.has(.outageGraceIgnored)
  }
}
