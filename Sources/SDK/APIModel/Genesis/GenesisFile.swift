// The genesis as a file that people can read and edit: JSON, with every amount a decimal string.

public import ChainModel
import ClearingModel
import FoundationEssentials
import Glibc
public import Governance
import Platform
import Primitives
import Threshold

/// Why a genesis file was refused.
public struct GenesisError: Error, CustomStringConvertible {
  public var description: String
  /// As the file has it; nil where it is not one value that is wrong.
  var value: String?

  init(_ text: String, value: String? = nil) {
    description = text
    self.value = value
  }
}

/// The document. docs/spec/market/clearing lists the market's parameters with their defaults.
public struct GenesisFile: Codable, Sendable {
  public struct Validator: Codable, Sendable {
    public var name: String
    public var key: String
    /// host:port
    public var address: String
    /// What its operator tells: who runs it, in whose network, where, and which version.
    public var operatorName: String?
    public var network: String?
    public var country: String?
    public var version: String?

    public init(name: String, key: String, address: String, data: OperatorData = OperatorData()) {
      self.name = name
      self.key = key
      self.address = address
      func told(_ text: String) -> String? { text.isEmpty ? nil : text }
      operatorName = told(data.operatorName)
      network = told(data.network)
      country = told(data.country)
      version = told(data.version)
    }

    var data: OperatorData {
      OperatorData(
        operatorName: operatorName ?? "", network: network ?? "", country: country ?? "", version: version ?? "")
    }
  }

  public struct Funded: Codable, Sendable {
    public var account: String
    public var amount: String

    public init(account: String, amount: String) {
      self.account = account
      self.amount = amount
    }
  }

  public struct Instrument: Codable, Sendable {
    public var name: String
    public var tick: String
    public var lot: String

    public init(name: String, tick: String, lot: String) {
      self.name = name
      self.tick = tick
      self.lot = lot
    }
  }

  /// Portfolio margin parameters, in parts per million. A genesis file may leave out any of them.
  public struct Risk: Codable, Sendable {
    /// Minimum price range of the scenarios.
    public var priceRangePpm: Int64?
    /// Maximum price range, reached after large index moves (Z4). The range is constant unless this exceeds
    /// `priceRangePpm`.
    public var priceRangeMostPpm: Int64?
    /// Charge per short option contract, as a fraction of the index.
    public var shortOptionPpm: Int64?
    /// Charge on net delta, as a fraction of the index.
    public var deltaPpm: Int64?
    /// Fraction of the worst scenario loss in the maintenance margin.
    public var maintenancePpm: Int64?
    /// Fraction of the short-option charge in the maintenance margin.
    public var maintenanceShortOptionPpm: Int64?
    /// Weight of each expiry's own loss (basis risk).
    public var basisPpm: Int64?
    /// Fraction of the vega offset between expiries that is charged.
    public var vegaPpm: Int64?
    /// Skew shock to the volatility two standard deviations from the forward.
    public var skewPpm: Int64?
    /// Fraction of the volatility shock used in the term structure scenarios.
    public var termPpm: Int64?
    /// Haircut on a long option's value.
    public var haircutPpm: Int64?
    /// Maximum move of a fitted surface per round, in annual volatility (SURF-4). 0 disables SVI fitting.
    public var surfaceMovePpm: Int64?

    public init(
      priceRangePpm: Int64? = nil, priceRangeMostPpm: Int64? = nil, shortOptionPpm: Int64? = nil,
      deltaPpm: Int64? = nil, maintenancePpm: Int64? = nil, maintenanceShortOptionPpm: Int64? = nil,
      basisPpm: Int64? = nil, vegaPpm: Int64? = nil, skewPpm: Int64? = nil, termPpm: Int64? = nil,
      haircutPpm: Int64? = nil, surfaceMovePpm: Int64? = nil
    ) {
      self.priceRangePpm = priceRangePpm
      self.priceRangeMostPpm = priceRangeMostPpm
      self.shortOptionPpm = shortOptionPpm
      self.deltaPpm = deltaPpm
      self.maintenancePpm = maintenancePpm
      self.maintenanceShortOptionPpm = maintenanceShortOptionPpm
      self.basisPpm = basisPpm
      self.vegaPpm = vegaPpm
      self.skewPpm = skewPpm
      self.termPpm = termPpm
      self.haircutPpm = haircutPpm
      self.surfaceMovePpm = surfaceMovePpm
    }
  }

