// How orders traded under earlier protocol versions.
//
// Nothing here is needed to understand today's rules, and nothing here may change: old blocks replay through it. Where a
// feature did not exist yet, its function returns at once from its opening guard, and has no code here.
//
// - Version 1 has no cooldown after a volatility auction (AUCTION-1).
// - Versions 1 and 2 replace the sides of a quote one after the other, and a new quote gets a new number (QuoteSides.swift).
// - Before version 4 the state does not know which key signed an order (KEY-2), and shards are not told when an
//   instrument's state is set (HALT-9).
// - Until the risk rules of version 4 begin, there is no solvency check. Each way of trading checks margin for itself
//   (MarginChecks.swift), a liquidation order trades at its makers' prices (ForcedSales.swift), and an option's band is as
//   wide on both sides as its vega gives (BAND-1).
// - Until the risk rules of version 5 begin, a forced sale pays the taker's fee (ForcedSales.swift).
// - Before version 7 a trigger knows nothing of the position that it guards (SingleFiring.swift, MarketStops.swift and
//   TriggerUpgrade.swift), and a dead man's switch belongs to the whole account (AccountLeases.swift). A combo needs a
//   leg with the ratio 1 (UnitLegs.swift), and its orders cannot be reduce-only.

enum EarlierRules {}
