// Outcome 3: under a full allowance a trader can close, roll at the marks, and buy a hedge that lasts. If something else
// that lowers her risk is refused, the refusal names a deposit with which it is accepted.
//
// The probe offers her each such trade on a copy of the house. A refusal counts only if the same trade passes once the
// allowance has room, so halts, stale prices and her own margin are no part of this outcome.

import Clearing
import Primitives

struct SaferProbe {
  /// What the trader is told, and the house just after it.
  private typealias Refused = (outcome: TransactionOutcome, venue: Venue)

  private let member: Member
  private let venue: Venue
  private let prices: Prices
  private let card: Scorecard

  private var own: Holdings { member.holdings }

  /// Nil unless the allowance is nearly full, and the account would owe something after a gap or is close to that.
  init?(_ member: Member, in venue: Venue, _ prices: Prices, _ card: Scorecard) {
    let gaps = venue.read { $0.gapExposures() }
    // Only where the allowance is the funds can a gift make room in it.
    guard gaps.first?.allowance == venue.funds, gaps.contains(where: { $0.fall + $0.rise > $0.allowance / 10 * 9 }),
      prices.areUsable(for: member.holdings),
      prices.gapLosses(member.holdings).reduce(0, +) > prices.equity(member.holdings) / 10 * 9
    else { return nil }
    self.member = member
    self.venue = venue
    self.prices = prices
    self.card = card
  }

  static func noteHazards(_ members: [Member], in venue: Venue, _ prices: Prices, _ card: Scorecard) {
    let gaps = venue.read { $0.gapExposures() }
    guard gaps.first?.allowance == venue.funds else { return }
    for own in members.map(\.holdings) {
      let debts = prices.sharedGapDebts(own)
      for (underlying, gap) in gaps.enumerated() where debts[2 * underlying] + debts[2 * underlying + 1] > 0 {
        card.note(
          .fullAllowance, about: nil, min(3, own.held.count), own.held.contains { $0 != Venue.future(of: $0) },
          debts[2 * underlying] > 0 && debts[2 * underlying + 1] > 0, max(gap.fall, gap.rise) > gap.allowance,
          value: max(gap.fall, gap.rise), of: gap.allowance)
      }
    }
  }

  func judge() {
    let everything = trade(own.held.map { ($0, -own.lots[$0]) })
    if everything.isPackage { require(everything, toLetHer: "close") }
    // A probe takes several blocks, so each episode tries one leg, and the search varies which.
    let contract = own.held[Int(venue.height) % own.held.count]
    let lots = own.lots[contract]
    let future = Venue.future(of: contract)
    let farFuture = future | Venue.series.count
    let half = lots / 2 / venue.lot * venue.lot
    let isAlone = own.held.count { Venue.expiry(of: $0) / 2 == Venue.expiry(of: contract) / 2 } == 1
    if isAlone, half != 0 { require(trade([(contract, -half)]), toLetHer: "close") }
    if isAlone, contract == future, future != farFuture {
      require(trade([(future, -lots), (farFuture, lots)]), toLetHer: "roll at the marks")
    }
    if own.held.count > 1 { requireDeposit(for: trade([(contract, -lots)])) }

    let option = 1 + Int(venue.height / 2) % (Venue.series.count - 1)
    let lasting = trade([(farFuture + option, abs(lots))])
    if isHedge(lasting) { require(lasting, toLetHer: "buy a hedge that lasts") } else { requireDeposit(for: lasting) }
    var brief = trade([(farFuture - Venue.series.count + option, abs(lots))])
    brief.gift = abs(lots) * prices.marks[brief.legs[0].contract] / 50
    requireDeposit(for: brief)
  }

  private func trade(_ legs: [Trade.Leg]) -> Trade {
    Trade(taker: member.trader, maker: .bank, legs: legs, means: venue.height % 3 == 0 ? .firmQuote : .book)
  }

  /// Whether the trade lowers her loss in her worst gap by more than a hundredth, and leaves her no greater debt in any.
  private func isHedge(_ trade: Trade) -> Bool {
    let hedged = trade.applied(to: own, prices)
    let (was, now) = (prices.gapLosses(own).max() ?? 0, prices.gapLosses(hedged).max() ?? 0)
    return now < was - was / 100 && zip(prices.sharedGapDebts(hedged), prices.sharedGapDebts(own)).allSatisfy(<=)
  }