  public struct Fees: Codable, Sendable {
    public var takerPpm: Int64
    public var makerPpm: Int64
    public var premiumCapPpm: Int64
    /// Number of whole days before today whose turnover counts for the tiers; 30 if left out.
    public var turnoverDays: Int64?
    public var tiers: [FeeTier]?
  }

  /// What trades cost from a turnover in USD on; a negative maker's fee is a rebate.
  public struct FeeTier: Codable, Sendable {
    public var turnover: DecimalText
    public var takerPpm: Int64
    /// Negative for a rebate.
    public var makerPpm: Int64
  }

  /// Liquidation parameters (see `docs/spec/market/clearing`). What a genesis file leaves out has its default.
  public struct Liquidation: Codable, Sendable {
    /// If false, a margin call only restricts the account to reducing orders.
    public var enabled: Bool?
    /// Opening balance of the insurance fund, in USD.
    public var insurance: DecimalText?
    /// Opening balance of the house's capital.
    public var houseCapital: DecimalText?
    /// Time without liquidations after a price outage. From protocol version 3, accounts that hold the underlying
    /// cannot pay out in it either.
    public var graceSeconds: Int64?
    /// Minimum lock-up of a default fund contribution.
    public var fundNoticeSeconds: Int64?
    public var bookTurns: Int64?
    public var auctionTurns: Int64?
    public var lastTurns: Int64?

    public init(
      enabled: Bool? = nil, insurance: String? = nil, houseCapital: String? = nil, graceSeconds: Int64? = nil,
      fundNoticeSeconds: Int64? = nil, bookTurns: Int64? = nil, auctionTurns: Int64? = nil, lastTurns: Int64? = nil
    ) {
      self.enabled = enabled
      self.insurance = insurance
      self.houseCapital = houseCapital
      self.graceSeconds = graceSeconds
      self.fundNoticeSeconds = fundNoticeSeconds
      self.bookTurns = bookTurns
      self.auctionTurns = auctionTurns
      self.lastTurns = lastTurns
    }
  }

  /// Key generation, in blocks; what is left out has its default (see `docs/spec/cryptography/threshold.md`).
  public struct Keys: Codable, Sendable {
    public var epochBlocks: UInt64?
    public var windowBlocks: UInt64?

    public init(epochBlocks: UInt64? = nil, windowBlocks: UInt64? = nil) {
      self.epochBlocks = epochBlocks
      self.windowBlocks = windowBlocks
    }
  }

  /// Price bands (B1 to B3), in parts per million of the mark, the index and volatility, and lengths of call auctions
  /// (PHASE-4). Each is off if it is 0 or left out.
  public struct Trading: Codable, Sendable {
    /// How far beyond the mark an order may be priced. The larger of this width and `limitOfIndexPpm` applies.
    public var limitOfMarkPpm: Int64?
    public var limitOfIndexPpm: Int64?
    /// How far from the mark the book may trade. The larger of this width and `bandOfIndexPpm` applies.
    public var bandOfMarkPpm: Int64?
    public var bandOfIndexPpm: Int64?
    /// For options, replaces the widths based on the mark and the index.
    public var limitOfVolatilityPpm: Int64?
    /// For options, replaces the widths based on the mark and the index.
    public var bandOfVolatilityPpm: Int64?
    public var openingAuctionSeconds: Int64?
    public var volatilityAuctionSeconds: Int64?
    public var outageAuctionSeconds: Int64?
    /// Only in a genesis file: the share of an incoming order that the oldest order at a price gets. The others share
    /// the rest. Time priority alone applies if it is left out.
    public var firstSharePpm: Int64?
    /// Only in a genesis file, in contracts.
    public var leastAllocation: String?

    public init(
      limitOfMarkPpm: Int64? = nil, limitOfIndexPpm: Int64? = nil, bandOfMarkPpm: Int64? = nil,
      bandOfIndexPpm: Int64? = nil, limitOfVolatilityPpm: Int64? = nil, bandOfVolatilityPpm: Int64? = nil,
      openingAuctionSeconds: Int64? = nil, volatilityAuctionSeconds: Int64? = nil, outageAuctionSeconds: Int64? = nil,
      firstSharePpm: Int64? = nil, leastAllocation: String? = nil
    ) {
      self.limitOfMarkPpm = limitOfMarkPpm
      self.limitOfIndexPpm = limitOfIndexPpm
      self.bandOfMarkPpm = bandOfMarkPpm
      self.bandOfIndexPpm = bandOfIndexPpm
      self.limitOfVolatilityPpm = limitOfVolatilityPpm
      self.bandOfVolatilityPpm = bandOfVolatilityPpm
      self.openingAuctionSeconds = openingAuctionSeconds
      self.volatilityAuctionSeconds = volatilityAuctionSeconds
      self.outageAuctionSeconds = outageAuctionSeconds
      self.firstSharePpm = firstSharePpm
      self.leastAllocation = leastAllocation
    }
  }

