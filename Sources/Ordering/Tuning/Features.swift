// What a validator measures each second to choose a profile (TUNE-2 of docs/spec/protocol/tuning.md).

/// One input of the decision tree. The raw value is its name in a model's text.
public enum Feature: String, CaseIterable, Sendable {
  /// Transactions a second: those offered to this validator, and those in the batches of the others.
  case transactions
  /// Their bytes a second.
  case bytes
  /// Transactions a second offered to this validator, refused ones included.
  case localTransactions
  /// The Q-th fastest round trip, in microseconds.
  case roundTrip
  /// Its interquartile range, in microseconds.
  case roundTripSpread
  /// The mean duration of a journal write, in microseconds.
  case journalSync
  /// The mean time to verify a transaction of another validator's batch, in nanoseconds.
  case verification
  /// The share of the committee that is connected, this validator included, in percent.
  case reached
  /// The size of the committee.
  case validators
  /// v: the last minute's index volatility over that of Z4, in percent, from 100 to 400.
  case volatility
  /// D without back-off, in microseconds.
  case delay
  /// Nullified views in a thousand.
  case nullified

  fileprivate var place: Int { Self.allCases.firstIndex(of: self) ?? 0 }
}

/// A value for each feature.
public struct Features: Hashable, Sendable {
  private var values: [Int64] = [Int64](repeating: 0, count: Feature.allCases.count)

  /// Features that are not given are zero.
  public init(_ given: [Feature: Int64] = [:]) {
    for feature in Feature.allCases { self[feature] = given[feature] ?? 0 }
  }

  public subscript(feature: Feature) -> Int64 {
    get { values[feature.place] }
    set { values[feature.place] = newValue }
  }
}

/// The values of one feature for which a model was trained.
public struct FeatureRange: Hashable, Sendable {
  public let feature: Feature
  public let values: ClosedRange<Int64>

  public init(_ feature: Feature, _ values: ClosedRange<Int64>) {
    self.feature = feature
    self.values = values
  }
}
