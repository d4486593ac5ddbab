// Sub-accounts and transfers of positions: rules U1 to U5 and P1 to P5.

package import Clearing
package import Primitives

package struct SubAccount: Equatable {
  package var owner: AccountID
  var number: UInt8
}

extension Model {
  /// The main account of the key that commands an account.
  func owner(_ account: AccountID) -> AccountID { state.subAccounts[account]?.owner ?? account }

  /// U2.
  func numbering(_ transaction: Transaction) -> AccountID {
    isOwn(transaction) ? owner(transaction.account) : transaction.account
  }

  mutating func openSubAccount(_ number: UInt8, _ account: AccountID) throws(Rejection) {
    guard state.subAccounts[account] == nil else { throw Rejection(.notAuthorized) }
    guard (1...32).contains(number) else { throw Rejection(.badTerms) }
    let id = AccountID(subAccount: number, of: account)
    guard state.subAccounts[id] == nil else { throw Rejection(.alreadyOpen) }
    if state.accounts[id] == nil { state.open(id) }
    state.subAccounts[id] = SubAccount(owner: account, number: number)
    state.emit(.subAccountOpened(owner: account, number: number, account: id))
  }

  mutating func transferPositions(_ transfer: PositionTransfer, _ giver: AccountID) throws(Rejection) {
    try checkTerms(transfer)
    let receiver = transfer.account
    guard !isReserved(receiver), state.accounts[receiver] != nil else { throw Rejection(.unknownAccount) }
    guard receiver != giver else { throw Rejection(.sameAccount) }
    try requireNoPayoutDebt(receiver)
    for party in [giver, receiver] { try checkHealth(party) }
    let isOwn = owner(giver) == owner(receiver)
    if !isOwn {
      let agreed = state.acceptances[receiver]?[giver]
      guard let agreed, agreed.until >= state.timestamp, agreed.transfer.positions == transfer.positions,
        agreed.transfer.cash == transfer.cash
      else { throw Rejection(.notAccepted) }
      state.acceptances[receiver]?[giver] = nil
    }
    let formerPortfolios = [portfolio(giver), portfolio(receiver)]
    let before: [Requirement] = formerPortfolios.map { requirement($0) }
    let parties = [party(giver), party(receiver)]
    var (giversFee, receiversFee) = (Amount(0), Amount(0))
    for moved in transfer.positions {
      let fees = try move(moved, from: giver, to: receiver, isOwn: isOwn)
      if !isOwn {
        giversFee += fees.taker
        receiversFee += fees.maker
      }
    }
    state.move(giversFee, from: giver, to: SystemAccount.fees.id)
    state.move(receiversFee, from: receiver, to: SystemAccount.fees.id)
    if transfer.cash != 0 {
      guard hasRoom(giver), hasRoom(receiver) else { throw Rejection(.tooLarge) }
      state.move(transfer.cash, from: giver, to: receiver)
      guard state.cash(transfer.cash > 0 ? giver : receiver) >= 0 else { throw Rejection(.badAmount) }
    }
    try checkItems(receiver)
    try require(
      parties, fees: [Fees(taker: giver, takerFee: Int128(giversFee), maker: receiver, makerFee: Int128(receiversFee))])
    let overdue = transfer.positions.map(\.instrument).filter(isOverdueOption)
    for (party, old) in zip([giver, receiver], formerPortfolios) {
      try requireReserve(of: portfolio(party))
      try refuseOverdueRisk(of: party, in: overdue, since: old, .overdueTransferRefused)
    }
    try requireAddOn(of: giver, ifRiskierThan: before[0], .positionGiver, else: .positionTransfer)
    try requireAddOn(of: receiver, ifRiskierThan: before[1], .positionReceiver, else: .positionTransfer)
    let payer: Portfolio = portfolio(transfer.cash > 0 ? giver : receiver)
    if transfer.cash != 0, requirement(payer).free < before[transfer.cash > 0 ? 0 : 1].free {
      try requireAddOn(of: payer, .positionCash)
    }
    state.emit(
      .positionsTransferred(
        PositionTransferEvent(
          from: giver, to: receiver, positions: UInt32(transfer.positions.count), cash: transfer.cash,
          fromFee: giversFee, toFee: receiversFee)))
  }

  /// W3.
  func checkItems(_ account: AccountID) throws(Rejection) {
    let mine = portfolio(account)
    let used = Set(mine.positions.keys).union(mine.orders.map(\.instrument))
    guard !mine.isCollateralised || used.count + mine.orders.count <= 64 else { throw Rejection(.limitReached) }
  }