  /// Custody sources and withdrawal limits (CUSTODY-1 to CUSTODY-8). Without sources, the custodian alone books funds.
  public struct Custody: Codable, Sendable {
    public var sources: [String]
    /// The smallest withdrawal.
    public var least: DecimalText?
    /// The most that one owner may withdraw in a day, in USD.
    public var accountDaily: DecimalText?
    public var networkDaily: DecimalText?
    /// An owner's withdrawals are delayed once their sum in a day reaches this.
    public var largeFrom: DecimalText?
    public var delaySeconds: Int64?
    /// How long a withdrawal may be paid.
    public var lifetimeSeconds: Int64?
  }

  /// The chain whose state this one begins with (RESUME-3).
  public struct Resume: Codable, Sendable {
    public var chain: String
    public var height: UInt64
    public var block: String
    /// Nanoseconds since 1970 of the last block.
    public var timestamp: Int64
    public var stateRoot: String
    public var groupKey: String?
    public var committee: UInt64
    /// RESUME-5
    public var attempt: UInt8?
  }

  /// SHARD-1: the network that holds a shard's money.
  public struct Anchor: Codable, Sendable {
    public var chain: HashText
    public var groupKey: HashText

    public init(chain: String, groupKey: String) {
      self.chain = chain
      self.groupKey = groupKey
    }
  }

  public var name: String
  /// "test" allows a market clock of its own.
  public var network: String
  /// ISO 8601.
  public var time: String
  public var clockStart: String?
  public var clockRate: Int64?
  public var underlyings: [String]
  public var validators: [Validator]
  public var custodian: String
  public var listingAuthority: String
  public var accounts: [Funded]
  public var instruments: [Instrument]
  /// LIST-1; from protocol version 3.
  public var listingRules: [ListingRuleDocument]?
  public var risk: Risk?
  public var fees: Fees?
  public var liquidation: Liquidation?
  public var keys: Keys?
  public var trading: Trading?
  public var custody: Custody?
  /// Of the protocol (V10); 1 where it is left out.
  public var protocolVersion: UInt32?
  public var resume: Resume?
  /// VER-8: by name, those that start at another value than their initial one.
  public var parameters: [String: Int64]?
  public var sealing: Sealing?
  public var anchor: Anchor?

  public init(
    name: String, network: String, time: String, clockStart: String? = nil, clockRate: Int64? = nil,
    underlyings: [String], validators: [Validator], custodian: String, listingAuthority: String, accounts: [Funded],
    instruments: [Instrument], risk: Risk? = nil, fees: Fees? = nil, liquidation: Liquidation? = nil, keys: Keys? = nil,
    trading: Trading? = nil, custody: Custody? = nil, protocolVersion: UInt32? = nil, resume: Resume? = nil,
    parameters: [String: Int64]? = nil, sealing: Sealing? = nil
  ) {
    self.name = name
    self.network = network
    self.time = time
    self.clockStart = clockStart
    self.clockRate = clockRate
    self.underlyings = underlyings
    self.validators = validators
    self.custodian = custodian
    self.listingAuthority = listingAuthority
    self.accounts = accounts
    self.instruments = instruments
    self.risk = risk
    self.fees = fees
    self.liquidation = liquidation
    self.keys = keys
    self.trading = trading
    self.custody = custody
    self.protocolVersion = protocolVersion
    self.resume = resume
    self.parameters = parameters
    self.sealing = sealing
  }

