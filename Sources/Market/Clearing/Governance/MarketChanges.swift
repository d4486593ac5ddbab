// Enacts what a quorum decides about the market, and brings every part into line with the new terms (GOV-1 to GOV-7).

import Governance
import Ledger
import Primitives

enum MarketChanges {
  // MARK: Judging

  /// When settings that are decided now would apply (GOV-2).
  static func start(of settings: [MarketSetting], in market: MarketState) -> Timestamp {
    market.rulebook.start(of: settings, decidedAt: market.now, funds: Treasury.funds(in: market))
  }

  /// It is asked at the proposal, at each approval and when the change's turn comes. It reads no position.
  static func fault(of change: MarketChange, custody: Custody, in market: MarketState) -> MarketChangeFault? {
    switch change {
    case .payment(let amount, let payee): return Treasury.fault(inPaying: amount, to: payee, in: market)
    case _ where market.isShard:
      return MarketChangeFault(.notOnShard, "a shard takes its market's terms from its anchor")
    case .correction(let correction): return custody.fault(in: correction, in: market)
    case .settings(let settings):
      return market.rulebook.fault(inSettings: settings, at: market.now, funds: Treasury.funds(in: market))
    case .underlying(let symbol): return market.rulebook.fault(inUnderlying: symbol)
    case .role(let role, let key): return market.rulebook.fault(inAppointing: key, as: role)
    case .measure(let measure):
      do {
        _ = try market.rulebook.measureEvents(of: measure, by: .quorum, at: market.now)
        return nil
      } catch { return MarketChangeFault(error.code, error.reason) }
    }
  }

  // MARK: Enacting

  /// Runs at the start of a block that is not waiting, after a locked batch has executed under the terms of its close.
  static func enactDecided(trading: inout Trading, custody: inout Custody, in market: inout MarketState) {
    guard market.era.rules.governsMarket else { return }
    enactDueSettings(trading: &trading, custody: &custody, in: &market)
    // Finding this out goes through all holdings, so it is done at most once.
    var isFundCovered: Bool?
    for (id, change) in market.rulebook.governance.decidedMarketChanges where change.correction == nil {
      var isValid = fault(of: change, custody: custody, in: market) == nil
      if isValid, change.leavesHouse {
        // Without prices nobody knows what the default fund needs, so the payment waits.
        guard Treasury.arePositionsPriced(trading: trading, in: market) else { continue }
        if isFundCovered == nil {
          isFundCovered = Treasury.missingCover(in: market) == 0 || Mutant.has(.payoutIgnoresCover)
        }
        isValid = isFundCovered == true
      }
      market.rulebook.governance.finishMarketChange(id)
      if isValid {
        enact(change, id, trading: &trading, custody: &custody, in: &market)
      } else {
        report(change, id, .refused, in: &market)
      }
    }
    shortenGraces(in: &market)
    openAccountsOfRoles(in: &market)
  }

  /// A running grace may not outlast what the terms now allow for one.
  private static func shortenGraces(in market: inout MarketState) {
    guard market.era.rules.requiresSafeTerms else { return }
    let now = market.now
    market.oracle.shortenGraces(under: market.rulebook, at: now)
  }

  /// Whoever has a role needs an account for its nonces, also if a resumed genesis has named it (GOV-5).
  private static func openAccountsOfRoles(in market: inout MarketState) {
    let custodian = market.terms.custodian
    let keys = [custodian, market.terms.listingAuthority, market.terms.controls.manager ?? custodian]
    for key in keys where !AccountID(key).isReserved { market.openAccount(AccountID(key)) }
  }

  static func enact(
    _ change: MarketChange, _ id: ChangeID, trading: inout Trading, custody: inout Custody,
    in market: inout MarketState
  ) {
    var amendments = market.rulebook.amendments
    switch change {
    case .settings(let settings):
      let start = start(of: settings, in: market)
      announce(settings, id, from: start, trading: &trading, custody: &custody, in: &market)
    case .payment(let amount, let payee):
      report(change, id, .inForce, in: &market)
      Treasury.payFees(amount, to: payee, in: &market)
    case .measure(let measure):
      report(change, id, .inForce, in: &market)
      let events = try? market.rulebook.measureEvents(of: measure, by: .quorum, at: market.now)
      Measures.carryOut(events ?? [], trading: &trading, in: &market)
    case .correction: invariant(false, "a correction was enacted with the terms")
    case .role(.riskManager, let key):
      report(change, id, .inForce, in: &market)
      market.rulebook.appointRiskManager(key)
    case .role(let role, let key):
      amendments.appoint(key, as: role, over: market.genesis)
      amend(amendments, trading: &trading, custody: &custody, in: &market)
      report(change, id, .inForce, in: &market)
    case .underlying(let symbol):
      amendments.add(symbol, to: market.terms, at: market.height)
      amend(amendments, trading: &trading, custody: &custody, in: &market)
      report(change, id, .inForce, in: &market)
    }
  }

  /// Schedules settings for `time`, and enacts them if that is now. Returns false if they do not fit, which only a
  /// shard's can do: all others were checked.
  @discardableResult static func announce(
    _ settings: [MarketSetting], _ id: ChangeID, from time: Timestamp, trading: inout Trading, custody: inout Custody,
    in market: inout MarketState
  ) -> Bool {
    var amendments = market.rulebook.amendments
    let former = amendments.announced
    guard amendments.announce(settings, of: id, at: market.now, from: time, after: market.terms) == nil else {
      return false
    }
    market.rulebook.store(amendments)
    market.refreshRates()
    // Earlier announcements that these settings have moved are told again.
    var notices = amendments.announced.filter { !former.contains($0) && !settings.contains($0.setting) }.byChange
    if time > market.now { notices.append((id, time, settings)) }
    for (id, from, settings) in notices {
      market.emit(.marketChange(MarketChangeEvent(id, .announced, from: from, change: .settings(settings))))
    }
    enactDueSettings(trading: &trading, custody: &custody, in: &market)
    return true
  }

  private static func enactDueSettings(trading: inout Trading, custody: inout Custody, in market: inout MarketState) {
    guard var amendments = market.rulebook.tables.amendments[SingletonKey()], let next = amendments.announced.first,
      next.from <= market.now
    else { return }
    let due = amendments.enact(at: market.now, genesisHasCustody: market.genesis.custody != nil)
    amend(amendments, trading: &trading, custody: &custody, in: &market)
    for (id, _, settings) in due.byChange { report(.settings(settings), id, .inForce, in: &market) }
  }

  static func report(
    _ change: MarketChange, _ id: ChangeID, _ state: MarketChangeEvent.State, in market: inout MarketState
  ) {
    let event = MarketChangeEvent(id, state, from: market.now, change: change)
    market.emit(.marketChange(event))
  }

  /// Stores the amendments, and has each part bring its records and caches into line with the new terms (GOV-3).
  private static func amend(
    _ amendments: MarketAmendments, trading: inout Trading, custody: inout Custody, in market: inout MarketState
  ) {
    invariant(!market.transaction.isOpen, "the terms changed inside a transaction")
    market.rulebook.store(amendments)
    let former = market.terms
    let new = market.rulebook.storedTerms
    market.oracle.followTerms(from: former, to: new)
    market.adopt(new)
    if former.custody == nil, new.custody != nil { custody.countOpenWithdrawals(in: market) }
    if new.fees != former.fees { trading.refreshFeeTiers(in: &market) }
    if new.risk != former.risk || new.priceRanges != former.priceRanges || new.liquidation != former.liquidation {
      market.block.hasNewMargins = true
    }
  }
}
