// Connects the engine to `MarketAmendments`: checks and enacts what quorums decide, and derives the terms (GOV-1 to GOV-9).

public import Governance
import Ledger
public import Primitives

/// Why a market change cannot be made.
public struct MarketChangeFault: Hashable, Sendable {
  public let code: RejectionCode
  /// A sentence without its full stop.
  public let reason: String

  init(_ code: RejectionCode, _ reason: String) { (self.code, self.reason) = (code, reason) }
}

extension ClearingHouse {
  public var amendments: MarketAmendments { tables.amendments[SingletonKey()] ?? MarketAmendments() }

  /// GOV-2: when settings would apply if they were decided in the last block.
  public func start(of settings: [MarketSetting]) -> Timestamp {
    let funds = [AccountIndex.houseCapital, .insurance].reduce(Amount(0)) { sum, fund in
      sum.saturatingAdding(portfolios.cash(fund))
    }
    return MarketAmendments.start(
      of: settings, decidedAt: totals.timestamp, under: terms, isTestNetwork: genesis.network == "test", funds: funds)
  }

  /// SAFE-1: a sentence for each value in force or announced that is outside its safe range.
  public var unsafeValues: [String] {
    let present = terms.unsafeValues(isTestNetwork: genesis.network == "test")
    let coming = amendments.announced.compactMap { $0.setting.fault(under: .newest) }.map { "as announced, " + $0 }
    return present + coming + Parameter.allCases.compactMap { ParameterValue($0, parameter($0)).fault(under: .newest) }
  }

  /// Checked at the proposal, at each approval and when the change's turn comes. It reads no position.
  func fault(of change: MarketChange) -> MarketChangeFault? {
    switch change {
    case .payment(let amount, let payee): return faultInPayment(amount, to: payee)
    case _ where isShard: return MarketChangeFault(.notOnShard, "a shard takes its market's terms from its anchor")
    case .settings(let settings):
      if terms.custody == nil, !rules.limitsLoneCustodian,
        settings.contains(where: { $0.parameter?.section == .custody })
      {
        return MarketChangeFault(
          .badTerms, "the genesis has no custody section, and adding one needs protocol version 4")
      }
      var record = amendments
      let fault =
        settings.compactMap { $0.fault(under: rules) }.first
        ?? record.announce(settings, of: 0, at: totals.timestamp, from: start(of: settings), after: terms)
      return fault.map { MarketChangeFault(.badTerms, $0) }
    case .underlying(let symbol): return faultInUnderlying(symbol)
    case .measure(let change):
      do { _ = try measureEvents(of: change, by: .quorum) } catch { return MarketChangeFault(error.code, error.reason) }
      return nil
    case .role(.riskManager, let key) where key == .zero:
      return terms.controls.manager == nil ? MarketChangeFault(.badTerms, "there is no risk manager") : nil
    case .role(let role, let key):
      guard key != terms[role] else { return MarketChangeFault(.badTerms, "the key has this role already") }
      guard !AccountID(key).isReserved else { return MarketChangeFault(.badTerms, "the key is reserved for the house") }
      guard committee.place(of: key) == nil, !expectedValidators.contains(key) else {
        return MarketChangeFault(.validatorConflict, "the key is a validator's or a standby's")
      }
      return nil
    }
  }

  private func faultInUnderlying(_ symbol: String) -> MarketChangeFault? {
    guard InstrumentName.isSymbol(symbol) else {
      return MarketChangeFault(.badTerms, "a symbol is a capital letter and up to seven more capitals or digits")
    }
    guard !terms.underlyings.contains(UnderlyingTerms(symbol: symbol)) else {
      return MarketChangeFault(.alreadyListed, "\(symbol) is an underlying already")
    }
    return terms.underlyings.count < Limits.maxUnderlyings
      ? nil : MarketChangeFault(.limitReached, "a network has at most \(Limits.maxUnderlyings) underlyings")
  }

  // MARK: Blocks

