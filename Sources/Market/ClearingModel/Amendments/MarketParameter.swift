// GOV-1: the market parameters by their names in the genesis file, with their ranges. Commands, routes and the engine read this list.

public import Governance
public import Primitives

public struct MarketParameter: Sendable {
  /// Values of different sections never constrain each other.
  public enum Section: String, CaseIterable, Sendable {
    case governance, risk, fees, trading, liquidation, custody
    /// GAP-2: named like risk parameters, but they change no margin.
    case gaps
    /// RAISE-4
    case ranges
    /// PERP-6
    case funding
    /// PERP-9
    case perpetuals

    /// Whether each underlying has its own parameter, whose name ends in the underlying's symbol.
    public var isByUnderlying: Bool { self == .gaps || self == .ranges || self == .perpetuals }

    var concernsPerpetuals: Bool { self == .funding || self == .perpetuals }
  }

  public enum Unit: Sendable {
    case plain, seconds, money, contracts, flag
    /// Money, or `MarketParameter.funds`.
    case allowance

    /// The engine's units in one of a proposal's.
    var scale: Int64 { self == .seconds ? Duration64.second : 1 }

    /// As the genesis file spells it.
    public func format(_ value: Int64) -> String {
      switch self {
      case .plain, .seconds: String(value)
      case .money: Decimal.format(value, scale: Decimal.moneyScale)
      case .allowance: value == MarketParameter.funds ? "funds" : Self.money.format(value)
      case .contracts: Decimal.format(value, scale: Decimal.quantityScale)
      case .flag: value == 0 ? "false" : value == 1 ? "true" : String(value)
      }
    }
  }

  public typealias Place = WritableKeyPath<MarketTerms, Int64> & Sendable

  public enum Kind: Sendable {
    case number(any Place, ClosedRange<Int64>, Unit)
    /// Rows of turnover, taker rate and maker rate.
    case tiers
    case sources
  }

  /// Its key in proposals and in the state. It is never used for another parameter.
  public let code: UInt8
  public let section: Section
  /// Such as `risk.priceRangePpm`.
  public private(set) var name: String
  public private(set) var kind: Kind

  /// GAP-2: the value of an allowance that follows the house's funds.
  public static let funds: Int64 = -1
  /// The underlying's symbol follows.
  public static let allowancePrefix: String = "risk.gapAllowance."
  /// The underlying's number is added.
  private static let allowanceCode: UInt8 = 128
  private static let rangeCode: UInt8 = 144
  private static let perpetualCode: UInt8 = 160
  /// PERP-6: the most that the premium can be for eight hours. No genesis states it, so it is not among `all`.
  public static let premiumLimit: MarketParameter = Self(
    176, .funding, "premiumLimitPpm", \.premiumLimitPpm, 0...10_000)
  /// The stop level covers a quarter of the price range, which must reach a future's step of 4 %.
  private static let safePriceRange: ClosedRange<Int64> = 160_000...900_000

  /// What it can be set to, as words that follow "must be".
  public var range: String {
    switch kind {
    case .number(_, let range, .allowance): "funds, or from 0 to \(range.upperBound / 1_000_000)"
    case .number(_, let range, _) where section == .ranges: "0, or from \(range.lowerBound) to \(range.upperBound)"
    case .number(_, let range, let unit) where range.count == 1: unit.format(range.lowerBound)
    case .number(_, _, .flag): "true or false"
    case .number(_, let range, let unit): "from \(unit.format(range.lowerBound)) to \(unit.format(range.upperBound))"
    case .tiers: "up to \(FeeSchedule.maxTiers) of TURNOVER:TAKER:MAKER, or none"
    case .sources: "the present sources and then new ones, up to \(CustodyTerms.maxSources)"
    }
  }

  /// As a proposal spells it.
  public func format(_ value: MarketSetting.Value) -> String {
    switch (kind, value) {
    case (.number(_, _, let unit), .number(let number)): return unit.format(number)
    case (_, .number(let number)): return String(number)
    case (_, .names(let names)): return names.joined(separator: ",")
    case (_, .numbers(let numbers)):
      let items = numbers.enumerated().map { $0.isMultiple(of: 3) ? "," + Unit.money.format($1) : ":\($1)" }
      return items.isEmpty ? "none" : String(items.joined().dropFirst())
    }
  }

  /// False for a value of an underlying that has not been added.
  func exists(among underlyings: [UnderlyingTerms]) -> Bool {
    !section.isByUnderlying || Int(code) % Limits.maxUnderlyings < underlyings.count
  }

  /// Why it cannot have this number, as a sentence. Nil if it can, and for values of other kinds.
  func fault(in value: MarketSetting.Value) -> String? {
    if section == .ranges, value == .number(0) { return nil }
    guard case (.number(_, let bounds, _), .number(let number)) = (kind, value), !bounds.contains(number) else {
      return nil
    }
    return "\(name) is \(format(value)), but must be \(range)"
  }

