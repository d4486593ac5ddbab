// Novation: what one trade does to money, positions and records, wherever it came from.

import Ledger
import Primitives

/// One trade between two accounts; the house stands between them.
struct Deal {
  var instrument: InstrumentIndex
  var price: Price
  var lots: Quantity
  /// Of two resting orders the younger one counts as the taker.
  var takerSide: Side
  var taker: AccountIndex
  var takerOrder: OrderID
  var maker: AccountIndex
  var makerOrder: OrderID
  /// Nobody takes in an auction: both pay the maker's fee.
  var isAuction: Bool
  /// The combo that it is a leg of.
  var combo: InstrumentID?

  var premium: Amount { price / Limits.pricePerLot * lots }
}

extension ClearingHouse {
  /// Moves premium, positions and fees, and records the trade. The caller has checked both margins (INV-9), and emits
  /// what is returned.
  mutating func novate(_ deal: Deal) -> TradeEvent {
    let instrument = deal.instrument
    let (kind, underlying) = (marks[instrument].kind, marks[instrument].underlying)
    let premium = deal.premium
    let rates = feeRates(taker: deal.taker, maker: deal.maker, isAuction: deal.isAuction)
    let fees = self.fees(kind, underlying, lots: deal.lots, premium: premium, rates: rates)
    countTurnover(deal)
    if isStepOpen(instrument) {
      let lots = (deal.takerSide.sign * deal.lots, instrument)
      let perLot = countsPrice(of: instrument) ? deal.price / Limits.pricePerLot : marks[instrument].mark ?? 0
      portfolios.countInOpenStep(lots, at: perLot, buyer: deal.taker, seller: deal.maker)
    }
    // A negotiated trade has no orders.
    let interest = trade(
      deal.takerSide.sign * deal.lots, of: instrument, premium: premium,
      cash: kind.isOption ? deal.takerSide.sign * premium : 0,
      (deal.taker, fees.taker, isResting: deal.isAuction), (deal.maker, fees.maker, isResting: deal.makerOrder != 0))
    return recordTrade(deal, fees, openInterest: interest)
  }

  /// Rule 16: rounded up, rebates down, and for options neither above a share of the premium.
  func fees(
    _ kind: InstrumentKind, _ underlying: Int, lots: Quantity, premium: Amount, rates: FeeRates
  ) -> (taker: Amount, maker: Amount) {
    let index = marks.rates[underlying].price
    let limit = kind.isOption ? Int128(premium) * Int128(terms.fees.premiumCap) / 1_000_000 : Int128(Int64.max)
    let base = Int128(index) * Int128(lots)
    return (Self.fee(base, rates.taker, limit), Self.fee(base, rates.maker, limit))
  }

  private static func fee(_ base: Int128, _ rate: Int64, _ limit: Int128) -> Amount {
    let residue: Int128 = rate < 0 || Mutant.has(.feeRoundedDown) ? 0 : 999_999_999
    return Int64(clamping: max(-limit, min(limit, (base * Int128(rate) + residue) / 1_000_000_000)))
  }

  /// `Portfolios.trade`, with its events. Returns the change of the open interest.
  private mutating func trade(
    _ lots: Quantity, of number: InstrumentIndex, premium: Amount, cash: Amount, _ first: Portfolios.Party,
    _ second: Portfolios.Party
  ) -> Quantity {
    let (interest, gains) = portfolios.trade(lots, of: number, premium: premium, cash: cash, first, second)
    let id = marks[number].id
    if gains.0 != 0 { emit(.gainPaid(account: portfolios[first.account].id, instrument: id, amount: gains.0)) }
    if gains.1 != 0 { emit(.gainPaid(account: portfolios[second.account].id, instrument: id, amount: gains.1)) }
    return interest
  }

  /// `lots` of a position go from one account to another at the mark, without a fee. False if a balance has no room.
  /// `keepsEntry` (P1): their entry value goes along, and the taker pays what futures have gained since, in the place of the
  /// house.
  mutating func exchange(
    _ number: InstrumentIndex, lots: Quantity, from giver: AccountIndex, to taker: AccountIndex,
    keepsEntry: Bool = false
  ) -> Bool {
    guard lots > 0, let held = portfolios.holding(giver, number), held.quantity != 0 else { return true }
    guard portfolios.hasRoom(giver), portfolios.hasRoom(taker), portfolios.hasRoom(.variation) else { return false }
    let sign = held.quantity.signum()
    let mark = marks[number].mark ?? 0
    let worth = sign * mark * lots
    let entry = keepsEntry ? Int64(Int128(held.entry) * Int128(lots) / Int128(held.quantity.magnitude)) : worth
    exchange(number, signedLots: sign * lots, entry: entry, from: giver, to: taker)
    return true
  }

  /// The taker gets `lots` with this entry value, and pays for them at the mark. The caller has checked the room.
  mutating func exchange(
    _ number: InstrumentIndex, signedLots lots: Quantity, entry: Amount, from giver: AccountIndex,
    to taker: AccountIndex
  ) {
    let (instrument, mark) = (marks[number], marks[number].mark ?? 0)
    if isStepOpen(number) { portfolios.countInOpenStep((lots, number), at: mark, buyer: taker, seller: giver) }
    let paid = instrument.kind.isOption ? mark * lots : mark * lots - entry
    let interest = trade(
      -lots, of: number, premium: lots.signum() * entry, cash: -paid, (giver, 0, false), (taker, 0, false))
    tables.instruments.update(slot: instrument.slot) { $0.openInterest &+= interest }
    emit(
      .positionMoved(
        from: portfolios[giver].id, to: portfolios[taker].id, instrument: instrument.id, quantity: lots,
        price: mark * Limits.pricePerLot, entry: entry))
  }

  private mutating func recordTrade(
    _ deal: Deal, _ fees: (taker: Amount, maker: Amount), openInterest: Quantity
  ) -> TradeEvent {
    let trade = totals.nextTrade
    totals.nextTrade &+= 1
    totals.volume &+= UInt64(deal.lots)
    totals.turnover &+= UInt64(deal.premium / 1_000_000)
    let place = deal.instrument
    tables.instruments.update(slot: marks[place].slot) {
      $0.openInterest &+= Mutant.has(.openInterestOneSided) ? abs(openInterest) : openInterest
      $0.volume &+= deal.lots
      $0.lastPrice = deal.price
    }
    let view = TradeView(
      trade: trade, height: block.height, timestamp: block.time, instrument: marks[place].id, price: deal.price,
      quantity: deal.lots, takerSide: deal.takerSide, combo: deal.combo)
    orderBooks.keep(view, of: place)
    return TradeEvent(
      trade: trade, instrument: marks[place].id, price: deal.price, quantity: deal.lots,
      takerSide: deal.takerSide, taker: portfolios[deal.taker].id, maker: portfolios[deal.maker].id,
      takerOrder: deal.takerOrder, makerOrder: deal.makerOrder, takerFee: fees.taker, makerFee: fees.maker)
  }
}

extension TradeEvent {
  /// For the taker's receipt.
  var fill: FillOutcome {
    FillOutcome(
      order: takerOrder, trade: trade, instrument: instrument, side: takerSide, price: price, quantity: quantity,
      fee: takerFee, makerOrder: makerOrder, maker: maker)
  }
}
