// Measures against one underlying: a halt, reduce-only trading, a margin raise or a doubt of its price (HALT-1 to HALT-12).
//
// `RiskControls` decides what a request means. This applies the result to the terms, the order books and the standing price.

import Governance
import Primitives

enum Measures {
  /// The action stands alone in its transaction, so no savepoint has to restore the terms (HALT-2).
  static func change(_ change: MeasureChange, signer: PublicKey, trading: inout Trading, in market: inout MarketState)
    throws(Rejection)
  {
    let authority = market.terms.listingAuthority
    guard let source = market.terms.controls.source(of: change, signer: signer, listingAuthority: authority) else {
      throw Rejection(.notAuthorized)
    }
    let events: [MeasureEvent]
    do {
      events = try market.rulebook.measureEvents(of: change, by: source, at: market.now)
    } catch { throw Rejection(error.code) }
    carryOut(events, trading: &trading, in: &market)
  }

  /// Ends the measures that no quorum has confirmed in time (HALT-3).
  static func lapse(trading: inout Trading, in market: inout MarketState) {
    let now = market.now
    guard let events = market.rulebook.advanceMeasures(to: now, after: market.block.outage) else { return }
    carryOut(events, trading: &trading, in: &market)
  }

  /// On a shard, applies what the anchor has decided (HALT-9).
  static func follow(_ update: ControlUpdate, trading: inout Trading, in market: inout MarketState) {
    guard market.era.rules.hasRiskControls, !Mutant.has(.shardIgnoresHalt) else { return }
    switch update {
    case .measure(let event): follow(event, under: market.era.rules, trading: &trading, in: &market)
    case .state(let id, let state):
      do {
        try trading.setState(id, state, in: &market)
      } catch {
        // A crossed book cannot trade continuously, so it waits for the anchor's next decision.
        try? trading.setState(id, .cancelOnly, in: &market)
      }
    }
  }

  /// An earlier release cannot read a later kind of measure, so a shard on its version passes over that too.
  private static func follow(
    _ event: MeasureEvent, under rules: ProtocolRules, trading: inout Trading, in market: inout MarketState
  ) {
    guard rules.includes(event.entry.measure.kind.since) else { return }
    carryOut([event], trading: &trading, in: &market)
  }

  static func carryOut(_ events: [MeasureEvent], trading: inout Trading, in market: inout MarketState) {
    for event in events {
      let measure = event.entry.measure
      let wasHalted = market.terms.controls.halts(measure.underlying)
      var terms = market.terms
      terms.controls.apply(event, at: market.now)
      // Only a margin raise changes what accounts need.
      if measure.kind == .margin { market.adopt(terms) } else { market.rulebook.use(terms) }
      market.emit(.measure(event))
      if measure.kind == .doubtPrice, event.state == .imposed {
        doubtStandingPrice(of: measure.underlying, in: &market)
      }
      if wasHalted, !terms.controls.halts(measure.underlying) { trading.reopen(measure.underlying, in: &market) }
      if event.state == .lifted || event.state == .lapsed { trading.cancelStaleOrders(after: measure, in: &market) }
    }
    market.rulebook.storeControls()
  }

  /// The round that stands is usable for three more seconds, in which turns and triggers would act on it. So the doubt begins
  /// with that round, and not with the next (HALT-12).
  private static func doubtStandingPrice(of underlying: UnderlyingID, in market: inout MarketState) {
    market.oracle.doubtStandingRound(of: underlying, under: market.rulebook)
    market.refreshMarks()
    market.forgetPriceFindings()
  }
}
