// Novation: what one trade does to cash, positions and statistics, whether it comes from the book, an auction or a
// negotiation.
//
// The clearing house becomes the buyer to the seller and the seller to the buyer. Positions that change hands without a
// trade, in a transfer or a default, go through `exchange`.

import Ledger
public import MarketState
public import Primitives

/// A trade that two accounts are about to make.
public struct Deal {
  var instrument: InstrumentIndex
  var price: Price
  /// Always positive. `takerSide` gives the direction.
  var lots: Quantity
  /// If two resting orders trade, the younger one counts as the taker.
  var takerSide: Side
  var taker: AccountIndex
  var takerOrder: OrderID
  var maker: AccountIndex
  /// Zero in a negotiated trade, which has no orders.
  var makerOrder: OrderID
  /// Nobody takes liquidity in an auction, so both parties pay the maker's fee.
  var isAuction: Bool
  /// The combo that this trade is a leg of.
  var combo: InstrumentID?
  /// A forced sale pays no taker fee, so there is nothing from which to pay its maker a rebate (STOP-11).
  var waivesTakerFee: Bool = false

  public init(
    instrument: InstrumentIndex, price: Price, lots: Quantity, takerSide: Side, taker: AccountIndex,
    takerOrder: OrderID, maker: AccountIndex, makerOrder: OrderID, isAuction: Bool, combo: InstrumentID? = nil
  ) {
    self.instrument = instrument
    self.price = price
    self.lots = lots
    self.takerSide = takerSide
    self.taker = taker
    self.takerOrder = takerOrder
    self.maker = maker
    self.makerOrder = makerOrder
    self.isAuction = isAuction
    self.combo = combo
  }

  /// The value of all its lots at its price.
  var premium: Amount { price / Limits.pricePerLot * lots }
}

extension Trading {
  // MARK: Trades

  /// Moves the premium, the positions and the fees, and records the trade. The caller checks the margin of
  /// both parties (INV-9), and emits the event that is returned.
  public mutating func novate(_ deal: Deal, in market: inout MarketState) -> TradeEvent {
    let number = deal.instrument
    let kind = market.marks[number].kind
    let underlying = market.marks[number].underlying
    let premium = deal.premium
    let rates = feeRates(
      taker: deal.taker, maker: deal.maker, isAuction: deal.isAuction, waivesTakerFee: deal.waivesTakerFee, in: market)
    let fees = self.fees(kind, underlying, lots: deal.lots, premium: premium, rates: rates, in: market)
    countTurnover(deal, in: &market)

    let takerLots = deal.takerSide.sign * deal.lots
    EarlierRules.countInOpenStep(deal, trading: self, in: &market)
    // An option is paid for at once. Entering a future costs nothing, and a perpetual enters at its booked price (PERP-3).
    let cash = kind.isOption ? deal.takerSide.sign * premium : 0
    let taker: Portfolios.Party = (deal.taker, fees.taker, isResting: deal.isAuction)
    let maker: Portfolios.Party = (deal.maker, fees.maker, isResting: deal.makerOrder != 0)
    let entry = market.marks[number].funding.book(deal.price / Limits.pricePerLot).value(of: deal.lots)
    let interestChange = Self.movePosition(
      takerLots, of: number, premium: entry, cash: cash, taker, maker, in: &market)
    noteClosedPositions(after: takerLots, of: number, to: deal.taker, from: deal.maker, in: market)
    return recordTrade(deal, fees, interestChange: interestChange, in: &market)
  }

  /// Numbers the trade, and adds it to the instrument's statistics and recent trades.
  private mutating func recordTrade(
    _ deal: Deal, _ fees: (taker: Amount, maker: Amount), interestChange: Quantity, in market: inout MarketState
  ) -> TradeEvent {
    let trade = market.log.takeTradeNumber(lots: deal.lots, premium: deal.premium)
    let id = market.marks[deal.instrument].id
    tables.instruments.update(slot: market.marks[deal.instrument].slot) {
      $0.openInterest &+= Mutant.has(.openInterestOneSided) ? abs(interestChange) : interestChange
      $0.volume &+= deal.lots
      $0.lastPrice = deal.price
    }
    let view = TradeView(
      trade: trade, height: market.block.height, timestamp: market.block.time, instrument: id, price: deal.price,
      quantity: deal.lots, takerSide: deal.takerSide, combo: deal.combo)
    orderBooks.keep(view, of: deal.instrument)
    return TradeEvent(
      trade: trade, instrument: id, price: deal.price, quantity: deal.lots, takerSide: deal.takerSide,
      taker: market.portfolios[deal.taker].id, maker: market.portfolios[deal.maker].id, takerOrder: deal.takerOrder,
      makerOrder: deal.makerOrder, takerFee: fees.taker, makerFee: fees.maker)
  }

