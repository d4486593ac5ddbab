// What a market is born with.

public import Primitives
public import Wire

public struct UnderlyingTerms: Hashable, Sendable, WireCodable {
  /// Upper-case letters and digits, at most 8: "BTC".
  public var symbol: String

  public init(symbol: String) { self.symbol = symbol }
  public func encode(to writer: inout WireWriter) { writer.write(symbol) }
  public init(from reader: inout WireReader) throws(WireError) { symbol = try reader.readString(limit: 8) }
}

extension [UnderlyingTerms] {
  /// A question mark for an underlying that is newer than this list.
  public func symbol(of underlying: UnderlyingID) -> String {
    Int(underlying) < count ? self[Int(underlying)].symbol : "?"
  }
}

public struct FundedAccount: Hashable, Sendable, WireCodable {
  public var account: AccountID
  public var amount: Amount

  public init(account: AccountID, amount: Amount) {
    self.account = account
    self.amount = amount
  }
  public func encode(to writer: inout WireWriter) {
    writer.write(account)
    writer.write(amount)
  }
  public init(from reader: inout WireReader) throws(WireError) {
    account = try reader.readBytes32()
    amount = try reader.read()
  }
}

/// Parameters of the margin, in parts per million; the volatility shocks are those of `VolatilityShock`.
public struct RiskParameters: Hashable, Sendable {
  /// Minimum price range of the scenarios, in ppm of the price (rule 21, Z4, SAFE-1). A quorum can also set one for
  /// each underlying (RAISE-4).
  public var priceRange: Int64 = 180_000
  /// Maximum of the adaptive price range (Z4).
  public var priceRangeMost: Int64 = 400_000
  /// Initial margin per short option contract, in ppm of the index (rule 22).
  public var shortOption: Int64 = 5_000
  /// Initial margin on net delta, in ppm of the index (rule 22).
  public var delta: Int64 = 10_000
  /// Fraction of the worst scenario loss in the maintenance margin (rule 23).
  public var maintenance: Int64 = 800_000
  /// Fraction of the short-option charge in the maintenance margin (rule 23).
  public var maintenanceShortOption: Int64 = 600_000
  /// Weight of each expiry's own loss (Z1). A new genesis states 250,000.
  public var basis: Int64 = 500_000
  /// Fraction of the vega offset between expiries that is charged (Z2).
  public var vega: Int64 = 200_000
  /// Skew shock to the volatility two standard deviations from the forward (rule 21).
  public var skew: Int64 = 250_000
  /// Fraction of the volatility shock used in the term structure scenarios (rule 21).
  public var term: Int64 = 500_000
  /// Haircut on a long option's value (Z3).
  public var haircut: Int64 = 20_000
  /// Maximum unconfirmed move of a surface per round, in ppm of annual volatility (SURF-4). 0 disables all checks
  /// of surfaces.
  public var surfaceMove: Int64 = 0

  /// What a genesis means where it names no value. That can never change, because the chain's identity depends on it.
  public init() {}

  /// What a new network is founded with. Its forwards all follow the index and drift apart only slowly (BASIS-1), so a hedge
  /// between expiries needs half the weight. Under earlier rules one forward could stay behind in a gap.
  public init(forNewNetworkUnder rules: ProtocolRules) {
    guard rules.forwardsFollowGaps else { return }
    basis = 250_000
  }

  private var all: [(name: String, value: Int64, bounds: ClosedRange<Int64>)] {
    let share: ClosedRange<Int64> = 0...1_000_000
    return [
      ("priceRange", priceRange, 10_000...900_000), ("priceRangeMost", priceRangeMost, 0...900_000),
      ("shortOption", shortOption, share), ("delta", delta, share), ("maintenance", maintenance, share),
      ("maintenanceShortOption", maintenanceShortOption, share), ("basis", basis, share), ("vega", vega, share),
      ("skew", skew, share), ("term", term, share), ("haircut", haircut, share), ("surfaceMove", surfaceMove, share),
    ]
  }

  /// What is wrong with them, as a sentence; nil if nothing is.
  package func fault() -> String? {
    all.first { !$0.bounds.contains($0.value) }.map { name, value, bounds in
      "risk: \(name) must be \(bounds.lowerBound) to \(bounds.upperBound) ppm, not \(value)"
    }
  }
}

extension RiskParameters: WireCodable {
  public func encode(to writer: inout WireWriter) { for (_, value, _) in all { writer.write(value) } }
  public init(from reader: inout WireReader) throws(WireError) {
    priceRange = try reader.read()
    priceRangeMost = try reader.read()
    shortOption = try reader.read()
    delta = try reader.read()
    maintenance = try reader.read()
    maintenanceShortOption = try reader.read()
    basis = try reader.read()
    vega = try reader.read()
    skew = try reader.read()
    term = try reader.read()
    haircut = try reader.read()
    surfaceMove = try reader.read()
  }
}

