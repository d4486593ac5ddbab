// CHARGE-3, CHARGE-4: who pays a block's debts. All of them go through each layer together, so the work does not multiply.

import Ledger
import Primitives

struct LossSharing: DefaultRules {
  typealias Part = (account: AccountIndex, amount: Amount)

  let access: HouseAccess
  /// What is still unpaid, oldest account first.
  private var debts: [Part]

  init(access: HouseAccess, debts: [Part]) { (self.access, self.debts) = (access, debts.filter { $0.amount > 0 }) }

  /// Layers 2 to 6.
  mutating func drawOnFunds() {
    for (index, debt) in debts.enumerated() {
      let own = (debt.account, tables.fundShares[self[debt.account].key]?.amount ?? 0)
      debts[index].amount -= collect([debt], from: [own], layer: 2).paid[0]
    }
    debts = collect(debts, from: [(.houseCapital, cash(.houseCapital))], layer: 3).left
    debts = collect(debts, from: [(.insurance, cash(.insurance))], layer: 4).left
    guard !debts.isEmpty else { return }
    let shares: [Part] = members().map { ($0.account, $0.share) }
    debts = collect(debts, from: shares, layer: 5).left
    guard !debts.isEmpty else { return }
    let assessments: [Part] = shares.map { member, share in
      let free = portfolios.requirement(member).excess.saturatingAdding(-max(0, portfolios.openGain(member)))
      return (member, min(share, free, cash(member)))
    }
    debts = collect(debts, from: assessments, layer: 6).left
  }

  /// Layer 7. Returns who has paid, oldest account first.
  mutating func charge(_ steps: StepGains) -> [AccountIndex] {
    guard !debts.isEmpty else { return [] }
    var winners: [(account: AccountIndex, gains: [Amount], limit: Amount, paid: Amount)] = []
    for account in read({ $0.traders }) {
      var gains = read { $0.gains(of: account, in: steps) }
      if Mutant.has(.chargeIgnoresGain) { gains = gains.map(abs) }
      guard case let net = gains.reduce(Amount(0), { $0.saturatingAdding($1) }), net > 0 else { continue }
      let firm = portfolios.equity(account).saturatingAdding(0 &- portfolios.openGain(account))
      if firm > 0, hasRoom(account) { winners.append((account, gains, min(net, firm), 0)) }
    }
    func take(_ debts: [Part], in underlying: Int?) -> [Part] {
      let limits = winners.map { one in
        (one.account, min(one.limit - one.paid, underlying.map { one.gains[$0] } ?? .max))
      }
      let (paid, left) = collect(debts, from: limits, layer: 7)
      for index in winners.indices { winners[index].paid += paid[index] }
      return left
    }
    // A debt belongs to the underlyings in proportion to the losses in them, and never beyond those.
    let parts = debts.map { debt in
      Self.split(
        Mutant.has(.chargeIgnoresUnderlying) ? 0 : debt.amount,
        over: read { $0.gains(of: debt.account, in: steps) }.map { 0 &- $0 })
    }
    var rest: [Part] = []
    for underlying in rates.indices {
      rest += take(zip(debts, parts).map { ($0.account, $1[underlying]) }, in: underlying)
    }
    debts = take(rest + zip(debts, parts).map { ($0.account, $0.amount - $1.reduce(0, +)) }, in: nil)
    return winners.filter { $0.paid > 0 }.map(\.account)
  }

  /// Pays the debts in their order, pro-rata to the payers' limits and within them.
  private func collect(_ debts: [Part], from payers: [Part], layer: UInt8) -> (paid: [Amount], left: [Part]) {
    let paid = Self.split(debts.reduce(0) { $0.saturatingAdding($1.amount) }, over: payers.map(\.amount))
    var left = debts.filter { $0.amount > 0 }[...]
    for (payer, whole) in zip(payers.map(\.account), paid) where whole > 0 {
      let source = layer == 2 || layer == 5 ? .defaultFund : payer
      var due = whole
      while due > 0, let (debtor, owed) = left.first {
        let (amount, key) = (min(due, owed), self[debtor].key)
        portfolios.move(amount, from: source, to: debtor)
        if layer != 2 { tables.liquidations.update(key) { $0.covered = $0.covered.saturatingAdding(amount) } }
        house.emit(.waterfall(debtor: key.id, layer: layer, payer: self[source].id, amount: amount))
        due -= amount
        if amount == owed { left.removeFirst() } else { left[left.startIndex].amount -= amount }
      }
      if source == .defaultFund { changeShare(self[payer].key, by: -whole, since: nil, isPaid: false) }
    }
    return (paid, Array(left))
  }
}