  /// At the start of a block that is not waiting, after a locked batch has executed under the terms of its close.
  mutating func enactMarketChanges() {
    guard rules.governsMarket else { return }
    enactDueSettings()
    var isCovered: Bool?
    for (id, change) in tables.governance.decidedMarketChanges {
      var isValid = fault(of: change) == nil
      if isValid, change.leavesHouse {
        guard arePositionsPriced else { continue }
        isCovered = isCovered ?? (missingCover == 0 || Mutant.has(.payoutIgnoresCover))
        isValid = isCovered == true
      }
      tables.governance.finishMarketChange(id)
      if isValid { enact(change, id) } else { report(change, id, .refused) }
    }
    if rules.requiresSafeTerms { shortenGraces() }
    // GOV-5: also those of a resumed genesis.
    for key in [terms.custodian, terms.listingAuthority, terms.controls.manager ?? terms.custodian]
    where !AccountID(key).isReserved {
      apply([.ensureAccount(AccountID(key))])
    }
  }

  /// SAFE-2: no grace has longer to run than a new one would, except that a shard waits for its anchor's (SHARD-12).
  private mutating func shortenGraces() {
    guard tables.graces.count > 0 else { return }
    for underlying in terms.underlyings.indices {
      let key = FeedKey(UnderlyingID(truncatingIfNeeded: underlying))
      let latest = max(totals.timestamp + terms.liquidation.grace, tables.anchorHistories[key]?.graceUntil ?? 0)
      if tables.graces[key]?.until ?? .min > latest { tables.graces.put(GraceRecord(until: latest), for: key) }
    }
  }

  private mutating func enact(_ change: MarketChange, _ id: ChangeID) {
    var record = amendments
    switch change {
    case .settings(let settings):
      announce(settings, id, from: start(of: settings))
      return
    case .payment(let amount, let payee):
      report(change, id, .inForce)
      return payFees(amount, to: payee)
    case .measure(let measure):
      report(change, id, .inForce)
      return carryOut((try? measureEvents(of: measure, by: .quorum)) ?? [])
    case .role(.riskManager, let key):
      report(change, id, .inForce)
      return appointRiskManager(key)
    case .underlying(let symbol): record.add(symbol, to: terms, at: totals.height)
    case .role(let role, let key): record.appoint(key, as: role, over: genesis)
    }
    store(record)
    report(change, id, .inForce)
  }

  /// False if the settings do not fit. Only a shard's can get here unchecked.
  @discardableResult private mutating func announce(_ settings: [MarketSetting], _ id: ChangeID, from time: Timestamp)
    -> Bool
  {
    var record = amendments
    let former = record.announced
    guard record.announce(settings, of: id, at: totals.timestamp, from: time, after: terms) == nil else { return false }
    tables.amendments.put(record, for: SingletonKey())
    refreshRates()
    var notices = record.announced.filter { !former.contains($0) && !settings.contains($0.setting) }.byChange
    if time > totals.timestamp { notices.append((id, time, settings)) }
    for (id, from, settings) in notices {
      emit(.marketChange(MarketChangeEvent(id, .announced, from: from, change: .settings(settings))))
    }
    enactDueSettings()
    return true
  }

  private mutating func enactDueSettings() {
    guard var record = tables.amendments[SingletonKey()], record.announced.first?.from ?? .max <= totals.timestamp
    else { return }
    let due = record.enact(at: totals.timestamp, genesisHasCustody: genesis.custody != nil)
    store(record)
    for (id, _, settings) in due.byChange { report(.settings(settings), id, .inForce) }
  }

  private mutating func report(_ change: MarketChange, _ id: ChangeID, _ state: MarketChangeEvent.State) {
    emit(.marketChange(MarketChangeEvent(id, state, from: totals.timestamp, change: change)))
  }

