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

  func check(_ old: Holdings, in venue: Venue, _ prices: Prices, _ card: Scorecard) {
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
    card.excuse(
      .marginOnly, about: party, loss: freed, upTo: lowersGapLosses ? 0 : freed,
      otherwise: "6: the allowance stops a trade that lowers " + (lowersGapLosses ? "risk" : "only margin"),
      "\(party) would have freed \(dollars(freed)) of margin and \(dollars(removed)) of gap losses, for \(dollars(cost))"
    )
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
