// Whether the house may act on a price: that of a feed, of an instrument, or of everything that an account holds.
//
// A price's *standing* is its age, whether it is in doubt, and whether the grace after an outage is still running.
// `PriceStanding.permits` has the limits for each use.

import Ledger
import Oracle
public import Primitives

extension MarketState {
  /// An index that has moved by more than one part in this many, which is 0.5 %, outdates an expiry's older round.
  private static let indexMoveDivisor: Price = 200

  // MARK: Prices

  /// The latest round of an index or of an expiry.
  public func feed(_ key: FeedKey) -> FeedRecord? { oracle.tables.feeds[key] }

  /// The largest move of an underlying's price in the margin scenarios, in 1e-6 (Z4).
  public func priceRange(_ underlying: UnderlyingID) -> Int64 { oracle.priceRange(underlying, under: rulebook.terms) }

  /// The most that a mark in doubt may be off by, for one lot: the largest of the mark, the strike and the last index
  /// that was not in doubt (DUTY-1).
  public func notionalPerLot(_ number: InstrumentIndex) -> Int128 {
    let id = marks[number].id
    let index = oracle.lastTrustedIndex(of: id.underlying) ?? 0
    return Int128(max(marks[number].mark ?? 0, max(id.strike, index) / Limits.pricePerLot))
  }

  // MARK: Standings

  /// The standing of the rounds that an instrument depends on. It is nil before the instrument's first price.
  public func priceStanding(of id: InstrumentID) -> PriceStanding? {
    if id.isCombo {
      guard let number = marks.numbers[id] else { return nil }
      return priceStanding(of: number)
    }
    var standing = oracle.standing(ofContract: id, under: era.rules)
    standing?.extendGrace(until: graceEnd(id.underlying))
    return standing
  }

  public func priceStanding(of key: FeedKey) -> PriceStanding? {
    var standing = oracle.standing(ofFeed: key)
    standing?.extendGrace(until: graceEnd(key.underlying))
    return standing
  }

  /// The standing of the present mark, which is quicker to find. After a settlement it lags until the next marks.
  public func priceStanding(of number: InstrumentIndex) -> PriceStanding? {
    var standing: PriceStanding?
    if let combo = marks[number].combo {
      standing = PriceStanding(time: now)
      for leg in combo.legs {
        guard let ofLeg = marks.standing(of: leg.number, under: era.rules) else { return nil }
        standing?.join(ofLeg)
      }
    } else {
      standing = marks.standing(of: number, under: era.rules)
    }
    standing?.extendGrace(until: graceEnd(marks[number].id.underlying))
    return standing
  }

  /// For views: the age of the oldest price under the instrument's mark, and more if that price is in doubt.
  public func priceAge(_ id: InstrumentID) -> Timestamp? {
    guard let standing = priceStanding(of: id) else { return nil }
    return now - standing.apparentTime
  }

  /// Whether the grace after an outage lasted beyond the previous block.
  public func wasInGrace(_ underlying: UnderlyingID) -> Bool {
    oracle.graceEnd(of: underlying, isForced: false) > block.timeBefore
  }

  /// Whether the grace after an outage is running.
  public func isInGrace(_ underlying: UnderlyingID) -> Bool { oracle.graceEnd(of: underlying, isForced: false) > now }

  /// The use for which a price must be good before it ends a step, and before an account is cured on it (CHARGE-1).
  ///
  /// The grace does not hold that up, because an account below its stop level is about to spend other people's money. A
  /// resumed chain that holds payouts still waits, since its balances are not final (STOP-10).
  public var cureUse: PriceUse {
    guard era.protectsBystanders, !Mutant.has(.graceDelaysCure) else { return .liquidation }
    return block.isHeld ? .liquidation : .trade
  }

  /// Whether it is an option whose mark ignores a jump of its smile, because only one round has reported that. The house
  /// forces no trade at such a mark (STOP-12).
  public func awaitsSmile(_ number: InstrumentIndex) -> Bool {
    guard era.protectsBystanders, !Mutant.has(.pendingSmileTraded) else { return false }
    guard marks[number].isDegraded else { return false }
    let id = marks[number].id
    return oracle.tables.smiles[FeedKey(id.underlying, id.expiry)]?.fault == .jump
  }

  /// A shard's committee can cause an outage of its own, so only the anchor's grace holds up a forced action (DOUBT-3).
  private func graceEnd(_ underlying: UnderlyingID) -> Timestamp {
    let isForced = transaction.forcedAt != nil
    return oracle.graceEnd(of: underlying, isForced: isForced)
  }

