// The default waterfall: who pays a block's debts (LIQ-9, CHARGE-3, CHARGE-4).
//
// All debts go through each layer together, so the work does not grow with debtors times payers. Within a layer the payers
// share in proportion to what they can pay, and the oldest debtor is paid first.
//
// One insurance fund backs all underlyings, because a divided fund would cover less of the single large loss that it
// exists for.

import Ledger
import Primitives

/// The layers in their order. Each pays only what those before it could not. Layer 1 is the debtor's own equity, which is gone
/// when there is a debt. The numbers appear in events.
enum WaterfallLayer: UInt8 {
  /// The debtor's own contribution to the default fund.
  case ownFundShare = 2
  case houseCapital = 3
  case insuranceFund = 4
  /// The contributions of all members of the default fund.
  case defaultFund = 5
  /// A further call on the members' own cash.
  case assessment = 6
  /// Those who gained from the prices that caused the debt.
  case winners = 7

  /// Whether the cash lies in the default fund, and not in the payer's account.
  fileprivate var paysFromDefaultFund: Bool { self == .ownFundShare || self == .defaultFund }
}

struct LossSharing {
  /// What is still unpaid, oldest account first.
  private var debts: [AccountAmount]

  /// Amounts that are not positive are no debts, and are left out.
  init(debts: [AccountAmount]) { self.debts = debts.filter { $0.amount > 0 } }

  /// Pays from layers 2 to 6, as far as they reach.
  mutating func drawOnFunds(defaults: inout DefaultManagement, in market: inout MarketState) {
    guard !debts.isEmpty else { return }
    drawOnOwnShares(defaults: &defaults, in: &market)
    let capital = market.portfolios.cash(.houseCapital)
    draw(on: .houseCapital, from: [(.houseCapital, capital)], defaults: &defaults, in: &market)
    let insurance = market.portfolios.cash(.insurance)
    draw(on: .insuranceFund, from: [(.insurance, insurance)], defaults: &defaults, in: &market)
    guard !debts.isEmpty else { return }

    let shares: [AccountAmount] = defaults.fundMembers(in: market).map { ($0.account, $0.share) }
    draw(on: .defaultFund, from: shares, defaults: &defaults, in: &market)
    guard !debts.isEmpty else { return }
    let assessments = Self.assessments(ofMembersWith: shares, in: &market)
    draw(on: .assessment, from: assessments, defaults: &defaults, in: &market)
  }

  private mutating func drawOnOwnShares(defaults: inout DefaultManagement, in market: inout MarketState) {
    for index in debts.indices {
      let debtor = debts[index].account
      let share = defaults.fundShares[market.portfolios[debtor].key]?.amount ?? 0
      let amount = min(share, debts[index].amount)
      guard amount > 0 else { continue }
      let payment = Allocation.Payment(amount: amount, payer: debtor, debtor: debtor)
      Self.pay(payment, on: .ownFundShare, defaults: &defaults, in: &market)
      debts[index].amount -= amount
    }
  }

  /// Pays as much as one layer can. Each payer comes with the most that it pays.
  private mutating func draw(
    on layer: WaterfallLayer, from payers: [AccountAmount], defaults: inout DefaultManagement,
    in market: inout MarketState
  ) {
    let allocation = Allocation(of: debts, among: payers)
    for payment in allocation.payments { Self.pay(payment, on: layer, defaults: &defaults, in: &market) }
    debts = allocation.unpaid
  }

  /// A member can be assessed for its share once more, but only from cash that its own margin does not need. An open gain is
  /// no collateral, so it does not count (CHARGE-2).
  private static func assessments(ofMembersWith shares: [AccountAmount], in market: inout MarketState)
    -> [AccountAmount]
  {
    var assessments: [AccountAmount] = []
    for (member, share) in shares {
      let excess = market.portfolios.requirement(member).base.excess
      let openGain = max(0, market.portfolios.openGain(member))
      let free = excess.saturatingAdding(-openGain)
      assessments.append((member, min(share, free, market.portfolios.cash(member))))
    }
    return assessments
  }

  /// Charges what the funds have left unpaid to the winners of the steps (layer 7). Then it shares the `hidden` debts out
  /// among them in the same way, but defers those. Returns who has paid, oldest account first.
  func chargeWinners(
    of steps: StepGains, deferring hidden: [AccountAmount], defaults: inout DefaultManagement,
    in market: inout MarketState
  ) -> [AccountIndex] {
    // These winners answer only for what the debtor lost to them. An older debt waits for the funds.
    var chargeable: [AccountAmount] = []
    for (debtor, debt) in debts {
      let amount = min(debt, market.portfolios.loss(of: debtor, in: steps))
      if amount > 0 { chargeable.append((debtor, amount)) }
    }
    var awaitedSteps: [AccountIndex: FeedKey] = [:]
    for (debtor, _) in hidden { awaitedSteps[debtor] = market.portfolios.awaitedStep(of: debtor, after: steps) }
    guard !chargeable.isEmpty || !awaitedSteps.isEmpty else { return [] }

    var winners = Winners(of: steps, in: &market)
    var payers: Set<AccountIndex> = []
    for charge in winners.share(chargeable, of: steps, in: market) {
      let payer = charge.payment.payer
      if payers.insert(payer).inserted { defaults.budget.priorBreaches.note(payer, in: &market) }
      Self.pay(charge.payment, on: .winners, defaults: &defaults, in: &market)
    }

    let deferrable = hidden.filter { awaitedSteps[$0.account] != nil }
    for charge in winners.share(deferrable, of: steps, in: market) {
      guard let step = awaitedSteps[charge.payment.debtor], !Mutant.has(.hiddenDebtForgotten) else { continue }
      Deferrals.add(charge, until: step, after: steps, in: &market)
    }
    return payers.sorted()
  }

  private static func pay(
    _ payment: Allocation.Payment, on layer: WaterfallLayer, defaults: inout DefaultManagement,
    in market: inout MarketState
  ) {
    let amount = payment.amount
    invariant(amount > 0, "the waterfall pays nothing, or takes from a debtor")
    let source = layer.paysFromDefaultFund ? AccountIndex.defaultFund : payment.payer
    let sourceID = market.portfolios[source].id
    let debtorKey = market.portfolios[payment.debtor].key
    market.portfolios.move(amount, from: source, to: payment.debtor)
    // The debtor has to repay only what came from others (CHARGE-5).
    if layer != .ownFundShare {
      defaults.liquidations.update(debtorKey) { $0.covered = $0.covered.saturatingAdding(amount) }
      Refunds.notePayment(payment, on: layer, defaults: &defaults, in: market)
    }
    market.emit(.waterfall(debtor: debtorKey.id, layer: layer.rawValue, payer: sourceID, amount: amount))
    if source == .defaultFund {
      let memberKey = market.portfolios[payment.payer].key
      defaults.changeShare(of: memberKey, by: -amount, since: nil, isPaid: false, in: &market)
    }
  }
}
