// What the reader makes of option-chain files. Prices are in USD and volatilities are fractions, whatever the files had.

public import Pricing
public import Primitives

public struct ChainSnapshot: Equatable, Sendable {
  public struct Option: Equatable, Sendable {
    public var kind: OptionKind
    public var strike: Price
    public var bid: Double?
    public var ask: Double?
    public var mark: Double?
    public var volatility: Double?
  }

  public struct Expiry: Equatable, Sendable {
    /// An index into `ChainSummary.symbols`.
    public var underlying: Int
    public var expiry: Timestamp
    public var forward: Double
    /// Ascending by strike, calls first.
    public var options: [Option]
  }

  public var time: Timestamp
  /// In the order of `ChainSummary.symbols`; nil where the snapshot lacks the underlying.
  public var index: [Double?]
  /// Ascending by underlying and expiry. None has expired.
  public var expiries: [Expiry]
}

public struct ChainSummary: Sendable {
  public struct Skipped: Equatable, Sendable {
    public var path: String
    public var reason: String
    /// What would make the file readable, if it lacks columns.
    public var remedy: String?
  }

  public var symbols: [String]
  /// Data rows in all files, before sampling.
  public var rows: Int
  /// Files of a directory that are not option chains.
  public var skipped: [Skipped]
  public var unusedColumns: [String]
  /// Everything else that was inferred or left out, in sentences.
  public var notes: [String]
}
