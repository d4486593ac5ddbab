// Steps, and what each account gains in them (CHARGE-1).
//
// If the funds cannot pay a debt, those who gained from the same move of prices do. So the house must know who gained
// what in each move. An expiry's step runs from one usable price to the next, and the marks at its end are the firm
// marks. Nothing changes hands in between, so an account's gain in a step is the change in value of its positions.
// All marks here are booked prices, so a perpetual's funding belongs to the step in which it falls due (PERP-3).
//
// Nearly every step ends in the block in which its marks move, and stores nothing. The tables here hold what a longer
// one needs: the firm marks that it began with, and the gains that were deferred into it.

public import Ledger
public import Primitives
import Wire

/// The last usable mark of one lot of a contract.
private struct FirmMark: TableRecord {
  let price: BookedPrice

  init(_ price: BookedPrice) { self.price = price }
  func encode(to writer: inout WireWriter) { writer.write(price.perLot) }
  init(from reader: inout WireReader) throws(WireError) { price = BookedPrice(stored: try reader.read()) }
}

/// What an account has gained, or lost if negative, apart from the value of its positions.
struct StepGain: Equatable, Sendable {
  /// The expiry with whose step it ends.
  let step: FeedKey
  /// For a deferred gain, the underlying in which an earlier step made it (CHARGE-6). It is nil only for what trades
  /// gained under earlier rules.
  var deferredFrom: UnderlyingID?
  var amount: Amount
}

/// One account's gains in open steps, in the order in which they began.
struct OpenGains: TableRecord {
  /// The stored `deferredFrom` of a gain that is not deferred.
  private static var notDeferred: UnderlyingID { .max }

  var gains: [StepGain] = []

  init() {}

  func encode(to writer: inout WireWriter) {
    writer.write(UInt16(truncatingIfNeeded: gains.count))
    for gain in gains {
      writer.write(gain.step)
      writer.write(gain.deferredFrom ?? Self.notDeferred)
      writer.write(gain.amount)
    }
  }

  init(from reader: inout WireReader) throws(WireError) {
    for _ in 0..<(try reader.read(UInt16.self)) {
      let step = try FeedKey(from: &reader)
      let origin = try reader.read(UnderlyingID.self)
      let amount: Amount = try reader.read()
      gains.append(StepGain(step: step, deferredFrom: origin == Self.notDeferred ? nil : origin, amount: amount))
    }
  }
}

public struct OpenSteps: StateTables {
  /// The last usable mark of each held contract whose mark has moved since.
  fileprivate var marks: Table<InstrumentID, FirmMark> = Table(id: TableID(78), since: 4)
  /// What accounts have gained in open steps by deferrals.
  fileprivate(set) var trades: Table<AccountKey, OpenGains> = Table(id: TableID(79), since: 4)

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (visitor.list(&marks), visitor.list(&trades))
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  @inline(__always) public var isEmpty: Bool { marks.count | trades.count == 0 }
  /// Whether a contract's mark has moved in a step that is still open.
  @inline(__always) public func hasMoved(_ id: InstrumentID) -> Bool { marks.count > 0 && marks.contains(id) }

  /// The number of accounts that have a record of open gains.
  var traders: Int { trades.count }
  func changesMarks(in scope: TableScope) -> Bool { !marks.slots(in: scope).isEmpty }

  /// An account's recorded gain in open steps, or nil if it has no record. It includes a deferred gain, but not a
  /// deferred loss.
  public func tradingGain(of key: AccountKey) -> Amount? {
    trades[key]?.gains.reduce(0 &- min(0, deferred(of: key))) { $0.saturatingAdding($1.amount) }
  }

  /// The sum of an account's deferred gains and losses.
  public func deferred(of key: AccountKey) -> Amount {
    trades[key]?.gains.reduce(0) { $1.deferredFrom == nil ? $0 : $0.saturatingAdding($1.amount) } ?? 0
  }

  /// Adds to an account's gain of the same step and origin. Gains of zero and empty records are not stored.
  mutating func add(_ gain: StepGain, to key: AccountKey) {
    var record = trades[key] ?? OpenGains()
    if let index = record.gains.firstIndex(where: { $0.step == gain.step && $0.deferredFrom == gain.deferredFrom }) {
      record.gains[index].amount = record.gains[index].amount.saturatingAdding(gain.amount)
    } else {
      record.gains.append(gain)
    }
    record.gains.removeAll { $0.amount == 0 }
    if record.gains.isEmpty { trades.remove(key) } else { trades.put(record, for: key) }
  }
}

