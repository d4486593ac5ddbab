// One account's P&L records after one block, valued at that block's marks.

public import ClearingModel
public import Primitives

public struct AccountBooks: Sendable {
  /// One instrument in the books.
  public struct Holding: Sendable {
    public let instrument: InstrumentID
    public let profit: PositionProfit
    /// Nil without a position, or without a price.
    public let mark: Price?
    let total: FundingTotal

    public var unrealised: Amount { profit.unrealised(at: mark) }
    /// What it has received, whether or not that is cash yet.
    public var funding: Amount { profit.settledFunding &+ unsettledFunding }
    /// What it adds to the equity: an option's worth at the mark, or a future's unpaid gain with its funding.
    public var value: Amount { premium &+ unrealised &+ unsettledFunding }
    var unsettledFunding: Amount { profit.unsettledFunding(at: total) }
    /// The cash that the open lots have taken. A future takes none.
    var premium: Amount { instrument.kind == .future ? 0 : profit.cost }
  }

  /// Bounds the work and the size of one answer.
  public static let endedMax: Int = 20_000

  public let account: AccountID
  public let profit: AccountProfit
  /// Every open position, and some closed ones.
  var positions: [InstrumentID: PositionProfit] = [:]
  private var marks: [InstrumentID: Price] = [:]
  private var totals: FundingTotals = FundingTotals()

  init(account: AccountID, profit: AccountProfit) {
    self.account = account
    self.profit = profit
  }

  /// The instruments of the open positions, ascending.
  public var held: [InstrumentID] { positions.filter { $0.value.quantity != 0 }.keys.sorted() }

  public var unrealised: Amount { positions.keys.reduce(0) { $0 &+ self[$1].unrealised } }
  /// All that the account has received, also in positions that these books leave out.
  public var funding: Amount { profit.settledFunding &+ unsettledFunding }
  public var cash: Amount { positions.keys.reduce(profit.bookValue) { $0 &- self[$1].premium } }
  /// The cash plus the value of all holdings.
  public var equity: Amount { profit.bookValue &+ unrealised &+ unsettledFunding }

  private var unsettledFunding: Amount { positions.keys.reduce(0) { $0 &+ self[$1].unsettledFunding } }

  public subscript(instrument: InstrumentID) -> Holding {
    Holding(
      instrument: instrument, profit: positions[instrument] ?? PositionProfit(), mark: marks[instrument],
      total: totals[instrument])
  }

  /// The same books with a mark for each open position that has one, and its funding total.
  public func marked(by mark: (InstrumentID) -> Price?, total: (InstrumentID) -> FundingTotal) -> AccountBooks {
    var marked = self
    for instrument in held {
      marked.marks[instrument] = mark(instrument)
      marked.totals[instrument] = total(instrument)
    }
    return marked
  }

  /// The same books at the marks and totals of the engine's view of the account.
  public func marked(as view: AccountView) -> AccountBooks {
    var held: [InstrumentID: PositionView] = [:]
    for position in view.positions { held[position.instrument] = position }
    return marked(by: { held[$0]?.markPrice }, total: { held[$0]?.fundingTotal ?? .zero })
  }
}
