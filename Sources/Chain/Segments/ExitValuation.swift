// What a closed shard owes each owner (SEG-5 of docs/spec/networks/shards.md).
//
// It reads tables and runs no engine. It therefore has a result for any records, even those of a fraud that nobody challenged.

import Clearing
import Governance
import Ledger
public import Primitives
import SealQueue
public import Shards

public struct ExitValuation: Sendable {
  public let payouts: PayoutTree
  /// What the vault lacks to pay all positive equity.
  public let shortfall: Amount
  /// What is left for the anchor's insurance fund.
  public let surplus: Amount

  /// `records` are those of the last accepted checkpoint, `unexecuted` the messages that it had not executed, and `entered` all
  /// that ever entered the vault.
  public init(shard: Digest, records: ShardRecords, marks: ClosingMarks, unexecuted: [HomeMessage], entered: Amount) {
    var parts = StoredParts()
    var loader: LoadTables = LoadTables(from: records.list)
    parts.list(&loader)
    func owner(of account: AccountID) -> AccountID {
      parts.portfolios.tables.subAccounts[AccountKey(account)]?.owner ?? account
    }

    var vault: VaultDivision = VaultDivision(left: max(0, entered))
    var deposits: [AccountID: Int128] = [:]
    for message in unexecuted {
      if case .deposit(let owner, let amount) = message.body { deposits[owner, default: 0] += Int128(amount) }
    }
    vault.pay(deposits)
    vault.pay(Dictionary(records.sentHome.map { ($0.owner, Int128($0.total)) }, uniquingKeysWith: +))

    // An account's debt is the house's loss, and is not taken from its owner's other accounts.
    var equities: [AccountID: Int128] = [:]
    var shares: [AccountID: Int128] = [:]
    // EXIT-1: the version is in the accepted records, so it does not matter who values them, or when.
    let rules = ProtocolRules(version: parts.governance.protocolState.versionRecord?.version ?? 1)
    let isSubordinated = rules.subordinatesFundAtExit && !Mutant.has(.exitFundRanksEqually)
    for (account, equity) in Self.equities(in: parts, at: ExitPrices(marks, unexecuted)) where equity > 0 {
      let share: Amount = isSubordinated ? parts.defaults.fundShares[AccountKey(account)]?.amount ?? 0 : 0
      let junior = min(equity, Int128(max(0, share)))
      equities[owner(of: account), default: 0] += equity - junior
      shares[owner(of: account), default: 0] += junior
    }
    let unpaid = vault.pay(equities, rations: !Mutant.has(.exitIgnoresShortfall))
    shortfall = unpaid.saturatingAdding(vault.pay(shares))

    var claims: [(number: UInt64, record: ClaimRecord)] = []
    parts.defaults.claims.forEach { key, _, record in claims.append((key.number, record)) }
    for (_, claim) in claims.sorted(by: { $0.number < $1.number }) {
      vault.pay([owner(of: claim.account): Int128(claim.amount)])
    }
    payouts = PayoutTree(shard: shard, entitlements: vault.entitlements)
    surplus = vault.left
  }

  /// Of every account, with what the house holds in its name.
  private static func equities(in parts: StoredParts, at prices: ExitPrices) -> [AccountID: Int128] {
    var equities: [AccountID: Int128] = [:]
    func add(_ amount: Amount, to account: AccountID) { equities[account, default: 0] += Int128(amount) }
    parts.portfolios.tables.accounts.forEach { key, _, record in add(record.cash, to: key.id) }
    parts.portfolios.tables.positions.forEach { key, _, record in
      let price: Price = prices.perLot(
        of: key.instrument, lastTrade: parts.trading.tables.instruments[key.instrument]?.lastPrice ?? 0)
      let unpaid: Amount = key.instrument.kind == .future ? record.entry : 0
      equities[key.account, default: 0] += Int128(record.quantity) * Int128(price) - Int128(unpaid)
    }
    parts.defaults.fundShares.forEach { key, _, record in add(record.amount, to: key.id) }
    parts.governance.bonds.forEach { account, amount in add(amount, to: account) }
    for envelope in parts.seals.envelopes { add(envelope.fee, to: envelope.label.account) }
    return equities
  }
}

/// The anchor's last word on each instrument.
private struct ExitPrices {
  private var marks: [InstrumentID: Price] = [:]
  private var settlements: [FeedKey: Price] = [:]

  init(_ closing: ClosingMarks, _ unexecuted: [HomeMessage]) {
    for mark in closing.marks { marks[mark.instrument] = mark.price }
    for message in unexecuted {
      guard case .market(let updates) = message.body else { continue }
      for case .settlement(let expiry, let price) in updates { settlements[expiry] = price }
    }
  }

  /// Both sides of a position get the same price, whichever it is, so the positions' values add up to zero.
  func perLot(of instrument: InstrumentID, lastTrade: Price) -> Price {
    var price: Price = marks[instrument] ?? lastTrade
    if let settlement = settlements[FeedKey(instrument.underlying, instrument.expiry)], let kind = instrument.kind {
      switch kind {
      case .future: price = settlement
      case .call: price = settlement &- instrument.strike
      case .put: price = instrument.strike &- settlement
      }
    }
    // Forged records can hold anything. The bound keeps every sum within 128 bits.
    return min(max(0, price), 1_000 * Limits.maxPrice) / Limits.pricePerLot
  }
}

/// Pays one rank of debts after the other, as far as the vault reaches.
private struct VaultDivision {
  private(set) var left: Amount
  private(set) var entitlements: [AccountID: Amount] = [:]

  init(left: Amount) { self.left = left }

  /// Pays in full, or else divides all that is left in proportion. Returns what stays unpaid.
  @discardableResult mutating func pay(_ debts: [AccountID: Int128], rations: Bool = true) -> Amount {
    let owed: [(key: AccountID, value: Int128)] = debts.filter { $0.value > 0 && !$0.key.isReserved }
      .sorted { $0.key < $1.key }
    let total: Int128 = owed.reduce(0) { $0 + $1.value }
    let paid: Int128 = rations ? min(total, Int128(left)) : total
    guard paid > 0 else { return Amount(clamping: total) }
    // Each part is the difference of two rounded sums, so the parts add up exactly and none is a whole unit off.
    var (sum, given): (UInt128, UInt128) = (0, 0)
    for (owner, debt) in owed {
      sum += UInt128(debt)
      let due: UInt128 = UInt128(total).dividingFullWidth(UInt128(paid).multipliedFullWidth(by: sum)).quotient
      entitlements[owner, default: 0] &+= Amount(truncatingIfNeeded: due - given)
      given = due
    }
    left = max(0, Amount(clamping: Int128(left) - paid))
    return Amount(clamping: total - paid)
  }
}
