// Automatic listing: the engine adds new expiries and strikes as time passes and the index moves.
//
// The listing authority gives an underlying a rule, and may still list by hand. An instrument stays until it has
// expired, whatever the rule says later (LIST-1). The rule names a number of the next days, Fridays, and last Fridays
// of a month and of a quarter (LIST-2). It also names a number of strikes on each side of the index, at intervals of 1,
// 2 or 5 times a power of ten USD (LIST-3). `ListingRule` computes these, and this file lists what is missing (LIST-4).

import Ledger
public import MarketState
import Primitives

extension Trading {
  /// Sets the rule of an underlying. An empty rule turns automatic listing off (LIST-1).
  public mutating func setListingRule(_ rule: ListingRule, in market: MarketState) throws(Rejection) {
    guard Int(rule.underlying) < market.terms.underlyings.count, rule.isEmpty || rule.isAcceptable else {
      throw Rejection(.badTerms)
    }
    if rule.isEmpty {
      tables.listingRules.remove(FeedKey(rule.underlying))
    } else {
      tables.listingRules.put(ListingRuleRecord(rule), for: FeedKey(rule.underlying))
    }
  }

  /// The rules in force, by underlying.
  public var listingRules: [ListingRule] {
    tables.listingRules.sortedKeys().compactMap { tables.listingRules[$0]?.rule }
  }

  /// Applies each rule in the first block of an hour of market time that has a fresh index. What exceeds the block's
  /// budget follows in the next blocks. Returns whether anything was listed, and so needs a mark (LIST-4).
  public mutating func listByRules(in market: inout MarketState) -> Bool {
    let now = market.marketNow
    let hour = now / Duration64.hour
    // Nearly every block ends here, before the rules are sorted.
    var isAnyDue = false
    tables.listingRules.forEach { _, _, record in isAnyDue = isAnyDue || record.hour < hour }
    guard isAnyDue else { return false }
    var listingsLeft = Limits.maxListedByRule
    for key in tables.listingRules.sortedKeys() {
      guard let record = tables.listingRules[key], record.hour < hour, let index = market.feed(key) else { continue }
      let standing = market.priceStanding(of: key)
      guard market.permits(.listing, standing) else { continue }
      let isComplete = listMissing(
        by: record.rule, at: now, index: index.price, listingsLeft: &listingsLeft, in: &market)
      if isComplete { tables.listingRules.update(key) { $0.hour = hour } }
    }
    return listingsLeft < Limits.maxListedByRule
  }

  /// Returns false if the block's budget ran out before everything that can be listed was.
  private mutating func listMissing(
    by rule: ListingRule, at now: Timestamp, index: Price, listingsLeft: inout Int, in market: inout MarketState
  ) -> Bool {
    var listed = 0
    tables.instruments.forEach { id, _, _ in
      if id.underlying == rule.underlying, !id.isCombo { listed += 1 }
    }
    for listing in rule.listings(at: now, index: index) where !tables.instruments.contains(listing.instrument) {
      guard listed < Int(rule.limit) else { return true }
      guard listingsLeft > 0 else { return false }
      do {
        try list(listing, in: &market)
      } catch {
        // One instrument may be refused, say for too many expiries, while the others still fit.
        continue
      }
      listed += 1
      listingsLeft -= 1
    }
    return true
  }
}
