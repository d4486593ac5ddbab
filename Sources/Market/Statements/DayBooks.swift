// REPORT-3: the statements of a past day, from the newest state and the events since that day began.

public import Clearing
public import Ledger
import Primitives
public import Wire

/// `load` the newest records, `book` the day's blocks, `undo` all later ones, both in their order, and `close`. Memory follows the
/// number of accounts and positions, not that of events.
public struct DayBooks: Sendable {
  /// Where the books differ from what the state recorded.
  public enum Mismatch: Error { case balances, positions, prices }

  private static let valuedAtOnce: Int = 2_000

  /// By account number.
  public private(set) var statements: [Statement] = []
  private var numbers: [AccountID: Int] = [:]
  /// What one long lot of each perpetual has paid since the day began.
  private var paidPerLot: [InstrumentID: Amount] = [:]

  public init() {}

  /// Accounts come before their positions.
  public mutating func load(_ table: TableID, key: [UInt8], value: [UInt8]) throws(WireError) {
    if table == ClearingTable.accounts {
      let id = try WireReader.decode(AccountKey.self, from: key).id
      let record = try WireReader.decode(AccountRecord.self, from: value)
      let number = Int(record.number)
      while statements.count <= number { statements.append(Statement(account: .zero, closing: 0)) }
      (statements[number], numbers[id]) = (Statement(account: id, closing: record.cash), number)
    } else if table == ClearingTable.positions {
      let key = try WireReader.decode(PositionKey.self, from: key)
      let record = try WireReader.decode(PositionRecord.self, from: value)
      change(key.account) { $0.add(record.quantity, of: key.instrument, entry: record.entry) }
    }
  }

  /// Of one block of the day. Returns its payments.
  @discardableResult public mutating func book(_ events: [Event]) -> [CashMovement] {
    let movements = CashMovement.all(in: events)
    for movement in movements {
      change(movement.from) { $0.movements[movement.kind.rawValue] &-= movement.amount }
      change(movement.to) { $0.movements[movement.kind.rawValue] &+= movement.amount }
    }
    for event in events { bookFunding(event.kind) }
    return movements
  }

  /// Of one block after the cut-off. `totals` are the cut-off's for the first such block, and follow the events.
  public mutating func undo(_ events: [Event], totals: inout FundingTotals) {
    for movement in CashMovement.all(in: events) {
      change(movement.from) { $0.closing &+= movement.amount }
      change(movement.to) { $0.closing &-= movement.amount }
    }
    let prices = Self.settlementPrices(in: events)
    for event in events {
      totals.follow(event.kind)
      for trade in Self.trades(in: event.kind) { undo(trade, totals: totals) }
      switch event.kind {
      case .positionMoved(let from, let to, let id, let lots, _, let entry):
        move(lots, of: id, entry: entry, from: to, to: from)
      // A fill changes a future's entry value by its own value, plus the gain that it pays.
      case .gainPaid(let account, let id, let gain): change(account) { $0.add(0, of: id, entry: 0 &- gain) }
      case .settled(let account, let id, let lots, let gain):
        let worth = totals.bookedValue(of: lots, in: id, at: prices[FeedKey(id.underlying, id.expiry), default: 0])
        change(account) { $0.add(lots, of: id, entry: worth &- gain) }
      default: break
      }
    }
  }

  /// Drops the accounts that were opened later, checks the others against the state at each end, and gives the cut-off's prices.
  public mutating func close(at state: CutOffState, after opening: CutOffState?, genesis: MarketGenesis)
    throws(Mismatch) -> Valuer
  {
    guard matches(state.solvency, { $0.closing }), opening.map({ matches($0.solvency) { $0.opening } }) ?? true else {
      throw .balances
    }
    statements.removeSubrange(Int(state.solvency.accounts)...)
    numbers = [:]
    chargeFunding()
    let prices = state.settlementPrices
    var (longs, entries): ([InstrumentID: Quantity], Amount) = ([:], 0)
    for statement in statements {
      for position in statement.positions {
        guard position.lots != 0 else { throw .positions }
        longs[position.instrument, default: 0] &+= max(0, position.lots)
        entries &+= position.entry
      }
    }
    let held = longs.keys.sorted()
    let open = held.filter { prices[FeedKey($0.underlying, $0.expiry)] == nil }
    guard open.reduce(0, { $0 &+ longs[$1, default: 0] }) == state.openInterest else { throw .positions }
    // SETTLE-2: the variation account also carries an expiry that is partly paid.
    guard open.count < held.count || entries &+ self[.variation].closing == 0 else { throw .positions }
    guard let valuer = state.valuer(of: held, genesis: genesis) else { throw .prices }
    return valuer
  }

