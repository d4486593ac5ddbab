// A shard follows its anchor's terms. It takes each of the anchor's decisions like one of a quorum of its own, so that
// its traders get the whole notice (GOV-8).

import Governance
import Primitives

enum AnchorTerms {
  static func follow(
    _ anchor: MarketAmendments, trading: inout Trading, custody: inout Custody, in market: inout MarketState
  ) {
    let isBehind = market.rulebook.amendments.isBehind(anchor) || lacksValuesByUnderlying(of: anchor, in: market)
    guard isBehind, !Mutant.has(.shardKeepsOwnTerms) else { return }

    for symbol in anchor.symbols(beyond: market.terms.underlyings) {
      guard market.rulebook.fault(inUnderlying: symbol) == nil else { break }
      MarketChanges.enact(.underlying(symbol), 0, trading: &trading, custody: &custody, in: &market)
    }

    for section in followedSections(in: market) {
      let targets = anchor.targets(in: section)
      // A value may fit only beside one that the anchor has announced for later, so those that fail are tried together.
      var failed: [MarketSetting] = []
      for target in targets {
        let fits = announce(target.settings, from: target.from, trading: &trading, custody: &custody, in: &market)
        if !fits { failed += target.settings }
      }
      let fits = announce(failed, from: targets.last?.from ?? 0, trading: &trading, custody: &custody, in: &market)
      if !fits { MarketChanges.report(.settings(failed), 0, .refused, in: &market) }
    }

    var amendments = market.rulebook.amendments
    amendments.noteFollowed(anchor)
    market.rulebook.store(amendments)
  }

  private static func followedSections(in market: MarketState) -> [MarketParameter.Section] {
    guard market.era.rules.boundsGapLosses else { return EarlierRules.followedSections }
    return MarketParameter.Section.allCases
  }

  /// A shard that upgrades after its anchor has passed over gap allowances and price ranges until then (GAP-2, RAISE-4).
  private static func lacksValuesByUnderlying(of anchor: MarketAmendments, in market: MarketState) -> Bool {
    guard market.era.rules.boundsGapLosses else { return false }
    guard !anchor.isBehind(market.rulebook.amendments) else { return false }
    let targets = anchor.targets(in: .gaps) + anchor.targets(in: .ranges)
    return targets.contains { !undecided(among: $0.settings, in: market).isEmpty }
  }

  /// The settings that are neither in force nor announced here.
  private static func undecided(among settings: [MarketSetting], in market: MarketState) -> [MarketSetting] {
    let decided = market.rulebook.amendments.announcedTerms(after: market.terms)
    return settings.filter { $0.parameter.flatMap(decided.value) != $0.value }
  }

  /// Returns false if the settings do not fit.
  private static func announce(
    _ settings: [MarketSetting], from time: Timestamp, trading: inout Trading, custody: inout Custody,
    in market: inout MarketState
  ) -> Bool {
    let new = undecided(among: settings, in: market)
    guard !new.isEmpty else { return true }
    // Before its first deposit a shard has nobody to warn.
    let earliest = market.totals.deposits == 0 ? market.now : MarketChanges.start(of: new, in: market)
    return MarketChanges.announce(new, 0, from: max(time, earliest), trading: &trading, custody: &custody, in: &market)
  }
}