  /// SAFE-1: with the range that a new value must be in. Values in force may be outside it.
  public func restricted(by rules: ProtocolRules) -> Self {
    guard rules.requiresSafeTerms, !Mutant.has(.unsafeTermsAccepted) else { return self }
    guard let safe = Self.safeRanges[name], case .number(let place, _, let unit) = kind else { return self }
    var narrow = self
    narrow.kind = .number(place, safe, unit)
    return narrow
  }

  /// What a quorum can set on a network, with the ranges that it must keep to.
  public static func governed(under rules: ProtocolRules, underlyings: [UnderlyingTerms]) -> [Self] {
    all.map { $0.restricted(by: rules) } + ofEach(underlyings, under: rules) + ofPerpetuals(underlyings, under: rules)
  }

  /// The limit of the premium, and for each underlying whether it may have a perpetual (PERP-6, PERP-9).
  private static func ofPerpetuals(_ underlyings: [UnderlyingTerms], under rules: ProtocolRules) -> [Self] {
    guard rules.hasPerpetuals else { return [] }
    return [premiumLimit] + underlyings.indices.map { perpetualSwitch(of: UnderlyingID($0), among: underlyings) }
  }

  /// PERP-9: turning it off ends the underlying's perpetual after the notice, and keeps it from being listed again.
  public static func perpetualSwitch(of underlying: UnderlyingID, among underlyings: [UnderlyingTerms] = []) -> Self {
    var parameter = Self(
      perpetualCode &+ underlying, .perpetuals, "", \.perpetualSwitches[Int(underlying)], 0...1, .flag)
    parameter.name = "perpetual.enabled." + underlyings.symbol(of: underlying)
    return parameter
  }

  /// The parameters that each underlying has for itself: its gap allowance and its price range (GAP-2, RAISE-4).
  private static func ofEach(_ underlyings: [UnderlyingTerms], under rules: ProtocolRules) -> [Self] {
    guard rules.boundsGapLosses else { return [] }
    return [allowanceCode, rangeCode].flatMap { first in
      underlyings.indices.compactMap { Self(code: first &+ UInt8(clamping: $0), underlyings: underlyings) }
    }
  }

  /// `underlyings` give the value of an underlying its name.
  public init?(code: UInt8, underlyings: [UnderlyingTerms] = []) {
    if let found = Self.all.first(where: { $0.code == code }) {
      self = found
      return
    }
    if code == Self.premiumLimit.code {
      self = Self.premiumLimit
      return
    }
    if case let underlying = code &- Self.perpetualCode, Int(underlying) < Limits.maxUnderlyings {
      self = Self.perpetualSwitch(of: underlying, among: underlyings)
      return
    }
    if case let underlying = code &- Self.rangeCode, Int(underlying) < Limits.maxUnderlyings {
      self = Self(code, .ranges, "", \.priceRanges[Int(underlying)], Self.safePriceRange)
      name = "risk.priceRangePpm." + underlyings.symbol(of: underlying)
      return
    }
    let underlying = code &- Self.allowanceCode
    guard Int(underlying) < Limits.maxUnderlyings else { return nil }
    self = Self(code, .gaps, "", \.allowances[Int(underlying)], Self.funds...Limits.maxTransfer, .allowance)
    name = Self.allowancePrefix + underlyings.symbol(of: underlying)
  }

  public init?(name: String) {
    guard let found = Self.all.first(where: { $0.name == name }) else { return nil }
    self = found
  }

  private init(_ code: UInt8, _ section: Section, _ name: String, _ kind: Kind) {
    (self.code, self.section, self.name, self.kind) = (code, section, "\(section.rawValue).\(name)", kind)
  }

  private init(
    _ code: UInt8, _ section: Section, _ name: String, _ place: any Place, _ range: ClosedRange<Int64> = 0...1_000_000,
    _ unit: Unit = .plain
  ) {
    self.init(code, section, name, .number(place, range, unit))
  }

  private static let day: Int64 = 86_400
  private static let width: ClosedRange<Int64> = 0...10_000_000
  private static let money: ClosedRange<Int64> = 0...Limits.maxTransfer

  private static let safeRanges: [String: ClosedRange<Int64>] = [
    "governance.noticeSeconds": 1...7 * day, "risk.priceRangePpm": safePriceRange,
    "risk.maintenancePpm": 500_000...1_000_000, "liquidation.graceSeconds": 0...600,
  ]