  // MARK: One instrument

  /// False without a price.
  public func pricesPermit(_ use: PriceUse, for id: InstrumentID) -> Bool { permits(use, priceStanding(of: id)) }

  public func permits(_ use: PriceUse, _ standing: PriceStanding?) -> Bool {
    guard let standing else { return false }
    return standing.permits(use, at: transaction.forcedAt ?? now, under: era.rules)
  }

  /// Whether the price is young enough for an order, and not in doubt (rule 19).
  public func permitsOrder(on standing: PriceStanding, isReducing: Bool) -> Bool {
    standing.permitsOrder(isReducing: isReducing, at: transaction.forcedAt ?? now, under: era.rules)
  }

  /// Whether a contract's price permits the use now, and does not lag behind a move of the index (CHARGE-1).
  ///
  /// Feeds complete their rounds separately. One that has yet to show a move would make a hedge across expiries look lost.
  public func hasCurrentPrice(_ number: InstrumentIndex, for use: PriceUse) -> Bool {
    guard let standing = priceStanding(of: number), standing.permits(use, at: now, under: era.rules) else {
      return false
    }
    return !lagsIndexMove(number)
  }

  /// Whether a contract, or each leg of a combo, stands at its firm mark and does not lag behind a move of the index. Besides a
  /// fresh price, that is what it needs to change hands. A step's gain thus stays with those who held the positions when the
  /// step began (rule 19, CHARGE-1).
  public func mayChangeHands(_ number: InstrumentIndex) -> Bool {
    guard era.rules.tradesOnlyOnUsablePrices, !Mutant.has(.closingOnUnusablePrice) else { return true }
    guard marks.countsGaps else { return true }
    guard let combo = marks[number].combo else { return standsAtFirmMark(number) }
    for leg in combo.legs where !standsAtFirmMark(leg.number) { return false }
    return true
  }

  private func standsAtFirmMark(_ number: InstrumentIndex) -> Bool {
    !lagsIndexMove(number) && !portfolios.tables.steps.hasMoved(marks[number].id)
  }

  private func lagsIndexMove(_ number: InstrumentIndex) -> Bool {
    marks.lagsIndex(number) && hasIndexMoved(sinceRoundOf: marks[number].id)
  }

  @inline(never) private func hasIndexMoved(sinceRoundOf id: InstrumentID) -> Bool {
    guard let round = feed(FeedKey(id.underlying, id.expiry))?.round,
      let then = oracle.trustedIndex(of: id.underlying, atOrBefore: round)
    else { return false }
    return abs(marks.rates[Int(id.underlying)].price - then) > then / Self.indexMoveDivisor
  }

  // MARK: A whole account

  /// Whether the prices of all that an account holds or orders permit a trade or an irreversible step (INV-17, P3).
  public mutating func pricesPermit(_ use: PriceUse, account: AccountIndex) -> Bool {
    var finding = findings[account, after: portfolios.touched]
    if let known = finding.permitted, use == .trade || use == known { return true }
    finding.stale = firstInstrument(refusing: use, of: account, suspect: finding.stale)
    if finding.stale == nil, leavesFindings { finding.permitted = use }
    findings[account, after: portfolios.touched] = finding
    return finding.stale == nil
  }

  /// Judges the age of prices at an earlier time, for an action that was sent then, or with nil at the present again.
  /// What is known of the account's prices was judged at the other time, and is forgotten (SHARD-2).
  public mutating func judgePrices(at time: Timestamp?, for account: AccountIndex) {
    transaction.forcedAt = time
    findings[account, after: portfolios.touched].permitted = nil
  }

  /// After new prices, every account has to be looked at again.
  public mutating func forgetPriceFindings() { findings = PriceFindings() }

  /// A sealed batch runs at the height and time of its closing block, so what it finds does not hold for this one.
  var leavesFindings: Bool { block.height == height }

  private func firstInstrument(refusing use: PriceUse, of account: AccountIndex, suspect: InstrumentIndex?)
    -> InstrumentIndex?
  {
    if let suspect, portfolios.holding(account, suspect) != nil, !permits(use, priceStanding(of: suspect)) {
      return suspect
    }
    return portfolios.holdings(of: account).first { !permits(use, priceStanding(of: $0.instrument)) }?.instrument
  }
}
