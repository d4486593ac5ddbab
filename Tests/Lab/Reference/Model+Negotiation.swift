// Quotes on request: rules RFQ-1 to RFQ-5.

import Clearing
import Primitives

extension Model {
  /// `quotes`: of the transaction up to here, these included.
  mutating func negotiate(_ uses: [QuoteUse], _ quotes: Int, _ taker: AccountID) throws(Rejection) {
    guard let first = uses.first?.quote,
      uses.allSatisfy({ $0.quote.legs == first.legs && $0.quote.side == first.side })
    else { throw Rejection(.badTerms) }
    guard quotes <= 8 else { throw Rejection(.limitReached) }
    let lot = try lotOfPackage(first.legs)
    for leg in first.legs {
      guard tradesFreely(leg.instrument) else { throw Rejection(.instrumentNotOpen) }
      guard state.values[leg.instrument] != nil, let age = priceAge(leg.instrument) else { throw Rejection(.noMark) }
      guard age <= 3 * Self.second, mayChangeHands(leg.instrument) else { throw Rejection(.stalePrice) }
    }
    let parties: [AccountID] = [taker] + uses.map(\.quote.maker)
    let formerPortfolios = parties.map { portfolio($0) }
    let before: [Requirement] = formerPortfolios.map { requirement($0) }
    let judged = parties.indices.filter { parties.firstIndex(of: parties[$0]) == $0 }.map { party(parties[$0]) }
    var parts: [NegotiatedPart] = []
    for use in uses {
      try admit(use, lot, taker)
      parts.append(try trade(use, taker))
    }
    for party in parties { try checkItems(party) }
    // RFQ-4.
    let fees = parts.flatMap(\.trades).map {
      Fees(taker: $0.taker, takerFee: Int128($0.takerFee), maker: $0.maker, makerFee: Int128($0.makerFee))
    }
    try require(judged, fees: fees)
    for (party, old) in zip(parties, formerPortfolios) {
      try requireReserve(of: party, trading: first.legs.map(\.instrument), since: old)
    }
    for (party, old) in zip(parties, before) {
      let path: AdmissionPath = party == taker ? .firmQuoteTaker : .firmQuoteMaker
      try requireAddOn(of: party, ifRiskierThan: old, path, else: .firmQuote)
    }
    let event = NegotiatedTradeEvent(
      taker: taker, takerSide: first.side == .buy ? .sell : .buy, legs: first.legs, parts: parts)
    state.emit(.negotiatedTrade(event))
    state.outcome.fills += parts.flatMap(\.trades).map { report($0) }
  }

  /// RFQ-1.
  private func lotOfPackage(_ legs: [ComboLeg]) throws(Rejection) -> Quantity {
    guard legs.count == 1 else { return try lot(legs) }
    guard legs[0].ratio == 1, !isCombo(legs[0].instrument) else { throw Rejection(.badTerms) }
    guard let instrument = state.instruments[legs[0].instrument] else { throw Rejection(.unknownInstrument) }
    return instrument.lot
  }

  /// RFQ-2, RFQ-3.
  private mutating func admit(_ use: QuoteUse, _ lot: Quantity, _ taker: AccountID) throws(Rejection) {
    let quote = use.quote
    guard quote.chain == chain else { throw Rejection(.wrongChain) }
    guard quote.taker == taker, !isReserved(quote.maker) else { throw Rejection(.notAuthorized) }
    guard state.accounts[quote.maker] != nil else { throw Rejection(.unknownAccount) }
    guard owner(quote.maker) != owner(taker) else { throw Rejection(.selfTrade) }
    if owner(quote.maker).words != quote.signer.words {
      guard let terms = state.delegationsBefore[quote.maker]?[quote.signer], terms.until >= state.height else {
        throw Rejection(.notAuthorized)
      }
      for leg in quote.legs { try permitTrade(leg.instrument, quote.quantity, terms, ratio: leg.ratio) }
    }
    try requireNoPayoutDebt(quote.maker)
    guard quote.expiry >= state.timestamp else { throw Rejection(.expired) }
    let weight = contracts(quote.legs)
    guard use.quantity > 0, use.quantity <= quote.quantity, use.quantity % lot == 0,
      use.quantity <= Self.maxQuantity / weight
    else { throw Rejection(.badQuantity) }
    for party in [taker, quote.maker] {
      for leg in quote.legs { try requireMayHold(leg.instrument, party) }
      guard gross(portfolio(party)) + use.quantity * weight <= 1_000_000_000, hasRoom(party), houseHasRoom else {
        throw Rejection(.tooLarge)
      }
    }
    guard quote.number < 1 << 63, isInWindow(quote.number) else { throw Rejection(.nonceOutOfWindow) }
    let number = OwnNumber(account: quote.maker, number: quote.number)
    guard state.quoteNumbers.insert(number).inserted else { throw Rejection(.nonceUsed) }
  }

  /// RFQ-5, SPREAD-4.
  private mutating func trade(_ use: QuoteUse, _ taker: AccountID) throws(Rejection) -> NegotiatedPart {
    let quote = use.quote
    guard quote.price % 1_000 == 0, abs(Int128(quote.price)) <= Int128(Self.maxPrice),
      quote.price > 0 || quote.legs.count > 1, let prices = legPrices(quote.legs, quote.price)
    else { throw Rejection(.badPrice) }
    guard zip(quote.legs, prices).allSatisfy({ isInBand($0.instrument, $1) }) else { throw Rejection(.outsideBand) }
    var trades: [TradeEvent] = []
    for (leg, price) in zip(quote.legs, prices) {
      trades.append(
        exchange(
          Deal(
            instrument: leg.instrument, price: price, lots: use.quantity * abs(leg.ratio),
            side: side(leg, quote.side == .buy ? .sell : .buy), taker: taker, maker: quote.maker)))
    }
    return NegotiatedPart(
      maker: quote.maker, number: quote.number, price: quote.price, quantity: use.quantity, trades: trades)
  }
}