  // MARK: Positions that move without a trade

  /// Moves `lots` of the giver's position, long or short, to the taker at the mark and without a fee. Returns false,
  /// and moves nothing, if a balance could overflow.
  ///
  /// - Parameter keepsEntry: Whether the lots keep their entry value. The taker, instead of the house, then pays the
  ///   giver what a future has gained since its entry (P1).
  public mutating func exchange(
    _ number: InstrumentIndex, lots: Quantity, from giver: AccountIndex, to taker: AccountIndex,
    keepsEntry: Bool = false, in market: inout MarketState
  ) -> Bool {
    guard lots > 0, let held = market.portfolios.holding(giver, number), held.quantity != 0 else { return true }
    guard market.portfolios.hasRoom(giver), market.portfolios.hasRoom(taker), market.portfolios.hasRoom(.variation)
    else { return false }
    let sign = held.quantity.signum()
    var entry = market.marks[number].bookedMark?.value(of: sign * lots) ?? 0
    if keepsEntry {
      entry = Int64(Int128(held.entry) * Int128(lots) / Int128(held.quantity.magnitude))
      Self.restateFundingTotal(of: number, in: &market)
    }
    exchange(number, signedLots: sign * lots, entry: entry, from: giver, to: taker, in: &market)
    return true
  }

  /// What is paid for a perpetual that keeps its entry value depends on the funding total. So that total is announced again,
  /// and the block's payments can be understood without earlier blocks (PERP-3).
  private static func restateFundingTotal(of number: InstrumentIndex, in market: inout MarketState) {
    let id = market.marks[number].id
    guard id.isPerpetual else { return }
    let total = market.funding.total(of: id)
    let mark = (market.marks[number].mark ?? 0) * Limits.pricePerLot
    market.emit(.funding(FundingEvent(instrument: id, total: total, previous: total, mark: mark, rate: .zero)))
  }

  /// Gives the taker `lots` with this entry value, and has it pay for them at the mark. The caller must have checked
  /// that no balance can overflow.
  public mutating func exchange(
    _ number: InstrumentIndex, signedLots lots: Quantity, entry: Amount, from giver: AccountIndex,
    to taker: AccountIndex, in market: inout MarketState
  ) {
    let instrument = market.marks[number]
    let mark = instrument.mark ?? 0
    EarlierRules.countInOpenStep((lots, number), from: giver, to: taker, trading: self, in: &market)
    // An option costs its whole value, and a future only what it has gained since its entry.
    let value = instrument.bookedMark?.value(of: lots) ?? 0
    let payment = instrument.kind.isOption ? value : value - entry
    let interestChange = Self.movePosition(
      -lots, of: number, premium: lots.signum() * entry, cash: -payment, (giver, 0, isResting: false),
      (taker, 0, isResting: false), in: &market)
    noteClosedPositions(after: lots, of: number, to: taker, from: giver, in: market)
    tables.instruments.update(slot: instrument.slot) { $0.openInterest &+= interestChange }
    let giverID = market.portfolios[giver].id
    let takerID = market.portfolios[taker].id
    market.emit(
      .positionMoved(
        from: giverID, to: takerID, instrument: instrument.id, quantity: lots, price: mark * Limits.pricePerLot,
        entry: entry))
  }

  /// Gives the first party `lots` from the second, and emits the gains that either realises. Returns the change in open
  /// interest.
  private static func movePosition(
    _ lots: Quantity, of number: InstrumentIndex, premium: Amount, cash: Amount, _ first: Portfolios.Party,
    _ second: Portfolios.Party, in market: inout MarketState
  ) -> Quantity {
    let (interestChange, gains) = market.portfolios.trade(lots, of: number, premium: premium, cash: cash, first, second)
    let instrument = market.marks[number].id
    if gains.0 != 0 {
      let account = market.portfolios[first.account].id
      market.emit(.gainPaid(account: account, instrument: instrument, amount: gains.0))
    }
    if gains.1 != 0 {
      let account = market.portfolios[second.account].id
      market.emit(.gainPaid(account: account, instrument: instrument, amount: gains.1))
    }
    return interestChange
  }
}
