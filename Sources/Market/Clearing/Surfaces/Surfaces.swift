// Checked volatility surfaces: what a completed round does to an expiry's smile (SURF-2 to SURF-6) or, under version 1, to its SVI
// slice (Y1 to Y3), and the margin that a degraded expiry needs (Y4).

import Ledger
import Pricing
import Primitives

extension ClearingHouse {
  /// Y2: how far a slice may be from the median at the five inner pillars, in 1e-9.
  private static let nearness = Black76.volatilityUnit / 100

  /// Makes the surface of an expiry follow a completed round, or on a shard the smile that the anchor made of it (SHARD-12).
  mutating func fitSurface(_ key: FeedKey, _ feed: FeedRecord, following history: PriceHistory? = nil) {
    let left = key.expiry.subtracting(feed.marketTime) ?? 0
    guard terms.risk.surfaceMove > 0, left > 0, feed.volatilities.count == SurfaceQuote.pillars.count else { return }
    if let smile = history?.smile(of: key, medians: feed.volatilities, left: left) {
      tables.smiles.put(smile, for: key)
      tables.surfaces.remove(key)
      return
    }
    if rules.repairsSurfaces { return updateSmile(key, feed, left: left) }
    var record = tables.surfaces[key] ?? SurfaceRecord()
    let middle = feed.volatilities[SurfaceQuote.pillars.count / 2]
    let total = Black76.totalVolatility(volatility: middle * 1_000, nanoseconds: left)
    let slice = SliceFit.slice(feed.volatilities, middle: total)
    record.fault = slice.map { fault(of: $0, key, feed, middle: total, left: left) } ?? .shape
    if record.fault == .none, hasJumped(record, to: middle, left: left) { record.fault = .jump }
    // Only the round right after counts as the second one.
    record.jump = record.fault == .jump ? middle : 0
    if record.fault == .none, let slice { (record.slice, record.reference, record.round) = (slice, left, feed.round) }
    tables.surfaces.put(record, for: key)
  }

  private mutating func updateSmile(_ key: FeedKey, _ feed: FeedRecord, left: Int64) {
    guard let medians = Smile(feed.volatilities) else { return }
    let previous: SmileRecord? = tables.smiles[key] ?? tables.surfaces[key].flatMap { SmileRecord($0, left: left) }
    let checks: ArbitrageChecks = ArbitrageChecks(nanoseconds: left, earlier: smile(before: key, at: feed))
    let record: SmileRecord = SmileRecord(
      medians: medians, previous: previous, checks: checks, jumpLimit: terms.risk.surfaceMove)
    tables.smiles.put(record, for: key)
    tables.surfaces.remove(key)
  }

  /// SURF-2: the nearest earlier expiry whose smile is fresh and confirmed. Any other might lift this one to a wrong level.
  private func smile(before key: FeedKey, at feed: FeedRecord) -> ArbitrageChecks.Earlier? {
    for group in marks.groups.reversed() where group.key.underlying == key.underlying && group.key.expiry < key.expiry {
      guard let record = tables.smiles[group.key], record.fault != .jump, let standing = priceStanding(of: group.key),
        standing.permits(.trade, at: feed.time, under: rules)
      else { continue }
      return ArbitrageChecks.Earlier(smile: record.smile, nanoseconds: group.key.expiry - feed.marketTime)
    }
    return nil
  }

  /// Y2.
  private func fault(
    of slice: SVISlice, _ key: FeedKey, _ feed: FeedRecord, middle: Int64, left: Int64
  ) -> SurfaceFault {
    switch slice.rejection() {
    case nil: break
    case .butterfly: return .butterfly
    case .calendar: return .calendar
    case .parameterOutOfRange, .negativeVariance, .wingTooSteep: return .wings
    }
    let places = SurfaceQuote.pillars.map { Int64(clamping: Int128($0) * Int128(middle) / 10_000) }
    for pillar in SliceFit.inner {
      let here = slice.totalVolatility(logMoneyness: places[pillar])
      let volatility = Black76.volatility(totalVolatility: here, nanoseconds: left) ?? 0
      guard abs(volatility - feed.volatilities[pillar] * 1_000) <= Self.nearness else { return .shape }
    }
    guard let before = surface(before: key) else { return .none }
    let leftBefore = before.expiry - feed.marketTime
    // From -2 to 2 standard deviations: beyond, the wings of slices are nobody's quotes.
    for place in places[1...places.count - 2] {
      let earlier = before.record.slice.totalVolatility(
        logMoneyness: place, nanoseconds: leftBefore, reference: before.record.reference)
      // A hundredth is what validators may differ by.
      guard Int128(slice.totalVolatility(logMoneyness: place)) * 100 >= Int128(earlier) * 99 else { return .calendar }
    }
    return .none
  }

  /// The expiry before this one that has a slice.
  private func surface(before key: FeedKey) -> (expiry: Timestamp, record: SurfaceRecord)? {
    for group in marks.groups.reversed() where group.key.underlying == key.underlying && group.key.expiry < key.expiry {
      if let record = tables.surfaces[group.key], record.isKnown { return (group.key.expiry, record) }
    }
    return nil
  }

  /// Y3: the volatility at the forward moves by so much in one round only if the round before said the same.
  private func hasJumped(_ record: SurfaceRecord, to middle: Int64, left: Int64) -> Bool {
    guard record.isKnown else { return false }
    let limit = terms.risk.surfaceMove
    if abs(record.volatility(0, left: left) / 1_000 - middle) <= limit { return false }
    return record.jump == 0 || abs(record.jump - middle) > limit
  }

  /// Y4: whether equity is enough for more risk in an instrument: a quarter above the initial margin where its surface is
  /// degraded. An account without scenarios needs no surface.
  func hasReserve(_ requirement: Requirement, _ instrument: InstrumentIndex, _ account: AccountIndex) -> Bool {
    !marks[instrument].isDegraded || portfolios.isCollateralised(account) || isReserve(requirement)
  }

  /// Y4: the same for what takes away money or positions, by all that the account holds and orders.
  mutating func hasReserve(_ requirement: Requirement, _ account: AccountIndex) -> Bool {
    isReserve(requirement) || portfolios.isCollateralised(account) || isSound(account)
  }

  /// Whether no surface is degraded that an account's holdings stand on. As in `pricesPermit` they are gone through once a
  /// block, and again after another one came.
  private mutating func isSound(_ account: AccountIndex) -> Bool {
    if block.findings[account, after: portfolios.touched].isSound { return true }
    let isSound = !portfolios.holdsDegraded(account)
    block.findings[account, after: portfolios.touched].isSound = isSound && block.height == totals.height
    return isSound
  }

  private func isReserve(_ requirement: Requirement) -> Bool {
    Int128(requirement.equity) * 4 >= Int128(requirement.initial) * 5
  }
}
