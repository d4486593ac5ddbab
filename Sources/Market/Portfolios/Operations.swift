// The only ways in which a portfolio changes.
//
// Within a step, an account stays known as covered through more cash, fewer open lots and the fills of its resting orders, which
// its margin has allowed for (INV-9). Anything else ends that, and so does the next step, so that a restart makes no difference.

import Ledger
public import Primitives

extension Portfolios {
  /// One side of a trade. `isResting`: the lots were those of an open order, at this price or a worse one.
  public typealias Party = (account: AccountIndex, fee: Amount, isResting: Bool)

  // MARK: Accounts

  /// The account must not exist.
  public mutating func open(_ id: AccountID) -> AccountIndex {
    let account = AccountIndex(accounts.count)
    let slot = tables.accounts.put(AccountRecord(number: UInt32(account.offset)), for: AccountKey(id))
    accounts.append(LiveAccount(id: id, slot: slot, owner: account))
    touched.append((account, false))
    return account
  }

  public mutating func make(_ account: AccountIndex, subAccount number: SubAccountNumber, of owner: AccountIndex) {
    tables.subAccounts.put(SubAccountRecord(owner: self[owner].id, number: number), for: self[account].key)
    accounts[account.offset].owner = owner
  }

  /// W1: chosen by an account that holds and orders nothing, and so is covered in either mode.
  public mutating func setMarginMode(collateralised: Bool, account: AccountIndex) throws(Rejection) {
    guard self[account].holdingCount == 0, cash(account) >= 0 else { throw Rejection(.notFlat) }
    tables.accounts.update(slot: self[account].slot) { $0.isCollateralised = collateralised }
  }

  public mutating func setMarginCall(_ isCalled: Bool, of account: AccountIndex) {
    tables.accounts.update(slot: self[account].slot) { $0.marginCall = isCalled }
    watch.markDue(account)
  }

  public mutating func setTurnover(_ amount: Amount, on day: DayNumber, tier: UInt8, of owner: AccountIndex) {
    tables.accounts.update(slot: self[owner].slot) { ($0.tradingDay, $0.feeTier, $0.turnover) = (day, tier, amount) }
  }

  // MARK: Cash and positions

  /// Rule 4, INV-3: money moves only here, always out of one account and into another, so every posting sums to zero. The
  /// caller has made sure that both balances stay within `Limits.maxCash` (`hasRoom`).
  public mutating func move(_ amount: Amount, from: AccountIndex, to: AccountIndex) {
    guard amount != 0, from != to else { return }
    tables.accounts.update(slot: self[from].slot) { $0.cash &-= amount }
    tables.accounts.update(slot: self[to].slot) { $0.cash &+= amount }
    uncover(amount > 0 ? from : to)
    // More cash can end a margin call or a liquidation.
    if !Mutant.has(.watchIgnoresTrades) { watch.markDue(amount > 0 ? to : from) }
    outdateGapDebts(of: from)
    outdateGapDebts(of: to)
  }

  private mutating func uncover(_ who: AccountIndex) {
    if self[who].coveredEpoch != 0 { accounts[who.offset].coveredEpoch = 0 }
    if !Mutant.has(.watchIgnoresTrades) { watch.markDue(who) }
  }

  /// `first` gets the signed lots from `second`, and pays it the signed `cash`. They enter both positions at `premium`.
  /// Returns the change of the open interest, and what each has realised on a future.
  public mutating func trade(
    _ lots: Quantity, of instrument: InstrumentIndex, premium: Amount, cash: Amount, _ first: Party, _ second: Party
  ) -> (interest: Quantity, gains: (Amount, Amount)) {
    let covered = (self[first.account].coveredEpoch, self[second.account].coveredEpoch)
    move(cash, from: first.account, to: second.account)
    let (one, other) = (novate(lots, instrument, premium, first), novate(-lots, instrument, premium, second))
    if staysCovered(first) { accounts[first.account.offset].coveredEpoch = covered.0 }
    if staysCovered(second) { accounts[second.account.offset].coveredEpoch = covered.1 }
    return (one.interest + other.interest, (one.gain, other.gain))
  }

  /// Under W2 a fill can raise the cash that the account's other orders would take. Version 4 looks again.
  @inline(__always) private func staysCovered(_ party: Party) -> Bool {
    party.isResting && (!marks.era.checksSolvency || !isCollateralised(party.account))
  }

