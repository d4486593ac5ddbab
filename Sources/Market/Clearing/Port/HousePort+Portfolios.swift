// LINK-6 and LINK-7: positions and cash that move as one portfolio, whose value does not depend on either house's marks.

import Ledger
public import Primitives

public struct Appraisal: Hashable, Sendable {
  public var equity: Amount
  public var initialMargin: Amount
}

extension ClearingHouse {
  func netPortfolio(of account: AccountIndex) -> NetPortfolio {
    var positions: [MovedPosition] = []
    var cash = Int128(market.portfolios.cash(account))
    for holding in market.portfolios.positions(of: account) {
      let instrument = market.marks[holding.instrument].id
      positions.append(MovedPosition(instrument: instrument, quantity: holding.quantity))
      if instrument.kind == .future { cash -= Int128(holding.entry) }
    }
    return NetPortfolio(positions: positions.sorted { $0.instrument < $1.instrument }, netCash: Amount(clamping: cash))
  }
}

extension HousePort {
  /// A position with its instrument's number and its value at the mark.
  typealias Line = (number: InstrumentIndex, lots: Quantity, worth: Amount, kind: InstrumentKind)

  /// Everything that an account holds.
  public func portfolio(of id: AccountID) -> NetPortfolio {
    guard let account = portfolios.find(id) else { return NetPortfolio(positions: [], netCash: 0) }
    return house.netPortfolio(of: account)
  }

  /// Some of an account's positions, with cash. Futures enter at their marks.
  public func portfolio(_ positions: [MovedPosition], cash: Amount, heldBy id: AccountID) throws(Rejection)
    -> NetPortfolio
  {
    let account = try number(of: id)
    var net: Int128 = Int128(cash)
    for line in try lines(of: positions) {
      let held = portfolios.held(account, line.number)
      guard held.signum() == line.lots.signum(), line.lots.magnitude <= held.magnitude else {
        throw Rejection(.badQuantity)
      }
      if line.kind == .future { net -= Int128(line.worth) }
    }
    return NetPortfolio(positions: positions, netCash: try Self.amount(net))
  }

  /// What the portfolio is worth and needs in an account of its own, at this house's marks.
  public mutating func appraise(_ portfolio: NetPortfolio) throws(Rejection) -> Appraisal {
    let lines: [Line] = try lines(of: portfolio.positions, for: .irreversible)
    let equity: Amount = try Self.equity(of: portfolio, lines)
    // A house account holds the positions for a moment, so that the margin is exactly the engine's.
    let scratch = AccountIndex(SystemAccount.rounding)
    let point = house.savepoint()
    for line in lines { portfolios.setPosition(scratch, line.number, lots: line.lots, entry: line.worth) }
    let margin = portfolios.requirement(scratch).base.initial
    house.restore(point)
    charge(work: Limits.eventWork * lines.count)
    return Appraisal(equity: equity, initialMargin: margin)
  }

  /// `to` receives exactly the portfolio and `from` its negative, whether it holds it or not. P2 and P3 apply to both.
  public mutating func transfer(_ portfolio: NetPortfolio, from: AccountID, to: AccountID) throws(Rejection) {
    let (giver, taker) = (try number(of: from), try number(of: to))
    guard giver != taker else { throw Rejection(.sameAccount) }
    let lines: [Line] = try lines(of: portfolio.positions, givenBy: giver)
    let equity: Amount = try Self.equity(of: portfolio, lines)
    // A parcel that was partly liquidated stays in a margin call, and must still be emptied.
    let isEmptied = portfolios[giver].holdingCount == lines.count && portfolio == self.portfolio(of: from)
    // DOUBT-2: only a parcel is emptied in the grace. `exchange` reports every other reason, in its own order.
    let isInGrace = pricesPermit(.trade, for: from) && !pricesPermit(.irreversible, for: from)
    guard isEmptied || !isInGrace else { throw Rejection(.stalePrice) }
    if Mutant.has(.parcelNeedsMainAccount), isEmptied {
      try house.defaults.requireHealthy(portfolios[taker].owner, in: &house.market)
    }
    try exchange(lines, cash: equity, from: giver, to: taker, mayBeCalled: isEmptied)
  }

  /// Trades the lines at their marks and moves the cash, all or nothing, under P2 and P3. `mayBeCalled`: the giver may be in a
  /// margin call.
  mutating func exchange(
    _ lines: [Line], cash: Amount, from giver: AccountIndex, to taker: AccountIndex, mayBeCalled: Bool = false
  )
    throws(Rejection)
  {
    var hasMoved = false
    defer { if !hasMoved { chargeTransfer(positions: lines.count, between: [giver, taker]) } }
    // RESUME-7: an emptied parcel only brings a debtor value.
    for party in mayBeCalled ? [giver] : [giver, taker] {
      try market.payoutDebts.requireNone(of: portfolios[party].id)
    }
    var margins: [MarginBefore] = []
    // RAISE-2: here a raise binds as the outage add-on does, so that a pool can always lower its risk.
    var check = SolvencyCheck(withRaise: false)
    for party in [giver, taker] {
      try house.defaults.requireHealthy(party, mayBeCalled: party == giver && mayBeCalled, in: &house.market)
      market.noteMargin(of: party, in: &margins, always: portfolios.marks.hasRaise)
      check.include(party, as: party == giver && mayBeCalled ? .forced : .covered, in: &house.market.portfolios)
    }
    let before: [Amount] = [portfolios.cash(giver), portfolios.cash(taker)]
    let refusal = attempt { port throws(Rejection) in
      for line in lines { try port.move(line, from: giver, to: taker) }
      guard port.portfolios.hasRoom(giver), port.portfolios.hasRoom(taker) else { throw Rejection(.tooLarge) }
      port.portfolios.move(cash, from: giver, to: taker)
      for (party, former) in zip([giver, taker], before) { try port.requireSound(party, formerCash: former) }
      try port.market.require(check)
      try port.market.requireOutageAddOn(of: margins, payer: cash == 0 ? nil : cash > 0 ? giver : taker)
    }
    if let refusal { throw Rejection(refusal) }
    hasMoved = true
    let from = portfolios[giver].id
    let to = portfolios[taker].id
    let count: UInt32 = UInt32(truncatingIfNeeded: lines.count)
    let event = PositionTransferEvent(from: from, to: to, positions: count, cash: cash, fromFee: 0, toFee: 0)
    market.emit(.positionsTransferred(event))
    if house.defaults.isInLiquidation(AccountKey(from)) { market.emit(.liquidationEnded(account: from)) }
    house.defaults.dismiss(AccountKey(from))
    market.endMarginCall(of: giver)
  }