public struct MarketGenesis: Hashable, Sendable {
  /// "test" networks may have a market clock of their own.
  public var network: String
  /// Real time of the genesis block; rounds count from here.
  public var time: Timestamp
  /// Market time at `time`, and how many market seconds pass in a real one.
  public var clockStart: Timestamp
  public var clockRate: Int64
  public var underlyings: [UnderlyingTerms]
  public var listings: [Listing]
  public var custodian: PublicKey
  public var listingAuthority: PublicKey
  /// Identity keys, in committee order: they publish prices.
  public var validators: [PublicKey]
  public var accounts: [FundedAccount]
  public var risk: RiskParameters
  public var fees: FeeSchedule
  public var liquidation: LiquidationParameters
  public var trading: TradingRules
  /// CUSTODY-1: nil where the custodian alone says what came in.
  public var custody: CustodyTerms?
  /// SHARD-1: nil unless the network is a shard.
  public var anchor: AnchorTerms?
  /// LIST-1: the rules in force from the first block, ascending by underlying.
  public var listingRules: [ListingRule] = []

  public init(
    network: String, time: Timestamp, clockStart: Timestamp? = nil, clockRate: Int64 = 1,
    underlyings: [UnderlyingTerms], listings: [Listing] = [], custodian: PublicKey, listingAuthority: PublicKey,
    validators: [PublicKey], accounts: [FundedAccount] = [], risk: RiskParameters = RiskParameters(),
    fees: FeeSchedule = FeeSchedule(), liquidation: LiquidationParameters = LiquidationParameters(),
    trading: TradingRules = TradingRules(), custody: CustodyTerms? = nil, anchor: AnchorTerms? = nil
  ) {
    self.network = network
    self.time = time
    self.clockStart = clockStart ?? time
    self.clockRate = clockRate
    self.underlyings = underlyings
    self.listings = listings
    self.custodian = custodian
    self.listingAuthority = listingAuthority
    self.validators = validators
    self.accounts = accounts
    self.risk = risk
    self.fees = fees
    self.liquidation = liquidation
    self.trading = trading
    self.custody = custody
    self.anchor = anchor
  }
}