  /// Those of a genesis, ascending by code. The values of single underlyings and of perpetuals are not among them.
  public static let all: [MarketParameter] = [
    Self(1, .governance, "noticeSeconds", \.notice, 1...30 * day, .seconds),
    Self(10, .risk, "priceRangePpm", \.risk.priceRange, 10_000...900_000),
    Self(11, .risk, "priceRangeMostPpm", \.risk.priceRangeMost, 0...900_000),
    Self(12, .risk, "shortOptionPpm", \.risk.shortOption),
    Self(13, .risk, "deltaPpm", \.risk.delta),
    Self(14, .risk, "maintenancePpm", \.risk.maintenance),
    Self(15, .risk, "maintenanceShortOptionPpm", \.risk.maintenanceShortOption),
    Self(16, .risk, "basisPpm", \.risk.basis),
    Self(17, .risk, "vegaPpm", \.risk.vega),
    Self(18, .risk, "skewPpm", \.risk.skew),
    Self(19, .risk, "termPpm", \.risk.term),
    Self(20, .risk, "haircutPpm", \.risk.haircut),
    Self(21, .risk, "surfaceMovePpm", \.risk.surfaceMove),
    Self(40, .fees, "takerPpm", \.fees.taker, 0...10_000),
    Self(41, .fees, "makerPpm", \.fees.maker, 0...10_000),
    Self(42, .fees, "premiumCapPpm", \.fees.premiumCap),
    Self(43, .fees, "turnoverDays", \.fees.days, 1...FeeSchedule.maxDays),
    Self(44, .fees, "tiers", .tiers),
    Self(60, .trading, "limitOfMarkPpm", \.trading.limitOfMark, width),
    Self(61, .trading, "limitOfIndexPpm", \.trading.limitOfIndex, width),
    Self(62, .trading, "bandOfMarkPpm", \.trading.bandOfMark, width),
    Self(63, .trading, "bandOfIndexPpm", \.trading.bandOfIndex, width),
    Self(64, .trading, "limitOfVolatilityPpm", \.trading.limitOfVolatility, width),
    Self(65, .trading, "bandOfVolatilityPpm", \.trading.bandOfVolatility, width),
    Self(66, .trading, "openingAuctionSeconds", \.trading.openingAuction, 0...3_600, .seconds),
    Self(67, .trading, "volatilityAuctionSeconds", \.trading.volatilityAuction, 0...3_600, .seconds),
    Self(68, .trading, "outageAuctionSeconds", \.trading.outageAuction, 0...3_600, .seconds),
    Self(69, .trading, "firstSharePpm", \.trading.firstShare),
    Self(70, .trading, "leastAllocation", \.trading.leastAllocation, 0...Limits.maxOrderQuantity, .contracts),
    // Without liquidation, contributions to the default fund could not leave and claims would never be paid.
    Self(80, .liquidation, "enabled", \.liquidationSwitch, 1...1, .flag),
    Self(81, .liquidation, "graceSeconds", \.liquidation.grace, 0...365 * day, .seconds),
    Self(82, .liquidation, "fundNoticeSeconds", \.liquidation.fundNotice, 0...365 * day, .seconds),
    Self(83, .liquidation, "bookTurns", \.liquidation.bookTurns, 1...10_000),
    Self(84, .liquidation, "auctionTurns", \.liquidation.auctionTurns, 1...10_000),
    Self(85, .liquidation, "lastTurns", \.liquidation.lastTurns, 1...10_000),
    Self(100, .custody, "sources", .sources),
    Self(101, .custody, "least", \.custodyLimits.least, money, .money),
    Self(102, .custody, "accountDaily", \.custodyLimits.accountDaily, money, .money),
    Self(103, .custody, "networkDaily", \.custodyLimits.networkDaily, money, .money),
    Self(104, .custody, "largeFrom", \.custodyLimits.largeFrom, money, .money),
    Self(105, .custody, "delaySeconds", \.custodyLimits.delay, 0...90 * day, .seconds),
    Self(106, .custody, "lifetimeSeconds", \.custodyLimits.lifetime, 60...90 * day, .seconds),
  ]
}

extension MarketSetting {
  public init(_ parameter: MarketParameter, _ value: Value) { self.init(code: parameter.code, value: value) }

  /// Nil for an unknown code.
  public var parameter: MarketParameter? { MarketParameter(code: code) }

  public var changesMargin: Bool { [.risk, .ranges].contains(parameter?.section) }

  /// GAP-2, SAFE-1: why a proposal cannot contain it under these rules, whatever the other terms are.
  public func fault(under rules: ProtocolRules) -> String? {
    guard rules.boundsGapLosses, rules.requiresSafeTerms, rules.hasPerpetuals else {
      return EarlierRules.fault(in: self, under: rules)
    }
    guard let parameter, !parameter.section.isByUnderlying, parameter.section != .custody else { return nil }
    return parameter.restricted(by: rules).fault(in: value)
  }
}
