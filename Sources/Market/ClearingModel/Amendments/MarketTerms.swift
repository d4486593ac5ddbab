// The part of a genesis that a quorum can change.

public import Governance
public import Primitives

/// The market's rules and keys at one time: those of the genesis, with the `MarketAmendments` that are in force.
public struct MarketTerms: Hashable, Sendable {
  public var underlyings: [UnderlyingTerms]
  public var custodian: PublicKey
  public var listingAuthority: PublicKey
  public var risk: RiskParameters
  public var fees: FeeSchedule
  public var liquidation: LiquidationParameters
  public var trading: TradingRules
  public var custody: CustodyTerms?
  /// GOV-2: real time from the approval of a change that can hurt a trader until it applies.
  public var notice: Timestamp
  /// GAP-2: as proposals state them, for every possible underlying.
  package var allowances: [Amount]
  /// RAISE-4: the same for price ranges; 0 for none.
  package var priceRanges: [Int64] = Array(repeating: 0, count: Limits.maxUnderlyings)
  /// PERP-6: the most that a perpetual's premium can be for eight hours.
  public internal(set) var premiumLimitPpm: Int64 = 1_000
  /// PERP-9: for every possible underlying, 1 if it may have a perpetual and otherwise 0.
  var perpetualSwitches: [Int64] = Array(repeating: 1, count: Limits.maxUnderlyings)
  /// From their own record, which only the engine adds.
  public var controls: RiskControls = RiskControls()

  private static let testAllowance: Amount = 10_000_000_000_000

  public init(_ genesis: MarketGenesis) {
    (underlyings, custodian, listingAuthority) = (genesis.underlyings, genesis.custodian, genesis.listingAuthority)
    (risk, fees, liquidation) = (genesis.risk, genesis.fees, genesis.liquidation)
    (trading, custody) = (genesis.trading, genesis.custody)
    notice = genesis.network == "test" ? Duration64.minute : Duration64.day
    allowances = (0..<Limits.maxUnderlyings).map {
      genesis.network == "test" && $0 < genesis.underlyings.count ? Self.testAllowance : MarketParameter.funds
    }
  }

  /// CUSTODY-1: whether validators attest deposits and payments. Otherwise the custodian books them alone.
  public var hasSources: Bool { custody?.sources.isEmpty == false }

  /// A lone custodian is source 0.
  package func pays(from source: SourceID) -> Bool { Int(source) < max(1, custody?.sources.count ?? 0) }

  /// GAP-2: nil stands for the funds, which are the house's capital and the insurance fund.
  public func gapAllowance(of underlying: UnderlyingID) -> Amount? {
    Int(underlying) < allowances.count && allowances[Int(underlying)] >= 0 ? allowances[Int(underlying)] : nil
  }

  /// RAISE-4, in ppm.
  public func leastPriceRange(of underlying: UnderlyingID) -> Int64 {
    max(risk.priceRange, Int(underlying) < priceRanges.count ? priceRanges[Int(underlying)] : 0)
  }

  /// False once a quorum has ended the underlying's perpetual (PERP-9).
  public func allowsPerpetual(of underlying: UnderlyingID) -> Bool {
    Int(underlying) < perpetualSwitches.count && perpetualSwitches[Int(underlying)] == 1
  }

  /// SAFE-1: a sentence for each value outside its safe range. A test network may do without liquidation.
  public func unsafeValues(isTestNetwork: Bool) -> [String] {
    MarketParameter.all.filter { $0.section != .custody && !(isTestNetwork && $0.name == "liquidation.enabled") }
      .compactMap { value(of: $0).flatMap($0.restricted(by: .newest).fault) }
  }

  public subscript(role: MarketRole) -> PublicKey {
    get {
      switch role {
      case .custodian: custodian
      case .listingAuthority: listingAuthority
      case .riskManager: controls.manager ?? .zero
      }
    }
    set {
      switch role {
      case .custodian: custodian = newValue
      case .listingAuthority: listingAuthority = newValue
      case .riskManager: controls.appoint(newValue)
      }
    }
  }

  /// Which values contradict each other, as a sentence; nil if none do.
  package var fault: String? {
    risk.fault() ?? fees.fault() ?? liquidation.fault() ?? trading.fault() ?? custody?.fault()
  }

  /// Nil for the custody parameters of a network without that section.
  public func value(of parameter: MarketParameter) -> MarketSetting.Value? {
    if parameter.section == .custody, custody == nil { return nil }
    switch parameter.kind {
    case .number(let place, _, let unit): return .number(self[keyPath: place] / unit.scale)
    case .tiers: return .numbers(fees.tiers.flatMap { [$0.turnover, $0.rates.taker, $0.rates.maker] })
    case .sources: return .names(custody?.sources ?? [])
    }
  }

  /// GOV-1: takes a value that is within its range. Otherwise nothing changes, and the result says why.
  package mutating func take(_ setting: MarketSetting) -> String? {
    guard let parameter = MarketParameter(code: setting.code, underlyings: underlyings),
      parameter.exists(among: underlyings)
    else { return "there is no parameter \(setting.code)" }
    if case .sources = parameter.kind, !hasSources {
      return "\(parameter.name) cannot change, because the custodian of this network books its funds alone"
    }
    switch (parameter.kind, setting.value) {
    case (.number(let place, _, let unit), .number(let number)):
      if let fault = parameter.fault(in: setting.value) { return fault }
      self[keyPath: place] = number * unit.scale
    case (.tiers, .numbers(let numbers)) where numbers.count.isMultiple(of: 3):
      fees.tiers = stride(from: 0, to: numbers.count, by: 3).map {
        FeeTier(turnover: numbers[$0], taker: numbers[$0 + 1], maker: numbers[$0 + 2])
      }
    case (.sources, .names(let names)) where names.starts(with: custody?.sources ?? []): custody?.sources = names
    default: return "\(parameter.name) must be \(parameter.range)"
    }
    return nil
  }

  /// GOV-2: whether a valid setting can hurt a trader. A lower margin can too: it moves the scenarios, and risks the funds.
  func needsNotice(for setting: MarketSetting, isTestNetwork: Bool, funds: Amount) -> Bool {
    if setting.parameter?.section == .custody, custody == nil { return true }
    guard let parameter = MarketParameter(code: setting.code), let present = value(of: parameter),
      present != setting.value
    else { return false }
    guard case (.number(let old), .number(let new)) = (present, setting.value) else {
      return parameter.section != .custody
    }
    if parameter.section == .governance { return new < old && !isTestNetwork }
    if parameter.section == .gaps { return (new < 0 ? funds : new) > (old < 0 ? funds : old) && !isTestNetwork }
    // A lower limit of the premium is the remedy against a trader who moves the funding, so it cannot wait (PERP-6).
    if parameter.section == .funding { return new > old }
    return new > old || !["fees.takerPpm", "fees.makerPpm"].contains(parameter.name)
  }

  /// GOV-2: how long the present terms can hold back money whose owner wants to leave before a setting applies.
  func timeToLeave(before setting: MarketSetting) -> Timestamp {
    if setting.parameter?.section == .custody { return custody?.delay ?? 0 }
    return setting.parameter?.name == "liquidation.fundNoticeSeconds" ? liquidation.fundNotice : 0
  }

  // MARK: Places for `MarketParameter`

  var liquidationSwitch: Int64 {
    get { liquidation.isOn ? 1 : 0 }
    set { liquidation.isOn = newValue == 1 }
  }

  var custodyLimits: CustodyTerms {
    get { custody ?? .unrestricted }
    set { custody = newValue }
  }
}
