// What trades cost.

public import Primitives
public import Wire

/// Parts per million of the index for each contract. A maker's may be negative: a rebate.
public struct FeeRates: Hashable, Sendable {
  public var taker: Int64
  public var maker: Int64

  public init(taker: Int64, maker: Int64) {
    self.taker = taker
    self.maker = maker
  }
}

/// F1: the rates of who turned over at least this much in the days before.
public struct FeeTier: Hashable, Sendable, WireCodable {
  /// Contracts times index, 1e-6 USD.
  public var turnover: Amount
  public var rates: FeeRates

  public init(turnover: Amount, taker: Int64, maker: Int64) {
    self.turnover = turnover
    rates = FeeRates(taker: taker, maker: maker)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(turnover)
    writer.write(rates.taker)
    writer.write(rates.maker)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(turnover: try reader.read(), taker: try reader.read(), maker: try reader.read())
  }
}

/// Fees in parts per million of the index for each contract; of an option never above `premiumCap` of its premium.
public struct FeeSchedule: Hashable, Sendable, WireCodable {
  /// Taker fee per contract below the first tier, in ppm of the index (rule 16).
  public var taker: Int64
  /// Maker fee per contract, in ppm of the index.
  public var maker: Int64
  /// Cap on an option's fee, in ppm of the premium.
  public var premiumCap: Int64
  /// Whole days of market time whose turnover counts for the tiers (F1).
  public var days: Int64
  /// Lower fees by turnover, in ascending order of turnover (F1, F2).
  public var tiers: [FeeTier]

  public static let maxTiers = 16
  public static let maxDays: Int64 = 90

  public init(
    taker: Int64 = 300, maker: Int64 = 100, premiumCap: Int64 = 125_000, days: Int64 = 30, tiers: [FeeTier] = []
  ) {
    self.taker = taker
    self.maker = maker
    self.premiumCap = premiumCap
    self.days = days
    self.tiers = tiers
  }

  /// What is wrong with it, as a sentence; nil if nothing is.
  package func fault() -> String? {
    guard (0...10_000).contains(taker), (0...taker).contains(maker), (0...1_000_000).contains(premiumCap) else {
      return """
        fees must satisfy 0 <= maker <= taker <= 10000 ppm and a premium cap of 0 to 1000000 ppm; found maker \
        \(maker), taker \(taker), cap \(premiumCap)
        """
    }
    guard (1...Self.maxDays).contains(days) else {
      return "the turnover window must be 1 to \(Self.maxDays) days, not \(days)"
    }
    guard tiers.count <= Self.maxTiers else {
      return "there must be at most \(Self.maxTiers) fee tiers, not \(tiers.count)"
    }
    var (turnover, rates) = (Amount(0), FeeRates(taker: taker, maker: maker))
    for (place, tier) in tiers.enumerated() {
      guard tier.turnover > turnover, (0...rates.taker).contains(tier.rates.taker),
        (-10_000...rates.maker).contains(tier.rates.maker)
      else {
        return "fee tier \(place + 1) must require more turnover than the previous tier and must not charge more"
      }
      (turnover, rates) = (tier.turnover, tier.rates)
    }
    // INV-18: whoever they trade with, the house does not pay for it.
    return rates.maker >= -rates.taker ? nil : "the highest maker rebate must not exceed the lowest taker fee"
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(taker)
    writer.write(maker)
    writer.write(premiumCap)
    writer.write(days)
    writer.write(tiers)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    taker = try reader.read()
    maker = try reader.read()
    premiumCap = try reader.read()
    days = try reader.read()
    tiers = try reader.readArray(limit: Self.maxTiers)
  }
}
