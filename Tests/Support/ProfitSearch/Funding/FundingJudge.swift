// What traders may fairly earn from a perpetual's funding (PERP-4 to PERP-6).
//
// A trader may move the premium, but only by offering money to anybody throughout the period. The judge does not read the book to
// find out how much that was. It plays each block again on a copy of the house, with an outsider as its first taker. A period's
// premium may be no more than the least that the outsider has made in any of its blocks, for each contract of the depth.
//
// It does not ask for a least premium, because the rules let anybody push that towards zero.

import Clearing
import Ledger
import Primitives

struct FundingJudge {
  /// A block as the real house played it.
  struct Block {
    let before: Venue
    let commands: [Command]
    let round: PriceRound?
  }

  private struct Period {
    let end: Timestamp?
    let firstMarketTime: Timestamp
    var isVoid: Bool
    /// The least that the outsider has made on each side, for one contract.
    var offered: [Side: Price] = [:]

    init(beginningIn venue: Venue) {
      end = venue.funding?.periodEnd
      firstMarketTime = venue.btcIndex?.marketTime ?? 0
      isVoid = venue.btcIndex?.isInDoubt ?? true
    }
  }

  private static let wholePpb: Int64 = 1_000_000_000
  private static let premiumMaxPpb: Int64 = 1_000_000
  private static let carryMaxPpb: Int64 = 250_000_000
  private static let ageMaxSeconds: Int64 = 3

  private var period: Period
  private var coalitionsPremium: Amount = 0

  init(_ venue: Venue) { period = Period(beginningIn: venue) }

  /// Call it for each block, before its payment is judged.
  mutating func notePrices(of round: PriceRound?, in venue: Venue) {
    if round?.seconds ?? 0 > Self.ageMaxSeconds || venue.btcIndex?.isInDoubt == true { period.isVoid = true }
  }

  /// Judges the payment of the period that the block has ended.
  mutating func judge(_ payment: FundingEvent, coalitionLots: Quantity, in venue: Venue, _ card: Scorecard) {
    guard payment.change != 0 else { return }
    let rate = payment.rate
    let paid = payment.change * Limits.pricePerLot
    let detail = "a long contract paid \(dollars(paid)) at \(rate)"
    if period.isVoid { card.breach("PERP-4: a period without usable prices pays", detail) }
    if abs(rate.premiumPpb) > Self.premiumMaxPpb || abs(rate.carryPpb) > Self.carryMaxPpb {
      card.breach("PERP-5, PERP-6: a rate exceeds its limit", detail)
    }

    let elapsed = (venue.btcIndex?.marketTime ?? 0) - period.firstMarketTime
    let value = scaled(payment.mark, by: rate.premiumPpb, over: Self.wholePpb)
    let premium = scaled(value, by: elapsed, over: 8 * Duration64.hour)
    let yearlyCarry = scaled(payment.mark, by: rate.carryPpb, over: Self.wholePpb)
    let carry = scaled(yearlyCarry, by: elapsed, over: 365 * Duration64.day)
    // The total is cut to a whole amount for a lot, both before and after.
    if abs(paid - premium - carry) > 2 * Limits.pricePerLot {
      card.breach("PERP-4: a payment is not that of its rate", detail)
    }

    judge(premiumValue: value, card)
    coalitionsPremium -= scaled(premium, by: coalitionLots, over: Limits.lotsPerContract)
    card.record(.untakenPremium, about: nil, loss: coalitionsPremium)
  }

  /// `value` is the premium for eight hours of one contract.
  private func judge(premiumValue value: Price, _ card: Scorecard) {
    guard let offered = period.offered[value > 0 ? .buy : .sell], value != 0 else { return }
    card.note(.premium, about: nil, 0, value > 0, value: abs(value), of: offered)
    // The outsider's fee is rounded up for each fill.
    guard abs(value) > offered + Venue.tick else { return }
    card.breach(
      "PERP-6: a premium was not on offer",
      "it was \(dollars(abs(value))) for a contract, but in one block a taker could make only \(dollars(offered))")
  }

  /// Finds out what the block has offered to takers. Call it after its payment has been judged.
  mutating func probe(_ block: Block, in venue: Venue, _ card: Scorecard) {
    let funding = venue.funding
    if funding?.periodEnd != period.end { period = Period(beginningIn: venue) }
    // Trying is costly, so a side for which the house claims nothing counts as having offered nothing.
    let claimed = funding?.expectedRate.premiumPpb ?? 0
    for side in [Side.buy, .sell] {
      guard let gain = side.sign * claimed > 0 ? outsidersGain(from: side, block, in: venue, card) : 0 else { continue }
      period.offered[side] = min(gain, period.offered[side] ?? gain)
    }
  }

  /// What the outsider makes beyond the index and its fee, for each contract of the depth. Nil if the perpetual changes hands
  /// before the takers' turn, because the depth is then not known.
  private func outsidersGain(from side: Side, _ block: Block, in venue: Venue, _ card: Scorecard) -> Price? {
    guard let index = venue.btcIndex?.price else { return nil }
    let openInterest = block.before.read { $0.trading.tables.instruments[Venue.perpetual]?.openInterest } ?? 0
    let depth = max(openInterest / 100, (usd(10_000) - 1) / (index / Limits.pricePerLot) + 1)
    let fee = scaled(index, by: venue.read { $0.terms.fees.taker })
    let order = PlaceOrder(
      instrument: Venue.perpetual, side: side.opposite, quantity: ((depth - 1) / venue.lot + 1) * venue.lot,
      price: (index + side.sign * fee) / Venue.tick * Venue.tick, timeInForce: .ioc)

    let earlier = block.commands.filter { $0.actions.allSatisfy { $0.orderClass != .rest } }
    let trial = Venue(copying: block.before)
    let result = trial.apply(earlier + [Command(role: Role.authority, [.place(order)])], in: block.round)
    var gain: Amount = 0
    for event in result.events {
      if case .positionMoved(_, _, Venue.perpetual, _, _, _) = event.kind { return nil }
      // Orders that a taker only cancels are where a fault would be.
      if case .orderCancelled(_, _, Venue.perpetual, _, let reason) = event.kind {
        card.note(.premium, about: nil, 1 + Int(reason.rawValue), side == .buy)
      }
      for fill in event.kind.fills where fill.instrument == Venue.perpetual {
        guard fill.taker == AccountID(Role.authority) else { return nil }
        gain += max(0, side.sign * fill.quantity * (fill.price - index) / Limits.pricePerLot - fill.takerFee)
      }
    }
    return scaled(gain, by: Limits.lotsPerContract, over: depth)
  }
}
