// SHARD-11 and EXIT-1 once more, for a shard without sub-accounts or bonds. It shares no code with `ExitValuation`.

import Clearing
import Governance
import Ledger
import Primitives

struct ExitOracle {
  /// A single amount, except that a share of a shortfall may be rounded either way.
  private(set) var entitlements: [AccountID: ClosedRange<Amount>] = [:]
  let total: Amount
  let hasPositions: Bool
  let hasShortfall: Bool
  let hasFundLosses: Bool

  /// `records` are the shard's own at its last valid checkpoint. `owedInFull` is what was sent home or never credited.
  init(records: [RecordChange], prices: [InstrumentID: Price], owedInFull: [AccountID: Amount], vault: Amount) {
    var parts = StoredParts()
    for record in records {
      var loader: LoadRecord = LoadRecord(table: record.table, key: record.key, value: record.value ?? [])
      parts.list(&loader)
    }
    let holdings: [AccountID: Holdings] = Holdings.read(parts.portfolios).filter { !$0.key.isReserved }
    let rules = ProtocolRules(version: parts.governance.protocolState.versionRecord?.version ?? 1)
    var (senior, junior): ([AccountID: Amount], [AccountID: Amount]) = ([:], [:])
    for (account, held) in holdings {
      let own: Amount = held.lots.reduce(held.cash) { $0 + $1.value * ((prices[$1.key] ?? 0) / Limits.pricePerLot) }
      let whole = max(0, own + (parts.defaults.fundShares[AccountKey(account)]?.amount ?? 0))
      let first = rules.subordinatesFundAtExit ? max(0, own) : whole
      (senior[account], junior[account]) = (first, whole - first)
    }
    let available: Amount = vault - owedInFull.values.reduce(0, +)
    let wanted: Amount = senior.values.reduce(junior.values.reduce(0, +), +)
    hasPositions = holdings.values.contains { !$0.lots.isEmpty }
    hasShortfall = wanted > available
    hasFundLosses = hasShortfall && junior.values.contains { $0 > 0 }

    // Gains that a default has cut come last, oldest first.
    var claims: [(number: UInt64, record: ClaimRecord)] = []
    parts.defaults.claims.forEach { key, _, record in claims.append((key.number, record)) }
    var (left, exact): (Amount, [AccountID: Amount]) = (max(0, available - wanted), owedInFull)
    for (_, claim) in claims.sorted(by: { $0.number < $1.number }) where !claim.account.isReserved {
      exact[claim.account, default: 0] += min(left, claim.amount)
      left -= min(left, claim.amount)
    }
    total = vault - left

    entitlements = exact.mapValues { $0...$0 }
    left = available
    for rank in [senior, junior] {
      let owed: Amount = rank.values.reduce(0, +)
      let paid = min(left, owed)
      for (owner, debt) in rank where debt > 0 && paid > 0 {
        let part = Amount(Int128(debt) * Int128(paid) / Int128(owed))
        let (before, rounding): (ClosedRange<Amount>, Amount) = (entitlements[owner] ?? 0...0, paid < owed ? 1 : 0)
        entitlements[owner] = (before.lowerBound + part)...(before.upperBound + part + rounding)
      }
      left -= paid
    }
  }
}
