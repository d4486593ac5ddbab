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
    // After an upgrade, this begins and ends the notices of higher margins (`RunningNotices`).
    EarlierRules.advanceMarginNotices(defaults: defaults, in: &market)
    Measures.lapse(trading: &trading, in: &market)
    MarketChanges.enactDecided(trading: &trading, custody: &custody, in: &market)
    let now = market.now
    if market.block.isHeld { market.oracle.renewGraces(under: market.rulebook, at: now) }
    // After an upgrade, this begins the risk rules that had to wait for the end of a grace, and those that build on them.
    EarlierRules.beginBystanderRules(in: &market)
    EarlierRules.advanceSmileNotice(in: &market)
    EarlierRules.beginExitRules(trading: &trading, in: &market)
    if market.block.hasNewMargins { market.portfolios.revalueGapDebts() }
    advanceOutageAddOns(ledBy: input.leader)
    correctBookings()
    // After the corrections, so that a quorum can stop a deposit until the last block of its wait (CUSTODY-13).
    custody.creditDueDeposits(in: &market)
  }

  /// Moves each underlying's outage add-on along its schedule. This comes after governance, so that the rules, the validators
  /// and the maximum add-on are those of this block.
  private mutating func advanceOutageAddOns(ledBy leader: PublicKey?) {
    guard market.era.rules.chargesForOutages else { return }
    let now = market.now
    for number in market.terms.underlyings.indices {
      let underlying = UnderlyingID(truncatingIfNeeded: number)
      let changed = market.oracle.beginOutageBlock(of: underlying, ledBy: leader, under: market.rulebook, at: now)
      if let changed { announceAddOn(changed, of: underlying) }
    }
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
    let wasIdle = wasWithoutPrices(at: timeBefore)
    market.block.outage = RunningTime.outage(inGap: market.block.time - timeBefore, wasIdle: wasIdle)
    progress.wasMarketStopped = (wasIdle || market.block.isHeld) && market.portfolios.tables.positions.count > 0
  }

  /// A network without prices makes blocks only as a slow heartbeat, so only a longer gap than that is an outage (PERIOD-4).
  private func wasWithoutPrices(at time: Timestamp) -> Bool {
    guard market.era.rules.pausesPeriods else { return false }
    return !market.oracle.hadPrices(at: time, underlyings: market.terms.underlyings.count)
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
}
