// The changes to a portfolio: opening an account, moving cash, trading, and reserving margin for an order.
//
// Each operation writes the tables and keeps every cache right. None checks a margin, which is the caller's duty.
//
// An account that was found covered stays known as covered while it only gains cash, has fewer lots in open orders, or
// has its resting orders filled, since its margin has allowed for those fills (INV-9). Any other change ends that
// knowledge. So does the next step, so that a node which has restarted behaves like one which has not.

import Ledger
public import Primitives

/// The account and the instrument of an order, by their numbers.
public typealias OrderPlace = (account: AccountIndex, instrument: InstrumentIndex)

extension Portfolios {
  /// One side of a trade. `isResting` says that the lots were those of an open order, at this price or a worse one.
  public typealias Party = (account: AccountIndex, fee: Amount, isResting: Bool)

  // MARK: Accounts

  /// Opens an account without cash, and gives it the next number. The account must not exist yet.
  public mutating func open(_ id: AccountID) -> AccountIndex {
    let account = AccountIndex(accounts.count)
    let slot = tables.accounts.put(AccountRecord(number: UInt32(account.offset)), for: AccountKey(id))
    accounts.append(LiveAccount(id: id, slot: slot, owner: account))
    touched.append((account, isNewHolding: false))
    return account
  }

  /// Makes an account a sub-account, which its owner's key commands.
  public mutating func make(_ account: AccountIndex, subAccount number: SubAccountNumber, of owner: AccountIndex) {
    tables.subAccounts.put(SubAccountRecord(owner: self[owner].id, number: number), for: self[account].key)
    accounts[account.offset].owner = owner
  }

  /// Switches between portfolio margin and full collateral. The account must hold, order and owe nothing, so that it is
  /// covered in either mode (W1).
  public mutating func setMarginMode(collateralised: Bool, account: AccountIndex) throws(Rejection) {
    guard self[account].holdingCount == 0, cash(account) >= 0 else { throw Rejection(.notFlat) }
    tables.accounts.update(slot: self[account].slot) { $0.isCollateralised = collateralised }
  }

  /// Records that a margin call begins or ends.
  public mutating func setMarginCall(_ isCalled: Bool, of account: AccountIndex) {
    tables.accounts.update(slot: self[account].slot) { $0.marginCall = isCalled }
    watch.markDue(account)
  }

  /// Records an owner's turnover and its fee tier, as of a day.
  public mutating func setTurnover(_ amount: Amount, on day: DayNumber, tier: UInt8, of owner: AccountIndex) {
    tables.accounts.update(slot: self[owner].slot) { record in
      record.tradingDay = day
      record.feeTier = tier
      record.turnover = amount
    }
  }

  // MARK: Cash and positions

  /// Moves cash from one account to another, or the other way if the amount is negative.
  ///
  /// Money moves only here, so every posting sums to zero (rule 4, INV-3). The caller has made sure that both balances
  /// stay within `Limits.maxCash`, for example with `hasRoom`.
  public mutating func move(_ amount: Amount, from: AccountIndex, to: AccountIndex) {
    guard amount != 0, from != to else { return }
    tables.accounts.update(slot: self[from].slot) { $0.cash &-= amount }
    tables.accounts.update(slot: self[to].slot) { $0.cash &+= amount }
    forgetCover(of: amount > 0 ? from : to)
    // The receiver is due for a check too, because more cash can end a margin call or a liquidation.
    if !Mutant.has(.watchIgnoresTrades) { watch.markDue(amount > 0 ? to : from) }
    outdateGapDebts(of: from)
    outdateGapDebts(of: to)
  }

  /// Notes that an account may have become worse off. It is no longer known as covered, and is due for a check.
  private mutating func forgetCover(of account: AccountIndex) {
    if self[account].coveredEpoch != 0 { accounts[account.offset].coveredEpoch = 0 }
    if !Mutant.has(.watchIgnoresTrades) { watch.markDue(account) }
  }

