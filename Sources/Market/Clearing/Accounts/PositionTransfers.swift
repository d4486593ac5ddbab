// Positions that change hands without a trade: between accounts of one owner, or to somebody who has accepted it.

import Ledger
import Primitives

extension ClearingHouse {
  /// P1 to P5: everything or nothing. Nothing has changed when this throws.
  mutating func transferPositions(_ transfer: PositionTransfer, account: AccountIndex) throws(Rejection) {
    guard transfer.isAcceptable else { throw Rejection(.badTerms) }
    guard !SystemAccount.isReserved(transfer.account), let receiver = portfolios.find(transfer.account) else {
      throw Rejection(.unknownAccount)
    }
    guard receiver != account else { throw Rejection(.sameAccount) }
    guard mayTakeBack(account) else { throw Rejection(.limitReached) }
    try tables.payoutDebts.requireNone(of: transfer.account)
    for party in [account, receiver] { try checkHealth(party) }
    var margins: [MarginBefore] = []
    var check = SolvencyCheck()
    for party in [account, receiver] {
      noteMargin(of: party, in: &margins)
      include(party, in: &check)
    }
    let point = savepoint()
    do throws(Rejection) {
      let isOwn = isSameOwner(account, receiver)
      if !isOwn { try useAcceptance(of: transfer, from: account, by: receiver) }
      var fees: (from: Amount, to: Amount) = (0, 0)
      for moved in transfer.positions {
        let fee = try move(moved, from: account, to: receiver, isOwn: isOwn)
        guard !isOwn else { continue }
        fees.from += fee.taker
        fees.to += fee.maker
      }
      portfolios.move(fees.from, from: account, to: .fees)
      portfolios.move(fees.to, from: receiver, to: .fees)
      try moveCash(transfer.cash, from: account, to: receiver)
      try portfolios.checkItems(receiver)
      // INV-9: both, after all of it.
      if !Mutant.has(.positionTransferUnchecked) { try require(check) }
      for party in [account, receiver] {
        guard checksSolvency || portfolios.isCovered(party) else { throw Rejection(.insufficientMargin) }
        guard hasReserve(portfolios.requirement(party), party) else { throw Rejection(.degradedSurface) }
      }
      try requireOutageAddOn(of: margins, payer: transfer.cash == 0 ? nil : transfer.cash > 0 ? account : receiver)
      emit(
        .positionsTransferred(
          PositionTransferEvent(
            from: portfolios[account].id, to: transfer.account,
            positions: UInt32(truncatingIfNeeded: transfer.positions.count), cash: transfer.cash, fromFee: fees.from,
            toFee: fees.to)))
    } catch {
      takeBack(to: point, of: account, with: [receiver])
      throw error
    }
  }

  /// P3: nobody in trouble takes part, on either side, and all that either holds is priced afresh.
  mutating func checkHealth(_ account: AccountIndex, mayBeCalled: Bool = false) throws(Rejection) {
    if checksSolvency, mayBeCalled {
      // LINK-7: a liquidation has no deadline, so a parcel cannot wait for its end.
      let owes = tables.defaults.owesWaterfall(portfolios[account].key) || portfolios.equity(account) < 0
      guard !owes else { throw Rejection(.marginCall) }
      guard pricesPermit(.trade, account: account), portfolios.openGain(account) <= 0 else {
        throw Rejection(.stalePrice)
      }
      return
    }
    let (party, hasRelief) = (portfolios[account], mayBeCalled && tables.reliefs.contains(portfolios[account].key))
    guard mayBeCalled || !portfolios.record(account).marginCall,
      hasRelief
        ? !tables.defaults.isInLiquidation(AccountKey(party.id)) : !tables.liquidations.contains(AccountKey(party.id))
    else { throw Rejection(.marginCall) }
    guard pricesPermit(.trade, account: account) else { throw Rejection(.stalePrice) }
    // Between two rounds nothing has called it yet. LINK-7: relief can keep a parcel below its margin for long.
    let now = portfolios.statement(account)
    guard now.equity >= (hasRelief ? 0 : now.maintenance) else { throw Rejection(.marginCall) }
  }

