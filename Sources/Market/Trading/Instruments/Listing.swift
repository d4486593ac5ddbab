// How options and futures are listed and delisted (Rule 10).
//
// A listed instrument has a record in the table, an entry in the marks and a book. A new one has no mark until the
// caller refreshes the marks.

import Ledger
public import MarketState
import Primitives

extension Trading {
  /// Lists all of the instruments, or none if one is refused.
  public mutating func listAll(_ listings: [Listing], in market: inout MarketState) throws(Rejection) {
    guard listings.count <= Limits.maxListingsPerAction else { throw Rejection(.limitReached) }
    let point = savepoint(in: &market)
    do throws(Rejection) {
      for listing in listings { try list(listing, in: &market) }
    } catch {
      restore(point, in: &market)
      throw error
    }
  }

  /// Lists an option or future on one of the market's underlyings. Nothing has changed when this throws (Rule 10).
  public mutating func list(_ listing: Listing, in market: inout MarketState) throws(Rejection) {
    let id = listing.instrument
    guard id.kind != nil, listing.isAcceptable, Int(id.underlying) < market.terms.underlyings.count else {
      throw Rejection(.badTerms)
    }
    if id.isPerpetual { try Self.requireMayList(perpetual: id, in: market) }
    // The genesis lists instruments before the first block has set the time.
    let now = max(market.now, market.genesis.time)
    guard id.expiry > market.marketTime(at: now) else { throw Rejection(.badTerms) }
    guard !tables.instruments.contains(id) else { throw Rejection(.alreadyListed) }
    guard tables.instruments.count < Limits.maxInstruments, hasRoomForExpiry(of: id, in: market) else {
      throw Rejection(.limitReached)
    }

    var record = InstrumentRecord(tick: listing.tick, lot: listing.lot)
    if market.terms.trading.openingAuction > 0 {
      // The auction gets its end time with the instrument's first fresh mark (PHASE-4).
      record.state = .pending
      tables.auctions.put(AuctionRecord(.opening, until: Self.openEnded), for: id)
    }
    tables.instruments.put(record, for: id)
    if id.isPerpetual { market.funding.begin(id) }
    indexInstrument(id, in: &market)
    market.emit(.listed(id))
  }

  /// A shard has no perpetuals, and one that a quorum has ended stays so until it decides otherwise (PERP-1, PERP-8, PERP-9).
  private static func requireMayList(perpetual id: InstrumentID, in market: MarketState) throws(Rejection) {
    guard market.era.listsPerpetuals else { throw Rejection(.badTerms) }
    guard !market.isShard else { throw Rejection(.noPerpetuals) }
    guard market.terms.allowsPerpetual(of: id.underlying) else { throw Rejection(.badTerms) }
  }

  private func hasRoomForExpiry(of id: InstrumentID, in market: MarketState) -> Bool {
    let key = FeedKey(id.underlying, id.expiry)
    if id.isPerpetual || market.marks.groups.contains(where: { $0.key == key }) { return true }
    let expiries = market.marks.groups.count { $0.key.underlying == id.underlying && !$0.key.isPerpetual }
    return expiries < Limits.maxExpiriesPerUnderlying
  }

  /// Gives an instrument or combo that is in the table its entry in the marks and an empty book.
  mutating func indexInstrument(_ id: InstrumentID, in market: inout MarketState) {
    guard let slot = tables.instruments.slot(of: id) else { return }
    if let number = market.marks.add(id, slot: slot, legs: tables.combos[id]?.legs) { orderBooks.reset(number) }
  }

  /// Removes an instrument or combo. The caller has made sure that nobody holds it or has an order in it.
  public mutating func delist(_ number: InstrumentIndex, in market: inout MarketState) {
    let id = market.marks[number].id
    tables.instruments.remove(slot: market.marks[number].slot)
    if id.isPerpetual { market.funding.remove(id) }
    market.marks.drop(id)
    orderBooks.reset(number)
  }
}
