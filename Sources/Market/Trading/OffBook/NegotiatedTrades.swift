// Trades agreed outside the books, by request for quote (RFQ-1 to RFQ-5).
//
// Makers sign firm quotes for one taker and one package: a single instrument, or the legs of a combo that need not be
// listed. The taker submits the quotes that it wants, and all of them trade or none does. The trades are made first,
// margin is checked on the result, and a failure rolls everything back.

import Ledger
public import MarketState
import Primitives

/// The instruments of a negotiated trade, looked up and found tradable.
private struct Package {
  var legs: [LiveCombo.Leg]
  /// Every quantity must be a multiple of this.
  var lot: Quantity
  /// The contracts of all legs in one contract of the package.
  var weight: Int64
}

extension Trading {
  /// Trades with all of the quotes, which must have the same legs and side. Nothing has changed when this throws.
  public mutating func negotiate(
    _ uses: [QuoteUse], account: AccountIndex, in market: inout MarketState
  ) throws(Rejection) {
    guard let first = uses.first?.quote else { throw Rejection(.badTerms) }
    guard uses.allSatisfy({ $0.quote.legs == first.legs && $0.quote.side == first.side }) else {
      throw Rejection(.badTerms)
    }
    guard !market.transaction.hasTooManyFirmQuotes else { throw Rejection(.limitReached) }
    guard market.mayTakeBack(account) else { throw Rejection(.limitReached) }
    let package = try package(of: first.legs, in: market)

    let point = savepoint(in: &market)
    var parties = [account]
    do throws(Rejection) {
      var parts: [NegotiatedPart] = []
      var margins: [MarginBefore] = []
      var check = SolvencyCheck()
      var carryCheck = CarryCheck(options: carriedLegs(of: package, in: market))
      market.noteMargin(of: account, in: &margins)
      carryCheck.include(account, in: &market)
      market.include(account, in: &check)
      for use in uses {
        let maker = try admitQuote(use, for: package, taker: account, in: &market)
        parties.append(maker)
        market.noteMargin(of: maker, in: &margins)
        carryCheck.include(maker, in: &market)
        market.include(maker, in: &check)
        let part = try executeQuote(use, for: package, taker: account, maker: maker, in: &market)
        for trade in part.trades { check.count((trade.takerFee, trade.makerFee), taker: account, maker: maker) }
        parts.append(part)
      }
      try requireMargin(of: parties, after: package, check, in: &market)
      try carryCheck.require(in: &market)
      try market.requireOutageAddOn(of: margins)
      let event = NegotiatedTradeEvent(
        taker: market.portfolios[account].id, takerSide: first.side.opposite, legs: first.legs, parts: parts)
      market.emit(.negotiatedTrade(event))
      market.transaction.outcome.fills += event.trades.map(\.fill)
    } catch {
      takeBack(to: point, of: account, with: parties, in: &market)
      throw error
    }
  }

  // MARK: The package

  /// Looks up the legs, which must be open and have fresh prices (RFQ-1).
  private func package(of legs: [ComboLeg], in market: MarketState) throws(Rejection) -> Package {
    var package = Package(legs: [], lot: try packageLot(of: legs, in: market), weight: 0)
    for leg in legs {
      let number = try requireTradableOffBook(leg.instrument, in: market).number
      package.legs.append((number, leg.ratio))
      package.weight += Int64(leg.ratio.magnitude)
    }
    return package
  }

  private func packageLot(of legs: [ComboLeg], in market: MarketState) throws(Rejection) -> Quantity {
    guard legs.count == 1, let leg = legs.first else { return try comboLot(of: legs, in: market) }
    guard leg.ratio == 1, !leg.instrument.isCombo else { throw Rejection(.badTerms) }
    guard let record = tables.instruments[leg.instrument] else { throw Rejection(.unknownInstrument) }
    return record.lot
  }

  /// Throws unless the instrument is open and has a fresh mark, by which whatever changes hands outside the books is
  /// priced. Returns its index and its mark per lot (RFQ-1, P1).
  func requireTradableOffBook(
    _ id: InstrumentID, in market: MarketState
  ) throws(Rejection) -> (number: InstrumentIndex, mark: Amount) {
    guard let number = market.marks.numbers[id] else { throw Rejection(.unknownInstrument) }
    guard record(of: number, in: market).state == .open else { throw Rejection(.instrumentNotOpen) }
    guard let mark = market.marks[number].mark, let standing = market.priceStanding(of: id) else {
      throw Rejection(.noMark)
    }
    guard market.permits(.trade, standing), market.mayChangeHands(number) else { throw Rejection(.stalePrice) }
    return (number, mark)
  }

  // MARK: One quote

