// The on-chain record of price outages, and the margin add-on that follows from it (DSR-5 to DSR-8).
//
// It is pure and deterministic, and knows no accounts or prices. The engine that owns it must:
//
// 1. Include its tables when it seals, rolls back or loads state.
// 2. Call `beginBlock` for each underlying that has an index, before any round of the block completes.
// 3. Call `complete` for each completed index round.
// 4. Announce and charge the schedule that either call returns.

public import Ledger
public import Primitives

/// What the monitor needs to know about the open block.
public struct OutageContext: Sendable {
  let time: Timestamp
  let now: RoundNumber
  let faults: Int
  let mostPpm: Int64

  /// `now` is the round of `time`. `faults` is the committee's f, and `mostPpm` the parameter `outageMostPpm`.
  public init(time: Timestamp, now: RoundNumber, faults: Int, mostPpm: Int64) {
    self.time = time
    self.now = now
    self.faults = faults
    self.mostPpm = mostPpm
  }

  /// DSR-5: whether a gap that began with this round can no longer end as a short one.
  func isLong(since round: RoundNumber) -> Bool { now > round.saturatingAdding(OutageLimits.shortGapSeconds) }
}

/// Measures the gaps between index rounds and schedules the add-on. An underlying has a record in every table or in none.
public struct OutageMonitor: StateTables {
  private struct Tables: StateTables {
    var gaps: Table<UnderlyingKey, GapRecord> = Table(id: OutageTable.gaps, since: 2)
    var history: Table<UnderlyingKey, GapHistoryRecord> = Table(id: OutageTable.history, since: 2)
    var addOns: Table<UnderlyingKey, AddOnRecord> = Table(id: OutageTable.addOns, since: 2)

