// Phase 2 of a block: new rules and terms, and the periods that an outage prolongs (docs/spec/protocol/periods.md).
//
// Records of periods hold times of day, which proofs and released clients read. So after an outage their ends move, and
// nothing needs a second clock.

import Governance
import Ledger
import Outage
import Primitives

extension ClearingHouse {
  mutating func applyNewTerms(_ input: BlockInput) {
    ValidatorActions.beginBlock(input, in: &market)
    prolongPeriods()
    advanceMarginNotices()
    Measures.lapse(trading: &trading, in: &market)
    MarketChanges.enactDecided(trading: &trading, custody: &custody, in: &market)
    let now = market.now
    if market.block.isHeld { market.oracle.renewGraces(under: market.rulebook, at: now) }
    if market.rulebook.awaitsBystanderRules { beginBystanderRules() }
    if market.block.hasNewMargins { market.portfolios.revalueGapDebts() }
    // This comes after governance, so that the rules, the validators and the maximum add-on are those of this block.
    guard market.era.rules.chargesForOutages else { return }
    for number in market.terms.underlyings.indices {
      let underlying = UnderlyingID(truncatingIfNeeded: number)
      let changed = market.oracle.beginOutageBlock(of: underlying, ledBy: input.leader, under: market.rulebook, at: now)
      if let changed { announceAddOn(changed, of: underlying) }
    }
    correctBookings()
  }

  /// Corrections come last, so that they leave an account the margin that this block's terms ask for. They still come before
  /// any withdrawal is authorised (CORRECT-2).
  private mutating func correctBookings() {
    for (id, correction) in Corrections.decided(in: market) {
      openTransaction()
      Corrections.enact(correction, id, trading: &trading, custody: &custody, defaults: defaults, in: &market)
      market.transaction.close()
      if !market.payoutDebts.isEmpty { progress.holdsAnyAccount = true }
    }
  }

  mutating func announceAddOn(_ schedule: AddOnSchedule, of underlying: UnderlyingID) {
    market.refreshRates()
    market.emit(
      .outageAddOn(
        underlying: underlying, addOnPpm: schedule.addOnPpm, nextAddOnPpm: schedule.nextAddOnPpm,
        nextAt: schedule.nextAt))
  }

  /// Finds out how much of the time since the previous block was an outage, on that block's state (PERIOD-2, PERIOD-4).
  mutating func measureOutage() {
    let timeBefore = market.block.timeBefore
    let underlyings = market.terms.underlyings.count
    let wasIdle = market.era.rules.pausesPeriods && !market.oracle.hadPrices(at: timeBefore, underlyings: underlyings)
    market.block.outage = RunningTime.outage(inGap: market.block.time - timeBefore, wasIdle: wasIdle)
    progress.wasMarketStopped = (wasIdle || market.block.isHeld) && market.portfolios.tables.positions.count > 0
  }

  /// Each part moves the ends of its periods, before any of them can end or begin (PERIOD-3).
  private mutating func prolongPeriods() {
    guard market.era.rules.pausesPeriods, !Mutant.has(.periodsRunInOutage) else { return }
    let outage = market.block.outage
    let timeBefore = market.block.timeBefore
    let time = market.block.time

    // A notice of higher margins is for closing positions, so it also waits while blocks come but nobody can trade.
    let withoutTrading = progress.wasMarketStopped ? time - timeBefore : outage
    if withoutTrading > 0 {
      market.rulebook.prolongNotices(by: withoutTrading)
      market.oracle.postponeRises(by: withoutTrading, at: time, under: market.rulebook)
    }

    guard outage > 0 else { return }
    custody.prolongPeriods(by: outage, in: market)
    market.rulebook.governance.prolongPeriods(by: outage, at: time)
    market.reliefs.prolong(by: outage, runningAt: timeBefore)
    trading.prolongAuctions(by: outage, runningAt: timeBefore)
  }

  /// The risk rules of version 5 build on those of version 4. They give no grace below the stop level, so they wait for the end
  /// of any grace that traders were promised under the earlier rules (STOP-14).
  private mutating func beginBystanderRules() {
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

  /// Begins and ends the notices of the margin floor and the stop level, after an upgrade (MARGIN-5, STOP-9).
  private mutating func advanceMarginNotices() {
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
}