  /// The genesis that it describes; throws with a sentence that names the entry at fault.
  public func genesis() throws(GenesisError) -> Genesis {
    var nodes: [GenesisValidator] = []
    for entry in validators {
      let key = try roleKey(entry.key, "validator \(entry.name)")
      guard let address = SocketAddressText(entry.address) else {
        throw fault(
          "validator \(entry.name)", "address \"\(entry.address)\" is not host:port", at: entry.address)
      }
      nodes.append(
        GenesisValidator(name: entry.name, key: key, host: address.host, port: address.port, data: entry.data))
    }
    let time: Timestamp = try typed(self.time, "time") { (text) throws(TypedValueError) in try TypedTime(text).time }
    var start: Timestamp = time
    if let clockStart {
      start = try typed(clockStart, "clockStart") { (text) throws(TypedValueError) in try TypedTime(text).time }
    }
    let custodian = try roleKey(custodian, "custodian")
    let authority = try roleKey(listingAuthority, "listingAuthority")
    let terms = underlyings.map { UnderlyingTerms(symbol: $0.uppercased()) }
    var market = MarketGenesis(
      network: network, time: time, clockStart: start, clockRate: clockRate ?? 1, underlyings: terms,
      custodian: custodian, listingAuthority: authority, validators: nodes.map(\.key))
    market.listings = try listings(terms)
    for entry in listingRules ?? [] { market.listingRules.append(try entry.rule(underlyings: terms)) }
    market.listingRules.sort { $0.underlying < $1.underlying }
    market.accounts = try funds()
    if let risk {
      market.risk.priceRange = risk.priceRangePpm ?? market.risk.priceRange
      market.risk.priceRangeMost = risk.priceRangeMostPpm ?? market.risk.priceRangeMost
      market.risk.shortOption = risk.shortOptionPpm ?? market.risk.shortOption
      market.risk.delta = risk.deltaPpm ?? market.risk.delta
      market.risk.maintenance = risk.maintenancePpm ?? market.risk.maintenance
      market.risk.maintenanceShortOption = risk.maintenanceShortOptionPpm ?? market.risk.maintenanceShortOption
      market.risk.basis = risk.basisPpm ?? market.risk.basis
      market.risk.vega = risk.vegaPpm ?? market.risk.vega
      market.risk.skew = risk.skewPpm ?? market.risk.skew
      market.risk.term = risk.termPpm ?? market.risk.term
      market.risk.haircut = risk.haircutPpm ?? market.risk.haircut
      market.risk.surfaceMove = risk.surfaceMovePpm ?? market.risk.surfaceMove
    }
    if let fees { market.fees = try schedule(fees) }
    if let liquidation { market.liquidation = try parameters(liquidation) }
    if let trading { market.trading = try rules(trading) }
    market.custody = try custody.map(custodyTerms)
    if let anchor {
      guard let chain = Digest(hex: anchor.chain), let key = PublicKey(hex: anchor.groupKey) else {
        throw fault("anchor", "chain or groupKey is not 64 hex digits")
      }
      market.anchor = AnchorTerms(chain: chain, groupKey: key)
    }
    let window = keys?.windowBlocks ?? 8
    let schedule = KeyScheduleSettings(
      epochBlocks: keys?.epochBlocks ?? 200,
      windows: CeremonyWindows(keys: window, dealing: window, complaints: window, life: window))
    var genesis = Genesis(
      name: name, validators: nodes, market: market, keys: schedule, resume: try resume.map(resumePoint),
      version: protocolVersion ?? 1, parameters: try parameterValues())
    genesis.resumeAttempt = resume?.attempt
    if let text = genesis.fault() ?? unsafeValue(in: genesis) { throw GenesisError(text) }
    return genesis
  }

  /// SAFE-1: a resumed chain and a shard inherit their values from a genesis that may be older than the rule.
  private func unsafeValue(in genesis: Genesis) -> String? {
    let rules = ProtocolRules(version: genesis.version)
    guard rules.requiresSafeTerms, resume == nil, anchor == nil else { return nil }
    return MarketTerms(genesis.market).unsafeValues(isTestNetwork: network == "test").first
      ?? genesis.parameters.compactMap { $0.fault(under: rules) }.first
  }

  private func parameterValues() throws(GenesisError) -> [ParameterValue] {
    let given: [String: Int64] = try parametersWithSealing()
    if let unknown = given.keys.sorted().first(where: { Parameter(name: $0) == nil }) {
      let names = Parameter.allCases.map(\.name).joined(separator: ", ")
      throw fault("parameters", "\"\(unknown)\" is not a parameter; use one of \(names)", at: unknown)
    }
    if given[Parameter.sealing.name] == 1, keys?.epochBlocks == 0 {
      throw fault(
        "sealing", "sealed orders need a group key; remove sealing, or set keys.epochBlocks above 0", at: "epochBlocks")
    }
    let values = Parameter.allCases.compactMap { parameter in
      given[parameter.name].map { ParameterValue(parameter, $0) }
    }
    return values.sorted { $0.parameter.rawValue < $1.parameter.rawValue }
  }

