// How amendments and risk controls are stored, and which of them the rulebook accepts (GOV-1 to GOV-9, HALT-1 to HALT-4).

public import ClearingModel
public import Governance
import Ledger
public import Primitives

/// Why a market change cannot be made.
public struct MarketChangeFault: Hashable, Sendable {
  public let code: RejectionCode
  /// A sentence without its full stop.
  public let reason: String

  public init(_ code: RejectionCode, _ reason: String) {
    self.code = code
    self.reason = reason
  }
}

extension Rulebook {
  // MARK: Terms

  public var amendments: MarketAmendments { tables.amendments[SingletonKey()] ?? MarketAmendments() }

  /// The terms that follow from the tables. Only a damaged or forged state has amendments that do not fit the genesis.
  public var storedTerms: MarketTerms {
    let record = tables.amendments[SingletonKey()]
    var terms = record?.terms(over: genesis) ?? record?.termsWithoutSettings(over: genesis) ?? MarketTerms(genesis)
    terms.controls = tables.controls[SingletonKey()] ?? RiskControls()
    return terms
  }

  /// The terms once everything that is announced has taken effect.
  public var announcedTerms: MarketTerms { tables.amendments[SingletonKey()]?.announcedTerms(after: terms) ?? terms }

  /// Stores the record. The terms stay as they are until `use` is called, so that the caller can compare both.
  public mutating func store(_ amendments: MarketAmendments) { tables.amendments.put(amendments, for: SingletonKey()) }

  /// Puts terms into force without storing anything, so that a copy of the engine can try out a proposal.
  public mutating func use(_ terms: MarketTerms) { self.terms = terms }

  /// Stores the risk controls of the terms in force, if they have changed.
  public mutating func storeControls() {
    guard tables.controls[SingletonKey()] != terms.controls else { return }
    tables.controls.put(terms.controls, for: SingletonKey())
  }

  public mutating func appointRiskManager(_ key: PublicKey) {
    terms.controls.appoint(key)
    storeControls()
  }

  /// Lets the risk manager's measures run, and returns those that have lapsed. A shard waits for its anchor (HALT-3).
  /// Returns nil if there was nothing to advance.
  public mutating func advanceMeasures(to now: Timestamp, after outage: Timestamp) -> [MeasureEvent]? {
    guard tables.controls.count > 0, !isShard else { return nil }
    return terms.controls.advance(to: now, after: outage)
  }

  /// Carries the amendments over to a resumed chain. Returns false if they contradict its genesis (GOV-9).
  public mutating func resumeAmendments() -> Bool {
    guard var record = tables.amendments[SingletonKey()] else { return true }
    record.resume(under: genesis)
    store(record)
    return record.terms(over: genesis) != nil
  }

  // MARK: Judging changes

  /// A sentence for each value, in force or announced, that is outside its safe range (SAFE-1).
  public var unsafeValues: [String] {
    let present = terms.unsafeValues(isTestNetwork: isTestNetwork)
    let announced = amendments.announced.compactMap { $0.setting.fault(under: .newest) }.map { "as announced, " + $0 }
    let parameters = Parameter.allCases.compactMap { ParameterValue($0, parameter($0)).fault(under: .newest) }
    return present + announced + parameters
  }

  /// When settings that are decided now would apply. `funds` are the house's capital and the insurance fund (GOV-2).
  public func start(of settings: [MarketSetting], decidedAt now: Timestamp, funds: Amount) -> Timestamp {
    MarketAmendments.start(of: settings, decidedAt: now, under: terms, isTestNetwork: isTestNetwork, funds: funds)
  }

  /// Why a quorum cannot decide these settings now, or nil if it can. They may add a custody section (CUSTODY-10).
  public func fault(inSettings settings: [MarketSetting], at now: Timestamp, funds: Amount) -> MarketChangeFault? {
    guard era.rules.limitsLoneCustodian else {
      return EarlierRules.fault(inSettings: settings, at: now, funds: funds, under: self)
    }
    return fault(inValuesOf: settings, at: now, funds: funds)
  }

  /// Refuses a value outside its range, and values that contradict each other.
  func fault(inValuesOf settings: [MarketSetting], at now: Timestamp, funds: Amount) -> MarketChangeFault? {
    if let reason = settings.compactMap({ $0.fault(under: rules) }).first {
      return MarketChangeFault(.badTerms, reason)
    }
    // Values that are each in range may still not fit together, or with what is announced.
    var trial = amendments
    let start = start(of: settings, decidedAt: now, funds: funds)
    let reason = trial.announce(settings, of: 0, at: now, from: start, after: terms)
    return reason.map { MarketChangeFault(.badTerms, $0) }
  }

  public func fault(inUnderlying symbol: String) -> MarketChangeFault? {
    guard InstrumentName.isSymbol(symbol) else {
      return MarketChangeFault(.badTerms, "a symbol is a capital letter and up to seven more capitals or digits")
    }
    guard !terms.underlyings.contains(UnderlyingTerms(symbol: symbol)) else {
      return MarketChangeFault(.alreadyListed, "\(symbol) is an underlying already")
    }
    guard terms.underlyings.count < Limits.maxUnderlyings else {
      return MarketChangeFault(.limitReached, "a network has at most \(Limits.maxUnderlyings) underlyings")
    }
    return nil
  }

  /// The zero key dismisses the risk manager.
  public func fault(inAppointing key: PublicKey, as role: MarketRole) -> MarketChangeFault? {
    if role == .riskManager, key == .zero {
      return terms.controls.manager == nil ? MarketChangeFault(.badTerms, "there is no risk manager") : nil
    }
    guard key != terms[role] else { return MarketChangeFault(.badTerms, "the key has this role already") }
    guard !AccountID(key).isReserved else { return MarketChangeFault(.badTerms, "the key is reserved for the house") }
    guard committee.place(of: key) == nil, !governance.expectedValidators.contains(key) else {
      return MarketChangeFault(.validatorConflict, "the key is a validator's or a standby's")
    }
    return nil
  }

  /// What a change of measures would bring about. Nothing is applied yet.
  public func measureEvents(of change: MeasureChange, by source: ActiveMeasure.Source, at now: Timestamp)
    throws(RiskControls.Refusal) -> [MeasureEvent]
  {
    try terms.controls.events(of: change, by: source, underlyings: terms.underlyings.count, at: now)
  }

  private var isTestNetwork: Bool { genesis.network == "test" }
}
