// Records of the market: instruments, orders, prices, totals.

public import Governance
public import Ledger
public import Primitives
public import Wire

/// Life of an instrument; what each state takes is rule PHASE-1.
public enum InstrumentState: UInt8, Sendable, WireByte {
  case open = 0
  case cancelOnly = 1
  case halted = 2
  /// Expired; the settlement price is not known yet.
  case settling = 3
  case settled = 4
  /// Listed and not open yet.
  case pending = 5
  /// Orders gather and do not trade until it ends.
  case auction = 6
  case postOnly = 7
  case reduceOnly = 8

  /// Nothing trades any more.
  public var hasExpired: Bool { self == .settling || self == .settled }
}

public struct InstrumentRecord: TableRecord {
  public var tick: Price
  public var lot: Quantity
  public var state: InstrumentState
  /// Lots held long, which is lots held short (INV-2).
  public var openInterest: Quantity
  /// Lots traded since listing.
  public var volume: Int64
  public var lastPrice: Price
  /// Of the underlying, once settled.
  public var settlementPrice: Price

  package init(tick: Price, lot: Quantity) {
    self.tick = tick
    self.lot = lot
    state = .open
    (openInterest, volume, lastPrice, settlementPrice) = (0, 0, 0, 0)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(atMost: 49) {
      $0.write(tick)
      $0.write(lot)
      $0.write(state.rawValue)
      $0.write(openInterest)
      $0.write(volume)
      $0.write(lastPrice)
      $0.write(settlementPrice)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    tick = try reader.read()
    lot = try reader.read()
    state = try InstrumentState(from: &reader)
    openInterest = try reader.read()
    volume = try reader.read()
    lastPrice = try reader.read()
    settlementPrice = try reader.read()
  }
}

/// A resting order.
public struct OrderRecord: TableRecord {
  public var account: AccountID
  public var instrument: InstrumentID
  public var side: Side
  /// 0 for none.
  public var label: UInt32
  public var price: Price
  /// The order's total, which is what remains and what has been filled (AMEND-1).
  public var quantity: Quantity
  public var remaining: Quantity
  /// Time priority among equal prices: smaller goes first.
  public var priority: UInt64
  /// When it ends, as in `PlaceOrder`; `Int64.max` where it does not by itself.
  public var goodTill: Int64
  /// Real time of the block that took it.
  public var placed: Timestamp
  public var reduceOnly: Bool
  /// Also an amended one takes nothing.
  public var postOnly: Bool
  public var slides: Bool
  public var selfTrade: SelfTradePrevention
  public var clientID: UInt64?
  /// One side of a mass quote: the account's protection limits it.
  public var quote: Bool
  /// Nothing immediate.
  public var timeInForce: TimeInForce

  public func encode(to writer: inout WireWriter) {
    writer.write(atMost: 104) {
      $0.write(account)
      $0.write(instrument.raw)
      $0.write(side.rawValue)
      $0.write(price)
      $0.write(quantity)
      $0.write(remaining)
      $0.write(priority)
      $0.write(placed)
      $0.write(selfTrade.rawValue)
      $0.write(flags)
      if let clientID { $0.write(clientID) }
      if label != 0 { $0.write(label) }
      $0.write(timeInForce.rawValue)
      if timeInForce.hasEnd { $0.write(goodTill) }
    }
  }

  /// There are many orders, and each is hashed when it changes.
  private var flags: UInt8 {
    var flags: UInt8 = clientID == nil ? 0 : 1
    if reduceOnly { flags |= 2 }
    if postOnly { flags |= 4 }
    if slides { flags |= 8 }
    if quote { flags |= 16 }
    if label != 0 { flags |= 32 }
    return flags
  }

  public init(from reader: inout WireReader) throws(WireError) {
    account = try reader.readBytes32()
    instrument = try InstrumentID(from: &reader)
    side = try Side(from: &reader)
    price = try reader.read()
    quantity = try reader.read()
    remaining = try reader.read()
    priority = try reader.read()
    placed = try reader.read()
    selfTrade = try SelfTradePrevention(from: &reader)
    let flags: UInt8 = try reader.read()
    guard flags < 64 else { throw reader.invalid("order flags") }
    clientID = flags & 1 != 0 ? try reader.read() : nil
    label = flags & 32 != 0 ? try reader.read() : 0
    guard flags & 32 == 0 || label != 0, flags & 8 == 0 || flags & 4 != 0 else { throw reader.invalid("order flags") }
    reduceOnly = flags & 2 != 0
    postOnly = flags & 4 != 0
    slides = flags & 8 != 0
    quote = flags & 16 != 0
    timeInForce = try TimeInForce(from: &reader)
    guard !timeInForce.isImmediate else { throw reader.invalid("time in force") }
    goodTill = timeInForce.hasEnd ? try reader.read() : .max
  }

  @inlinable package init(_ order: PlaceOrder, account: AccountID, priority: UInt64, placed: Timestamp) {
    self.account = account
    instrument = order.instrument
    side = order.side
    label = order.label
    price = order.price
    quantity = order.quantity
    remaining = order.quantity
    self.priority = priority
    goodTill = order.timeInForce.hasEnd ? order.goodTill : .max
    self.placed = placed
    reduceOnly = order.reduceOnly
    postOnly = order.postOnly
    slides = order.slides
    selfTrade = order.selfTrade
    clientID = order.clientID
    quote = order.isQuote
    timeInForce = order.timeInForce
  }
}

/// Prices of one feed: the index, or forward and volatilities of an expiry.
public struct FeedRecord: TableRecord {
  /// The latest round that a quorum has reported.
  public var round: Round
  /// Real time that the freshness is counted from. It is after the start of `round` only if the surface is carried (CARRY-2).
  public var time: Timestamp
  /// Market time of the prices.
  public var marketTime: Timestamp
  /// Index or forward.
  public var price: Price
  /// Empty for the index, else one for each pillar, in 1e-6.
  public var volatilities: [Int64]
  /// In 1e-6; see `Confidence`.
  public var confidence: Int64 = 1_000_000