  /// Whether an account has no cash, positions or claims, and is not in liquidation. It may scan all claims (WORK-1).
  public mutating func isVacant(_ id: AccountID) -> Bool {
    guard let account = portfolios.find(id) else { return true }
    guard portfolios.cash(account) == 0, portfolios[account].holdingCount == 0,
      !house.defaults.liquidations.contains(AccountKey(id)),
      portfolios.tables.steps.tradingGain(of: AccountKey(id)) == nil
    else { return false }
    charge(work: house.defaults.claims.count)
    var hasClaim: Bool = false
    house.defaults.claims.forEach { _, _, claim in hasClaim = hasClaim || claim.account == id }
    return !hasClaim
  }

  /// P1: open instruments with fresh marks, in whole lots or as the whole of the giver's position.
  func lines(of positions: [MovedPosition], givenBy giver: AccountIndex? = nil, for use: PriceUse = .trade)
    throws(Rejection)
    -> [Line]
  {
    guard positions.isEmpty || PositionTransfer(account: .zero, positions: positions, cash: 0).isAcceptable else {
      throw Rejection(.badTerms)
    }
    var lines: [Line] = []
    var gross: Quantity = 0
    for position in positions {
      guard let number = portfolios.marks.numbers[position.instrument],
        let record = house.trading.tables.instruments[position.instrument], let kind = position.instrument.kind
      else { throw Rejection(.unknownInstrument) }
      // A portfolio must have the same value in any house, and each house has a funding total of its own (PERP-8).
      guard !position.instrument.isPerpetual else { throw Rejection(.noPerpetuals) }
      guard house.record(of: number).state == .open else {
        throw Rejection(.instrumentNotOpen)
      }
      guard let mark = portfolios.marks[number].mark,
        let standing = market.priceStanding(of: position.instrument)
      else { throw Rejection(.noMark) }
      guard market.permits(use, standing) else { throw Rejection(.stalePrice) }
      let held = giver.map { portfolios.held($0, number) }
      guard position.quantity.isMultiple(of: record.lot) || position.quantity == held else {
        throw Rejection(.badQuantity)
      }
      gross += abs(position.quantity)
      guard gross <= Limits.maxAccountLots else { throw Rejection(.tooLarge) }
      lines.append((number, position.quantity, mark * position.quantity, kind))
    }
    return lines
  }

  /// A trade at the mark, without fees.
  private mutating func move(_ line: Line, from giver: AccountIndex, to taker: AccountIndex) throws(Rejection) {
    guard market.mayChangeHands(line.number) else { throw Rejection(.stalePrice) }
    guard market.houseHasRoom() else { throw Rejection(.tooLarge) }
    for (party, lots) in [(giver, -line.lots), (taker, line.lots)] {
      let held = portfolios.held(party, line.number)
      let gross = portfolios[party].grossLots + abs(held + lots) - abs(held)
      guard portfolios.hasRoom(party), gross <= Limits.maxAccountLots else { throw Rejection(.tooLarge) }
      guard
        portfolios[party].holdingCount < Limits.maxPositionsPerAccount
          || portfolios.holding(party, line.number) != nil
      else { throw Rejection(.limitReached) }
    }
    house.trading.exchange(
      line.number, signedLots: line.lots, entry: line.worth, from: giver, to: taker, in: &house.market)
  }

  /// P2, after everything has moved.
  private mutating func requireSound(_ party: AccountIndex, formerCash: Amount) throws(Rejection) {
    guard portfolios.cash(party) >= min(0, formerCash) else { throw Rejection(.badAmount) }
    try portfolios.checkItems(party)
    guard portfolios.coversBase(party) else { throw Rejection(.insufficientMargin) }
    let requirement = portfolios.requirement(party).base
    guard market.hasReserve(requirement, party) else { throw Rejection(.degradedSurface) }
  }

  private static func equity(of portfolio: NetPortfolio, _ lines: [Line]) throws(Rejection) -> Amount {
    try amount(lines.reduce(Int128(portfolio.netCash)) { $0 + Int128($1.worth) })
  }

  private static func amount(_ value: Int128) throws(Rejection) -> Amount {
    guard value.magnitude <= UInt128(Limits.maxTransfer) else { throw Rejection(.tooLarge) }
    return Amount(value)
  }
}
