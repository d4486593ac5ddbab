// Finds the `PriceStanding` of a feed, an instrument or all that an account holds, and asks it.

import Ledger
import Primitives

extension ClearingHouse {
  // MARK: Standings

  /// Nil before the instrument's first price.
  public func priceStanding(of id: InstrumentID) -> PriceStanding? {
    if id.isCombo { return marks.numbers[id].flatMap { priceStanding(of: $0) } }
    var standing = standingOfRounds(id)
    standing?.extendGrace(until: graceEnd(id.underlying))
    return standing
  }

  func priceStanding(of key: FeedKey) -> PriceStanding? {
    guard let slot = tables.feeds.slot(of: key) else { return nil }
    var standing = tables.feeds.read(slot: slot) { PriceStanding(time: $0.time, isInDoubt: $0.isInDoubt) }
    standing.extendGrace(until: graceEnd(key.underlying))
    return standing
  }

  /// For views: the age of the oldest price under the instrument's mark, and more if it is in doubt.
  func priceAge(_ id: InstrumentID) -> Timestamp? { priceStanding(of: id).map { totals.timestamp - $0.apparentTime } }

  /// Of the present mark, without reading the feeds. Settlement leaves it behind until the next marks.
  func priceStanding(of number: InstrumentIndex) -> PriceStanding? {
    var standing: PriceStanding? = PriceStanding(time: totals.timestamp)
    if let combo = marks[number].combo {
      for leg in combo.legs {
        guard let next = marks.standing(of: leg.number, under: rules) else { return nil }
        standing?.join(next)
      }
    } else {
      standing = marks.standing(of: number, under: rules)
    }
    standing?.extendGrace(until: graceEnd(marks[number].id.underlying))
    return standing
  }

  /// A future can do with the index; an option also needs its expiry's feed.
  private func standingOfRounds(_ id: InstrumentID) -> PriceStanding? {
    guard let index = tables.feeds.slot(of: FeedKey(id.underlying)) else { return nil }
    // DOUBT-1: an index from after the expiry says nothing about the settlement price.
    let expiry = rules.refusesDoubt ? id.expiry : .max
    var standing = tables.feeds.read(slot: index) {
      PriceStanding(time: $0.time, isInDoubt: $0.isInDoubt || $0.marketTime >= expiry)
    }
    guard let surface = tables.feeds.slot(of: FeedKey(id.underlying, id.expiry)) else {
      return id.kind == .future ? standing : nil
    }
    standing.join(tables.feeds.read(slot: surface) { PriceStanding(time: $0.time, isInDoubt: $0.isInDoubt) })
    return standing
  }

  /// DOUBT-3: a shard's committee can cause an outage of its own, so only the anchor's holds up a forced action.
  private func graceEnd(_ underlying: UnderlyingID) -> Timestamp {
    let key = FeedKey(underlying)
    return (transaction.forcedAt == nil ? tables.graces[key]?.until : tables.anchorHistories[key]?.graceUntil) ?? .min
  }

  // MARK: Answers

  /// False without a price.
  public func pricesPermit(_ use: PriceUse, for id: InstrumentID) -> Bool { permits(use, priceStanding(of: id)) }

  func permits(_ use: PriceUse, _ standing: PriceStanding?) -> Bool {
    guard let standing else { return false }
    return standing.permits(use, at: transaction.forcedAt ?? totals.timestamp, under: rules)
  }

  /// INV-17, P3: whether the prices of all that an account holds or orders permit a trade or an irreversible step. A sealed batch
  /// runs at its closing block's height and time, so it leaves no finding.
  mutating func pricesPermit(_ use: PriceUse, account: AccountIndex) -> Bool {
    var finding = block.findings[account, after: portfolios.touched]
    if let known = finding.permitted, use == .trade || use == known { return true }
    finding.stale = firstRefusing(use, account, suspect: finding.stale)
    if finding.stale == nil, block.height == totals.height { finding.permitted = use }
    block.findings[account, after: portfolios.touched] = finding
    return finding.stale == nil
  }

  private func firstRefusing(_ use: PriceUse, _ account: AccountIndex, suspect: InstrumentIndex?) -> InstrumentIndex? {
    if let suspect, portfolios.holding(account, suspect) != nil, !permits(use, priceStanding(of: suspect)) {
      return suspect
    }
    return portfolios.holdings(of: account).first { !permits(use, priceStanding(of: $0.instrument)) }?.instrument
  }

  /// DOUBT-4: the largest of the mark, the strike and the last index that was not in doubt.
  func notionalPerLot(_ number: InstrumentIndex) -> Int128 {
    let id = marks[number].id
    let trusted =
      live.history[id.underlying]?.last.flatMap { tables.history[HistoryKey(id.underlying, $0)]?.price } ?? 0
    return Int128(max(marks[number].mark ?? 0, max(id.strike, trusted) / Limits.pricePerLot))
  }
}