  public func encode(to writer: inout WireWriter) {
    writer.write(round)
    writer.write(time)
    writer.write(marketTime)
    writer.write(price)
    writer.write(UInt8(truncatingIfNeeded: volatilities.count))
    for value in volatilities { writer.write(value) }
    writer.write(confidence)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    round = try reader.readOrdinal()
    time = try reader.read()
    marketTime = try reader.read()
    price = try reader.read()
    volatilities = []
    for _ in 0..<(try reader.read(UInt8.self)) { volatilities.append(try reader.read()) }
    confidence = try reader.read()
  }

  package init(round: Round, time: Timestamp, marketTime: Timestamp, price: Price, volatilities: [Int64]) {
    self.round = round
    self.time = time
    self.marketTime = marketTime
    self.price = price
    self.volatilities = volatilities
  }
}

/// What one validator last said of a feed.
public struct ObservationRecord: TableRecord {
  public var round: Round
  public var price: Price
  public var volatilities: [Int64]

  public func encode(to writer: inout WireWriter) {
    writer.write(round)
    writer.write(price)
    writer.write(UInt8(truncatingIfNeeded: volatilities.count))
    for value in volatilities { writer.write(value) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    round = try reader.readOrdinal()
    price = try reader.read()
    volatilities = []
    for _ in 0..<(try reader.read(UInt8.self)) { volatilities.append(try reader.read()) }
  }

  package init(round: Round, price: Price, volatilities: [Int64]) {
    self.round = round
    self.price = price
    self.volatilities = volatilities
  }
}

/// The index of a past round.
public struct HistoryRecord: TableRecord {
  public var marketTime: Timestamp
  public var price: Price

  public func encode(to writer: inout WireWriter) {
    writer.write(marketTime)
    writer.write(price)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    marketTime = try reader.read()
    price = try reader.read()
  }

  package init(marketTime: Timestamp, price: Price) {
    self.marketTime = marketTime
    self.price = price
  }
}

/// Counters and totals of the whole house.
public struct TotalsRecord: TableRecord {
  public var height: Height = 0
  public var timestamp: Timestamp = 0
  public var nextOrder: OrderID = 1
  public var nextEvent: UInt64 = 1
  public var nextTrade: UInt64 = 1
  public var nextWithdrawal: UInt64 = 1
  public var nextAccount: UInt32 = 0
  /// Sum of all deposits, and of all paid withdrawals (INV-1).
  public var deposits: Amount = 0
  public var withdrawals: Amount = 0
  /// Lots traded.
  public var volume: UInt64 = 0
  /// Premium turnover in whole USD.
  public var turnover: UInt64 = 0
  public var marginCalls: UInt64 = 0
  public var settledInstruments: UInt64 = 0
  public var rounds: UInt64 = 0
  public var transactions: UInt64 = 0
  public var actions: UInt64 = 0
  /// Accounts that were liquidated, in whole or in part.
  public var liquidations: UInt64 = 0
  /// The next claim, and the oldest one that is not paid yet.
  public var nextClaim: UInt64 = 1
  public var oldestClaim: UInt64 = 1
  /// Sum of all open claims.
  public var claims: Amount = 0
  public var nextCombo: UInt32 = 1
  public var nextChange: ChangeID = 1

  /// RESUME-5: a resumption skips a multiple of so many numbers.
  public static let numberGap: UInt64 = 1_000_000_000_000

  /// How many there have been.
  public var trades: UInt64 { (nextTrade &- 1) % Self.numberGap }

  package init() {}

  public func encode(to writer: inout WireWriter) {
    writer.write(atMost: 168) {
      $0.write(height)
      $0.write(timestamp)
      $0.write(nextOrder)
      $0.write(nextEvent)
      $0.write(nextTrade)
      $0.write(nextWithdrawal)
      $0.write(nextAccount)
      $0.write(deposits)
      $0.write(withdrawals)
      $0.write(volume)
      $0.write(turnover)
      $0.write(marginCalls)
      $0.write(settledInstruments)
      $0.write(rounds)
      $0.write(transactions)
      $0.write(actions)
      $0.write(liquidations)
      $0.write(nextClaim)
      $0.write(oldestClaim)
      $0.write(claims)
      $0.write(nextCombo)
      $0.write(nextChange)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    height = try reader.read()
    timestamp = try reader.read()
    nextOrder = try reader.readOrdinal()
    nextEvent = try reader.readOrdinal()
    nextTrade = try reader.readOrdinal()
    nextWithdrawal = try reader.readOrdinal()
    nextAccount = try reader.read()
    deposits = try reader.read()
    withdrawals = try reader.read()
    volume = try reader.read()
    turnover = try reader.read()
    marginCalls = try reader.read()
    settledInstruments = try reader.read()
    rounds = try reader.read()
    transactions = try reader.read()
    actions = try reader.read()
    liquidations = try reader.read()
    nextClaim = try reader.readOrdinal()
    oldestClaim = try reader.readOrdinal()
    claims = try reader.read()
    nextCombo = try reader.read()
    nextChange = try reader.readOrdinal()
  }
}
