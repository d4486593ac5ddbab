// SHARD-11 once more, for a shard without sub-accounts, bonds or a default fund. It shares no code with `ExitValuation`.

import Clearing
import Ledger
import Primitives

struct ExitOracle {
  /// A single amount, except that a share of a shortfall may be rounded either way.
  private(set) var entitlements: [AccountID: ClosedRange<Amount>] = [:]
  let total: Amount
  let hasPositions: Bool
  let hasShortfall: Bool

  /// `records` are the shard's own at its last valid checkpoint. `owedInFull` is what was sent home or never credited.
  init(records: [RecordChange], prices: [InstrumentID: Price], owedInFull: [AccountID: Amount], vault: Amount) {
    var tables: ClearingTables = ClearingTables()
    for record in records {
      var loader: LoadRecord = LoadRecord(table: record.table, key: record.key, value: record.value ?? [])
      tables.list(&loader)
    }
    let holdings: [AccountID: Holdings] = Holdings.read(tables).filter { !$0.key.isReserved }
    let equities: [AccountID: Amount] = holdings.mapValues { held in
      max(0, held.lots.reduce(held.cash) { $0 + $1.value * ((prices[$1.key] ?? 0) / Limits.pricePerLot) })
    }
    let available: Amount = vault - owedInFull.values.reduce(0, +)
    let wanted: Amount = equities.values.reduce(0, +)
    hasPositions = holdings.values.contains { !$0.lots.isEmpty }
    hasShortfall = wanted > available

    // Gains that a default has cut come last, oldest first.
    var claims: [(number: UInt64, record: ClaimRecord)] = []
    tables.claims.forEach { key, _, record in claims.append((key.number, record)) }
    var (left, exact): (Amount, [AccountID: Amount]) = (max(0, available - wanted), owedInFull)
    for (_, claim) in claims.sorted(by: { $0.number < $1.number }) where !claim.account.isReserved {
      exact[claim.account, default: 0] += min(left, claim.amount)
      left -= min(left, claim.amount)
    }
    total = vault - left

    for owner in Set(exact.keys).union(equities.keys) {
      let equity: Amount = equities[owner] ?? 0
      let share: Amount = hasShortfall ? Amount(Int128(equity) * Int128(available) / Int128(wanted)) : equity
      let least: Amount = exact[owner, default: 0] + share
      entitlements[owner] = least...(least + (hasShortfall && equity > 0 ? 1 : 0))
    }
  }
}