/// What everybody gained in the steps that a block's prices ended.
public struct StepGains: Sendable {
  /// The instruments with their marks, as they were before the block's prices.
  private let numbers: [InstrumentID: InstrumentIndex]
  private let instruments: [LiveInstrument]
  /// The expiries whose steps go on.
  fileprivate(set) var open: Set<FeedKey> = []
  /// What one long lot of each contract gained in its step.
  fileprivate var perLot: [InstrumentID: Amount] = [:]
  /// What each account gained by settlements and deferrals, which its positions do not show.
  var realised: [AccountID: [StepGain]] = [:]

  /// Remembers the marks. Call it before the block's prices are applied.
  public init(since marks: inout Marks) {
    numbers = marks.numbers
    instruments = marks.instruments
  }

  fileprivate func earlierMark(of id: InstrumentID) -> BookedPrice? {
    numbers[id].flatMap { instruments[$0.offset].bookedMark }
  }
}

extension InstrumentID {
  /// The underlying and the expiry, which identify the contract's step.
  var series: FeedKey { FeedKey(underlying, expiry) }
}

extension Portfolios {
  /// The last usable mark of a lot.
  public func firmMark(of number: InstrumentIndex) -> BookedPrice {
    tables.steps.marks[marks[number].id]?.price ?? marks.lots[number].bookedMark
  }

  /// Counts what a position gained from its firm mark to its payoff. Call it before `endSteps`, for each position that
  /// the block has settled.
  public func count(settled lots: Quantity, of key: PositionKey, at payoff: BookedPrice, in gains: inout StepGains) {
    guard let firm = tables.steps.marks[key.instrument]?.price ?? gains.earlierMark(of: key.instrument) else { return }
    let gain = StepGain(step: key.instrument.series, amount: lots &* payoff.gain(since: firm))
    gains.realised[key.account, default: []].append(gain)
  }

  /// Counts the same for a whole expiry whose payment is spread over several blocks, while all of its positions are
  /// still unpaid (SETTLE-2).
  public func count(spread key: FeedKey, at price: Price, in gains: inout StepGains) {
    for number in marks.group(key)?.instruments ?? [] {
      let id = marks[number].id
      guard let firm = tables.steps.marks[id]?.price ?? gains.earlierMark(of: id) else { continue }
      let payoff = marks[number].funding.book(marks[number].kind.payoff(strike: id.strike, price: price))
      gains.perLot[id] = payoff.gain(since: firm)
    }
  }

  /// Ends the steps of all expiries except the `open` ones, and puts what was gained in them into `gains`. Call it after
  /// the block's prices. `held` lists the contracts with open interest.
  public mutating func endSteps(but open: Set<FeedKey>, held: [InstrumentIndex], into gains: inout StepGains) {
    gains.open = open
    for number in held {
      let id = marks[number].id
      let mark = marks.lots[number].bookedMark
      guard let firm = tables.steps.marks[id]?.price ?? gains.earlierMark(of: id), firm != mark else { continue }
      if !open.contains(id.series) {
        gains.perLot[id] = mark.gain(since: firm)
      } else if !tables.steps.hasMoved(id) {
        tables.steps.marks.put(FirmMark(firm), for: id)
      }
    }
    guard !tables.steps.isEmpty else { return }
    // The cached open gains depend on the firm marks.
    marks.beginEpoch()
    for id in tables.steps.marks.sortedKeys() where !open.contains(id.series) { tables.steps.marks.remove(id) }
    var ended: [(key: AccountKey, record: OpenGains)] = []
    tables.steps.trades.forEach { key, _, record in
      if !record.gains.allSatisfy({ open.contains($0.step) }) { ended.append((key, record)) }
    }
    for (key, var record) in ended.sorted(by: { $0.key.id < $1.key.id }) {
      gains.realised[key.id, default: []] += record.gains.filter { !open.contains($0.step) }
      record.gains.removeAll { !open.contains($0.step) }
      if record.gains.isEmpty { tables.steps.trades.remove(key) } else { tables.steps.trades.put(record, for: key) }
    }
  }

  /// What an account lost in the steps that ended, over all underlyings. It is negative for a winner.
  public func loss(of account: AccountIndex, in steps: StepGains) -> Amount {
    gains(of: account, in: steps).reduce(0) { $0.saturatingAdding(0 &- $1) }
  }

  /// What an account gained in each underlying. Its positions must still be those that the steps ended with.
  public func gains(of account: AccountIndex, in steps: StepGains) -> [Amount] {
    var gains = [Int128](repeating: 0, count: marks.rates.count)
    for held in positions(of: account) + unpaidPositions(of: account) {
      let id = marks[held.instrument].id
      gains[Int(id.underlying)] += Int128(held.quantity) * Int128(steps.perLot[id] ?? 0)
    }
    for gain in steps.realised[self[account].id] ?? [] {
      let underlying = Int(gain.deferredFrom ?? gain.step.underlying)
      if underlying < gains.count { gains[underlying] += Int128(gain.amount) }
    }
    return gains.map { Amount(clamping: $0) }
  }
}
