// The slow figures of an account's screen: what moves of each price would do, and what its next expiry will do.

public import Clearing
public import Primitives

public struct AccountOutlook: Sendable {
  public let moves: [RiskOutlook]
  /// Nil if the account has no position, or a price is missing.
  public let expiry: ExpiryOutlook?

  /// - Parameter pause: Is called between the steps, as by `RiskOutlook.all`.
  public init(_ portfolio: Portfolio, pause: () throws -> Void) rethrows {
    moves = try RiskOutlook.all(of: portfolio, pause: pause)
    try pause()
    expiry = ExpiryOutlook(portfolio)
  }
}

extension ExpiryOutlook {
  /// A level of margin that equity falls below.
  public struct Breach: Hashable, Sendable {
    public let level: RiskOutlook.Level
    public let amount: Amount
    public let equity: Amount
  }

  /// The lowest level that equity is below, in the expiry's last moment or afterwards. If it is below at both times, the
  /// figures are those of the time at which it lacks more.
  public var breach: Breach? {
    let breaches = RiskOutlook.Level.allCases.compactMap { level in
      [after, lastMoment].compactMap { Breach(of: level, in: $0) }.max { $0.shortfall < $1.shortfall }
    }
    return breaches.last
  }
}

extension ExpiryOutlook.Breach {
  fileprivate init?(of level: RiskOutlook.Level, in levels: Portfolio.Levels) {
    guard let amount = levels.amount(of: level), levels.equity < amount else { return nil }
    self.init(level: level, amount: amount, equity: levels.equity)
  }

  fileprivate var shortfall: Int128 { Int128(amount) - Int128(equity) }
}
