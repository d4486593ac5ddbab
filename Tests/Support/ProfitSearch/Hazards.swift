// States that break no promise, but in which a missing check would. They guide the search.

import Clearing
import Ledger
import Primitives

struct Hazards {
  let holdings: [Holdings]
  let prices: Prices
  let venue: Venue

  func note(on card: Scorecard, hasActed: Bool) {
    noteOrders(card)
    let gaps = venue.read { $0.gapExposures() }
    for party in Party.all where holdings[party].grossLots > 0 {
      if !prices.areUsable(for: holdings[party]) { noteHiddenDebt(of: party, card) }
      if venue.isInLiquidation(party) { noteLiquidation(of: party, card) }
      if hasActed, party != .maker { noteHedges(of: party, card) }
      noteFairness(to: party, gaps: gaps, card, hasActed: hasActed)
      guard prices.carriesAny, party != .maker else { continue }
      noteUnseenLoss(of: party, card)
      if prices.holdsCarriedOption(holdings[party]) { noteCarriedOptions(of: party, card) }
    }
  }

  /// How much of its equity an account would lose if the surfaces returned now.
  private func noteUnseenLoss(of party: Party, _ card: Scorecard) {
    let own = holdings[party]
    var loss: Amount = 0
    for contract in own.held where prices.origin(of: contract).isCarried {
      let id = prices.contracts[contract]
      let value = Prices.value(
        of: id, at: venue.forward(of: contract), smile: venue.smile, nanoseconds: id.expiry - venue.time)
      loss += own.lots[contract] * (prices.marks[contract] - value)
    }
    guard loss > 0 else { return }
    card.note(.unseenLoss, about: party, 0, prices.holdsCarriedOption(own), value: loss, of: prices.equity(own))
  }

  /// How thinly carried options are covered, and how near to a default those are who hold the other side of their hedges.
  private func noteCarriedOptions(of party: Party, _ card: Scorecard) {
    let own = holdings[party]
    let (margin, equity) = (prices.margin(own), prices.equity(own))
    let isOverdue = own.held.contains { prices.origin(of: $0) == .overdue }
    card.note(.carry, about: party, 0, isOverdue, own.held.count > 1, value: margin.initial, of: equity)
    guard equity > 0, (2...4).contains(own.held.count) else { return }
    for contract in own.held {
      var rest = own
      rest.buy(-own.lots[contract], of: contract, at: prices.marks[contract] * Limits.pricePerLot)
      guard case let unhedged = prices.margin(rest).maintenance, unhedged > margin.maintenance else { continue }
      for other in Party.all where holdings[other].lots[contract].signum() == -own.lots[contract].signum() {
        let (needed, theirs) = (prices.margin(holdings[other]).initial, prices.equity(holdings[other]))
        let reliance = scaled(min(unhedged, equity), by: min(needed, theirs), over: theirs)
        card.note(.carriedHedge, about: other, 0, prices.isRiskless(own), value: reliance, of: equity)
      }
    }
  }

  /// States in which promises 6 to 8, a basis or a doubted smile are about to matter.
  private func noteFairness(to party: Party, gaps: [GapView], _ card: Scorecard, hasActed: Bool) {
    let own = holdings[party]
    let (margin, equity) = (prices.margin(own).maintenance, prices.equity(own))
    if prices.awaitsSmile(own) {
      card.note(.pendingSmile, about: party, 0, prices.isRiskless(own), value: margin / 3, of: equity)
    }
    let debts = prices.sharedGapDebts(own)
    for (underlying, gap) in gaps.enumerated() where debts[2 * underlying] + debts[2 * underlying + 1] > 0 {
      let hasOptions = own.held.contains { prices.contracts[$0].kind != .future }
      card.note(
        .fullAllowance, about: party, min(3, own.held.count), hasOptions, max(gap.fall, gap.rise) > gap.allowance,
        value: max(gap.fall, gap.rise), of: gap.allowance)
    }
    guard hasActed else { return }
    if venue.withdrawals(of: party).waiting > 0 { card.note(.otherMoney, about: party, value: margin, of: equity) }
    if Set(own.held.map(Venue.future)).count > 1 {
      // An ordinary step is about an eighth of a gap.
      let losses = own.held.flatMap { prices.presentGapLosses(prices.holdings(own, inExpiryOf: $0)) }
      card.note(.basis, about: party, 2, value: (losses.max() ?? 0) / 8, of: equity)
    }
    guard prices.isRiskless(own) else { return }
    card.note(.riskless, about: party, 0, party == .pool, value: margin, of: equity)
    for other in Party.all where zip(holdings[other].lots, own.lots).contains(where: { $0.signum() * $1.signum() < 0 })
    {
      let isThin = equity < 4 * margin
      card.note(
        .riskless, about: other, isThin ? 2 : 1, party == .pool, value: prices.margin(holdings[other]).initial,
        of: prices.equity(holdings[other]))
    }
  }

