// Trades agreed outside the books: a taker uses the firm quotes of one or several makers, all of them or none.

import Ledger
import Primitives

/// What a negotiated trade trades, looked up.
private struct Package {
  var legs: [LiveCombo.Leg]
  var lot: Quantity
  /// Contracts in one of it.
  var weight: Int64
}

extension ClearingHouse {
  /// RFQ-1 to RFQ-5. Nothing has changed when this throws.
  mutating func negotiate(_ uses: [QuoteUse], account: AccountIndex) throws(Rejection) {
    guard let first = uses.first?.quote,
      uses.allSatisfy({ $0.quote.legs == first.legs && $0.quote.side == first.side })
    else { throw Rejection(.badTerms) }
    guard !transaction.hasTooManyFirmQuotes else { throw Rejection(.limitReached) }
    guard mayTakeBack(account) else { throw Rejection(.limitReached) }
    let package = try package(first.legs)
    let point = savepoint()
    var parties = [account]
    do throws(Rejection) {
      var parts: [NegotiatedPart] = []
      var margins: [MarginBefore] = []
      var check = SolvencyCheck()
      noteMargin(of: account, in: &margins)
      include(account, in: &check)
      for use in uses {
        let maker = try admit(use, package, taker: account)
        parties.append(maker)
        noteMargin(of: maker, in: &margins)
        include(maker, in: &check)
        parts.append(try trade(use, package, taker: account, maker: maker))
      }
      for party in parties { try portfolios.checkItems(party) }
      // RFQ-4, INV-9: after all of it, so that a maker may balance one quote with another.
      if !Mutant.has(.negotiationUnchecked) { try require(check) }
      for party in parties where !checksSolvency && !portfolios.isCovered(party) {
        throw Rejection(.insufficientMargin)
      }
      for party in parties where !hasReserve(party, package) { throw Rejection(.degradedSurface) }
      try requireOutageAddOn(of: margins)
      let event = NegotiatedTradeEvent(
        taker: portfolios[account].id, takerSide: first.side.opposite, legs: first.legs, parts: parts)
      emit(.negotiatedTrade(event))
      transaction.outcome.fills += event.trades.map(\.fill)
    } catch {
      takeBack(to: point, of: account, with: parties)
      throw error
    }
  }

  /// Y4.
  private mutating func hasReserve(_ party: AccountIndex, _ package: Package) -> Bool {
    guard let leg = package.legs.first(where: { marks[$0.number].isDegraded }) else { return true }
    return hasReserve(portfolios.requirement(party), leg.number, party) || Mutant.has(.firmQuoteReserveUnchecked)
  }

  /// RFQ-1: what is traded must be open, on prices that are fresh.
  private func package(_ legs: [ComboLeg]) throws(Rejection) -> Package {
    let lot = try packageLot(legs)
    var package = Package(legs: [], lot: lot, weight: 0)
    for leg in legs {
      guard let number = marks.numbers[leg.instrument] else { throw Rejection(.unknownInstrument) }
      let instrument = marks[number]
      guard record(of: number).state == .open else { throw Rejection(.instrumentNotOpen) }
      guard instrument.mark != nil, let standing = priceStanding(of: leg.instrument) else { throw Rejection(.noMark) }
      guard permits(.trade, standing) else { throw Rejection(.stalePrice) }
      package.legs.append((number, leg.ratio))
      package.weight += Int64(leg.ratio.magnitude)
    }
    return package
  }

  private func packageLot(_ legs: [ComboLeg]) throws(Rejection) -> Quantity {
    guard legs.count == 1, let leg = legs.first else { return try lot(of: legs) }
    guard leg.ratio == 1, !leg.instrument.isCombo else { throw Rejection(.badTerms) }
    guard let record = tables.instruments[leg.instrument] else { throw Rejection(.unknownInstrument) }
    return record.lot
  }

  /// RFQ-2, RFQ-3: whether the quote binds its maker to this now. Its number is used up from here on.
  private mutating func admit(_ use: QuoteUse, _ package: Package, taker: AccountIndex) throws(Rejection)
    -> AccountIndex
  {
    let quote = use.quote
    guard quote.chain == chain else { throw Rejection(.wrongChain) }
    guard quote.taker == portfolios[taker].id, !SystemAccount.isReserved(quote.maker) else {
      throw Rejection(.notAuthorized)
    }
    guard let maker = portfolios.find(quote.maker) else { throw Rejection(.unknownAccount) }
    guard !isSameOwner(maker, taker) else { throw Rejection(.selfTrade) }
    try permit(quote)
    try tables.payoutDebts.requireNone(of: quote.maker)
    guard quote.expiry >= totals.timestamp else { throw Rejection(.expired) }
    guard use.quantity > 0, use.quantity <= quote.quantity, use.quantity.isMultiple(of: package.lot),
      use.quantity <= Limits.maxOrderQuantity / package.weight
    else { throw Rejection(.badQuantity) }
    for party in [taker, maker] { try checkParty(party, adding: use.quantity, package) }
    live.commands.use(try live.commands.check(quote.number, isQuote: true, of: maker, at: totals.timestamp), by: maker)
    return maker
  }

  private func checkParty(_ account: AccountIndex, adding lots: Quantity, _ package: Package) throws(Rejection) {
    let party = portfolios[account]
    // DEFAULT-7: the trade must still restore the initial margin.
    guard checksSolvency || !portfolios.record(account).marginCall || tables.reliefs.contains(portfolios[account].key)
    else {
      throw Rejection(.marginCall)
    }
    guard party.grossLots + lots * package.weight <= Limits.maxAccountLots, portfolios.hasRoom(account), houseHasRoom()
    else {
      throw Rejection(.tooLarge)
    }
    guard party.holdingCount + package.legs.count <= Limits.maxPositionsPerAccount else {
      throw Rejection(.limitReached)
    }
  }

  /// RFQ-5: legs trade at their marks but for what is missing to the price, as those of combos do (SPREAD-4), inside
  /// the band.
  private mutating func trade(
    _ use: QuoteUse, _ package: Package, taker: AccountIndex, maker: AccountIndex
  ) throws(Rejection) -> NegotiatedPart {
    let quote = use.quote
    guard quote.price.isMultiple(of: Limits.pricePerLot), quote.price.magnitude <= UInt64(Limits.maxPrice),
      quote.price > 0 || package.legs.count > 1, let prices = legPrices(package.legs, quote.price)
    else { throw Rejection(.badPrice) }
    guard areInBand(package.legs, prices) else { throw Rejection(.outsideBand) }
    var trades: [TradeEvent] = []
    for (leg, price) in zip(package.legs, prices) {
      trades.append(
        novate(
          Deal(
            instrument: leg.number, price: price, lots: use.quantity * Int64(leg.ratio.magnitude),
            takerSide: quote.side.opposite.ofLeg(leg.ratio), taker: taker, takerOrder: 0, maker: maker, makerOrder: 0,
            isAuction: false)))
    }
    return NegotiatedPart(
      maker: portfolios[maker].id, number: quote.number, price: quote.price, quantity: use.quantity,
      trades: trades)
  }
}
