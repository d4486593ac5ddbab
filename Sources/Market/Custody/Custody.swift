// Custody handles deposits, withdrawals and cash transfers: all cash that enters the clearing house, leaves it, or moves between
// accounts at an owner's request. The rules are in docs/spec/market/clearing/accounts.md.
//
// The money itself is kept elsewhere, so the engine pays nobody. It books what it is told has arrived, and publishes records
// that tell whoever keeps the money what to pay.
//
// Terms
// - A *source* is a place where money is kept, such as a bank account. Validators *attest* what happened there, and the engine
//   books it once a quorum agrees. In a market without sources one key, the *custodian*, books alone. Its deposits *wait*
//   beyond a daily allowance, so that a quorum can stop them.
// - A withdrawal is *open* from its request until it is *closed*, as paid or as returned. It is *authorised* from the time at
//   which it may be paid. Until then it *waits*, and its account can cancel it.
// - A chain that is *resumed* from an older state has forgotten withdrawals that a source may already have paid. The *payout
//   hold* freezes cash until those payments are *reconciled*, which books them again. An account that can no longer cover one
//   owes a *payout debt*, which is taken from its waiting withdrawals before any of them is paid.
// - A quorum can *correct* a mistyped booking. An account that cannot give the money back owes the same kind of debt.
//
// What it may touch
// - It alone writes the tables of attestations, sources, booked and waiting deposits, open withdrawals, daily outflows and
//   solvency.
// - In `MarketState` it moves cash, opens accounts, emits events, counts deposits and withdrawals, and books payout debts. A
//   resumption also moves the counters ahead, so that no number of the dropped blocks is used again. It reads the terms, the
//   validators, margins and the standing of prices, and never changes a position or a price.
// - It only reads `DefaultManagement`, to ask whether an account may part with cash.
// - It changes `Trading` only to cancel a debtor's orders, and to postpone the ends of auctions after a reconciliation.
//
// Invariants (CustodyChecks.swift and Tests/Lab/Audits check them)
// - The house's withdrawals account holds exactly the sum of the open withdrawals (INV-17).
// - A source's deposit number is credited once unless it is reversed, and a withdrawal is closed once (INV-25).
// - Every block records what the house owes and what it holds (INV-20).
//
// Example, with the default terms and four validators, of whom three are a quorum
// 1. Three validators attest that the bank's deposit 17 is 500,000 USD for Alice. The third attestation credits her.
// 2. She withdraws 30,000 USD. It moves to the withdrawals account, and is authorised at once.
// 3. On the same day she withdraws 80,000 USD. Her total of 110,000 USD has reached 100,000 USD, so this one waits for 24 hours.
//    She now has 390,000 USD, and 110,000 USD are set aside.
// 4. The bank pays the first, and three validators attest that. The house now holds 470,000 USD, of which 80,000 USD are set aside.

public import Ledger
public import MarketState
public import Primitives

public struct Custody: StateTables {
  public struct Tables: StateTables {
    /// What a lone custodian or a reconciliation has booked, so that no reference counts twice. It also has the attested
    /// deposits, so that they can be corrected.
    public internal(set) var deposits: Table<DepositKey, DepositRecord> = Table(id: TableID(7))
    /// The open withdrawals.
    public internal(set) var withdrawals: Table<WithdrawalKey, WithdrawalRecord> = Table(id: ClearingTable.withdrawals)
    public internal(set) var solvency: Table<SingletonKey, SolvencyRecord> = Table(id: ClearingTable.solvency)
    /// The attestations that wait for a quorum.
    public internal(set) var attestations: Table<AttestationKey, AttestationsRecord> = Table(id: TableID(50))
    /// What each source has received and paid. Two reserved keys hold the state of a `PayoutHold`.
    public internal(set) var sources: Table<SourceKey, SourceRecord> = Table(id: TableID(51))
    /// The open withdrawals and the day's total of each owner, and of the whole network.
    public internal(set) var outflows: Table<AccountKey, OutflowRecord> = Table(id: TableID(52))
    public internal(set) var instantOutflow: Table<SingletonKey, LeakyBucket> = Table(
      id: TableID(58), limit: 1, since: 2)
    /// Tables 115 and 116.
    public internal(set) var reversals: DepositReversals = DepositReversals()
    /// Tables 158 and 159.
    public internal(set) var delays: DepositDelays = DepositDelays()

    public mutating func list(_ visitor: inout some TableVisitor) {
      let listed = (
        visitor.list(&deposits), visitor.list(&withdrawals), visitor.list(busy: &solvency), visitor.list(&attestations),
        visitor.list(&sources), visitor.list(&outflows), visitor.list(&instantOutflow), visitor.list(&reversals),
        visitor.list(&delays)
      )
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  public internal(set) var tables: Tables = Tables()
  /// The numbers of the waiting withdrawals, by the time from which each may be paid. This is derived from the tables.
  var waitingWithdrawals: Deadlines<UInt64> = Deadlines()
  /// Never read. An existential makes the compiler pass this large struct by address instead of copying it.
  private let byAddress: any Sendable = 0

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  // MARK: Following the tables

  /// The slots of the withdrawals that a rollback or a start-up may change, between `unload` and `load`.
  public struct Unloaded {
    fileprivate let withdrawals: [Int32]
  }

  /// Call this before the records in a scope are rolled back. Outdated deadlines can stay, because each is compared with its
  /// record when it falls due.
  public mutating func unload(_ scope: TableScope) -> Unloaded {
    if case .everything = scope { waitingWithdrawals = Deadlines() }
    return Unloaded(withdrawals: tables.withdrawals.slots(in: scope))
  }

  /// Queues the withdrawals that the unloaded slots hold now, if they still wait at the engine's time `now`.
  public mutating func load(_ unloaded: Unloaded, at now: Timestamp) {
    for (key, record) in tables.withdrawals.records(at: unloaded.withdrawals) where !record.isAuthorised(at: now) {
      waitingWithdrawals.insert(key.number, at: record.payableFrom)
    }
  }

  /// Outdated deadlines that are tolerated in any case, so that a small table is not read again and again.
  private static let spareDeadlines: Int = 1_024

  /// At the end of a block, queues the waiting withdrawals anew once most deadlines must be outdated.
  public mutating func compactDeadlines(at now: Timestamp) {
    let currentMax = Int(tables.withdrawals.slotLimit)
    guard waitingWithdrawals.count > 2 * currentMax + Self.spareDeadlines else { return }
    let unloaded = unload(.everything)
    load(unloaded, at: now)
  }
}
