// The recorded gap debts: what each account would owe after a move of up to a third, and their sums by underlying, which
// are the exposures (GAP-1).
//
// For example, Alice has an equity of 200,000 and is long 10 futures at 100,000. A fall by a third would cost her
// 333,333, so her gap debt for a fall is 133,333.
//
// The records are replicated state, because they lag prices and the solvency check depends on them. An account is
// revalued when its cash or positions have changed, and otherwise in its turn, at least once in 100 rounds.

public import Ledger
public import Primitives
import Wire

/// An amount for each direction of a gap.
struct GapAmounts: TableRecord {
  var fall: Amount = 0
  var rise: Amount = 0

  var worst: Amount { max(fall, rise) }

  func encode(to writer: inout WireWriter) {
    writer.write(fall)
    writer.write(rise)
  }
}

extension GapAmounts {
  init(from reader: inout WireReader) throws(WireError) {
    fall = try reader.read()
    rise = try reader.read()
  }
}

/// The exposures of one underlying: the sums of all accounts' gap debts in each direction.
struct GapSums: TableRecord {
  private(set) var fall: Int128 = 0
  private(set) var rise: Int128 = 0
  /// The number of the account that is revalued next. Only the record of the first underlying uses it.
  fileprivate var next: UInt32 = 0

  init() {}

  /// Follows the change of one account's debts.
  mutating func replace(_ old: GapAmounts, by new: GapAmounts) {
    fall &+= Int128(new.fall) - Int128(old.fall)
    rise &+= Int128(new.rise) - Int128(old.rise)
  }

  func encode(to writer: inout WireWriter) {
    for word in [fall >> 64, fall, rise >> 64, rise] { writer.write(UInt64(truncatingIfNeeded: word)) }
    writer.write(next)
  }

  init(from reader: inout WireReader) throws(WireError) {
    fall = Int128(try reader.read(UInt64.self)) << 64 | Int128(try reader.read(UInt64.self))
    rise = Int128(try reader.read(UInt64.self)) << 64 | Int128(try reader.read(UInt64.self))
    next = try reader.read()
  }
}

public struct GapDebts: StateTables {
  /// Each round revalues at least this many accounts.
  private static var turnLengthMin: Int { 512 }
  /// Every account has its turn within this many rounds.
  private static var lagRoundsMax: Int { 100 }

  /// The debts by account and underlying. An account that would owe nothing has no record.
  private var debts: Table<ProtectionKey, GapAmounts> = Table(id: TableID(82), since: 4)
  private var sums: Table<FeedKey, GapSums> = Table(id: TableID(83), limit: Limits.maxUnderlyings, since: 4)

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (visitor.list(&debts), visitor.list(&sums))
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  var count: Int { debts.count }
  subscript(underlying: Int) -> GapSums { sums[FeedKey(UnderlyingID(underlying))] ?? GapSums() }

  subscript(id: AccountID, underlying: Int) -> GapAmounts {
    debts.count == 0 ? GapAmounts() : debts[ProtectionKey(id, UnderlyingID(underlying))] ?? GapAmounts()
  }

  /// Stores an account's debts in one underlying, and changes the exposures by the difference.
  fileprivate mutating func record(_ new: GapAmounts, of id: AccountID, in underlying: Int) {
    let old = self[id, underlying]
    let key = ProtectionKey(id, UnderlyingID(underlying))
    guard new != old else { return }
    if new == GapAmounts() { debts.remove(key) } else { debts.put(new, for: key) }
    var sum = self[underlying]
    sum.replace(old, by: new)
    sums.put(sum, for: FeedKey(key.underlying))
  }

  /// Takes an underlying's sums and one account's part of them from `other`, without recording a change.
  fileprivate mutating func load(_ underlying: Int, of id: AccountID, from other: borrowing GapDebts) {
    let key = ProtectionKey(id, UnderlyingID(underlying))
    if let debt = other.debts[key] { debts.load(debt, for: key) }
    if let sum = other.sums[FeedKey(key.underlying)] { sums.load(sum, for: FeedKey(key.underlying)) }
  }

  /// Returns the numbers of the accounts that this round revalues, and records where the next round goes on.
  fileprivate mutating func takeTurn(among count: Int) -> Range<Int> {
    let length = max(Self.turnLengthMin, count / Self.lagRoundsMax + 1)
    guard count > length else { return 0..<count }
    var sum = self[0]
    let turn = min(count, Int(sum.next))..<min(count, Int(sum.next) + length)
    sum.next = UInt32(turn.upperBound % count)
    sums.put(sum, for: FeedKey(0))
    return turn
  }
}

