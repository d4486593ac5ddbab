// A private book with nothing hidden: what the chain would store if it knew every seat's openings.

public import Clearing
public import Primitives

/// A seat's trading cash and its lots in each series of the term.
public struct PlainPosition: Hashable, Sendable {
  public var cash: Int128
  public var long: [Quantity]
  public var short: [Quantity]

  public init(cash: Int128, long: [Quantity], short: [Quantity]) {
    self.cash = cash
    self.long = long
    self.short = short
  }

  init(cash: Int128, net: [Quantity]) {
    self.init(cash: cash, long: net.map { max(0, $0) }, short: net.map { max(0, -$0) })
  }

  init(cash: Int128 = 0, flatIn series: Int) { self.init(cash: cash, net: Array(repeating: 0, count: series)) }

  public var net: [Quantity] { zip(long, short).map { $0 - $1 } }

  /// Cash and lots at these prices per lot.
  public func value(at prices: [Amount]) -> Int128 {
    zip(net, prices).reduce(cash) { $0 + Int128($1.0) * Int128($1.1) }
  }

  /// ZK-6: the least of inequality 2 over the scenarios, without deposits and withdrawals.
  public func worstValue(_ series: [SeriesRisk]) -> Int128 {
    var worst: Int128 = .max
    for scenario in 0..<40 {
      var sum: Int128 = cash
      for (place, risk) in series.enumerated() {
        sum += Int128(risk.values[scenario] - risk.longCharge) * Int128(long[place])
        sum -= Int128(risk.values[scenario] + risk.shortCharge) * Int128(short[place])
      }
      worst = min(worst, sum)
    }
    return worst
  }
}

public struct PlainSeat: Sendable {
  public let number: UInt32
  public let client: AccountID
  public var position: PlainPosition
  public var sequence: UInt64 = 0
  public var deposited: Amount = 0
  public var withdrawn: Amount = 0
  /// On the book's clock.
  public var notice: Timestamp?
  /// Nil until the seat is opened.
  public var owed: Int128?
  /// ZK-14: what it has received since the book closed.
  var paid: Int128 = 0
  /// Its client has used the claim that costs no fee.
  var hasTried: Bool = false

  public var funds: Int128 { Int128(deposited) - Int128(withdrawn) }
}

public struct PlainTerms: Sendable {
  public let sheetAge: Timestamp
  public let silence: Timestamp
  public let notice: Timestamp
  public let claimPeriod: Timestamp
  public let spacing: Timestamp
  public let reserve: Amount

  public init(
    sheetAge: Timestamp, silence: Timestamp, notice: Timestamp, claimPeriod: Timestamp, spacing: Timestamp,
    reserve: Amount
  ) {
    (self.sheetAge, self.silence, self.notice) = (sheetAge, silence, notice)
    (self.claimPeriod, self.spacing, self.reserve) = (claimPeriod, spacing, reserve)
  }
}

public struct PlainSheet: Sendable {
  public let number: UInt64
  public let time: Timestamp
  public let prices: TermPrices
  public let deposits: [UInt32: Amount]

  public var series: [InstrumentID] { prices.series.map(\.instrument) }
}

public enum PlainClosure: Sendable { case silence, notice, thinShare, liquidation }

public struct PlainBook: Sendable {
  public let number: UInt8
  public let member: AccountID
  public let terms: PlainTerms
  public var series: [InstrumentID]
  public var term: UInt64 = 0
  public var payoffs: [Amount]?
  /// Active seats, and opened ones that are still owed something.
  public var seats: [PlainSeat] = []
  public var nextSeat: UInt32 = 0
  public var sheet: PlainSheet?
  public var sheets: UInt64 = 0
  public var batches: UInt64 = 0
  /// Why the latest batch that has ended was not committed.
  public var lastRefusal: RejectionCode?
  public var closure: PlainClosure?
  /// ZK-13: the marks at which the seats are fixed, and the running time of that.
  public var fixed: (marks: [Amount], time: Timestamp)?
  /// Of a batch that is arriving.
  var parts: (received: Int, count: Int)?
  /// ZK-13: stands still while the term lacks prices.
  var clock: Timestamp = 0
  var lastCommit: Timestamp = 0

  public var pool: AccountID { .pool(number) }
  public var active: [PlainSeat] { seats.filter { $0.owed == nil } }
  public var unpaid: Int128 { seats.reduce(0) { $0 + ($1.owed ?? 0) } }
  public var funds: Int128 { active.reduce(0) { $0 + $1.funds } }

  /// C and N of ZK-6.
  public var totals: PlainPosition {
    PlainPosition(
      cash: active.reduce(0) { $0 + $1.position.cash },
      net: series.indices.map { place in active.reduce(0) { $0 + $1.position.net[place] } })
  }
}
