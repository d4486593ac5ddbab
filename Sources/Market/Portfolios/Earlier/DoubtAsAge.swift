// What a price could be used for in versions 1 and 2, in which doubt was no state of its own.

import Primitives

extension EarlierRules {
  /// A round in doubt only counted as 3 s older than it was, and automatic listing ignored even that. The grace after
  /// an outage held up only liquidation and triggers.
  @inline(never)
  static func permits(_ use: PriceUse, on price: PriceStanding, at moment: Timestamp, under rules: ProtocolRules)
    -> Bool
  {
    let isFresh = moment - price.time <= Limits.freshFor
    let isTrusted = moment - price.apparentTime <= Limits.freshFor
    let isPastGrace = price.graceUntil <= max(moment, price.time)
    // The mutant that counts doubt as age comes here under later rules too, and it must leave their grace alone.
    let awaitsGrace = rules.separatesDoubtFromAge
    return switch use {
    case .trade: isFresh && isTrusted
    case .listing: isFresh
    case .irreversible: isFresh && isTrusted && (isPastGrace || !awaitsGrace)
    case .liquidation: isFresh && isTrusted && isPastGrace
    }
  }
}