  /// Books a trade: `first` gets the signed `lots` from `second`, and pays it the signed `cash`. Each pays its own fee.
  ///
  /// - Parameter premium: The value of the lots at the trade's booked price, at which they enter both positions.
  /// - Returns: The change of the open interest in lots, and what each party has realised on a future.
  public mutating func trade(
    _ lots: Quantity, of instrument: InstrumentIndex, premium: Amount, cash: Amount, _ first: Party, _ second: Party
  ) -> (interest: Quantity, gains: (Amount, Amount)) {
    let firstCoveredEpoch = self[first.account].coveredEpoch
    let secondCoveredEpoch = self[second.account].coveredEpoch
    move(cash, from: first.account, to: second.account)
    let firstResult = novate(lots, instrument, premium, first)
    let secondResult = novate(-lots, instrument, premium, second)
    if staysCovered(first) { accounts[first.account.offset].coveredEpoch = firstCoveredEpoch }
    if staysCovered(second) { accounts[second.account.offset].coveredEpoch = secondCoveredEpoch }
    return (firstResult.interest + secondResult.interest, (firstResult.gain, secondResult.gain))
  }

  /// Whether a party that was covered before a fill is sure to be covered after it.
  ///
  /// Portfolio margin has allowed for the fill of a resting order. A fully collateralised account must be looked at
  /// again, because a fill can raise the cash that its other orders would take (W2).
  @inline(__always) private func staysCovered(_ party: Party) -> Bool {
    guard marks.era.checksSolvency else { return party.isResting }
    return party.isResting && !isCollateralised(party.account)
  }

  /// Books one side of a trade as a contract with the clearing house, which adds to a position or closes an opposite
  /// one. Closing a future pays what it has gained since it was opened.
  ///
  /// - Returns: The change of the party's long lots, and the gain that it was paid.
  private mutating func novate(_ lots: Quantity, _ instrument: InstrumentIndex, _ premium: Amount, _ party: Party)
    -> (interest: Quantity, gain: Amount)
  {
    let place = touch(party.account, instrument)
    let quantity = store[place].quantity
    let entry = store[place].entry
    let paid = lots > 0 ? premium : -premium
    let closedLots = quantity.signum() * lots.signum() < 0 ? min(quantity.magnitude, lots.magnitude) : 0
    // The closed lots take their share of the old entry value, and of this trade's value. What the divisions leave over
    // stays with the lots that remain open.
    let closedEntry = closedLots == 0 ? 0 : Int64(Int128(entry) * Int128(closedLots) / Int128(quantity.magnitude))
    let closingPaid = closedLots == 0 ? 0 : Int64(Int128(paid) * Int128(closedLots) / Int128(lots.magnitude))
    write(PositionRecord(quantity: quantity + lots, entry: entry - closedEntry + (paid - closingPaid)), at: place)
    // For a long position `closedEntry` is positive and `closingPaid` negative. The gain is what comes in beyond what
    // went out.
    let gain = marks[instrument].kind == .future && !Mutant.has(.futureGainUnpaid) ? -(closedEntry + closingPaid) : 0
    if gain != 0 { move(gain, from: .variation, to: party.account) }
    move(party.fee, from: party.account, to: .fees)
    return (max(0, quantity + lots) - max(0, quantity), gain)
  }

  /// Sets a position without a counterparty. It serves settlement, and trial changes that will be rolled back.
  public mutating func setPosition(_ account: AccountIndex, _ number: InstrumentIndex, lots: Quantity, entry: Amount) {
    write(PositionRecord(quantity: lots, entry: entry), at: touch(account, number))
  }

  /// Stores a position, and brings memory and the caches into line with it. A position of no lots has no record.
  private mutating func write(_ record: PositionRecord, at place: HoldingIndex) {
    let old = store[place]
    var slot = old.slot
    if record.quantity == 0 {
      if slot >= 0 { tables.positions.remove(slot: slot) }
      slot = -1
    } else if slot < 0 {
      slot = tables.positions.put(record, for: PositionKey(self[old.account].id, marks[old.instrument].id))
    } else {
      tables.positions.update(slot: slot) { $0 = record }
    }
    changeMargin(at: place, to: record)
    outdateGapDebts(of: old.account)
    hold(record, slot: slot, at: place)
  }

