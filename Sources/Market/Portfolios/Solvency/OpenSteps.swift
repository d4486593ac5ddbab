// CHARGE-1: a step runs from one usable price of an expiry to the next.
//
// Nearly every step ends in the block in which its marks move, and stores nothing. These tables hold what a longer one needs.

public import Ledger
public import Primitives
import Wire

private struct FirmMark: TableRecord {
  let perLot: Amount

  init(_ perLot: Amount) { self.perLot = perLot }
  func encode(to writer: inout WireWriter) { writer.write(perLot) }
  init(from reader: inout WireReader) throws(WireError) { perLot = try reader.read() }
}

/// What an account's trades have gained against the firm marks, by expiry in the order of the first trade.
private struct TradingGains: TableRecord {
  struct Gain: Equatable, Sendable {
    let expiry: FeedKey
    var amount: Amount = 0
    /// CHARGE-6: the gain or loss of earlier steps that waits for this one.
    var deferred: Amount = 0
  }

  var gains: [Gain] = []

  init() {}

  func encode(to writer: inout WireWriter) {
    writer.write(UInt16(truncatingIfNeeded: gains.count))
    for gain in gains {
      writer.write(gain.expiry)
      writer.write(gain.amount)
      writer.write(gain.deferred)
    }
  }

  init(from reader: inout WireReader) throws(WireError) {
    for _ in 0..<(try reader.read(UInt16.self)) {
      gains.append(Gain(expiry: try FeedKey(from: &reader), amount: try reader.read(), deferred: try reader.read()))
    }
  }
}

public struct OpenSteps: StateTables {
  /// The last usable mark of each held contract whose mark has moved since.
  fileprivate var marks: Table<InstrumentID, FirmMark> = Table(id: TableID(78), since: 4)
  fileprivate var trades: Table<AccountKey, TradingGains> = Table(id: TableID(79), since: 4)

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (visitor.list(&marks), visitor.list(&trades))
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  @inline(__always) public var isEmpty: Bool { marks.count | trades.count == 0 }
  @inline(__always) public func hasMoved(_ id: InstrumentID) -> Bool { marks.count > 0 && marks.contains(id) }

  var traders: Int { trades.count }
  func changesMarks(in scope: TableScope) -> Bool { !marks.slots(in: scope).isEmpty }

  /// With a deferred gain, but without a deferred loss.
  public func tradingGain(of key: AccountKey) -> Amount? {
    trades[key]?.gains.reduce(max(0, deferred(of: key))) { $0.saturatingAdding($1.amount) }
  }

  public func deferred(of key: AccountKey) -> Amount {
    trades[key]?.gains.reduce(0) { $0.saturatingAdding($1.deferred) } ?? 0
  }

  fileprivate mutating func add(_ gain: TradingGains.Gain, to key: AccountKey) {
    var record = trades[key] ?? TradingGains()
    if let index = record.gains.firstIndex(where: { $0.expiry == gain.expiry }) {
      record.gains[index].amount = record.gains[index].amount.saturatingAdding(gain.amount)
      record.gains[index].deferred = record.gains[index].deferred.saturatingAdding(gain.deferred)
    } else {
      record.gains.append(gain)
    }
    trades.put(record, for: key)
  }
}

/// What everybody gained in the steps that a block's prices ended.
public struct StepGains: Sendable {
  private let numbers: [InstrumentID: InstrumentIndex]
  private let instruments: [LiveInstrument]
  fileprivate var open: Set<FeedKey> = []
  fileprivate var perLot: [InstrumentID: Amount] = [:]
  /// By trades and settlements.
  fileprivate var realised: [AccountID: [TradingGains.Gain]] = [:]

  /// Before the block's prices.
  public init(since marks: inout Marks) { (numbers, instruments) = (marks.numbers, marks.instruments) }

  fileprivate func earlierMark(of id: InstrumentID) -> Amount? { numbers[id].flatMap { instruments[$0.offset].mark } }
}

extension InstrumentID {
  fileprivate var series: FeedKey { FeedKey(underlying, expiry) }
}

extension Portfolios {
  /// The last usable mark of a lot.
  public func firmMark(of number: InstrumentIndex) -> Amount {
    tables.steps.marks[marks[number].id]?.perLot ?? marks.lots[number].mark
  }

  /// `buyer` got the signed lots from `seller` for `perLot` each, while their price was not usable.
  public mutating func countInOpenStep(_ trade: Lots, at perLot: Amount, buyer: AccountIndex, seller: AccountIndex) {
    let (gain, expiry) = (trade.lots &* (firmMark(of: trade.of) &- perLot), marks[trade.of].id.series)
    guard gain != 0, !Mutant.has(.stepForgetsTrades) else { return }
    tables.steps.add(TradingGains.Gain(expiry: expiry, amount: gain), to: self[buyer].key)
    tables.steps.add(TradingGains.Gain(expiry: expiry, amount: 0 &- gain), to: self[seller].key)
  }