  private func resumePoint(_ given: Resume) throws(GenesisError) -> ResumePoint {
    guard let chain = Digest(hex: given.chain), let block = Digest(hex: given.block),
      let root = Digest(hex: given.stateRoot), let key = PublicKey(hex: given.groupKey ?? PublicKey.zero.hex)
    else { throw fault("resume", "chain, block, stateRoot or groupKey is not 64 hex digits") }
    guard given.height < ordinalLimit - 1, given.committee < ordinalLimit else {
      throw fault("resume", "height and committee must be below \(ordinalLimit - 1)")
    }
    return ResumePoint(
      chain: chain, height: given.height, block: block, timestamp: given.timestamp, stateRoot: root, groupKey: key,
      committee: given.committee)
  }

  private func parameters(_ given: Liquidation) throws(GenesisError) -> LiquidationParameters {
    var result = LiquidationParameters()
    result.isOn = given.enabled ?? result.isOn
    result.insurance = try money(given.insurance, "liquidation.insurance")
    result.houseCapital = try money(given.houseCapital, "liquidation.houseCapital")
    let year = 365 * Duration64.day / Duration64.second
    if let seconds = given.graceSeconds { result.grace = min(max(-1, seconds), year + 1) * Duration64.second }
    if let seconds = given.fundNoticeSeconds { result.fundNotice = min(max(-1, seconds), year + 1) * Duration64.second }
    result.bookTurns = given.bookTurns ?? result.bookTurns
    result.auctionTurns = given.auctionTurns ?? result.auctionTurns
    result.lastTurns = given.lastTurns ?? result.lastTurns
    return result
  }

  private func schedule(_ given: Fees) throws(GenesisError) -> FeeSchedule {
    var result = FeeSchedule(taker: given.takerPpm, maker: given.makerPpm, premiumCap: given.premiumCapPpm)
    result.days = given.turnoverDays ?? result.days
    for tier in given.tiers ?? [] {
      let turnover = try money(tier.turnover, "fees.tiers")
      result.tiers.append(ClearingModel.FeeTier(turnover: turnover, taker: tier.takerPpm, maker: tier.makerPpm))
    }
    return result
  }

  private func rules(_ given: Trading) throws(GenesisError) -> TradingRules {
    // Anything longer than an hour is refused by the engine; cut here so that the product fits.
    func span(_ seconds: Int64?) -> Timestamp { min(max(-1, seconds ?? 0), 3_601) * Duration64.second }
    var result = TradingRules()
    result.limitOfMark = given.limitOfMarkPpm ?? 0
    result.limitOfIndex = given.limitOfIndexPpm ?? 0
    result.bandOfMark = given.bandOfMarkPpm ?? 0
    result.bandOfIndex = given.bandOfIndexPpm ?? 0
    result.limitOfVolatility = given.limitOfVolatilityPpm ?? 0
    result.bandOfVolatility = given.bandOfVolatilityPpm ?? 0
    result.openingAuction = span(given.openingAuctionSeconds)
    result.volatilityAuction = span(given.volatilityAuctionSeconds)
    result.outageAuction = span(given.outageAuctionSeconds)
    result.firstShare = given.firstSharePpm ?? result.firstShare
    if let text = given.leastAllocation { result.leastAllocation = try quantity(text, "trading.leastAllocation") }
    return result
  }

  func custodyTerms(_ given: Custody) throws(GenesisError) -> CustodyTerms {
    var result = CustodyTerms(sources: given.sources)
    if given.least != nil { result.least = try money(given.least, "custody.least") }
    if given.accountDaily != nil { result.accountDaily = try money(given.accountDaily, "custody.accountDaily") }
    if given.networkDaily != nil { result.networkDaily = try money(given.networkDaily, "custody.networkDaily") }
    if given.largeFrom != nil { result.largeFrom = try money(given.largeFrom, "custody.largeFrom") }
    // Anything longer is refused by the engine; cut here so that the product fits.
    let most = CustodyTerms.maxSpan / Duration64.second + 1
    if let seconds = given.delaySeconds { result.delay = min(max(-1, seconds), most) * Duration64.second }
    if let seconds = given.lifetimeSeconds { result.lifetime = min(max(-1, seconds), most) * Duration64.second }
    return result
  }