  public subscript(account: SystemAccount) -> Statement {
    statements.first { $0.account == account.id } ?? Statement(account: account.id, closing: 0)
  }

  /// After `close`: every client, in the order in which they were opened.
  public func forEachClient(
    at state: CutOffState, _ valuer: Valuer, _ body: (Statement, Requirement) throws -> Void
  ) rethrows {
    for first in stride(from: 0, to: statements.count, by: Self.valuedAtOnce) {
      let part = statements.indices[first...].prefix(Self.valuedAtOnce).filter { !statements[$0].isHouse }
      let accounts: [Valuer.Account] = part.map {
        (statements[$0].account, statements[$0].closing, state.isCollateralised($0), statements[$0].positions)
      }
      for (number, requirement) in zip(part, valuer.requirements(of: accounts)) {
        try body(statements[number], requirement)
      }
    }
  }

  /// INV-20: the balances have the root that the state had.
  private func matches(_ record: SolvencyRecord, _ balance: (Statement) -> Amount) -> Bool {
    let count = Int(record.accounts)
    guard count <= statements.count, statements[count...].allSatisfy({ balance($0) == 0 }) else { return false }
    var tree = SumTree()
    tree.update(Array(0..<count)) {
      SumTree.Node(name: Digest(words: statements[$0].account.words), sum: max(0, balance(statements[$0])))
    }
    return tree.root == SumTree.Node(name: record.root, sum: record.owed)
      && balance(self[.external]) &+ record.held == 0 && statements.reduce(0) { $0 &+ balance($1) } == 0
  }

  private static func settlementPrices(in events: [Event]) -> [FeedKey: Price] {
    var prices: [FeedKey: Price] = [:]
    for event in events {
      switch event.kind {
      case .expirySettled(let underlying, let expiry, let price, _, _),
        .settlementSpread(let underlying, let expiry, let price, _):
        prices[FeedKey(underlying, expiry)] = price
      default: break
      }
    }
    return prices
  }

  private static func trades(in event: EventKind) -> [TradeEvent] {
    switch event {
    case .trade(let trade): [trade]
    case .comboTrade(let trade): trade.legs
    case .negotiatedTrade(let trade): trade.trades
    default: []
    }
  }

  private mutating func undo(_ trade: TradeEvent, totals: FundingTotals) {
    let lots = trade.takerSide.sign &* trade.quantity
    let worth = totals.bookedValue(of: lots, in: trade.instrument, at: trade.price)
    move(lots, of: trade.instrument, entry: worth, from: trade.taker, to: trade.maker)
  }

  private mutating func move(_ lots: Quantity, of id: InstrumentID, entry: Amount, from: AccountID, to: AccountID) {
    change(from) { $0.add(0 &- lots, of: id, entry: 0 &- entry) }
    change(to) { $0.add(lots, of: id, entry: entry) }
  }

  /// `chargeFunding` will treat the closing lots as if they had been held all day. So lots that an account gains are credited
  /// with what they had paid until then, and lots that it loses are charged with that.
  private mutating func bookFunding(_ event: EventKind) {
    switch event {
    case .funding(let funding): paidPerLot[funding.instrument, default: 0] &+= funding.change
    case .positionMoved(let from, let to, let id, let lots, _, _):
      creditFunding(of: lots, id, to: to)
      creditFunding(of: 0 &- lots, id, to: from)
    case .settled(let account, let id, let lots, _): creditFunding(of: 0 &- lots, id, to: account)
    default:
      for trade in Self.trades(in: event) {
        let lots = trade.takerSide.sign &* trade.quantity
        creditFunding(of: lots, trade.instrument, to: trade.taker)
        creditFunding(of: 0 &- lots, trade.instrument, to: trade.maker)
      }
    }
  }

  private mutating func creditFunding(of lots: Quantity, _ id: InstrumentID, to account: AccountID) {
    guard let paid = paidPerLot[id] else { return }
    change(account) { $0.funding &+= lots &* paid }
  }

  private mutating func chargeFunding() {
    for number in statements.indices {
      for position in statements[number].positions {
        statements[number].funding &-= position.lots &* paidPerLot[position.instrument, default: 0]
      }
    }
  }

  /// No account is ever deleted. If one were missing, `close` would find the books out of balance.
  private mutating func change(_ account: AccountID, _ body: (inout Statement) -> Void) {
    if let number = numbers[account] { body(&statements[number]) }
  }
}
