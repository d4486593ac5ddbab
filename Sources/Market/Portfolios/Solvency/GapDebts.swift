// GAP-1: what each account would owe after a move of up to a third, and the sums of that by underlying.

public import Ledger
public import Primitives
import Wire

/// An amount for each direction of a gap.
struct GapAmounts: TableRecord {
  var fall: Amount = 0
  var rise: Amount = 0

  var worst: Amount { max(fall, rise) }

  /// The debts that these losses would leave.
  func beyond(_ equity: Amount) -> GapAmounts {
    GapAmounts(fall: max(0, fall - max(0, equity)), rise: max(0, rise - max(0, equity)))
  }

  func encode(to writer: inout WireWriter) {
    writer.write(fall)
    writer.write(rise)
  }
}

extension GapAmounts {
  init(from reader: inout WireReader) throws(WireError) { (fall, rise) = (try reader.read(), try reader.read()) }
}

typealias GapDirections = (fall: Bool, rise: Bool)

struct GapSums: TableRecord {
  private(set) var fall: Int128 = 0
  private(set) var rise: Int128 = 0
  /// In the record of the first underlying: the account that is revalued next.
  fileprivate var next: UInt32 = 0

  init() {}

  mutating func replace(_ old: GapAmounts, by new: GapAmounts) {
    fall &+= Int128(new.fall) - Int128(old.fall)
    rise &+= Int128(new.rise) - Int128(old.rise)
  }

  /// The directions in which the allowance has no room (GAP-5).
  ///
  /// A trade that makes an account safer can turn its debt from one direction to the other, whatever the allowance. The room
  /// that this frees must not be filled and turned again, so both directions together have a limit too.
  func directionsBeyond(_ allowance: Int128) -> GapDirections {
    let areBothBeyond = fall + rise > 2 * allowance
    return (fall: fall > allowance || areBothBeyond, rise: rise > allowance || areBothBeyond)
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
  /// Only of accounts that would owe something.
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

  fileprivate mutating func record(_ new: GapAmounts, of id: AccountID, in underlying: Int) {
    let (old, key) = (self[id, underlying], ProtectionKey(id, UnderlyingID(underlying)))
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

  /// A hundredth of the accounts and at least 512, each in its turn.
  fileprivate mutating func takeTurn(among count: Int) -> Range<Int> {
    let length = max(512, count / 100 + 1)
    guard count > length else { return 0..<count }
    var sum = self[0]
    let turn = min(count, Int(sum.next))..<min(count, Int(sum.next) + length)
    sum.next = UInt32(turn.upperBound % count)
    sums.put(sum, for: FeedKey(0))
    return turn
  }
}

extension Portfolios {
  /// By underlying. Empty unless gaps are counted.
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

  /// GAP-2
  func gapAllowance(of underlying: Int) -> Amount {
    if let governed = marks.rates[underlying].gapAllowance { return governed }
    return cash(.houseCapital).saturatingAdding(cash(.insurance))
  }

  /// Its cash or a position has changed.
  @inline(__always) mutating func outdateGapDebts(of account: AccountIndex) {
    guard marks.countsGaps, account.offset >= SystemAccount.count, !self[account].isGapOutdated else { return }
    accounts[account.offset].isGapOutdated = true
    gapOutdated.append(account)
  }

  /// Before the sums are read, and before a savepoint or the end of a block.
  public mutating func recordGapDebts() {
    while let account = gapOutdated.popLast() {
      accounts[account.offset].isGapOutdated = false
      let id = self[account].id
      let equity = equity(account)
      let mayOwe = gapLossBound(account) > equity
      let cover = GapCover(equity: equity, jointLoss: mayOwe && joinsGaps ? Int128(worstGapLoss(account)) : nil)
      for underlying in marks.rates.indices {
        let debts = mayOwe ? cover.debts(after: gapLosses(account, underlying)) : GapAmounts()
        tables.gaps.record(debts, of: id, in: underlying)
      }
    }
  }

  /// The most that an account loses in any gap: of all underlyings together (GAP-4), or in version 4 of a single one.
  mutating func worstGapLoss(_ account: AccountIndex) -> Amount {
    var loss: Amount = 0
    for underlying in marks.rates.indices {
      let worst = gapLosses(account, underlying).worst
      loss = joining(loss, worst)
    }
    return loss
  }

  /// At least `worstGapLoss`, and much cheaper. It differs between nodes.
  private mutating func gapLossBound(_ account: AccountIndex) -> Amount {
    var bound: Amount = 0
    for underlying in marks.rates.indices {
      let inUnderlying = sums(account, underlying).gapBound
      bound = joining(bound, inUnderlying)
    }
    return bound
  }

  /// What an account can lose at once, given its worst losses in two different underlyings.
  ///
  /// Do not call a mutating method in its arguments. The compiler would first copy `self`, and with it the caches of all accounts.
  @inline(__always) func joining(_ first: Amount, _ second: Amount) -> Amount {
    joinsGaps ? first.saturatingAdding(second) : max(first, second)
  }

  /// After new marks.
  public mutating func revalueGapDebts() {
    guard marks.countsGaps else { return }
    for number in tables.gaps.takeTurn(among: accounts.count) { outdateGapDebts(of: AccountIndex(number)) }
    recordGapDebts()
  }
}

extension SystemAccount {
  static let count: Int = allCases.count
}