  /// One position, at the mark. Returns the fees of such a trade.
  private mutating func move(
    _ moved: MovedPosition, from giver: AccountIndex, to receiver: AccountIndex, isOwn: Bool
  ) throws(Rejection) -> (taker: Amount, maker: Amount) {
    guard let number = marks.numbers[moved.instrument] else { throw Rejection(.unknownInstrument) }
    let instrument = marks[number]
    let (state, lot) = (record(of: number).state, record(of: number).lot)
    guard state == .open else { throw Rejection(.instrumentNotOpen) }
    guard let mark = instrument.mark, let standing = priceStanding(of: moved.instrument) else {
      throw Rejection(.noMark)
    }
    guard permits(.trade, standing) else { throw Rejection(.stalePrice) }
    let (held, lots) = (portfolios.held(giver, number), abs(moved.quantity))
    guard held.signum() == moved.quantity.signum(), lots <= abs(held), lots.isMultiple(of: lot) || lots == abs(held)
    else { throw Rejection(.badQuantity) }
    let party = portfolios[receiver]
    guard party.grossLots + lots <= Limits.maxAccountLots, houseHasRoom() else { throw Rejection(.tooLarge) }
    guard
      party.holdingCount < Limits.maxPositionsPerAccount
        || portfolios.holding(receiver, number) != nil
    else { throw Rejection(.limitReached) }
    guard exchange(number, lots: lots, from: giver, to: receiver, keepsEntry: isOwn) else { throw Rejection(.tooLarge) }
    return fees(
      instrument.kind, instrument.underlying, lots: lots, premium: mark * lots,
      rates: feeRates(taker: giver, maker: receiver))
  }

  /// P2: whoever pays has the money, after everything else.
  private mutating func moveCash(_ amount: Amount, from giver: AccountIndex, to receiver: AccountIndex)
    throws(Rejection)
  {
    guard amount != 0 else { return }
    guard portfolios.hasRoom(giver), portfolios.hasRoom(receiver) else { throw Rejection(.tooLarge) }
    portfolios.move(amount, from: giver, to: receiver)
    let payer = amount > 0 ? giver : receiver
    guard portfolios.cash(payer) >= 0 else { throw Rejection(.badAmount) }
  }

  // MARK: Acceptances

  /// P4: what the account will take from another owner's, exactly, once; no positions take that back.
  mutating func accept(_ terms: Acceptance, account: AccountIndex) throws(Rejection) {
    let id = portfolios[account].id
    let giver = terms.transfer.account
    var kept = (tables.acceptances[AccountKey(id)]?.acceptances ?? []).filter { $0.until >= totals.timestamp }
    let before = kept.count
    kept.removeAll { $0.transfer.account == giver }
    if terms.transfer.positions.isEmpty {
      guard kept.count < before else { throw Rejection(.notAccepted) }
    } else {
      guard terms.transfer.isAcceptable else { throw Rejection(.badTerms) }
      guard terms.until >= totals.timestamp, terms.until - totals.timestamp <= Limits.maxAcceptanceTime else {
        throw Rejection(.badTime)
      }
      guard let number = portfolios.find(giver), !SystemAccount.isReserved(giver), !isSameOwner(number, account) else {
        throw Rejection(.unknownAccount)
      }
      guard kept.count < Limits.maxAcceptances else { throw Rejection(.limitReached) }
      kept.append(terms)
      live.ends.acceptances.insert(id, at: terms.until)
      kept.sort { $0.transfer.account < $1.transfer.account }
    }
    store(kept, of: id)
  }

  /// P4: at the beginning of a block, those that have ended.
  mutating func forgetAcceptances() {
    for (_, id) in live.ends.acceptances.take(until: totals.timestamp - 1) {
      let known = tables.acceptances[AccountKey(id)]?.acceptances ?? []
      let kept = known.filter { $0.until >= totals.timestamp }
      if kept.count < known.count { store(kept, of: id) }
    }
  }

  private mutating func store(_ acceptances: [Acceptance], of id: AccountID) {
    if acceptances.isEmpty {
      tables.acceptances.remove(AccountKey(id))
    } else {
      tables.acceptances.put(AcceptancesRecord(acceptances: acceptances), for: AccountKey(id))
    }
  }

  /// It has to be the same transfer to the unit, and is used up by it.
  private mutating func useAcceptance(
    of transfer: PositionTransfer, from giver: AccountIndex, by receiver: AccountIndex
  ) throws(Rejection) {
    let (from, to) = (portfolios[giver].id, portfolios[receiver].id)
    let agreed = PositionTransfer(account: from, positions: transfer.positions, cash: transfer.cash)
    var acceptances = tables.acceptances[AccountKey(to)]?.acceptances ?? []
    let place = acceptances.firstIndex { $0.transfer == agreed && $0.until >= totals.timestamp }
    guard let place else { throw Rejection(.notAccepted) }
    acceptances.remove(at: place)
    store(acceptances, of: to)
  }
}