  private func require(_ trade: Trade, toLetHer purpose: String) {
    // Nothing can be bought at a mark below the tick.
    let isAtMarks = trade.legs.allSatisfy {
      $0.lots < 0 || prices.marks[$0.contract] * Limits.pricePerLot >= Venue.tick
    }
    guard isAtMarks else { return requireDeposit(for: trade) }
    var trade = trade
    // With half a tick in her favour, the price is not rounded against her.
    trade.gift = -abs(trade.legs[0].lots) * Venue.tick / Limits.pricePerLot / 2
    guard refusalForLackOfRoom(trade) != nil else { return }
    card.breach("outcome 3: a full allowance does not let a trader \(purpose)", text(of: trade))
  }

  private func requireDeposit(for trade: Trade) {
    let freed = prices.margin(own).maintenance - prices.margin(trade.applied(to: own, prices)).maintenance
    guard freed > 0, let refusal = refusalForLackOfRoom(trade) else { return }
    guard let deposit = refusal.outcome.namedDeposit else {
      return card.breach("outcome 3: a refusal of a safer trade names no deposit", text(of: trade))
    }
    card.record(.namedDeposit, about: nil, loss: deposit)
    let rest = rest(of: trade, in: refusal.venue)
    func attempt(afterDepositOf amount: Amount, cancels: Bool = false)
      -> (isAccepted: Bool, outcome: TransactionOutcome?)
    {
      let trial = Venue(copying: refusal.venue)
      trial.apply([Trader.bank.sends(.transfer(to: member.trader.id, amount: amount))])
      if cancels { trial.apply([member.trader.sends(.cancel(.all))]) }
      return rest.attempt(in: trial, prices)
    }
    let (isAccepted, outcome) = attempt(afterDepositOf: deposit)
    guard !isAccepted else { return }
    // A deposit can restore her initial margin, and only then does a degraded surface ask for its reserve (Y4).
    if outcome?.rejection == .degradedSurface {
      let reserve = (prices.equity(own) + deposit) / 4
      if attempt(afterDepositOf: deposit + reserve).isAccepted { return }
    }
    // Once she has her initial margin again, a negotiated trade must leave her resting orders covered too (COVER-3).
    if trade.means == .firmQuote, attempt(afterDepositOf: deposit, cancels: true).isAccepted { return }
    let codes = (outcome?.errors.map(\.code) ?? []) + (outcome?.orders.compactMap(\.error) ?? [])
    let more = outcome?.namedDeposit.map { ", and needs \(dollars($0)) more" } ?? ""
    card.breach(
      "outcome 3: the named deposit is not enough",
      text(of: trade) + ", after paying in \(dollars(deposit)): it gets \(codes)" + more)
  }

  /// A cheaper order in the book may have filled a part before the refusal. The deposit is named for what is left.
  private func rest(of trade: Trade, in venue: Venue) -> Trade {
    guard trade.legs.count == 1, let (contract, lots) = trade.legs.first else { return trade }
    let left = own.lots[contract] + lots - Holdings(of: member.trader.id, in: venue).lots[contract]
    var rest = trade
    rest.legs = [(contract, left)]
    rest.gift = trade.gift / lots * left
    return left == lots ? trade : rest
  }

  /// Nil unless the trade fails now and passes with a larger allowance.
  private func refusalForLackOfRoom(_ trade: Trade) -> Refused? {
    // Both trials begin with a block, because a margin call can end in it.
    func house(afterGiftOf amount: Amount) -> Venue {
      let trial = Venue(copying: venue)
      trial.apply([Trader.bank.sends(.transfer(to: SystemAccount.insurance.id, amount: amount))])
      return trial
    }
    let full = house(afterGiftOf: 1)
    let (isAccepted, outcome) = trade.attempt(in: full, prices)
    guard !isAccepted, let outcome, trade.attempt(in: house(afterGiftOf: Venue.ampleGift), prices).isAccepted else {
      return nil
    }
    return (outcome, full)
  }

  private func text(of trade: Trade) -> String {
    let legs = trade.legs.map { contracts($0.lots, prices.contracts[$0.contract]) }.joined(separator: " and ")
    return
      "\(member.trader.name), with an equity of \(dollars(prices.equity(own))), cannot buy \(legs) by \(trade.means)"
  }
}

extension TransactionOutcome {
  /// The deposit that a refusal or a cancelled order asks for.
  var namedDeposit: Amount? { (errors.map(\.note) + orders.map(\.note)).compactMap(\.deposit).max() }
}