  private func money(_ text: String?, _ place: String) throws(GenesisError) -> Amount {
    guard let text else { return 0 }
    return try typed(text, place) { (text) throws(TypedValueError) in try TypedDecimal.money(text) }
  }

  private func quantity(_ text: String, _ place: String) throws(GenesisError) -> Quantity {
    try typed(text, place) { (text) throws(TypedValueError) in try TypedDecimal.quantity(text) }
  }

  private func typed(_ text: String, _ place: String, parse: (String) throws(TypedValueError) -> Int64)
    throws(GenesisError) -> Int64
  {
    do {
      return try parse(text)
    } catch {
      throw fault(place, error.description, at: text)
    }
  }

  private func listings(_ terms: [UnderlyingTerms]) throws(GenesisError) -> [Listing] {
    var result: [Listing] = []
    for entry in instruments {
      guard let id = try? InstrumentName.resolve(entry.name, underlyings: terms) else {
        throw fault(
          "instrument \(entry.name)", "not a name such as BTC-27MAR26-100000-C of a listed underlying", at: entry.name)
      }
      let tick: Price = try money(entry.tick, "instrument \(entry.name): tick")
      let lot: Quantity = try quantity(entry.lot, "instrument \(entry.name): lot")
      result.append(Listing(instrument: id, tick: tick, lot: lot))
    }
    return result
  }

  private func funds() throws(GenesisError) -> [FundedAccount] {
    var result: [FundedAccount] = []
    var seen: Set<AccountID> = []
    for entry in accounts {
      let account = try account(entry.account, "account")
      guard seen.insert(account).inserted else { throw fault("account \(entry.account)", "funded twice") }
      let amount: Amount = try money(entry.amount, "account \(entry.account): amount")
      result.append(FundedAccount(account: account, amount: amount))
    }
    return result
  }

  func account(_ text: String, _ entry: String) throws(GenesisError) -> AccountID {
    do { return try AccountID(text: text) } catch { throw fault("\(entry) \(text)", "it \(error)", at: text) }
  }

  /// A public key, or the address of its account.
  private func roleKey(_ text: String, _ role: String) throws(GenesisError) -> PublicKey {
    guard PublicKey(hex: text) != nil || AccountID.resemblesAddress(text) else {
      throw fault(role, "expected a public key of 64 hex digits; `novation key show` prints it", at: text)
    }
    return PublicKey(words: try account(text, role).words)
  }

  private func fault(_ entry: String, _ what: String, at value: String? = nil) -> GenesisError {
    GenesisError("\(entry): \(what)", value: value)
  }

  /// Largest file read.
  public static let bytesMax = 64 << 20

  public static func load(_ path: String) throws(GenesisError) -> GenesisFile {
    let bytes: [UInt8]
    do {
      bytes = try FileAccess.read(path, limit: bytesMax)
    } catch {
      guard !FileAccess.exists(path) else { throw GenesisError(error.description) }
      throw GenesisError(
        HumanText.advise(
          error.description, "copy the network's genesis file there, or make one with `novation genesis create`"))
    }
    do {
      return try JSONText.read(strictly: bytes)
    } catch {
      throw GenesisError("\(path): \(error)")
    }
  }

  /// The genesis that a file describes; what is wrong with it is said with path and, where it is one value, line.
  public static func read(_ path: String) throws(GenesisError) -> Genesis { try readWithDocument(path).genesis }

  public static func readWithDocument(_ path: String) throws(GenesisError) -> (document: GenesisFile, genesis: Genesis)
  {
    let file = try load(path)
    do throws(GenesisError) {
      return (file, try file.genesis())
    } catch {
      let bytes = TextEncoding.utf8((try? FileAccess.read(path, limit: bytesMax)) ?? [])
      throw GenesisError("\(path)\(line(of: error.value, in: bytes)): \(error)")
    }
  }

  /// ":12" for the first line that has the word in quotes.
  private static func line(of word: String?, in bytes: [UInt8]) -> String {
    guard let word, let place = bytes.firstRange(of: Array("\"\(word)\"".utf8)) else { return "" }
    return ":\(bytes[..<place.lowerBound].count { $0 == UInt8(ascii: "\n") } + 1)"
  }

  public func render() -> String { JSONText.render(self) }
}
