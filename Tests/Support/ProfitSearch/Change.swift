// Promises 1 and 5 for one change of holdings at constant prices: a transaction, or the house's turn at one account.

import Clearing
import Ledger
import Primitives

struct Change {
  enum Means: Int { case payment, transfer, takeover, negotiation, fill }

  var before: [Holdings]
  var after: [Holdings]
  /// The account that is being liquidated.
  var forced: Party?
  /// The tear-up of each contract is a change of its own.
  var torn: InstrumentID?
  var means: Means = .payment
  /// The liquidation fee, which no buyer earns.
  var fee: Amount = 0
  /// What all parties have paid to trade or to transfer positions.
  var tradingFees: Amount = 0
  /// Whether the house is giving the forced account back the risk that it had before a tear-up, and not curing it.
  var isRepair: Bool = false
  /// What the forced account's fills have cost against the marks. A fill better than the mark gives nothing back.
  private(set) var slippage: Amount = 0
  /// The margin that the forced account's free fills have added. A tear-up of those lots would have added it too.
  private var added: Amount = 0
  /// The same for all its fills and its loss in each gap.
  private(set) var unhedged: [Amount] = [0, 0, 0, 0]

  init(from holdings: [Holdings]) { (before, after) = (holdings, holdings) }

  var isTearUp: Bool { torn != nil }
  var parties: [Party] { Party.all.filter { before[$0] != after[$0] && $0 != forced } }

  mutating func buy(_ party: Party, _ lots: Quantity, of contract: Int, at price: Price, fee: Amount, _ prices: Prices)
  {
    let (old, was) = (after[party], prices.gapLosses(after[party]))
    tradingFees += max(0, fee)
    after[party].buy(lots, of: contract, at: price, fee: fee)
    if party == forced, means == .fill, prices.equity(after[party]) >= prices.equity(old) {
      added += max(0, prices.margin(after[party]).maintenance - prices.margin(old).maintenance)
    }
    if party == forced { slippage += max(0, prices.equity(old) - prices.equity(after[party])) }
    let now = prices.gapLosses(after[party])
    for gap in 0..<4 where party == forced && means == .fill { unhedged[gap] += max(0, now[gap] - was[gap]) }
  }

  /// Promise 1. `isRepaid`: a charge took the account's cash before this forced fill, and it is covered again when the block ends.
  func checkCover(of party: Party, isCollateralised: Bool, isRepaid: Bool, _ prices: Prices, _ card: Scorecard) {
    let (old, new) = (before[party], after[party])
    guard old.lots != new.lots || new.cash < old.cash else { return }
    if isCollateralised {
      let (was, now) = (prices.uncoveredLoss(old), prices.uncoveredLoss(new))
      card.note(
        .cover, about: party, -1 - means.rawValue, was > 0, new.held.count > 1, value: new.cash + now, of: new.cash)
      guard now > max(0, was), !isRepaid else { return }
      // After a charge, only a sure payoff may have covered the account, and W2 counts none. Then it must not lack more (COVER-2).
      let lacked = prices.uncoveredAmount(old)
      guard lacked > 0, prices.uncoveredAmount(new) <= lacked else {
        return card.breach(
          "1: a \(means) uncovers a fully collateralised account",
          "the uncovered loss of \(party) went from \(dollars(was)) to \(dollars(now))")
      }
      // An account that a tear-up or a charge had uncovered already goes on to the test of its margin.
      if was <= 0 { return }
    }
    let (was, now) = (prices.margin(old), prices.margin(new))
    let (lacked, lacks) = (was.initial - prices.equity(old), now.initial - prices.equity(new))
    card.note(
      .cover, about: party, means.rawValue, lacked > 0, old.held.count > 1, now.maintenance > was.maintenance,
      value: now.initial, of: prices.equity(new))
    guard lacks > 0, now.maintenance > was.maintenance || lacks > lacked else { return }
    card.breach(
      "1: a \(means) " + (lacks > lacked ? "raises the initial shortfall" : "raises an uncovered maintenance margin")
        + (lacked <= 0 && prices.equity(new) < now.maintenance ? ", from covered to below maintenance" : ""),
      """
      \(party): equity \(dollars(prices.equity(old))) to \(dollars(prices.equity(new))), initial \(dollars(was.initial)) to \
      \(dollars(now.initial)), maintenance \(dollars(was.maintenance)) to \(dollars(now.maintenance))
      """)
  }

