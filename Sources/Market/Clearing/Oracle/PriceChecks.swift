// Finds the `PriceStanding` of a feed, an instrument or all that an account holds, and asks it.

import Ledger
import Primitives

/// An instrument's standing without its grace, as it was after so many rounds.
struct KnownStanding: Sendable {
  var rounds: UInt64 = 0
  /// The risk epoch, which also grows when an expiry's feed goes; 0: not known.
  var epoch: UInt64 = 0
  var standing: PriceStanding?
}

extension ClearingHouse {
  // MARK: Standings

  /// Nil before the instrument's first price.
  public func priceStanding(of id: InstrumentID) -> PriceStanding? {
    guard id.isCombo else {
      var standing = standingOfRounds(id)
      standing?.extendGrace(until: graceEnd(id.underlying))
      return standing
    }
    var standing = PriceStanding(time: totals.timestamp)
    for leg in tables.combos[id]?.legs ?? [] {
      guard let next = priceStanding(of: leg.instrument) else { return nil }
      standing.join(next)
    }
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

  /// For orders and trades, which need no grace. Remembered while no feed changes, because every order asks.
  mutating func tradingStanding(of instrument: Int) -> PriceStanding? {
    if let combo = live.instruments[instrument].combo {
      var standing = PriceStanding(time: totals.timestamp)
      for leg in combo.legs {
        guard let next = tradingStanding(of: Int(leg.number)) else { return nil }
        standing.join(next)
      }
      return standing
    }
    let known = live.instruments[instrument].priced
    if known.rounds == totals.rounds, known.epoch == live.epoch { return known.standing }
    let id = live.instruments[instrument].id
    let standing = standingOfRounds(id)
    live.instruments[instrument].priced = KnownStanding(rounds: totals.rounds, epoch: live.epoch, standing: standing)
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

  /// INV-17, P3: whether the prices of all that an account holds or orders permit a trade or an irreversible step. An account can
  /// have thousands of holdings and a transaction a thousand transfers, so they are gone through once a block for each use. Where
  /// one fails, it is looked at first the next time. A sealed batch runs at its closing block's height, and must not trust what
  /// that block found: a restarted node would not know it.
  mutating func pricesPermit(_ use: PriceUse, account: Int32) -> Bool {
    let number = Int(account)
    if live.accounts[number].freshAt == totals.height, block.height == totals.height,
      use == .trade || use == live.accounts[number].freshUse
    {
      return true
    }
    let last = live.accounts[number].staleHolding
    if last >= 0, live.holdings[Int(last)].account == account, !live.holdings[Int(last)].isEmpty,
      !pricesPermit(use, holding: last)
    {
      return false
    }
    // No closure: it would take a copy of the whole engine along.
    for holding in live.accounts[number].holdings where !pricesPermit(use, holding: holding) {
      live.accounts[number].staleHolding = holding
      return false
    }
    live.accounts[number].staleHolding = -1
    live.accounts[number].freshAt = totals.height
    live.accounts[number].freshUse = use
    return true
  }

  private func pricesPermit(_ use: PriceUse, holding place: Int32) -> Bool {
    pricesPermit(use, for: live.instruments[Int(live.holdings[Int(place)].instrument)].id)
  }

  /// DOUBT-4: whether a position's mark is in doubt. Never before version 3.
  func holdsPriceInDoubt(_ account: Int32) -> Bool {
    guard rules.refusesDoubt else { return false }
    for place in live.accounts[Int(account)].holdings where live.holdings[Int(place)].quantity != 0 {
      let id = live.instruments[Int(live.holdings[Int(place)].instrument)].id
      if priceStanding(of: id)?.isInDoubt == true { return true }
    }
    return false
  }

  /// DOUBT-4: whether an index is in doubt or in its grace. One that has stopped does not count, since it may never return.
  var isAnyIndexContested: Bool {
    for underlying in terms.underlyings.indices {
      guard let index = priceStanding(of: FeedKey(UnderlyingID(truncatingIfNeeded: underlying))),
        totals.timestamp - index.time <= Limits.haltAfter
      else { continue }
      if index.isContested(at: totals.timestamp, under: rules) { return true }
    }
    return false
  }
}