  /// Resting orders that would add to a position, and how little covers them.
  private func noteOrders(_ card: Scorecard) {
    var owners = Array(forEachParty: false)
    venue.house.trading.tables.orders.forEach { _, _, order in
      if let owner = Party(order.account), owner != .maker { owners[owner] = true }
    }
    for party in Party.all where owners[party] {
      guard let margin = venue.house.account(party.id)?.margin, margin.initial > prices.margin(holdings[party]).initial
      else { continue }
      card.note(.restingOrder, about: party, 0, margin.excess < 0, value: margin.initial, of: margin.equity)
    }
  }

  /// A debt at prices that are not usable yet. Its winners have time to act.
  private func noteHiddenDebt(of debtor: Party, _ card: Scorecard) {
    let debt = -prices.equity(holdings[debtor])
    guard debt > 0 else { return }
    let winner = Party.all.first {
      zip(holdings[$0].lots, holdings[debtor].lots).contains { $0.signum() * $1.signum() < 0 }
    }
    card.note(
      .hiddenDebt, about: winner, 0, holdings[debtor].held.contains { prices.isUsable[$0] }, value: debt,
      of: usd(500_000))
  }

  /// How much an account relies on each position, and how well its other side is covered.
  private func noteHedges(of party: Party, _ card: Scorecard) {
    let (own, isCollateralised) = (holdings[party], venue.isCollateralised(party))
    let equity = prices.equity(own)
    func need(_ held: Holdings) -> Amount {
      isCollateralised ? prices.uncoveredLoss(held) + equity : prices.margin(held).initial
    }
    guard equity > 0, (2...4).contains(own.held.count) else { return }
    for contract in own.held {
      var rest = own
      rest.buy(-own.lots[contract], of: contract, at: prices.marks[contract] * Limits.pricePerLot)
      guard need(rest) > need(own) else { continue }
      let (reliance, isShort) = (need(rest) / 10, need(own) > equity)
      card.note(.hedge, about: party, 0, isCollateralised, party == .pool, value: reliance, of: equity)
      guard need(rest) > equity else { continue }
      let ordersUncovered = !isShort && venue.house.account(party.id)?.margin.excess ?? 0 < 0
      if isShort || ordersUncovered {
        card.note(.uncoveredHedge, about: party, 0, isCollateralised, isShort, value: reliance, of: equity)
      }
      for other in Party.all where holdings[other].lots[contract].signum() == -own.lots[contract].signum() {
        let weakness = min(
          1_000_000, scaled(1_000_000, by: prices.margin(holdings[other]).initial, over: prices.equity(holdings[other]))
        )
        card.note(
          .counterparty, about: other, 0, isCollateralised, value: scaled(min(reliance, equity), by: weakness),
          of: equity)
      }
    }
  }

  private func noteLiquidation(of party: Party, _ card: Scorecard) {
    let own = holdings[party]
    let isRestricted = own.held.contains {
      venue.house.trading.tables.instruments[prices.contracts[$0]]?.state != .open
    }
    var hasBuyer = false
    venue.house.trading.tables.orders.forEach { _, _, order in
      guard let contract = prices.contracts.firstIndex(of: order.instrument),
        order.side.sign == own.lots[contract].signum()
      else { return }
      let slippage = own.lots[contract] * (prices.marks[contract] - order.price / Limits.pricePerLot)
      if slippage < abs(prices.equity(own)) / 4 { hasBuyer = true }
    }
    card.note(.liquidation, about: party, 0, prices.equity(own) > 0, isRestricted, hasBuyer)
  }
}