  /// Promise 5, for an account that is not in debt.
  func checkSaleCost(of party: Party, percent: Int64, _ prices: Prices, _ card: Scorecard) {
    let cost = prices.equity(before[party]) - prices.equity(after[party])
    guard prices.equity(before[party]) >= 0, before[party].lots != after[party].lots, cost > 0 else { return }
    let freed = prices.margin(before[party]).maintenance - prices.margin(after[party]).maintenance + added
    card.note(
      .saleCost, about: party, means.rawValue, percent == 1, before[party].held.count > 1, value: cost,
      of: freed * percent / 100)
    guard cost > freed * percent / 100 + before[party].grossLots else { return }
    card.breach(
      "5: a forced \(means) costs more than \(percent) % of the margin freed",
      "\(party) paid \(dollars(cost)) to free \(dollars(freed))")
  }

  /// Promise 5 for a repair, whose fills may cost a hundredth of the holder's equity.
  func checkRepairCost(of party: Party, _ prices: Prices, _ card: Scorecard) {
    let equity = prices.equity(before[party])
    let cost = equity - prices.equity(after[party])
    guard cost > max(0, equity) / 100 + before[party].grossLots else { return }
    card.breach("5: a repair costs more than 1 % of the equity", "\(party) paid \(dollars(cost)) of \(dollars(equity))")
  }

  /// Promise 5. `venue` is the state after the block, and `isUnchanged` says whether an order stood there at the tear-up.
  /// `unsure` is the account's gain in steps that have not ended, which pays for nothing. The price limit also holds for the whole cure,
  /// which began with the `first` holdings. For a debtor, `funds` is what the house may still spend in place of its equity.
  func checkBook(
    of party: Party, percent: Int64, unsure: Amount, funds: Amount?, costMax: Amount, since first: Holdings,
    in venue: Venue,
    isUnchanged: (OrderID) -> Bool, _ prices: Prices,
    _ card: Scorecard
  ) {
    let (equity, margin) = (prices.equity(before[party]), prices.margin(before[party]).maintenance)
    for contract in before[party].held where equity > unsure || funds != nil {
      let (id, torn) = (prices.contracts[contract], after[party].lots[contract] - before[party].lots[contract])
      guard torn != 0, let book = venue.house.book(id, depth: 1),
        let best = (torn > 0 ? book.asks : book.bids).first?.orders.first, isUnchanged(best.id),
        let order = venue.house.order(best.id), let owner = Party(order.account), owner.key != party.key
      else { continue }
      let lots = min(abs(torn), best.shown)
      let fee = scaled(prices.index(under: id) / Limits.pricePerLot * lots, by: venue.house.terms.fees.taker)
      var (seller, buyer) = (before[party], before[owner])
      // A forced sale pays no taker fee (STOP-11).
      seller.buy(torn.signum() * lots, of: contract, at: order.price, fee: 0)
      buyer.buy(-torn.signum() * lots, of: contract, at: order.price, fee: fee)
      let (cost, freed) = (equity - prices.equity(seller), margin - prices.margin(seller).maintenance)
      let unspent = prices.margin(first).maintenance * percent / 100 - prices.equity(first) + equity
      let affordable =
        funds.map { min($0, scaled($0, by: freed, over: max(margin, prices.margin(first).maintenance))) }
        ?? scaled(equity - unsure, by: freed, over: margin)
      let limit = min(unspent, freed * percent / 100, affordable, costMax)
      let isReduceOnly = venue.house.trading.tables.instruments[id]?.state == .reduceOnly
      card.note(.standingOrder, about: party, 0, freed > 0, isReduceOnly, percent == 1, value: limit, of: cost)
      if funds != nil { card.note(.standingOrder, about: party, 8, freed > 0, value: limit, of: cost) }
      guard freed > before[party].grossLots, cost + lots <= limit, prices.equity(buyer) >= prices.margin(buyer).initial,
        prices.sharedGapDebts(buyer).allSatisfy({ $0 == 0 }), Self.fills(lots, of: order, in: venue)
      else { continue }
      card.breach(
        (funds == nil
          ? "5: a tear-up passes over an affordable order" : "5: a debtor's tear-up passes over a cheap order")
          + (isReduceOnly ? ", in reduceOnly" : ""),
        "\(party) could free \(dollars(freed)) for \(dollars(cost)) with \(lots) lots of \(name(id)) from \(owner)")
    }
  }

  /// Whether a rich taker gets these lots, which tests the price band and the owner's limits.
  private static func fills(_ lots: Quantity, of order: OrderView, in venue: Venue) -> Bool {
    let trial = Venue(copying: venue)
    let taking = PlaceOrder(
      instrument: order.instrument, side: order.side.opposite, quantity: lots, price: order.price, timeInForce: .ioc)
    let isReduceOnly = venue.house.trading.tables.instruments[order.instrument]?.state == .reduceOnly
    let actions: [Action] = (isReduceOnly ? [.setState(order.instrument, .open)] : []) + [.place(taking)]
    let fills = trial.apply([Command(role: Role.authority, actions)]).outcomes.flatMap(\.fills)
    return fills.contains { $0.makerOrder == order.id && $0.quantity == lots }
  }
}
