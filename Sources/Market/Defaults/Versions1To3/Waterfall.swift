// The waterfall: who pays a debt that positions left behind, in which order, to the last unit.
//
// Layers: 1 the defaulter's own money (its equity, spent before this begins), 2 its share of the default fund, 3 the
// house's own capital, 4 the insurance fund, 5 the other members' shares, 6 one assessment of the members, 7 those
// whose positions are torn up against the defaulter's, 8 a haircut on all holders.

import Ledger
import Primitives

extension ReleasedRules {
  /// The account of a flat debtor is brought to zero by whatever layers are left.
  func settleDebt(_ debtor: AccountIndex, _ work: inout LiquidationWork) {
    // Every member may have to pay a part of it: as much work as an account with many positions.
    work.turns -= Limits.maxSliceCandidates
    if Mutant.has(.flatDebtUncovered) { return }
    cover(debtor)
    // DOUBT-4: the haircut follows every holder's margin and equity.
    guard cash(debtor) < 0, work.tearUps > 0, !isAnyIndexContested else { return }
    work.tearUps -= 1
    cutGains(for: debtor)
    if Mutant.has(.unpaidDebtGrows) { moveInLiquidation(-cash(debtor) / 100, from: debtor, to: .fees) }
  }

  /// LIQ-9: layers 2 to 6, in order, pay what the account's equity is below zero.
  func cover(_ debtor: AccountIndex) {
    var need = -min(0, portfolios.requirement(debtor).equity)
    guard need > 0 else { return }
    let members = self.members()
    take(&need, 2, debtor, members.filter { $0.account == debtor })
    takeFrom(.houseCapital, &need, 3, debtor)
    takeFrom(.insurance, &need, 4, debtor)
    let others = members.filter { $0.account != debtor }
    take(&need, 5, debtor, others)
    if need > 0 { assess(&need, debtor, others) }
  }

  /// A payment of one layer into the debtor's account.
  private func pay(_ amount: Amount, from source: AccountIndex, layer: UInt8, debtor: AccountIndex) {
    guard amount > 0 else { return }
    portfolios.move(amount, from: source, to: debtor)
    let key = self[debtor].key
    if layer != 2 { tables.liquidations.update(key) { $0.covered = $0.covered.saturatingAdding(amount) } }
    house.emit(.waterfall(debtor: key.id, layer: layer, payer: self[source].id, amount: amount))
  }

  private func takeFrom(_ fund: AccountIndex, _ need: inout Amount, _ layer: UInt8, _ debtor: AccountIndex) {
    let paid = min(need, max(0, cash(fund)))
    pay(paid, from: fund, layer: layer, debtor: debtor)
    need -= paid
  }

  /// Shares of the default fund, each in proportion.
  private func take(_ need: inout Amount, _ layer: UInt8, _ debtor: AccountIndex, _ members: [Member]) {
    let parts = Self.split(need, over: members.map(\.share))
    for (member, part) in zip(members, parts) where part > 0 {
      let key = self[member.account].key
      pay(part, from: .defaultFund, layer: layer, debtor: debtor)
      need -= part
      changeShare(key, by: -part, since: nil, isPaid: false)
    }
  }

  /// Layer 6: each member pays once more up to its share, from what it has free.
  private func assess(_ need: inout Amount, _ debtor: AccountIndex, _ members: [Member]) {
    let key = self[debtor].key
    guard tables.liquidations[key]?.assessed == false else { return }
    tables.liquidations.update(key) { $0.assessed = true }
    let limits = members.map { member in
      max(0, min(member.share, portfolios.requirement(member.account).excess, cash(member.account)))
    }
    for (member, part) in zip(members, Self.split(need, over: limits)) {
      pay(part, from: member.account, layer: 6, debtor: debtor)
      need -= part
    }
  }

}