extension MarketGenesis: WireCodable {
  public func encode(to writer: inout WireWriter) {
    // No network is without a name, so an empty one in front says that terms of custody follow at the end.
    // Two say the same of an anchor, which excludes custody. Three announce listing rules, which precede all of that.
    if !listingRules.isEmpty {
      for _ in 0..<3 { writer.write("") }
      writer.write(listingRules)
    }
    for _ in 0..<(anchor != nil ? 2 : custody != nil ? 1 : 0) { writer.write("") }
    writer.write(network)
    writer.write(time)
    writer.write(clockStart)
    writer.write(clockRate)
    writer.write(underlyings)
    writer.write(listings)
    writer.write(custodian)
    writer.write(listingAuthority)
    writer.write(validators)
    writer.write(accounts)
    writer.write(risk)
    writer.write(fees)
    writer.write(liquidation)
    writer.write(trading)
    if let anchor { writer.write(anchor) } else if let custody { writer.write(custody) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    var marks: Int
    (network, marks) = try Self.readName(from: &reader)
    if network.isEmpty {
      listingRules = try reader.readArray(limit: Limits.maxUnderlyings)
      (network, marks) = try Self.readName(from: &reader)
      guard !listingRules.isEmpty else { throw reader.invalid("empty list of listing rules") }
    }
    time = try reader.read()
    clockStart = try reader.read()
    clockRate = try reader.read()
    underlyings = try reader.readArray(limit: Limits.maxUnderlyings)
    listings = try reader.readArray(limit: Limits.maxInstruments)
    custodian = try reader.readBytes32()
    listingAuthority = try reader.readBytes32()
    validators = try reader.readArray(limit: Limits.maxValidators)
    accounts = try reader.readArray(limit: Limits.maxAccounts)
    risk = try RiskParameters(from: &reader)
    fees = try FeeSchedule(from: &reader)
    liquidation = try LiquidationParameters(from: &reader)
    trading = try TradingRules(from: &reader)
    custody = marks == 1 ? try CustodyTerms(from: &reader) : nil
    anchor = marks == 2 ? try AnchorTerms(from: &reader) : nil
  }

  /// A name, and the number of empty ones before it, which is at most two.
  private static func readName(from reader: inout WireReader) throws(WireError) -> (name: String, marks: Int) {
    for marks in 0..<2 {
      let name = try reader.readString(limit: 64)
      if !name.isEmpty { return (name, marks) }
    }
    return (try reader.readString(limit: 64), 2)
  }

  /// What is wrong with it, as a sentence; nil if nothing is. The engine starts only from a genesis without fault.
  public func fault() -> String? {
    // Until the year 2110, so that times and their differences stay far from the limits of Int64.
    let latest: Timestamp = 4_400_000_000 * Duration64.second
    if network.isEmpty { return "the network has no name" }
    if !(0...latest).contains(time) || !(0...latest).contains(clockStart) {
      return "the genesis time and the clock start must be between 1970 and 2109"
    }
    if !(1...100_000).contains(clockRate) { return "the clock rate must be 1 to 100000, not \(clockRate)" }
    if network != "test", clockRate != 1 || clockStart != time {
      return "only a network of type \"test\" may have a custom market clock"
    }
    if !(1...Limits.maxUnderlyings).contains(underlyings.count) {
      return "there must be 1 to 16 underlyings, not \(underlyings.count)"
    }
    for (index, terms) in underlyings.enumerated() {
      if !InstrumentName.isSymbol(terms.symbol) {
        return "underlying \"\(terms.symbol)\" is not a valid symbol, such as BTC"
      }
      if underlyings[..<index].contains(terms) { return "underlying \(terms.symbol) appears twice" }
    }
    if !(1...Limits.maxValidators).contains(validators.count) {
      return "there must be 1 to 128 validators, not \(validators.count)"
    }
    for (index, key) in validators.enumerated() where validators[..<index].contains(key) {
      return "validator \(key) appears twice"
    }
    return faultInListings() ?? risk.fault() ?? fees.fault() ?? liquidation.fault() ?? trading.fault()
      ?? custody?.fault() ?? faultInMoney() ?? faultInShard() ?? faultInListingRules()
  }

  private func faultInShard() -> String? {
    guard anchor != nil else { return nil }
    if custody != nil || !listings.isEmpty {
      return "a shard takes its instruments and money from its anchor: remove the listings and the custody section"
    }
    let hasMoney: Bool = liquidation.insurance + liquidation.houseCapital != 0 || accounts.contains { $0.amount != 0 }
    return hasMoney ? "a shard starts without money: set its balances, insurance and house capital to 0" : nil
  }

  private func faultInListings() -> String? {
    if listings.count > Limits.maxInstruments {
      return "there must be at most \(Limits.maxInstruments) instruments, not \(listings.count)"
    }
    var seen: Set<InstrumentID> = []
    for listing in listings {
      guard Int(listing.instrument.underlying) < underlyings.count else {
        return "a listing refers to an unknown underlying"
      }
      let name = InstrumentName.format(listing.instrument, underlyings: underlyings)
      if !listing.isAcceptable || listing.instrument.expiry <= clockStart {
        return "instrument \(name) has an invalid tick, lot or strike, or expires before the market clock starts"
      }
      if !seen.insert(listing.instrument).inserted { return "instrument \(name) is listed twice" }
    }
    return nil
  }

  private func faultInListingRules() -> String? {
    for (place, rule) in listingRules.enumerated() {
      if anchor != nil { return "a shard takes its instruments from its anchor: remove the listing rules" }
      guard Int(rule.underlying) < underlyings.count else { return "a listing rule refers to an unknown underlying" }
      let name = "the listing rule of \(underlyings[Int(rule.underlying)].symbol)"
      if rule.isEmpty || !rule.isAcceptable { return "\(name) describes no instruments that can be listed" }
      if place > 0, listingRules[place - 1].underlying >= rule.underlying {
        return "\(name) is repeated or out of order"
      }
    }
    return nil
  }

  private func faultInMoney() -> String? {
    if accounts.count > Limits.maxAccounts {
      return "there must be at most \(Limits.maxAccounts) accounts, not \(accounts.count)"
    }
    var sum = liquidation.insurance + liquidation.houseCapital
    for funded in accounts {
      guard !SystemAccount.isReserved(funded.account) else {
        return "account \(funded.account) is reserved for the system"
      }
      guard (0...Limits.maxTransfer).contains(funded.amount), let next = sum.adding(funded.amount),
        next <= Limits.maxDeposits
      else {
        return """
          the balance of account \(funded.account) is negative or takes the total above \
          \(Limits.maxDeposits / 1_000_000) USD
          """
      }
      sum = next
    }
    return nil
  }
}