  /// What an account begins its next step with. Once a block's debts are paid or deferred, it is never negative.
  public mutating func stepEquity(_ account: AccountIndex) -> Amount {
    let open = Int128(openGain(account)) + Int128(min(0, tables.steps.deferred(of: self[account].key)))
    return Amount(clamping: Int128(equity(account)) - open)
  }

  /// Those with negative `stepEquity`, oldest first. `uncovered` need not have the accounts without positions.
  public mutating func debtors(among uncovered: [AccountIndex], after steps: StepGains) -> [AccountIndex] {
    Set((uncovered + steps.realised.keys.compactMap { find($0) }).filter { stepEquity($0) < 0 }).sorted()
  }

  /// CHARGE-6: the open step of an account's largest position, or else the first in which it has a gain or loss.
  public func awaitedStep(of account: AccountIndex, after steps: StepGains) -> FeedKey? {
    let held = positions(of: account).map { (lots: abs($0.quantity), step: marks[$0.instrument].id.series) }
    let traded = (tables.steps.trades[self[account].key]?.gains ?? []).filter { $0.amount | $0.deferred != 0 }
    return (held.filter { steps.open.contains($0.step) } + traded.map { (0, $0.expiry) })
      .min { ($1.lots, $0.step.underlying, $0.step.expiry) < ($0.lots, $1.step.underlying, $1.step.expiry) }?.step
  }

  /// CHARGE-6
  public mutating func deferLoss(
    _ amount: Amount, of debtor: AccountIndex, to winner: AccountIndex, until step: FeedKey
  ) {
    tables.steps.add(TradingGains.Gain(expiry: step, deferred: 0 &- amount), to: self[debtor].key)
    tables.steps.add(TradingGains.Gain(expiry: step, deferred: amount), to: self[winner].key)
  }

  /// Before `endSteps`, for each position that the block has settled.
  public func count(settled lots: Quantity, of key: PositionKey, at payoff: Amount, in gains: inout StepGains) {
    guard let firm = tables.steps.marks[key.instrument]?.perLot ?? gains.earlierMark(of: key.instrument) else { return }
    let gain = TradingGains.Gain(expiry: key.instrument.series, amount: lots &* (payoff &- firm))
    gains.realised[key.account, default: []].append(gain)
  }

  /// After the block's prices: ends the steps of all expiries but the `open` ones. `held`: the contracts with open interest.
  public mutating func endSteps(but open: Set<FeedKey>, held: [InstrumentIndex], into gains: inout StepGains) {
    gains.open = open
    for number in held {
      let (id, mark) = (marks[number].id, marks.lots[number].mark)
      guard let firm = tables.steps.marks[id]?.perLot ?? gains.earlierMark(of: id), firm != mark else { continue }
      if !open.contains(id.series) {
        gains.perLot[id] = mark &- firm
      } else if !tables.steps.hasMoved(id) {
        tables.steps.marks.put(FirmMark(firm), for: id)
      }
    }
    guard !tables.steps.isEmpty else { return }
    marks.beginEpoch()
    for id in tables.steps.marks.sortedKeys() where !open.contains(id.series) { tables.steps.marks.remove(id) }
    var ended: [(key: AccountKey, record: TradingGains)] = []
    tables.steps.trades.forEach { key, _, record in
      if !record.gains.allSatisfy({ open.contains($0.expiry) }) { ended.append((key, record)) }
    }
    for (key, var record) in ended.sorted(by: { $0.key.id < $1.key.id }) {
      gains.realised[key.id, default: []] += record.gains.filter { !open.contains($0.expiry) }
      record.gains.removeAll { !open.contains($0.expiry) }
      if record.gains.isEmpty { tables.steps.trades.remove(key) } else { tables.steps.trades.put(record, for: key) }
    }
  }

  /// Over all underlyings. Negative for a winner.
  public func loss(of account: AccountIndex, in steps: StepGains) -> Amount {
    gains(of: account, in: steps).reduce(0) { $0.saturatingAdding(0 &- $1) }
  }

  /// By underlying. The positions must still be those that the steps ended with.
  public func gains(of account: AccountIndex, in steps: StepGains) -> [Amount] {
    var gains = [Int128](repeating: 0, count: marks.rates.count)
    for held in positions(of: account) {
      let id = marks[held.instrument].id
      gains[Int(id.underlying)] += Int128(held.quantity) * Int128(steps.perLot[id] ?? 0)
    }
    for gain in steps.realised[self[account].id] ?? [] where Int(gain.expiry.underlying) < gains.count {
      gains[Int(gain.expiry.underlying)] += Int128(gain.amount) + Int128(gain.deferred)
    }
    return gains.map { Amount(clamping: $0) }
  }
}
