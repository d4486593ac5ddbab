// The event log: what has happened in a block, and the counters that number and sum it.
//
// Purpose. Clients, the account history and the daily books learn what the engine did from its events alone, so every
// event needs a sequence number that is the same on all nodes and is never used twice. Orders, trades, withdrawals,
// combos and claims need such numbers too. The log hands them all out, and keeps the running totals.
//
// Terms. An *event* is one fact, such as a trade or a deposit. The *totals* are one record with the next number of each
// kind, the sums of deposits and withdrawals, and the height and time that the engine has reached.
//
// What it may touch. Only its own table, which has that one record. It knows no account, price or order. The house,
// Trading, Defaults, Custody and Settlement report to it, through `MarketState.emit` and the operations below.
//
// Invariants. The events of a block have consecutive sequence numbers, and the next block continues them. Whatever is
// rolled back gives its numbers back, so that nobody sees a gap. Events are output and not state: they are handed over
// at the end of the block, and only the totals are stored.
//
// Example. The totals say that the next event is 501 and the next trade is 70. An order fills a resting order of 2 lots:
// the log gives the trade number 70, adds 2 to the volume, and appends a book event (501) and a trade event (502). If
// the order was fill-or-kill and cannot be filled whole, the log goes back, and the next event is 501 again.

@_exported public import ClearingModel
public import Governance
public import Ledger
public import Primitives

public struct EventLog: StateTables {
  /// A place between two events of the open block.
  public struct Position: Sendable {
    /// How many events of the block come before it.
    public let eventCount: Int
    fileprivate let nextSequence: UInt64
  }

  /// A place in the log, with the totals as they were there.
  public struct Savepoint: Sendable {
    public let eventCount: Int
    fileprivate let totals: TotalsRecord
  }

  /// An expiry can have far more events than other blocks. A buffer with more than this many is not kept.
  private static let keptEventsMax: Int = 1 << 15
  private static let microsPerUSD: Amount = 1_000_000

  /// The totals as of the last sealed block.
  public private(set) var table: Table<SingletonKey, TotalsRecord> = Table(id: ClearingTable.totals)
  /// The totals as of now. They change with nearly every action, so they are written to the table once a block.
  public private(set) var totals: TotalsRecord = TotalsRecord()
  /// The events of the open block, oldest first.
  public private(set) var events: [Event] = []

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { _ = visitor.list(busy: &table) }

  // MARK: Events

  /// Gives the event the next sequence number.
  public mutating func append(_ kind: consuming EventKind) {
    events.append(Event(sequence: totals.nextEvent, kind: kind))
    totals.nextEvent &+= 1
  }

  public var position: Position { Position(eventCount: events.count, nextSequence: totals.nextEvent) }

  /// Forgets the events after `position` and frees their numbers. The other counters stay as they are.
  public mutating func discardEvents(after position: Position) {
    invariant(position.eventCount <= events.count, "the position is not in the open block")
    events.removeLast(events.count - position.eventCount)
    totals.nextEvent = position.nextSequence
  }

  public var savepoint: Savepoint { Savepoint(eventCount: events.count, totals: totals) }

  /// Forgets the events after `savepoint`, and puts every counter back.
  public mutating func rollBack(to savepoint: Savepoint) {
    invariant(savepoint.eventCount <= events.count, "the savepoint is not in the open block")
    events.removeLast(events.count - savepoint.eventCount)
    totals = savepoint.totals
  }

  // MARK: Numbers

  /// Orders and triggers share one sequence, which also gives an order its priority in time.
  public mutating func takeOrderNumber() -> OrderID {
    let number = totals.nextOrder
    totals.nextOrder &+= 1
    return number
  }

  /// Numbers a trade, and adds it to the volume and the turnover.
  public mutating func takeTradeNumber(lots: Quantity, premium: Amount) -> UInt64 {
    let number = totals.nextTrade
    totals.nextTrade &+= 1
    totals.volume &+= UInt64(lots)
    totals.turnover &+= UInt64(premium / Self.microsPerUSD)
    return number
  }

