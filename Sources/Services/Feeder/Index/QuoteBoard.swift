// Each venue's latest quote of one underlying, and whether it is fresh. Pure: time is an input.

import Clearing
package import Primitives

package struct QuoteBoard: Sendable {
  package enum Reading: Equatable, Sendable {
    case fresh(price: Double)
    /// `liveUntil` is the last time at which the venue is known to have followed the market.
    case missing(SourceFault, liveUntil: Instant)
  }

  /// A quote that does not change for this long is stale even if no other venue shows that the market moves.
  static let unchangedMax: Instant = 5 * Duration64.minute
  /// So many price changes at another venue show that the market moves. A lie that jumps and stays makes only one.
  private static let movesNeeded: Int = 3

  struct Entry: Sendable {
    var quote: Quote
    /// When the request for it was sent.
    var askedAt: Instant
    fileprivate var changedAt: Instant
    /// The latest changes of price, oldest first.
    fileprivate var moves: [Instant]
  }

  private let staleAfter: Instant
  private(set) var entries: [Venue: Entry] = [:]
  /// Of each venue's latest request, if it failed.
  private var faults: [Venue: SourceFault] = [:]

  package init(staleAfter: Instant) { self.staleAfter = staleAfter }

  /// Takes the result of a request. Returns why it is dropped, if it is; the previous quote then stays until it is too old.
  package mutating func take(
    _ result: Result<Quote, SourceFault>, from venue: Venue, askedAt: Instant, wall: Timestamp
  ) -> SourceFault? {
    switch result {
    case .failure(let fault): faults[venue] = fault
    case .success(let quote):
      faults[venue] = quote.time.flatMap {
        SourceFault(
          staleAt: $0, now: wall, limit: quote.isTimeOfLastTrade && $0 < wall ? Self.unchangedMax : staleAfter)
      }
      guard faults[venue] == nil else { break }
      var entry: Entry = entries[venue] ?? Entry(quote: quote, askedAt: askedAt, changedAt: askedAt, moves: [])
      if quote.activity != entry.quote.activity { entry.changedAt = askedAt }
      if quote.price != entry.quote.price { entry.moves = (entry.moves + [askedAt]).suffix(Self.movesNeeded) }
      (entry.quote, entry.askedAt) = (quote, askedAt)
      entries[venue] = entry
    }
    return faults[venue]
  }

  package func reading(of venue: Venue, now: Instant) -> Reading {
    guard let entry = entries[venue] else {
      return .missing(faults[venue] ?? SourceFault(.timeout, "no reply yet"), liveUntil: now)
    }
    guard now - entry.askedAt <= Limits.freshFor else {
      let fault: SourceFault = faults[venue] ?? SourceFault(.timeout, "no reply in time")
      return .missing(fault, liveUntil: fault.reason == .stale ? entry.changedAt : entry.askedAt)
    }
    let unchangedFor: Instant = entry.askedAt - entry.changedAt
    let movers: Int = entries.values.count { $0.moves.count { $0 > entry.changedAt } == Self.movesNeeded }
    guard unchangedFor > (movers > 0 ? staleAfter : Self.unchangedMax) else { return .fresh(price: entry.quote.price) }
    // A single mover may be a liar in a quiet market. It takes two to prove that this venue stopped.
    return .missing(
      SourceFault(.stale, "its quote has not changed for \(unchangedFor / Duration64.second) s"),
      liveUntil: movers > 1 ? entry.changedAt : entry.askedAt)
  }

  /// The price of a venue that still answers, even if its quote has rested for too long to vote. Nil after `unchangedMax`.
  func standingPrice(of venue: Venue, now: Instant) -> Double? {
    guard let entry = entries[venue], now - entry.askedAt <= Limits.freshFor else { return nil }
    return entry.askedAt - entry.changedAt <= Self.unchangedMax ? entry.quote.price : nil
  }
}