  private func checkTerms(_ transfer: PositionTransfer) throws(Rejection) {
    let ids = transfer.positions.map(\.instrument)
    guard (1...32).contains(ids.count), ids == Set(ids).sorted(), !ids.contains(where: \.isCombo),
      transfer.cash.magnitude <= 1_000_000_000_000_000_000,
      transfer.positions.allSatisfy({ (1...1_000_000_000).contains($0.quantity.magnitude) })
    else { throw Rejection(.badTerms) }
  }

  /// P3.
  private func checkHealth(_ account: AccountID) throws(Rejection) {
    if state.accounts[account]?.isCalled == true || state.liquidations[account] != nil { throw Rejection(.marginCall) }
    let portfolio = portfolio(account)
    for instrument in Array(portfolio.positions.keys) + portfolio.orders.map(\.instrument) {
      guard let age = priceAge(instrument), age <= 3 * Self.second else { throw Rejection(.stalePrice) }
    }
    let now = statement(account)
    if now.equity < now.maintenance { throw Rejection(.marginCall) }
  }

  private mutating func move(
    _ moved: MovedPosition, from giver: AccountID, to receiver: AccountID, isOwn: Bool
  ) throws(Rejection) -> (taker: Amount, maker: Amount) {
    let id = moved.instrument
    guard let instrument = state.instruments[id], let terms = Terms(id) else { throw Rejection(.unknownInstrument) }
    guard tradesFreely(id) else { throw Rejection(.instrumentNotOpen) }
    guard let value = state.values[id], let age = priceAge(id) else { throw Rejection(.noMark) }
    guard age <= 3 * Self.second, mayChangeHands(id) else { throw Rejection(.stalePrice) }
    try requireMayHold(id, receiver)
    let position = state.position(giver, id)
    let (held, lots) = (position.quantity, abs(moved.quantity))
    guard held.signum() == moved.quantity.signum(), lots <= abs(held), lots % instrument.lot == 0 || lots == abs(held)
    else { throw Rejection(.badQuantity) }
    guard gross(portfolio(receiver)) + lots <= 1_000_000_000, hasRoom(SystemAccount.variation.id),
      hasRoom(SystemAccount.fees.id),
      hasRoom(giver), hasRoom(receiver)
    else { throw Rejection(.tooLarge) }
    let worth = (value.mark - funded(id)) * moved.quantity
    // P1: of one owner's positions the part that moves takes its share of the entry value along, cut towards zero.
    let entry = isOwn ? Int64(Int128(position.entry) * Int128(lots) / Int128(abs(held))) : worth
    // PERP-3: the payment for such a move depends on the total, which is therefore announced again.
    if isOwn, state.fundings[id] != nil {
      let total = FundingTotal(perLot: funded(id))
      let event = FundingEvent(instrument: id, total: total, previous: total, mark: value.mark * 1_000, rate: .zero)
      state.emit(.funding(event))
    }
    movePosition(id, moved.quantity, entry: entry, from: giver, to: receiver)
    let premium = value.mark * lots
    return (fee(terms, rates(giver).taker, lots, premium), fee(terms, rates(receiver).maker, lots, premium))
  }

  /// Signed lots for what they are worth: of a future that is what it has gained since it was worth `entry`.
  package mutating func movePosition(
    _ id: InstrumentID, _ lots: Quantity, entry: Amount, from giver: AccountID, to receiver: AccountID
  ) {
    guard let terms = Terms(id), let mark = state.values[id]?.mark else { return }
    countInStep(id, lots, at: mark, buyer: receiver, seller: giver)
    state.move(terms.kind == .future ? (mark - funded(id)) * lots - entry : mark * lots, from: receiver, to: giver)
    trade(giver, id, terms, -lots, -entry)
    trade(receiver, id, terms, lots, entry)
    noteMove(of: lots, id, to: receiver)
    noteMove(of: -lots, id, to: giver)
    state.emit(
      .positionMoved(from: giver, to: receiver, instrument: id, quantity: lots, price: mark * 1_000, entry: entry))
  }

  mutating func accept(_ terms: Acceptance, _ account: AccountID) throws(Rejection) {
    let giver = terms.transfer.account
    var kept = state.acceptances[account] ?? [:]
    if terms.transfer.positions.isEmpty {
      guard kept.removeValue(forKey: giver) != nil else { throw Rejection(.notAccepted) }
    } else {
      try checkTerms(terms.transfer)
      guard terms.until >= state.timestamp, terms.until - state.timestamp <= 86_400 * Self.second else {
        throw Rejection(.badTime)
      }
      guard state.accounts[giver] != nil, !isReserved(giver), owner(giver) != owner(account) else {
        throw Rejection(.unknownAccount)
      }
      kept[giver] = terms
      guard kept.count <= 8 else { throw Rejection(.limitReached) }
    }
    state.acceptances[account] = kept
  }
}