  /// Novation: a contract with the clearing house is added, or an opposite one closed. Closing a future pays what it has
  /// gained since it was opened.
  private mutating func novate(_ lots: Quantity, _ instrument: InstrumentIndex, _ premium: Amount, _ party: Party)
    -> (interest: Quantity, gain: Amount)
  {
    let place = touch(party.account, instrument)
    let (quantity, entry) = (store[place].quantity, store[place].entry)
    let paid = lots > 0 ? premium : -premium
    let closing = quantity.signum() * lots.signum() < 0 ? min(quantity.magnitude, lots.magnitude) : 0
    // Share of the old entry value that is closed, and of this trade's value that closes it; the division's residue
    // stays with what remains open.
    let oldPart = closing == 0 ? 0 : Int64(Int128(entry) * Int128(closing) / Int128(quantity.magnitude))
    let newPart = closing == 0 ? 0 : Int64(Int128(paid) * Int128(closing) / Int128(lots.magnitude))
    write(PositionRecord(quantity: quantity + lots, entry: entry - oldPart + (paid - newPart)), at: place)
    // Long: entry is positive, `newPart` negative; what comes in beyond what went out is the gain.
    let gain = marks[instrument].kind == .future && !Mutant.has(.futureGainUnpaid) ? -(oldPart + newPart) : 0
    if gain != 0 { move(gain, from: .variation, to: party.account) }
    move(party.fee, from: party.account, to: .fees)
    return (max(0, quantity + lots) - max(0, quantity), gain)
  }

  /// Without another side: for settlement, and for what will be rolled back.
  public mutating func setPosition(_ account: AccountIndex, _ number: InstrumentIndex, lots: Quantity, entry: Amount) {
    write(PositionRecord(quantity: lots, entry: entry), at: touch(account, number))
  }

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

  /// Before `hold`.
  @inline(__always) mutating func changeMargin(at place: HoldingIndex, to record: PositionRecord) {
    let old = store[place]
    let change = CellChange(
      instrument: old.instrument, held: store.lots(at: place), filled: record.quantity &- old.quantity,
      paid: record.entry &- old.entry)
    cache.apply(change, to: old.account, &marks)
  }

  /// The caller sees to the table and the margin.
  mutating func hold(_ record: PositionRecord, slot: Int32, at place: HoldingIndex) {
    var held = store[place]
    accounts[held.account.offset].grossLots &+= abs(record.quantity) &- abs(held.quantity)
    uncover(held.account)
    changeSums(of: held, to: record)
    (held.quantity, held.entry, held.slot) = (record.quantity, record.entry, slot)
    store[place] = held
    if held.quantity == 0 { dropIfEmpty(place) }
  }

  // MARK: Orders

  /// The order counts with so many lots from now on; with none it is released. `isRequeued`: it left its book and entered again.
  public mutating func reserve(
    _ lots: Quantity, for id: OrderID, _ order: OrderRecord, at numbers: OrderPlace, isRequeued: Bool = false
  ) {
    let (account, instrument) = numbers
    // An account that holds and orders nothing is excused without a check, so its first order ends that.
    if self[account].holdingCount == 0 { watch.markDue(account) } else { watch.noteChange(of: account) }
    let place = touch(account, instrument)
    let held = store.lots(at: place)
    if isRequeued, held.quantity == 0, store[ordersAt: place].count == 1 { touched.append((account, true)) }
    let before = store.set(id, order, to: lots, at: place)
    let more = lots &- before
    accounts[account.offset].open(more &* marks.lots[instrument].weight, orders: Int(lots.signum() - before.signum()))
    if order.label != 0 {
      let key = AccountWord(account, UInt64(order.label))
      if lots == 0 { labels[key]?.remove(id) } else { labels[key, default: []].insert(id) }
      if labels[key]?.isEmpty == true { labels[key] = nil }
    }
    let ordered = order.side.sign &* more.signum() &* more
    let change = CellChange(
      instrument: instrument, held: held, ordered: ordered, price: order.price, sign: more.signum())
    if more != 0 { cache.apply(change, to: account, &marks) }
    if lots == 0 { dropIfEmpty(place) }
  }

  // MARK: Holdings

  private mutating func touch(_ account: AccountIndex, _ instrument: InstrumentIndex) -> HoldingIndex {
    let known = place(account, instrument)
    touched.append((account, known == nil))
    let place = if let known { known } else { makeHolding(account, instrument) }
    recent = place
    return place
  }

  mutating func makeHolding(_ account: AccountIndex, _ instrument: InstrumentIndex) -> HoldingIndex {
    let place = store.add(Holding(account: account, instrument: instrument))
    cache.makeEntry(account, marks[instrument].underlying)
    accounts[account.offset].holdings.insert(place, in: instrument)
    return place
  }

  mutating func dropIfEmpty(_ place: HoldingIndex) {
    guard store[place].quantity == 0, !store[place].hasOrders else { return }
    accounts[store[place].account.offset].holdings.remove(in: store[place].instrument)
    store.remove(place)
    recent = nil
  }
}

extension LiveAccount {
  fileprivate mutating func open(_ lots: Quantity, orders: Int) {
    (openOrders, grossLots) = (openOrders + orders, grossLots &+ lots)
    if lots > 0 { coveredEpoch = 0 }
  }
}

public typealias OrderPlace = (account: AccountIndex, instrument: InstrumentIndex)
