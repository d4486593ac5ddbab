// The waterfall: who pays a debt that positions left behind, in which order, to the last unit (LIQ-9).

import Ledger
import Primitives

extension EarlierRules {
  /// The layers, with the numbers that events give them. Layer 1 is the defaulter's own equity, which is spent by now.
  enum Layer: UInt8 {
    /// The defaulter's share of the default fund.
    case ownShare = 2
    case houseCapital = 3
    case insurance = 4
    /// The other members' shares of the default fund.
    case otherShares = 5
    /// One further payment by those members.
    case assessment = 6
    /// Those whose positions are torn up against the defaulter's.
    case counterparties = 7
    /// A cut from all holders of positions.
    case haircut = 8
  }

  /// Brings the cash of a debtor without positions to zero, by whatever layers are left.
  static func settleDebt(
    of debtor: AccountIndex, _ work: inout LiquidationWork, defaults: inout DefaultManagement,
    in market: inout MarketState
  ) {
    // Every member may have to pay a part, which is as much work as an account with many positions.
    work.turns -= Limits.maxSliceCandidates
    coverFromFunds(debtor, defaults: &defaults, in: &market)
    // The haircut follows every holder's margin and equity, so it waits while an index is contested (DOUBT-4).
    guard market.portfolios.cash(debtor) < 0, work.tearUps > 0, !isAnyIndexContested(in: market) else { return }
    work.tearUps -= 1
    takeHaircut(for: debtor, defaults: &defaults, in: &market)
  }

  /// Layers 2 to 6, in order, pay what the account's equity is below zero.
  static func coverFromFunds(_ debtor: AccountIndex, defaults: inout DefaultManagement, in market: inout MarketState) {
    var need = -min(0, market.portfolios.requirement(debtor).equity)
    guard need > 0 else { return }
    let members = defaults.fundMembers(in: market)
    let own = members.filter { $0.account == debtor }
    let others = members.filter { $0.account != debtor }
    drawShares(of: own, as: .ownShare, for: debtor, &need, defaults: &defaults, in: &market)
    draw(from: .houseCapital, as: .houseCapital, for: debtor, &need, defaults: &defaults, in: &market)
    draw(from: .insurance, as: .insurance, for: debtor, &need, defaults: &defaults, in: &market)
    drawShares(of: others, as: .otherShares, for: debtor, &need, defaults: &defaults, in: &market)
    if need > 0 { assess(others, for: debtor, &need, defaults: &defaults, in: &market) }
    invariant(need >= 0, "the waterfall paid more than the debt")
  }

  /// Takes as much of `need` from one of the house's funds as that has.
  private static func draw(
    from fund: AccountIndex, as layer: Layer, for debtor: AccountIndex, _ need: inout Amount,
    defaults: inout DefaultManagement, in market: inout MarketState
  ) {
    let paid = min(need, max(0, market.portfolios.cash(fund)))
    pay(paid, from: fund, as: layer, for: debtor, defaults: &defaults, in: &market)
    need -= paid
  }

  /// Takes `need` from members' shares of the default fund, in proportion.
  private static func drawShares(
    of members: [DefaultManagement.FundMember], as layer: Layer, for debtor: AccountIndex, _ need: inout Amount,
    defaults: inout DefaultManagement, in market: inout MarketState
  ) {
    let parts = ProRata.split(need, over: members.map(\.share))
    for (member, part) in zip(members, parts) where part > 0 {
      let key = market.portfolios[member.account].key
      pay(part, from: .defaultFund, as: layer, for: debtor, defaults: &defaults, in: &market)
      need -= part
      defaults.changeShare(of: key, by: -part, since: nil, isPaid: false, in: &market)
    }
  }

  /// Once in a liquidation, each member pays again, up to the share that it had and out of its free cash.
  private static func assess(
    _ members: [DefaultManagement.FundMember], for debtor: AccountIndex, _ need: inout Amount,
    defaults: inout DefaultManagement, in market: inout MarketState
  ) {
    let key = market.portfolios[debtor].key
    guard defaults.liquidations[key]?.assessed == false else { return }
    defaults.liquidations.update(key) { $0.assessed = true }
    var limits: [Amount] = []
    limits.reserveCapacity(members.count)
    for member in members {
      let excess = market.portfolios.requirement(member.account).excess
      limits.append(max(0, min(member.share, excess, market.portfolios.cash(member.account))))
    }
    for (member, part) in zip(members, ProRata.split(need, over: limits)) {
      pay(part, from: member.account, as: .assessment, for: debtor, defaults: &defaults, in: &market)
      need -= part
    }
  }

  /// Pays into the debtor's account. It owes back whatever does not come from its own share.
  private static func pay(
    _ amount: Amount, from payer: AccountIndex, as layer: Layer, for debtor: AccountIndex,
    defaults: inout DefaultManagement, in market: inout MarketState
  ) {
    guard amount > 0 else { return }
    market.portfolios.move(amount, from: payer, to: debtor)
    let key = market.portfolios[debtor].key
    if layer != .ownShare { defaults.liquidations.update(key) { $0.covered = $0.covered.saturatingAdding(amount) } }
    reportPayment(amount, from: payer, as: layer, for: debtor, in: &market)
  }

  static func reportPayment(
    _ amount: Amount, from payer: AccountIndex, as layer: Layer, for debtor: AccountIndex, in market: inout MarketState
  ) {
    let debtorID = market.portfolios[debtor].id
    let payerID = market.portfolios[payer].id
    market.emit(.waterfall(debtor: debtorID, layer: layer.rawValue, payer: payerID, amount: amount))
  }
}
