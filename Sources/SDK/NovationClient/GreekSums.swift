// An account's Greeks, summed by underlying and by expiry.

import APIModel
import Client
public import FoundationEssentials
import NovationTypes

/// The Greeks of an account's positions. A position without a price is left out.
public struct GreekSums: Sendable, Hashable {
  /// The sums over the positions in an underlying, or in one of its expiries.
  public struct Sum: Sendable, Hashable {
    /// Such as `BTC`.
    public let underlying: String
    /// Nil for the sums of the whole underlying, and in `expiries` for those of its perpetual.
    public let expiry: Date?
    /// The change of the value for one dollar of the underlying.
    public let delta: Double
    /// Delta times the index, in dollars.
    public let deltaValue: Double
    /// The change of delta for one dollar of the underlying.
    public let gamma: Double
    /// The change of the value for 0.01 of volatility.
    public let vegaPerPoint: Double
    /// The change of the value over the next day.
    public let thetaPerDay: Double

    init(_ total: AccountGreeksDocument.Total) throws(MalformedField) {
      underlying = total.underlying
      expiry = try total.expiry?.asTime
      delta = try total.delta.asDouble
      deltaValue = try total.deltaValue.asDouble
      gamma = try total.gamma.asDouble
      vegaPerPoint = try total.vegaPerPoint.asDouble
      thetaPerDay = try total.thetaPerDay.asDouble
    }
  }

  /// One for each underlying.
  public let totals: [Sum]
  /// One for each expiry of each underlying, the nearest first. Nil from a node that does not give them.
  public let expiries: [Sum]?
  /// The block after which they were read.
  public let height: UInt64

  init(_ greeks: AccountGreeksDocument) throws {
    totals = try greeks.totals.map(Sum.init)
    expiries = try greeks.expiries?.map(Sum.init)
    height = greeks.height
  }
}

extension NodeClient {
  /// The Greeks of the account with this id or address.
  public func greeks(of account: String) async throws(NovationError) -> GreekSums {
    try await read(RequestPath("accounts", Self.id(of: account), "greeks")) { (greeks: AccountGreeksDocument, _) in
      try GreekSums(greeks)
    }
  }
}
