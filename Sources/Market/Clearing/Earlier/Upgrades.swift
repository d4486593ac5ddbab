// The steps of phase 2 that begin the risk rules of a newer version, and so change the era.
//
// A network that was founded with those rules has them from its genesis, and only writes their records in block 1 (VER-7).

import Primitives

extension EarlierRules {
  /// Begins and ends the notices of the margin floor and the stop level, after an upgrade (MARGIN-5, STOP-9).
  static func advanceMarginNotices(defaults: DefaultManagement, in market: inout MarketState) {
    let now = market.now
    let hasFloor = market.era.hasMarginFloor && !market.marks.notices.ofFloor || Mutant.has(.marginNoticeSkipped)
    let hasStopLevel = market.era.checksSolvency && !market.marks.notices.ofStopLevel
    if market.rulebook.awaitsFloorNotice, market.rulebook.advanceFloorNotice(at: now, isNeedless: hasFloor) {
      market.refreshRates()
    }

    guard market.rulebook.awaitsStopNotice else { return }
    // Version 4 does not know who won an earlier gap, so it waits until the older rules have shared that loss.
    guard market.era.checksSolvency || !defaults.isSharingLoss(in: &market) else { return }
    let isNeedless = hasStopLevel || Mutant.has(.stopNoticeSkipped)
    guard market.rulebook.advanceStopNotice(at: now, isNeedless: isNeedless) else { return }
    market.refreshRates()
    if !hasStopLevel { market.block.hasNewMargins = true }
  }

  /// The risk rules of version 5 build on those of version 4. They give no grace below the stop level, so they wait for the end
  /// of any grace that traders were promised under the earlier rules (STOP-14).
  static func beginBystanderRules(in market: inout MarketState) {
    guard market.rulebook.awaitsBystanderRules else { return }
    var isInGrace = false
    for underlying in market.terms.underlyings.indices where market.isInGrace(UnderlyingID(underlying)) {
      isInGrace = true
    }
    let isFounded = market.era.protectsBystanders
    guard isFounded || (market.era.checksSolvency && !isInGrace) else { return }
    let now = market.now
    market.rulebook.beginBystanderRules(at: now)
    market.refreshRates()
    if !isFounded { market.portfolios.revalueGapDebts() }
  }

  /// Begins the risk and order rules of version 6, which build on those of version 5, and ends their notice (MARGIN-9).
  static func advanceSmileNotice(in market: inout MarketState) {
    guard market.rulebook.awaitsSmileNotice, market.era.protectsBystanders else { return }
    let isFounded = market.era.keepsOutcomes && !market.marks.notices.ofSmileShapes
    let isNeedless = isFounded || Mutant.has(.smileNoticeSkipped)
    let now = market.now
    guard market.rulebook.advanceSmileNotice(at: now, isNeedless: isNeedless) else { return }
    market.refreshRates()
    if !isFounded { market.block.hasNewMargins = true }
  }

  /// Begins the order rules of version 7, which build on those of version 6, and converts the triggers and leases.
  static func beginExitRules(trading: inout Trading, in market: inout MarketState) {
    guard market.rulebook.awaitsExitRules, market.era.keepsOutcomes else { return }
    let now = market.now
    market.rulebook.beginExitRules(at: now)
    market.refreshRates()
    trading.convertTriggersToExits(in: &market)
    trading.handLeasesToKeys(in: market)
  }
}
