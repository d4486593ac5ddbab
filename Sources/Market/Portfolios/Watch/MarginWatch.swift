// The watch: which accounts a round of prices has to check (WATCH-1).
//
// Purpose. Every account must be checked against its maintenance margin after every round, but most are far from it.
// The watch lets a node skip an account for as long as it can prove that a check would change nothing.
//
// Terms. An account's *headroom* is how much it can lose before a check would find anything. An account is either *due*
// for a check or *excused* from it. The *drift* of an underlying bounds the headroom that one lot has lost to new
// prices (PriceDrift.swift). An *alarm* is the reading of the drift at which an excused account becomes due again.
//
// This file keeps the due accounts and the alarms. Headroom.swift is what the engine calls, and turns headroom into
// alarms. MarginBounds.swift finds an account's headroom cheaply.
//
// Invariants. An account is due unless it was excused, and it stays due until it is excused. Checking too many accounts
// only costs time, so the watch may forget its excuses at any moment, as it does at a restart. It therefore differs
// between nodes, and no result may depend on it.
//
// Example. An account holds 1,000 lots and has a headroom of 10,000 USD. It cannot be in trouble before the drift has
// grown by 10 USD for each lot, so it is excused with an alarm at most that far ahead. A trade makes it due at once.

import Primitives

struct MarginWatch: Sendable {
  /// What an account's headroom depends on besides the marks. The drift does not measure a change of these, so any
  /// change ends all excuses.
  private struct Formula: Equatable, Sendable {
    let risk: RiskParameters?
    let era: Era
    let notices: RunningNotices
    let hasLiquidation: Bool?
    let exitLevelPpm: Int64?

    init(_ marks: borrowing Marks) {
      // These terms are the same for all underlyings.
      risk = marks.rates.first?.risk
      hasLiquidation = marks.rates.first?.hasLiquidation
      exitLevelPpm = marks.rates.first?.exitLevelPpm
      era = marks.era
      notices = marks.notices
    }
  }

  /// The alarms in one underlying.
  private struct Alarms: Sendable {
    /// For each account, the reading at which it is due, or `.max` if it has no alarm.
    var levels: [Amount] = []
    /// For each word of accounts, a lower bound on their levels, so that a round can pass over most words.
    var lowest: [Amount] = []
  }

  /// Accounts are handled in *words* of 64 neighbours.
  private static var accountsPerWord: Int { 64 }

  /// One bit for each account, which is set if it is due. Accounts beyond the end are due too.
  private var due: [UInt64] = []
  /// The alarms of each underlying.
  private var alarms: [Alarms] = []
  private var drift: PriceDrift = PriceDrift()
  /// The formula under which the present excuses were given.
  private var formula: Formula?
  /// The accounts that have changed since `takeChanges`. They are noted only while `notesChanges` is set, that is,
  /// while another part keeps figures about them from one block to the next.
  private var changes: [AccountIndex] = []
  private var notesChanges: Bool = false

  @inline(__always) private static func word(of account: AccountIndex) -> Int { account.offset >> 6 }
  @inline(__always) private static func bit(of account: AccountIndex) -> UInt64 { 1 &<< UInt64(account.offset & 63) }

  // MARK: Changes of accounts

  /// Notes a change that can end the account's excuse, such as a change of its cash or positions.
  @inline(__always) mutating func markDue(_ account: AccountIndex) {
    setDue(account)
    noteChange(of: account)
  }

  /// Notes a change that cannot end the account's excuse, such as a change of an order.
  @inline(__always) mutating func noteChange(of account: AccountIndex) {
    if notesChanges, changes.last != account { changes.append(account) }
  }

  /// Returns the accounts that have changed since the last call, and notes further changes only if `more` is true.
  mutating func takeChanges(more: Bool) -> [AccountIndex] {
    defer { changes = [] }
    notesChanges = more
    return changes
  }

  @inline(__always) private mutating func setDue(_ account: AccountIndex) {
    let word = Self.word(of: account)
    if word < due.count { due[word] |= Self.bit(of: account) }
  }

  // MARK: Excuses

  func isExcused(_ account: AccountIndex) -> Bool {
    let word = Self.word(of: account)
    return word < due.count && due[word] & Self.bit(of: account) == 0
  }

  /// Excuses an account until it changes or one of its alarms is reached. The last `advance` must have counted it.
  mutating func excuse(_ account: AccountIndex) { due[Self.word(of: account)] &= ~Self.bit(of: account) }

  /// Makes an account due when an underlying may have drifted by `distance` from the marks of the last `advance`.
  mutating func setAlarm(of account: AccountIndex, in underlying: Int, after distance: Amount) {
    let word = Self.word(of: account)
    let level = drift.start(underlying).saturatingAdding(distance)
    while alarms[underlying].lowest.count <= word {
      alarms[underlying].lowest.append(.max)
      alarms[underlying].levels += repeatElement(.max, count: Self.accountsPerWord)
    }
    alarms[underlying].levels[account.offset] = level
    alarms[underlying].lowest[word] = min(alarms[underlying].lowest[word], level)
  }

  // MARK: New prices

  /// Counts the settlement of a large expiry as drift. See `PriceDrift.settle`.
  mutating func settle(_ payoffs: Payoffs, in underlying: Int) { drift.settle(payoffs, in: underlying) }

  /// Follows new marks, and returns those of the `count` accounts that are due, in ascending order. `held` has the
  /// present profile of each contract with open interest.
  mutating func advance(
    _ held: [(number: InstrumentIndex, profile: LotProfile)], _ marks: borrowing Marks, accounts count: Int
  ) -> [AccountIndex] {
    let presentFormula = Formula(marks)
    if presentFormula != formula {
      formula = presentFormula
      due = []
      alarms = []
    }
    while due.count * Self.accountsPerWord < count { due.append(.max) }
    while alarms.count < marks.rates.count { alarms.append(Alarms()) }

    drift.follow(held, marks)
    for underlying in marks.rates.indices { raiseAlarms(in: underlying) }
    return dueAccounts(below: count)
  }

  /// Makes due every account whose alarm the drift has reached, and clears that alarm.
  private mutating func raiseAlarms(in underlying: Int) {
    invariant(
      alarms[underlying].levels.count == alarms[underlying].lowest.count * Self.accountsPerWord,
      "the alarms do not fill whole words")
    let reading = drift.reading(underlying)
    for word in alarms[underlying].lowest.indices where alarms[underlying].lowest[word] <= reading {
      var lowest = Amount.max
      for number in word * Self.accountsPerWord..<(word + 1) * Self.accountsPerWord {
        if alarms[underlying].levels[number] <= reading {
          setDue(AccountIndex(number))
          alarms[underlying].levels[number] = .max
        }
        lowest = min(lowest, alarms[underlying].levels[number])
      }
      alarms[underlying].lowest[word] = lowest
    }
  }

  private func dueAccounts(below count: Int) -> [AccountIndex] {
    var found: [AccountIndex] = []
    for (word, var bits) in due.enumerated() {
      while bits != 0 {
        let number = word * Self.accountsPerWord + bits.trailingZeroBitCount
        guard number < count else { break }
        found.append(AccountIndex(number))
        // This clears the lowest bit that is set.
        bits &= bits - 1
      }
    }
    return found
  }
}
