// Promise 6: other people's exposure never stops a trade near the mark that lowers a trader's risk.

import Clearing
import Primitives

/// An order that the house has just refused or cancelled without a fill, so that sending it again meets the same state.
struct Refusal {
  /// A trade is near the mark if its price and fee cost at most this share of the risk that it removes.
  private static let costPercent: Int64 = 1

  private let party: Party
  private let command: Command
  private let order: PlaceOrder

  init?(of command: Command, _ outcome: TransactionOutcome) {
    guard let party = Party(command.account), command.actions.count == 1, case .place(let order) = command.actions[0],
      outcome.fills.isEmpty, !outcome.errors.isEmpty || outcome.orders.contains(where: { $0.state == .cancelled })
    else { return nil }
    (self.party, self.command, self.order) = (party, command, order)
  }

  func check(_ holdings: [Holdings], in venue: Venue, _ prices: Prices, _ card: Scorecard) {
    let old = holdings[party]
    guard let contract = prices.contracts.firstIndex(of: order.instrument), prices.areUsable(for: old),
      prices.isUsable[contract], prices.sharedGapDebts(old).contains(where: { $0 > 0 })
    else { return }
    var new = old
    let fee = prices.takerFee(for: order.quantity, of: contract, at: order.price, in: venue)
    new.buy(order.side.sign * order.quantity, of: contract, at: order.price, fee: fee)
    // A price better than the mark makes no trade safer, because the order may fill at the mark.
    let cost = max(fee, prices.equity(old) - prices.equity(new)) + new.grossLots + old.grossLots
    let freed = prices.margin(old).maintenance - prices.margin(new).maintenance

    let fall = 2 * Int(order.instrument.underlying)
    func worst(_ losses: [Amount]) -> Amount { max(losses[fall], losses[fall + 1]) }
    let removed = worst(prices.presentGapLosses(old)) - worst(prices.presentGapLosses(new))
    guard freed > 0, worst(prices.gapLosses(new)) <= worst(prices.gapLosses(old)) else { return }
    let lowersGapLosses = cost <= removed * Self.costPercent / 100
    guard lowersGapLosses || cost <= freed * Self.costPercent / 100, venue.lacksOnlyRoom(for: command) else { return }
    if failsThroughMaker(in: venue) { return }

    let isAtMark = order.side.sign * (order.price - prices.marks[contract] * Limits.pricePerLot) <= 0
    checkOutcome(from: old, to: new, isAtMark: isAtMark, freed: freed, in: venue, prices, card)
  }

  /// Outcome 3: a trade at the mark that adds to no loss must pass. Any other must name a deposit with which it does.
  private func checkOutcome(
    from old: Holdings, to new: Holdings, isAtMark: Bool, freed: Amount, in venue: Venue, _ prices: Prices,
    _ card: Scorecard
  ) {
    let detail = "\(party) would have freed \(dollars(freed)) of margin"
    var beforeFee = new
    beforeFee.cash += prices.equity(old) - prices.equity(new)
    let addsNoDebt = zip(prices.reservedGapDebts(beforeFee), prices.reservedGapDebts(old)).allSatisfy(<=)
    if isAtMark, addsNoDebt { return card.breach("6: the allowance stops a trade that lowers risk", detail) }
    guard let deposit = Venue(copying: venue).apply([command]).outcomes.last?.namedDeposit else {
      return card.breach("6: a refusal of a safer trade names no deposit", detail)
    }
    card.record(.namedDeposit, about: party, loss: deposit)
    let trial = Venue(copying: venue)
    trial.apply([Command(role: Role.authority, [.transfer(to: party.id, amount: deposit)])])
    guard trial.lacksOnlyRoom(for: command), !failsThroughMaker(in: trial) else { return }
    card.breach("6: the named deposit is not enough", detail + ", and paid in \(dollars(deposit))")
  }

  /// A fill-or-kill order also fails if the allowance stops one of its makers, and then the house takes that cancellation back.
  private func failsThroughMaker(in venue: Venue) -> Bool {
    guard order.timeInForce == .fok else { return false }
    var (partial, trial) = (order, command)
    partial.timeInForce = .ioc
    trial.actions = [.place(partial)]
    return Venue(copying: venue).apply([trial]).events.contains {
      if case .orderCancelled(_, let owner, _, _, .margin) = $0.kind { owner != party.id } else { false }
    }
  }
}

extension Venue {
  /// Whether a command fails now, and passes once the gap allowance has room.
  func lacksOnlyRoom(for command: Command) -> Bool {
    func passes(afterGiftOf amount: Amount) -> Bool {
      guard let outcome = outcome(of: command, afterGiftOf: amount) else { return false }
      return outcome.errors.isEmpty && Refusal(of: command, outcome) == nil
    }
    return passes(afterGiftOf: Self.ampleGift) && !passes(afterGiftOf: 1)
  }

  /// On a main network the allowance is the funds, so this gift to the insurance fund makes room for anything.
  static let ampleGift: Amount = usd(5_000_000_000)

  /// On a copy of the house.
  func outcome(of command: Command, afterGiftOf amount: Amount) -> TransactionOutcome? {
    let gift = Command(role: Role.authority, [.transfer(to: SystemAccount.insurance.id, amount: amount)])
    let trial = Venue(copying: self)
    trial.apply([gift])
    return trial.apply([command]).outcomes.last
  }
}
