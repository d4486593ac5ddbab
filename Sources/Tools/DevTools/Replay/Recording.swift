// Recorded (or generated) option chains as the replay uses them: snapshots in time, each with the index, the forward
// and volatilities of every expiry, and the quotes and mark of every option. Prices are in USD. These are measured
// numbers on their way to an oracle, so they are floating-point; what is signed is made of integers.

public import Clearing
public import Primitives

public struct RecordedOption: Sendable, Equatable {
  public var kind: InstrumentKind
  public var strike: Price
  /// Nil: no quote.
  public var bid: Double?
  public var ask: Double?
  public var mark: Double?
  /// Of a year, as a fraction.
  public var volatility: Double?
}

public struct RecordedExpiry: Sendable, Equatable {
  /// Place in `Recording.symbols`.
  public var underlying: Int
  public var expiry: Timestamp
  /// The one that the marks imply: see `FittedSmile`.
  public var forward: Double
  /// At the pillars of `SurfaceQuote`.
  public var pillars: [Double]
  /// Ascending by strike, calls first.
  public var options: [RecordedOption]
  /// A history keeps this in place of its options, to tell whether their volatilities change.
  var volatilitySum: Double?
}

public struct MarketSnapshot: Sendable, Equatable {
  public var time: Timestamp
  /// By place in `Recording.symbols`; nil where the snapshot does not have the underlying.
  public var index: [Double?]
  /// Ascending by underlying and expiry; only what has not expired.
  public var expiries: [RecordedExpiry]

  public var optionCount: Int { expiries.reduce(0) { $0 + $1.options.count } }
}

public struct Recording: Sendable {
  public struct Skipped: Sendable, Equatable, Codable {
    public var path: String
    public var reason: String
  }

  public var symbols: [String]
  /// Ascending in time.
  public var snapshots: [MarketSnapshot]
  public var skipped: [Skipped] = []
  /// What the reader inferred or left out.
  public var notes: [String] = []

  public init(symbols: [String], snapshots: [MarketSnapshot]) {
    self.symbols = symbols
    self.snapshots = snapshots
  }

  /// The mean index of the settlement window, on straight lines between snapshots. Nil unless they cover the window.
  public func settlementIndex(of symbol: String, expiry: Timestamp) -> Double? {
    guard let place = symbols.firstIndex(of: symbol) else { return nil }
    var (sum, covered): (Double, Timestamp) = (0, 0)
    for (a, b) in zip(snapshots, snapshots.dropFirst()) {
      let (from, to) = (max(a.time, expiry - Limits.settlementWindow), min(b.time, expiry))
      guard from < to, let first = a.index[place], let last = b.index[place] else { continue }
      let middle: Timestamp = from + (to - from) / 2
      let share = Double(middle - a.time) / Double(b.time - a.time)
      sum += (first + (last - first) * share) * Double(to - from)
      covered += to - from
    }
    return covered == Limits.settlementWindow ? sum / Double(covered) : nil
  }
}
