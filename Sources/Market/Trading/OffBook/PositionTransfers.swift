// Positions that change hands at the mark, without a trade: between the accounts of one owner, or to another owner who
// has accepted them (P1 to P5).
//
// A transfer has three steps. `admitTransfer` finds the receiver. The caller then makes sure that neither account is in
// trouble, which default management knows (P3). Finally `transferPositions` moves everything or nothing.

public import MarketState
import Primitives

extension Trading {
  /// Checks the form of a transfer and its receiver, and returns the receiver.
  public func admitTransfer(
    _ transfer: PositionTransfer, account: AccountIndex, in market: MarketState
  ) throws(Rejection) -> AccountIndex {
    guard transfer.isAcceptable else { throw Rejection(.badTerms) }
    guard !SystemAccount.isReserved(transfer.account), let receiver = market.portfolios.find(transfer.account) else {
      throw Rejection(.unknownAccount)
    }
    guard receiver != account else { throw Rejection(.sameAccount) }
    guard market.mayTakeBack(account) else { throw Rejection(.limitReached) }
    try market.payoutDebts.requireNone(of: transfer.account)
    return receiver
  }

  /// Moves the positions and the cash of an admitted transfer. Nothing has changed when this throws.
  public mutating func transferPositions(
    _ transfer: PositionTransfer, from sender: AccountIndex, to receiver: AccountIndex, in market: inout MarketState
  ) throws(Rejection) {
    invariant(sender != receiver, "a transfer to the sender itself was admitted")
    let parties = [sender, receiver]
    var margins: [MarginBefore] = []
    var check = SolvencyCheck()
    var carryCheck = CarryCheck(options: Self.overdueOptions(of: transfer, in: market))
    for party in parties {
      market.noteMargin(of: party, in: &margins)
      carryCheck.include(party, in: &market)
      market.include(party, in: &check)
    }
    let point = savepoint(in: &market)
    do throws(Rejection) {
      let fees = try movePositions(of: transfer, from: sender, to: receiver, in: &market)
      check.count((taker: fees.sender, maker: fees.receiver), taker: sender, maker: receiver)
      let payer = try moveCash(transfer.cash, from: sender, to: receiver, in: &market)
      try market.portfolios.checkItems(receiver)
      try Self.requireMargin(afterTransferBetween: parties, check, in: &market)
      try carryCheck.require(in: &market)
      try market.requireOutageAddOn(of: margins, payer: payer)
      let event = PositionTransferEvent(
        from: market.portfolios[sender].id, to: transfer.account,
        positions: UInt32(truncatingIfNeeded: transfer.positions.count), cash: transfer.cash, fromFee: fees.sender,
        toFee: fees.receiver)
      market.emit(.positionsTransferred(event))
    } catch {
      takeBack(to: point, of: sender, with: [receiver], in: &market)
      throw error
    }
  }

  /// Checks both accounts on the result, since positions and cash may offset each other (P2, INV-9). On a degraded surface
  /// each also needs a reserve above its margin.
  private static func requireMargin(
    afterTransferBetween parties: [AccountIndex], _ check: SolvencyCheck, in market: inout MarketState
  ) throws(Rejection) {
    guard market.era.checksSolvency else {
      return try EarlierRules.requireMargin(afterTransferBetween: parties, in: &market)
    }
    if !Mutant.has(.positionTransferUnchecked) { try market.require(check) }
    for party in parties {
      let requirement = market.portfolios.requirement(party)
      guard market.hasReserve(requirement, party) else { throw Rejection(.degradedSurface) }
    }
  }

  /// Moves every position and collects the fees, which it returns. Between two owners a transfer needs an acceptance,
  /// and costs what a trade would with the sender as taker. Within one owner's accounts it is free (P4, P5).
  private mutating func movePositions(
    of transfer: PositionTransfer, from sender: AccountIndex, to receiver: AccountIndex, in market: inout MarketState
  ) throws(Rejection) -> (sender: Amount, receiver: Amount) {
    let isSameOwner = market.isSameOwner(sender, receiver)
    if !isSameOwner { try useAcceptance(of: transfer, from: sender, by: receiver, in: market) }
    var senderFee: Amount = 0
    var receiverFee: Amount = 0
    for position in transfer.positions {
      let fees = try movePosition(position, from: sender, to: receiver, keepsEntry: isSameOwner, in: &market)
      guard !isSameOwner else { continue }
      senderFee += fees.taker
      receiverFee += fees.maker
    }
    market.portfolios.move(senderFee, from: sender, to: .fees)
    market.portfolios.move(receiverFee, from: receiver, to: .fees)
    return (senderFee, receiverFee)
  }

  /// The options in which a transfer must not give either party new risk (CARRY-4).
  private static func overdueOptions(of transfer: PositionTransfer, in market: MarketState) -> [InstrumentIndex] {
    transfer.positions.compactMap { market.marks.numbers[$0.instrument] }.filter { market.marks[$0].origin == .overdue }
  }

  /// Moves a whole position, or whole lots of it, at the mark. Returns the fees of such a trade (P1).
  private mutating func movePosition(
    _ position: MovedPosition, from sender: AccountIndex, to receiver: AccountIndex, keepsEntry: Bool,
    in market: inout MarketState
  ) throws(Rejection) -> (taker: Amount, maker: Amount) {
    let (number, mark) = try requireTradableOffBook(position.instrument, in: market)
    try market.portfolios.requireMayHold(position.instrument, receiver)
    let lot = record(of: number, in: market).lot
    let held = market.portfolios.held(sender, number)
    let lots = abs(position.quantity)
    guard held.signum() == position.quantity.signum(), lots <= abs(held) else { throw Rejection(.badQuantity) }
    guard lots.isMultiple(of: lot) || lots == abs(held) else { throw Rejection(.badQuantity) }
    guard market.portfolios[receiver].grossLots + lots <= Limits.maxAccountLots, market.houseHasRoom() else {
      throw Rejection(.tooLarge)
    }
    if market.portfolios[receiver].holdingCount >= Limits.maxPositionsPerAccount {
      guard market.portfolios.holding(receiver, number) != nil else { throw Rejection(.limitReached) }
    }
    guard exchange(number, lots: lots, from: sender, to: receiver, keepsEntry: keepsEntry, in: &market) else {
      throw Rejection(.tooLarge)
    }
    let kind = market.marks[number].kind
    let underlying = market.marks[number].underlying
    let rates = feeRates(taker: sender, maker: receiver, in: market)
    return fees(kind, underlying, lots: lots, premium: mark * lots, rates: rates, in: market)
  }

  /// Moves the cash that goes with the positions, to the sender if the amount is negative. The payer must have it after
  /// premiums and fees. Returns the payer, if there is one (P2).
  private func moveCash(
    _ amount: Amount, from sender: AccountIndex, to receiver: AccountIndex, in market: inout MarketState
  ) throws(Rejection) -> AccountIndex? {
    guard amount != 0 else { return nil }
    guard market.portfolios.hasRoom(sender), market.portfolios.hasRoom(receiver) else { throw Rejection(.tooLarge) }
    market.portfolios.move(amount, from: sender, to: receiver)
    let payer = amount > 0 ? sender : receiver
    guard market.portfolios.cash(payer) >= 0 else { throw Rejection(.badAmount) }
    return payer
  }
}