extension Portfolios {
  /// The allowance and the exposures of each underlying. The list is empty unless gaps are counted.
  public var gapExposures: [GapView] {
    guard marks.countsGaps else { return [] }
    return marks.rates.indices.map {
      let sum = tables.gaps[$0]
      return GapView(
        allowance: gapAllowance(of: $0), fall: Amount(clamping: sum.fall), rise: Amount(clamping: sum.rise))
    }
  }

  /// Gives a new excerpt the exposures of the whole house, and one account's part of them, so that it judges that account's
  /// changes as the house would.
  public mutating func adoptGapExposures(of house: borrowing Portfolios, for id: AccountID) {
    for underlying in house.marks.rates.indices { tables.gaps.load(underlying, of: id, from: house.tables.gaps) }
  }

  /// The most that all accounts together may owe after a gap. Unless a quorum has set it, it is what the house's capital
  /// and the insurance fund could pay (GAP-2).
  func gapAllowance(of underlying: Int) -> Amount {
    if let governed = marks.rates[underlying].gapAllowance { return governed }
    return cash(.houseCapital).saturatingAdding(cash(.insurance))
  }

  /// Notes that a trader's gap debts must be recorded again, because its cash or a position has changed.
  @inline(__always) mutating func outdateGapDebts(of account: AccountIndex) {
    guard marks.countsGaps, account.offset >= SystemAccount.count, !self[account].isGapOutdated else { return }
    accounts[account.offset].isGapOutdated = true
    gapOutdated.append(account)
  }

  /// Records the gap debts of the accounts that have changed. Call it before the exposures are read, and before a
  /// savepoint or the end of a block.
  public mutating func recordGapDebts() {
    while let account = gapOutdated.popLast() {
      accounts[account.offset].isGapOutdated = false
      let id = self[account].id
      let equity = equity(account)
      // Most accounts have more equity than any gap could cost them, and the bound shows that without their exact losses.
      var cover: GapCover?
      if gapLossBound(account) > equity {
        let jointLoss = worstGapLoss(account)
        if jointLoss > equity { cover = divide(equity, amongLossesOf: Int128(jointLoss)) }
      }
      for underlying in marks.rates.indices {
        var debts = GapAmounts()
        if let cover {
          let ladder = gapLadder(account, underlying, after: [])
          debts = cover.debts(after: ladder.worst, twoWayLoss: twoWayLoss(of: ladder))
        }
        tables.gaps.record(debts, of: id, in: underlying)
      }
    }
  }

  /// The most that an account loses if all its underlyings gap together (GAP-4).
  mutating func worstGapLoss(_ account: AccountIndex) -> Amount {
    var loss: Amount = 0
    for underlying in marks.rates.indices {
      let worst = gapLosses(account, underlying).worst
      loss = joining(loss, worst)
    }
    return loss
  }

  /// Whether an account would owe nothing in any gap after a fill at the highest fee, so that no allowance could refuse it.
  /// It records nothing.
  public mutating func hasNoGapDebt(_ account: AccountIndex, after fill: Hypothesis) -> Bool {
    guard marks.countsGaps else { return true }
    let equityAfter = equity(account) &- marks.cost(of: fill)
    let lossBound = gapLossBound(account)
    if lossBound.saturatingAdding(abs(fill.lots) &* marks.lots[fill.instrument].swing) <= equityAfter { return true }
    return gapRisk(of: account, equity: equityAfter, after: [fill]).shortfall == 0
  }

  /// An upper bound on `worstGapLoss` that is much cheaper. It differs between nodes, so no outcome may depend on it.
  private mutating func gapLossBound(_ account: AccountIndex) -> Amount {
    var bound: Amount = 0
    for underlying in marks.rates.indices {
      let inUnderlying = sums(account, underlying).gapBound
      bound = joining(bound, inUnderlying)
    }
    return bound
  }

  /// What an account can lose at once, given its worst losses in two different underlyings. Coins fall together,
  /// so the losses add up (GAP-4).
  ///
  /// Do not call a mutating method in its arguments. The compiler would first copy `self`, and with it the caches of all accounts.
  @inline(__always) func joining(_ first: Amount, _ second: Amount) -> Amount {
    guard marks.era.protectsBystanders, !Mutant.has(.equityCountsForEachCoin) else { return max(first, second) }
    return first.saturatingAdding(second)
  }

  /// Revalues the accounts whose turn it is. Call it after new marks.
  public mutating func revalueGapDebts() {
    guard marks.countsGaps else { return }
    for number in tables.gaps.takeTurn(among: accounts.count) { outdateGapDebts(of: AccountIndex(number)) }
    recordGapDebts()
  }
}

extension SystemAccount {
  static let count: Int = allCases.count
}