  /// Tells the cell and the cushion of a new position. It needs the old one, so call it before `hold`.
  @inline(__always) mutating func changeMargin(at place: HoldingIndex, to record: PositionRecord) {
    let old = store[place]
    let change = CellChange(
      instrument: old.instrument, held: store.lots(at: place), filled: record.quantity &- old.quantity,
      paid: record.entry &- old.entry)
    cache.apply(change, to: old.account, &marks)
  }

  /// Puts a new position into memory. The caller has written the table and told the margin cache.
  mutating func hold(_ record: PositionRecord, slot: Int32, at place: HoldingIndex) {
    var held = store[place]
    accounts[held.account.offset].grossLots &+= abs(record.quantity) &- abs(held.quantity)
    forgetCover(of: held.account)
    changeSums(of: held, to: record)
    positionChanges?.append(
      PositionChange(account: held.account, instrument: held.instrument, before: held.quantity, after: record.quantity))
    held.quantity = record.quantity
    held.entry = record.entry
    held.slot = slot
    store[place] = held
    if held.quantity == 0 { dropIfEmpty(place) }
  }

  // MARK: Orders

  /// Makes an order count in its account's margin with so many lots from now on. With no lots, the order is released.
  ///
  /// - Parameter isRequeued: Whether the order has left its book and entered it again.
  public mutating func reserve(
    _ lots: Quantity, for id: OrderID, _ order: OrderRecord, at numbers: OrderPlace, isRequeued: Bool = false
  ) {
    let (account, instrument) = numbers
    // The watch excuses an account that holds and orders nothing without a check, so its first order has to end that.
    if self[account].holdingCount == 0 { watch.markDue(account) } else { watch.noteChange(of: account) }
    let place = touch(account, instrument)
    let held = store.lots(at: place)
    // A holding that consists of this order alone would have been dropped and made anew.
    if isRequeued, held.quantity == 0, store[ordersAt: place].count == 1 {
      touched.append((account, isNewHolding: true))
    }
    let lotsBefore = store.set(id, order, to: lots, at: place)
    let addedLots = lots &- lotsBefore
    accounts[account.offset].addOpen(
      lots: addedLots &* marks.lots[instrument].weight, orders: Int(lots.signum() - lotsBefore.signum()))
    if order.label != 0 {
      let key = AccountWord(account, UInt64(order.label))
      if lots == 0 { labels[key]?.remove(id) } else { labels[key, default: []].insert(id) }
      if labels[key]?.isEmpty == true { labels[key] = nil }
    }
    // The sign of `ordered` is the order's side, whether the lots open or close.
    let ordered = order.side.sign &* addedLots.signum() &* addedLots
    let change = CellChange(
      instrument: instrument, held: held, ordered: ordered, price: order.price, sign: addedLots.signum())
    if addedLots != 0 { cache.apply(change, to: account, &marks) }
    if lots == 0 { dropIfEmpty(place) }
  }

  // MARK: Holdings

  /// Finds or makes a holding that is about to change, and notes the account in `touched`.
  private mutating func touch(_ account: AccountIndex, _ instrument: InstrumentIndex) -> HoldingIndex {
    let known = place(account, instrument)
    touched.append((account, isNewHolding: known == nil))
    let place = if let known { known } else { makeHolding(account, instrument) }
    recent = place
    return place
  }

  /// Makes an empty holding. The account must have none in the instrument.
  mutating func makeHolding(_ account: AccountIndex, _ instrument: InstrumentIndex) -> HoldingIndex {
    let place = store.add(Holding(account: account, instrument: instrument))
    cache.makeEntry(account, marks[instrument].underlying)
    accounts[account.offset].holdings.insert(place, in: instrument)
    return place
  }

  /// Frees a holding that has neither a position nor an open order.
  mutating func dropIfEmpty(_ place: HoldingIndex) {
    guard store[place].quantity == 0, !store[place].hasOrders else { return }
    accounts[store[place].account.offset].holdings.remove(in: store[place].instrument)
    store.remove(place)
    recent = nil
  }
}

extension LiveAccount {
  /// Counts more open lots and orders, or fewer if they are negative. More lots may need more margin.
  fileprivate mutating func addOpen(lots: Quantity, orders: Int) {
    openOrders += orders
    grossLots &+= lots
    if lots > 0 { coveredEpoch = 0 }
  }
}