  /// GOV-8: a shard takes its anchor's decisions like those of a quorum of its own, so its traders get the whole notice.
  mutating func follow(_ anchor: MarketAmendments) {
    guard amendments.isBehind(anchor) || lacksValuesByUnderlying(of: anchor), !Mutant.has(.shardKeepsOwnTerms) else {
      return
    }
    for symbol in anchor.symbols(beyond: terms.underlyings) {
      guard faultInUnderlying(symbol) == nil else { break }
      enact(.underlying(symbol), 0)
    }
    for section in MarketParameter.Section.allCases where !section.isByUnderlying || rules.boundsGapLosses {
      let targets = anchor.targets(in: section)
      // A value may fit only beside one that the anchor has announced for later.
      let left = targets.filter { !follow($0.settings, from: $0.from) }.flatMap(\.settings)
      if !follow(left, from: targets.last?.from ?? 0) { report(.settings(left), 0, .refused) }
    }
    var record = amendments
    record.noteFollowed(anchor)
    tables.amendments.put(record, for: SingletonKey())
  }

  /// GAP-2, RAISE-4: a shard that upgrades after its anchor has passed over them until then.
  private func lacksValuesByUnderlying(of anchor: MarketAmendments) -> Bool {
    rules.boundsGapLosses && !anchor.isBehind(amendments)
      && (anchor.targets(in: .gaps) + anchor.targets(in: .ranges)).contains { !undecided(among: $0.settings).isEmpty }
  }

  private func undecided(among settings: [MarketSetting]) -> [MarketSetting] {
    let decided = amendments.announcedTerms(after: terms)
    return settings.filter { $0.parameter.flatMap(decided.value) != $0.value }
  }

  private mutating func follow(_ settings: [MarketSetting], from time: Timestamp) -> Bool {
    let new = undecided(among: settings)
    // Before its first deposit a shard has nobody to warn.
    return new.isEmpty || announce(new, 0, from: max(time, totals.deposits == 0 ? totals.timestamp : start(of: new)))
  }

  /// GOV-9: after the records of the former chain were loaded, and before `resume`. False if the amendments contradict the genesis.
  public mutating func resumeAmendments() -> Bool {
    guard var record = tables.amendments[SingletonKey()] else { return true }
    record.resume(under: genesis)
    tables.amendments.put(record, for: SingletonKey())
    return record.terms(over: genesis) != nil
  }

  // MARK: Terms

  /// Only a damaged or forged state has amendments that do not fit.
  var termsInForce: MarketTerms {
    let record = tables.amendments[SingletonKey()]
    var terms = record?.terms(over: genesis) ?? record?.termsWithoutSettings(over: genesis) ?? MarketTerms(genesis)
    terms.controls = tables.controls[SingletonKey()] ?? RiskControls()
    return terms
  }

  /// GOV-3: stores the record, and brings the records and caches that depend on the terms into line with it.
  private mutating func store(_ record: MarketAmendments) {
    invariant(!transaction.isOpen, "the terms changed inside a transaction")
    tables.amendments.put(record, for: SingletonKey())
    let (former, new) = (terms, termsInForce)
    if new.risk.surfaceMove == 0, former.risk.surfaceMove > 0 {
      for key in tables.smiles.sortedKeys() { tables.smiles.remove(key) }
      for key in tables.surfaces.sortedKeys() { tables.surfaces.remove(key) }
    }
    if new.risk != former.risk, new.risk.priceRange >= new.risk.priceRangeMost {
      for key in tables.ranges.sortedKeys() { tables.ranges.remove(key) }
    }
    adopt(new)
    if former.custody == nil, new.custody != nil { countOpenWithdrawals() }
    if new.fees != former.fees { refreshFeeTiers() }
    if new.risk != former.risk || new.priceRanges != former.priceRanges || new.liquidation != former.liquidation {
      block.hasNewMargins = true
    }
  }

  /// Changes nothing but caches, so a copy can try out terms that are not in force.
  mutating func adopt(_ new: MarketTerms) {
    guard new != terms else { return }
    terms = new
    block.findings.followNewTerms()
    refreshMarks()
  }
}
