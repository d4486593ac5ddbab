// New expiries and strikes, listed by the engine itself (rules LIST-1 to LIST-4).
//
// LIST-1  The listing authority gives an underlying a rule, or ends it. It lists by hand besides, and what is listed
//         stays until it has expired, whatever the rule says later.
// LIST-2  The rule's expiries: so many of the next days, Fridays, last Fridays of a month, and of a quarter.
// LIST-3  Its strikes: so many on each side of the index, at distances of 1, 2 or 5 times a power of ten USD.
// LIST-4  What is missing is listed in the first block of each hour of market time whose index is at most 3 s old, 256
//         instruments in a block, the rest in the next ones.

import Ledger
import Primitives

extension ClearingHouse {
  /// LIST-1
  mutating func setListingRule(_ rule: ListingRule) throws(Rejection) {
    guard Int(rule.underlying) < terms.underlyings.count, rule.isEmpty || rule.isAcceptable else {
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

  /// LIST-4, with the block's prices.
  mutating func listByRules() {
    guard tables.listingRules.count > 0 else { return }
    let now = marketTime(at: totals.timestamp)
    var room = Limits.maxListedByRule
    for key in tables.listingRules.sortedKeys() {
      guard let record = tables.listingRules[key], record.hour < now / Duration64.hour, let index = tables.feeds[key],
        permits(.listing, priceStanding(of: key))
      else { continue }
      if list(by: record.rule, at: now, index: index.price, room: &room) {
        tables.listingRules.update(key) { $0.hour = now / Duration64.hour }
      }
    }
    if room < Limits.maxListedByRule { refreshMarks() }
  }

  /// Whether nothing is missing any more that can be listed.
  private mutating func list(by rule: ListingRule, at now: Timestamp, index: Price, room: inout Int) -> Bool {
    var count = 0
    tables.instruments.forEach { id, _, _ in if id.underlying == rule.underlying, !id.isCombo { count += 1 } }
    for listing in rule.listings(at: now, index: index) where !tables.instruments.contains(listing.instrument) {
      guard count < Int(rule.limit) else { return true }
      guard room > 0 else { return false }
      // One that does not fit, for there are too many expiries, leaves room for the others.
      guard (try? list(listing)) != nil else { continue }
      count += 1
      room -= 1
    }
    return true
  }
}