  /// Checks that the quote binds its maker to this trade now, and uses up its number, so that it cannot be replayed.
  /// Returns the maker (RFQ-2, RFQ-3).
  private func admitQuote(
    _ use: QuoteUse, for package: Package, taker: AccountIndex, in market: inout MarketState
  ) throws(Rejection) -> AccountIndex {
    let quote = use.quote
    guard quote.chain == market.chain else { throw Rejection(.wrongChain) }
    guard quote.taker == market.portfolios[taker].id, !SystemAccount.isReserved(quote.maker) else {
      throw Rejection(.notAuthorized)
    }
    guard let maker = market.portfolios.find(quote.maker) else { throw Rejection(.unknownAccount) }
    guard !market.isSameOwner(maker, taker) else { throw Rejection(.selfTrade) }
    try market.permit(quote)
    try market.payoutDebts.requireNone(of: quote.maker)
    let now = market.now
    guard quote.expiry >= now else { throw Rejection(.expired) }
    guard use.quantity > 0, use.quantity <= quote.quantity, use.quantity.isMultiple(of: package.lot),
      use.quantity <= Limits.maxOrderQuantity / package.weight
    else { throw Rejection(.badQuantity) }
    try admitParty(taker, adding: use.quantity, of: package, in: market)
    try admitParty(maker, adding: use.quantity, of: package, in: market)
    let command = try market.commands.check(quote.number, isQuote: true, of: maker, at: now)
    market.commands.use(command, by: maker)
    return maker
  }

  /// Checks that an account stays within its limits if every leg opens a new position.
  private func admitParty(
    _ account: AccountIndex, adding lots: Quantity, of package: Package, in market: MarketState
  ) throws(Rejection) {
    // Today's rules have no such step: a margin call bars nobody here, because the solvency check judges the result.
    try EarlierRules.refuseMarginCall(of: account, in: market)
    for leg in package.legs { try market.portfolios.requireMayHold(market.marks[leg.number].id, account) }
    let grossLots = market.portfolios[account].grossLots + lots * package.weight
    guard grossLots <= Limits.maxAccountLots, market.portfolios.hasRoom(account), market.houseHasRoom() else {
      throw Rejection(.tooLarge)
    }
    guard market.portfolios[account].holdingCount + package.legs.count <= Limits.maxPositionsPerAccount else {
      throw Rejection(.limitReached)
    }
  }

  /// Trades every leg with one maker. The quote's price is split as that of a combo is, and each leg must trade inside
  /// its band (RFQ-5, SPREAD-4).
  private mutating func executeQuote(
    _ use: QuoteUse, for package: Package, taker: AccountIndex, maker: AccountIndex, in market: inout MarketState
  ) throws(Rejection) -> NegotiatedPart {
    let quote = use.quote
    guard quote.price.isMultiple(of: Limits.pricePerLot), quote.price.magnitude <= UInt64(Limits.maxPrice) else {
      throw Rejection(.badPrice)
    }
    // Only a net price of several legs can be zero or negative.
    guard quote.price > 0 || package.legs.count > 1 else { throw Rejection(.badPrice) }
    guard let prices = legPrices(package.legs, quote.price, in: market) else { throw Rejection(.badPrice) }
    guard areInBand(package.legs, prices, in: market) else { throw Rejection(.outsideBand) }
    let noOrder: OrderID = 0
    var trades: [TradeEvent] = []
    for (leg, price) in zip(package.legs, prices) {
      let deal = Deal(
        instrument: leg.number, price: price, lots: use.quantity * Int64(leg.ratio.magnitude),
        takerSide: quote.side.opposite.ofLeg(leg.ratio), taker: taker, takerOrder: noOrder, maker: maker,
        makerOrder: noOrder, isAuction: false)
      trades.append(novate(deal, in: &market))
    }
    return NegotiatedPart(
      maker: market.portfolios[maker].id, number: quote.number, price: quote.price, quantity: use.quantity,
      trades: trades)
  }

  // MARK: The result

  /// Checks the parties after all trades, so that a maker may balance one quote with another (RFQ-4, INV-9).
  private func requireMargin(
    of parties: [AccountIndex], after package: Package, _ check: SolvencyCheck, in market: inout MarketState
  ) throws(Rejection) {
    for party in parties { try market.portfolios.checkItems(party) }
    try Self.requireSolvency(of: parties, check, in: &market)
    // The marks of a degraded surface are less certain, so trading on it takes a reserve above the margin (Y4).
    guard let degraded = firstDegradedLeg(of: package, in: market) else { return }
    for party in parties {
      let requirement = market.portfolios.requirement(party)
      guard market.hasReserve(requirement, degraded, party) || Mutant.has(.firmQuoteReserveUnchecked) else {
        throw Rejection(.degradedSurface)
      }
    }
  }

  /// Each party must cover its initial margin, or be no worse off than when `check` noted its state (COVER-3).
  private static func requireSolvency(
    of parties: [AccountIndex], _ check: SolvencyCheck, in market: inout MarketState
  ) throws(Rejection) {
    guard market.era.checksSolvency else { return try EarlierRules.requireInitialMargin(of: parties, in: &market) }
    if !Mutant.has(.negotiationUnchecked) { try market.require(check) }
  }

  private func carriedLegs(of package: Package, in market: MarketState) -> [InstrumentIndex] {
    package.legs.map(\.number).filter { market.marks[$0].origin.isCarried }
  }

  /// It leaves out carried surfaces, on which only a party that takes on risk needs the reserve (CARRY-3).
  private func firstDegradedLeg(of package: Package, in market: MarketState) -> InstrumentIndex? {
    for leg in package.legs where market.marks[leg.number].isDegraded && !market.marks[leg.number].origin.isCarried {
      return leg.number
    }
    return nil
  }
}