    mutating func list(_ visitor: inout some TableVisitor) {
      let listed = (visitor.list(&gaps), visitor.list(&history), visitor.list(&addOns))
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  private var tables: Tables = Tables()

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  // MARK: Reading

  public func gaps(of underlying: UInt8) -> GapRecord? { tables.gaps[UnderlyingKey(underlying)] }

  public func history(of underlying: UInt8) -> GapHistoryRecord? { tables.history[UnderlyingKey(underlying)] }

  public func addOn(of underlying: UInt8) -> AddOnRecord? { tables.addOns[UnderlyingKey(underlying)] }

  /// Nil before the underlying's first recorded round.
  public func report(of underlying: UInt8, lastRound: RoundNumber, now: RoundNumber) -> OutageReport? {
    guard let gaps = gaps(of: underlying), let history = history(of: underlying), let addOn = addOn(of: underlying)
    else { return nil }
    return OutageReport(gaps: gaps, history: history, addOn: addOn, lastRound: lastRound, now: now)
  }

  /// Loads an add-on into an empty state, for a scratch engine that only computes margins.
  public mutating func load(_ record: AddOnRecord, of underlying: UInt8) {
    tables.addOns.load(record, for: UnderlyingKey(underlying))
  }

  // MARK: Blocks

  /// Notes the block's leader as a witness of a long gap, and applies a lowered maximum. Returns the schedule if its rates
  /// changed. `lastRound` is the index's last completed round; `isValidator` is asked only during a long gap.
  public mutating func beginBlock(
    of underlying: UInt8, lastRound: RoundNumber, leader: PublicKey?, in context: OutageContext,
    isValidator: (PublicKey) -> Bool
  ) -> AddOnSchedule? {
    let key: UnderlyingKey = UnderlyingKey(underlying)
    guard let stored = tables.gaps[key] else { return nil }
    var open: OpenGap = stored.open ?? OpenGap(since: lastRound)
    if context.isLong(since: open.since) {
      // At most f of the current validators are faulty. No such bound holds across committees.
      open.witnesses.removeAll { !isValidator($0) }
      if let leader, open.witnesses.count <= context.faults, !open.witnesses.contains(leader), isValidator(leader) {
        open.witnesses.append(leader)
      }
      if open != stored.open { tables.gaps.update(key) { $0.open = open } }
    }
    guard let schedule = tables.addOns[key]?.schedule, max(schedule.addOnPpm, schedule.nextAddOnPpm) > context.mostPpm
    else { return nil }
    return tables.addOns.update(key) { record in
      record.limit(toPpm: context.mostPpm)
      return record.schedule
    }
  }

  /// Takes a completed index round, and reviews the add-on if that is due. Returns the schedule if its rates changed.
  /// `lastRound` is the round completed before it, if any, and `rangePpm` the price range in force (Z4). On a shard,
  /// the anchor's add-on takes the place of reviews (SHARD-12).
  public mutating func complete(
    _ round: RoundNumber, of underlying: UInt8, after lastRound: RoundNumber?, rangePpm: Int64,
    following anchors: AddOnRecord? = nil, in context: OutageContext
  ) -> AddOnSchedule? {
    let key: UnderlyingKey = UnderlyingKey(underlying)
    let isCounted = record(round, of: key, after: lastRound, rangePpm: rangePpm, in: context)
    if let anchors { return adopt(anchors, for: key, in: context) }
    return isCounted ? review(key, rangePpm: rangePpm, in: context) : nil
  }

  /// PERIOD-3: the notice of a higher rate does not run in an outage.
  public mutating func postponeRises(by outage: Timestamp) {
    for key in tables.addOns.sortedKeys() {
      guard let schedule = tables.addOns[key]?.schedule, schedule.nextAddOnPpm > schedule.addOnPpm else { continue }
      tables.addOns.update(key) { $0.pause(for: outage) }
    }
  }

  /// Returns whether the round has ended a gap.
  private mutating func record(
    _ round: RoundNumber, of key: UnderlyingKey, after lastRound: RoundNumber?, rangePpm: Int64,
    in context: OutageContext
  ) -> Bool {
    guard let stored = tables.gaps[key], let lastRound else {
      tables.gaps.put(GapRecord(firstRound: round), for: key)
      tables.history.put(GapHistoryRecord(days: []), for: key)
      tables.addOns.put(AddOnRecord(at: context.time, rangePpm: rangePpm), for: key)
      return false
    }
    let open: OpenGap = stored.open ?? OpenGap(since: lastRound)
    invariant(round > open.since, "rounds completed out of order")
    guard round > open.since, ends(open, with: round, in: context) else {
      if stored.open == nil { tables.gaps.update(key) { $0.open = open } }
      return false
    }
    count(open.since..<round, into: stored, for: key)
    return true
  }

  private mutating func adopt(_ anchors: AddOnRecord, for key: UnderlyingKey, in context: OutageContext)
    -> AddOnSchedule?
  {
    var taken = anchors
    taken.limit(toPpm: context.mostPpm)
    guard let own = tables.addOns[key], own != taken else { return nil }
    tables.addOns.put(taken, for: key)
    let (before, after) = (own.schedule, taken.schedule)
    return (after.addOnPpm, after.nextAddOnPpm) == (before.addOnPpm, before.nextAddOnPpm) ? nil : after
  }

  /// DSR-5. One of f+1 leaders is correct, so block time has reached the real end of the outage. The round must be as
  /// recent, or observations that a backdated block delivered could still complete one in the middle.
  private func ends(_ gap: OpenGap, with round: RoundNumber, in context: OutageContext) -> Bool {
    if !context.isLong(since: gap.since), round - gap.since <= OutageLimits.shortGapSeconds { return true }
    if Mutant.has(.backdatedRoundSplitsGap) { return true }
    return gap.witnesses.count > context.faults && round.saturatingAdding(OutageLimits.freshSeconds) >= context.now
  }

  private mutating func count(_ gap: Range<RoundNumber>, into stored: GapRecord, for key: UnderlyingKey) {
    var record: GapRecord = stored
    record.open = nil
    if OutageDay.number(of: gap.upperBound) == record.today.number {
      record.today.add(gap)
    } else {
      let known: [OutageDay] = tables.history[key]?.days ?? []
      var days: [OutageDay] = OutageDay.window(of: known + [record.today], adding: gap)
      record.today = days.removeLast()
      days.removeAll(where: \.isFlawless)
      if days != known { tables.history.put(GapHistoryRecord(days: days), for: key) }
    }
    if record != stored { tables.gaps.put(record, for: key) }
  }

  /// DSR-8
  private mutating func review(_ key: UnderlyingKey, rangePpm: Int64, in context: OutageContext) -> AddOnSchedule? {
    guard var record = tables.addOns[key], context.time >= record.schedule.nextAt,
      let today = tables.gaps[key]?.today, let history = tables.history[key]
    else { return nil }
    let before: AddOnSchedule = record.schedule
    let horizon: UInt64 = OutageHorizon.seconds(lateSeconds: OutageDay.total(of: history.days + [today]))
    let target: Int64 = OutageHorizon.targetPpm(horizonSeconds: horizon, mostPpm: context.mostPpm)
    record.review(targetPpm: target, rangePpm: rangePpm, at: context.time)
    tables.addOns.put(record, for: key)
    let after: AddOnSchedule = record.schedule
    invariant(max(after.addOnPpm, after.nextAddOnPpm) <= context.mostPpm, "the add-on exceeds its maximum")
    return (after.addOnPpm, after.nextAddOnPpm) == (before.addOnPpm, before.nextAddOnPpm) ? nil : after
  }
}