  public mutating func takeComboNumber() -> UInt32 {
    let number = totals.nextCombo
    totals.nextCombo &+= 1
    return number
  }

  public mutating func takeWithdrawalNumber() -> UInt64 {
    let number = totals.nextWithdrawal
    totals.nextWithdrawal &+= 1
    return number
  }

  /// Numbers a claim on the insurance fund, and adds its amount to the sum of open claims.
  public mutating func takeClaimNumber(for amount: Amount) -> UInt64 {
    let number = totals.nextClaim
    totals.nextClaim &+= 1
    totals.claims &+= amount
    return number
  }

  /// Governance numbers proposals itself, and reports the number that it would use next.
  public mutating func setNextChangeNumber(_ number: ChangeID) { totals.nextChange = number }

  /// Leaves out the numbers that the dropped blocks of a lost chain may have used (RESUME-5).
  public mutating func skipNumbers(by gap: UInt64) {
    totals.nextWithdrawal += gap
    totals.nextOrder += gap
    totals.nextTrade += gap
    totals.nextChange += gap
  }

  // MARK: Counters

  /// A reversal counts as a negative deposit.
  public mutating func countDeposit(_ amount: Amount) { totals.deposits &+= amount }
  /// A withdrawal counts when it has been paid.
  public mutating func countWithdrawal(_ amount: Amount) { totals.withdrawals &+= amount }
  public mutating func countClaimPayment(_ amount: Amount) { totals.claims &-= amount }
  /// Claims are paid in order. This moves on to the next one.
  public mutating func passOldestClaim() { totals.oldestClaim &+= 1 }
  public mutating func countAccount() { totals.nextAccount &+= 1 }
  public mutating func countMarginCall() { totals.marginCalls &+= 1 }
  public mutating func countLiquidation() { totals.liquidations &+= 1 }
  public mutating func countRound() { totals.rounds &+= 1 }
  public mutating func countSettledInstrument() { totals.settledInstruments &+= 1 }
  public mutating func countTransaction() { totals.transactions &+= 1 }
  public mutating func countAction() { totals.actions &+= 1 }

  // MARK: Blocks

  /// Sets the height and the time at which the engine acts from now on.
  public mutating func setClock(height: Height, time: Timestamp) {
    totals.height = height
    totals.timestamp = time
  }

  public mutating func beginBlock() { events.removeAll(keepingCapacity: true) }

  /// Writes the totals to the table, before a block is sealed.
  public mutating func storeTotals() { table.put(totals, for: SingletonKey()) }

  /// Reads the totals from the table, after a restart or the rollback of a block.
  public mutating func loadTotals() { totals = table[SingletonKey()] ?? TotalsRecord() }

  /// Moves the block's events into an empty buffer. A node keeps the events of many blocks, so they are copied without
  /// spare capacity, and the next block writes into memory that needs no growing.
  public mutating func handOverEvents(to buffer: inout [Event]) {
    guard events.count <= Self.keptEventsMax else {
      swap(&events, &buffer)
      return
    }
    buffer.append(contentsOf: events)
    events.removeAll(keepingCapacity: true)
  }

  // MARK: Excerpts

  /// The log of a scratch engine that has only so many accounts. Its totals are stored, and not loaded yet.
  public func excerpt(accounts: Int) -> EventLog {
    var record = totals
    record.nextAccount = UInt32(accounts)
    var excerpt = EventLog()
    excerpt.table.load(record, for: SingletonKey())
    return excerpt
  }

  /// Tells a scratch engine how many accounts it will find when it loads its records.
  public mutating func setStoredAccountCount(_ count: some BinaryInteger) {
    table.update(SingletonKey()) { $0.nextAccount = UInt32(count) }
  }
}
