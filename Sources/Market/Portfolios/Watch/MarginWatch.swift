// WATCH-1: which accounts a price round has to check. It differs between nodes, and no result depends on it.

import Primitives

struct MarginWatch: Sendable {
  /// What the margin formula depends on besides the marks.
  private struct Formula: Equatable, Sendable {
    let risk: RiskParameters?
    let hasMarginFloor: Bool
    let checksSolvency: Bool
    let notices: RunningNotices
    let hasLiquidation: Bool?
    let exitLevelPpm: Int64?
  }

  /// For one underlying: the drift at which each account is due, and a lower bound on that for every 64 of them.
  private struct Alarms: Sendable {
    var levels: [Amount] = []
    var lowest: [Amount] = []
  }

  /// A bit for each account.
  private var due: [UInt64] = []
  private var alarms: [Alarms] = []
  private var drift: PriceDrift = PriceDrift()
  private var formula: Formula?
  /// The accounts that have changed, while somebody keeps figures about them from one block to the next.
  private var changes: [AccountIndex] = []
  private var notesChanges: Bool = false

  /// For a change that can end the account's excuse.
  @inline(__always) mutating func markDue(_ account: AccountIndex) {
    setDue(account)
    noteChange(of: account)
  }

  /// For a change that cannot end it, such as that of an order.
  @inline(__always) mutating func noteChange(of account: AccountIndex) {
    if notesChanges, changes.last != account { changes.append(account) }
  }

  mutating func takeChanges(more: Bool) -> [AccountIndex] {
    defer { changes = [] }
    notesChanges = more
    return changes
  }

  @inline(__always) private mutating func setDue(_ account: AccountIndex) {
    if account.offset >> 6 < due.count { due[account.offset >> 6] |= 1 &<< UInt64(account.offset & 63) }
  }

  func isExcused(_ account: AccountIndex) -> Bool {
    account.offset >> 6 < due.count && due[account.offset >> 6] & (1 &<< UInt64(account.offset & 63)) == 0
  }

  /// Until it changes or one of its alarms is reached.
  mutating func excuse(_ account: AccountIndex) { due[account.offset >> 6] &= ~(1 &<< UInt64(account.offset & 63)) }

  mutating func setAlarm(of account: AccountIndex, in underlying: Int, after distance: Amount) {
    let (word, level) = (account.offset >> 6, drift.start(underlying).saturatingAdding(distance))
    while alarms[underlying].lowest.count <= word {
      alarms[underlying].lowest.append(.max)
      alarms[underlying].levels += repeatElement(.max, count: 64)
    }
    alarms[underlying].levels[account.offset] = level
    alarms[underlying].lowest[word] = min(alarms[underlying].lowest[word], level)
  }

  mutating func settle(_ payoffs: Payoffs, in underlying: Int) { drift.settle(payoffs, in: underlying) }

  /// After new marks. Returns the accounts that are due, ascending.
  mutating func advance(
    _ held: [(number: InstrumentIndex, profile: LotProfile)], _ marks: borrowing Marks, accounts count: Int
  ) -> [AccountIndex] {
    let now = Formula(
      risk: marks.rates.first?.risk, hasMarginFloor: marks.era.hasMarginFloor, checksSolvency: marks.era.checksSolvency,
      notices: marks.notices,
      hasLiquidation: marks.rates.first?.hasLiquidation, exitLevelPpm: marks.rates.first?.exitLevelPpm)
    if now != formula { (due, alarms, formula) = ([], [], now) }
    while due.count << 6 < count { due.append(.max) }
    while alarms.count < marks.rates.count { alarms.append(Alarms()) }
    drift.follow(held, marks)
    for underlying in marks.rates.indices { raiseAlarms(in: underlying) }
    var found: [AccountIndex] = []
    for (word, var bits) in due.enumerated() {
      while bits != 0, case let number = word << 6 + bits.trailingZeroBitCount, number < count {
        found.append(AccountIndex(number))
        bits &= bits - 1
      }
    }
    return found
  }

  private mutating func raiseAlarms(in underlying: Int) {
    let reading = drift.reading(underlying)
    for word in alarms[underlying].lowest.indices where alarms[underlying].lowest[word] <= reading {
      var lowest = Amount.max
      for number in word << 6..<(word + 1) << 6 {
        if alarms[underlying].levels[number] <= reading {
          setDue(AccountIndex(number))
          alarms[underlying].levels[number] = .max
        }
        lowest = min(lowest, alarms[underlying].levels[number])
      }
      alarms[underlying].lowest[word] = lowest
    }
  }
}
