// When call auctions start and end. Uncrossing.swift has the trades at the end, and CallPrice.swift their price.
//
// In a call auction, orders gather without trading, so the book may cross. At the end they all trade at one price.
// An auction opens a new instrument, follows an outage of prices, interrupts a trade outside the band, or is started by
// the listing authority (PHASE-1 to PHASE-5, B2).

import Ledger
public import MarketState
public import Primitives

extension Trading {
  // MARK: Starting

  /// Starts an auction of the length that the market's terms give to this reason.
  mutating func callAuction(_ number: InstrumentIndex, _ reason: AuctionReason, in market: inout MarketState) {
    let length = market.terms.trading.auctionLength(for: reason)
    callAuction(number, reason, until: market.now.saturatingAdding(length), in: &market)
  }

  /// Starts an auction that ends at `until` at the earliest. It replaces one that is running.
  mutating func callAuction(
    _ number: InstrumentIndex, _ reason: AuctionReason, until: Timestamp, in market: inout MarketState
  ) {
    let id = market.marks[number].id
    tables.instruments.update(slot: market.marks[number].slot) { $0.state = .auction }
    tables.auctions.put(AuctionRecord(reason, until: until), for: id)
    market.emit(.auctionCalled(id, reason, until: until))
  }

  /// Starts the opening auction of each new instrument that has its first fresh mark (PHASE-4).
  public mutating func openPending(in market: inout MarketState) {
    guard tables.auctions.count > 0 else { return }
    for id in tables.auctions.sortedKeys() where tables.instruments[id]?.state == .pending {
      guard let number = market.marks.numbers[id], market.marks[number].mark != nil else { continue }
      guard market.pricesPermit(.trade, for: id), !market.terms.controls.halts(id.underlying) else { continue }
      callAuction(number, .opening, in: &market)
    }
  }

  /// Starts an auction in every open instrument that depends on a feed, if the feed had no price for more than
  /// `Limits.haltAfter`. The resting orders are that old, and would otherwise go to whoever is fastest (PHASE-4).
  public mutating func callAuctionsAfterOutage(
    of feed: FeedKey, since last: Timestamp, until now: Timestamp, in market: inout MarketState
  ) {
    guard market.terms.trading.outageAuction > 0, now - last > Limits.haltAfter else { return }
    guard !market.terms.controls.halts(feed.underlying) else { return }
    let isIndex = feed.expiry == 0
    for group in market.marks.groups where group.key.underlying == feed.underlying {
      guard isIndex || group.key.expiry == feed.expiry else { continue }
      for number in market.marks.sorted(group.instruments) {
        guard tables.instruments[slot: market.marks[number].slot].state == .open else { continue }
        callAuction(number, .outage, in: &market)
      }
    }
  }

  // MARK: Extending

  /// Adds the length of an outage of the chain to the auctions and cooldowns that were running when it began, since
  /// nobody could place orders meanwhile (PERIOD-3).
  public mutating func prolongAuctions(by outage: Timestamp, runningAt before: Timestamp) {
    for id in tables.auctions.sortedKeys() {
      guard let until = tables.auctions[id]?.until, until > before, until < Self.openEnded else { continue }
      tables.auctions.update(id) { $0.until = until.saturatingAdding(outage) }
    }
    for id in tables.cooldowns.sortedKeys() {
      guard let until = tables.cooldowns[id]?.until, until > before else { continue }
      tables.cooldowns.update(id) { $0.until = until.saturatingAdding(outage) }
    }
  }

  /// Lets no auction end before `earliest`. It is for auctions in which nobody could place an order yet.
  public mutating func postponeAuctions(until earliest: Timestamp) {
    for id in tables.auctions.sortedKeys() {
      tables.auctions.update(id) { $0.until = max($0.until, earliest) }
    }
  }

  /// The end time of an auction that waits for an event: a first mark, or the listing authority's decision.
  static var openEnded: Timestamp { .max }

  // MARK: Ending

  /// Ends the auctions whose time is over and whose prices are fresh, in the order of their instruments. Those that
  /// exceed the block's budget of orders wait for the next block (PHASE-3).
  public mutating func endAuctions(in market: inout MarketState) {
    guard tables.auctions.count > 0 else { return }
    market.portfolios.beginStep()
    var ordersLeft = Limits.maxAuctionOrders
    for id in tables.auctions.sortedKeys() {
      guard let auction = tables.auctions[id], auction.until <= market.now else { continue }
      guard let number = market.marks.numbers[id], market.pricesPermit(.trade, for: id) else { continue }
      guard market.mayChangeHands(number) else { continue }
      guard !market.terms.controls.halts(id.underlying) || Mutant.has(.auctionEndsInHalt) else { continue }
      guard ordersLeft > 0 || Mutant.has(.auctionOrdersUncounted) else { return }
      // An auction without orders costs something too.
      ordersLeft -= 1 + orderBooks.count(in: number)
      endAuction(number, in: &market)
      beginCooldown(id, after: auction.reason, in: market)
    }
  }

  private mutating func endAuction(_ number: InstrumentIndex, in market: inout MarketState) {
    let id = market.marks[number].id
    let slot = market.marks[number].slot
    uncross(number, in: &market)
    cancelAuctionOnly(number, in: &market)
    invariant(!isCrossed(number), "continuous trading would begin with a crossed book")
    tables.auctions.remove(id)
    tables.instruments.update(slot: slot) { $0.state = .open }
    market.emit(.stateChanged(id, .open))
  }

  /// Cancels the orders that may trade only in an auction, before trading becomes continuous.
  mutating func cancelAuctionOnly(_ number: InstrumentIndex, in market: inout MarketState) {
    for id in orderBooks.ids(in: number).sorted() {
      if let record = tables.orders[OrderKey(id)], record.timeInForce == .auctionOnly {
        cancelOrder(id, record, .timeInForce, in: &market)
      }
    }
  }
}

extension TradingRules {
  fileprivate func auctionLength(for reason: AuctionReason) -> Timestamp {
    switch reason {
    case .opening: openingAuction
    case .volatility: volatilityAuction
    case .outage, .called: outageAuction
    }
  }
}
