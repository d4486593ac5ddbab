// Expiry: trading ends, the settlement price is found, every series of the expiry is exercised at that price.

import Governance
import Ledger
import Primitives
import SealQueue

extension ClearingHouse {
  /// Rule 26: at their market time instruments stop trading and lose their orders.
  mutating func expireInstruments() {
    holdExpiriesInGap()
    for expiry in expired(where: { !$0.hasExpired }) { for number in expiry.instruments { expire(number) } }
  }

  /// Instruments in such a state whose time has come, by expiry and number. A mutating function's closure would copy the house.
  private func expired(where isWanted: (InstrumentState) -> Bool) -> [ExpiryGroup] {
    let now = marketTime(at: totals.timestamp)
    var found: [ExpiryGroup] = []
    for group in marks.groups where group.key.expiry <= now {
      var due = group
      due.instruments = marks.sorted(group.instruments.filter { isWanted(record(of: $0).state) })
      if !due.instruments.isEmpty { found.append(due) }
    }
    return found
  }

  private mutating func expire(_ number: InstrumentIndex) {
    let slot = marks[number].slot
    tables.instruments.update(slot: slot) { $0.state = .settling }
    let id = marks[number].id
    tables.auctions.remove(id)
    tables.cooldowns.remove(id)
    emit(.stateChanged(id, .settling))
    cancelOrders(orderBooks.ids(in: number), .expiry)
    cancelTriggers(live.triggers.ids(of: id).sorted(), .expiry)
  }

  /// Settles every expiry whose final price is known, unless CLOCK-2 holds it.
  mutating func settleExpiries() {
    guard !isShard else { return }
    for expiry in expired(where: { $0 == .settling }) {
      let hold = tables.expiryHolds[expiry.key]
      guard isFinal(expiry.key), let mean = hold?.mean ?? settlementPrice(expiry.key) else { continue }
      if let hold, totals.timestamp < hold.until {
        if hold.mean == nil { tables.expiryHolds.update(expiry.key) { $0.mean = mean } }
        continue
      }
      settle(expiry.key, expiry.instruments, mean)
    }
  }

  /// SHARD-2: a shard settles at its anchor's price, even if its own clock is a moment behind.
  mutating func settle(_ key: FeedKey, at price: Price) {
    guard isPrice(price), price.isMultiple(of: Limits.pricePerLot), let group = marks.group(key) else { return }
    let unsettled = marks.sorted(group.instruments.filter { record(of: $0).state != .settled })
    guard !unsettled.isEmpty else { return }
    for number in unsettled where record(of: number).state != .settling { expire(number) }
    retireCombos()
    settle(key, unsettled, Mean(price: price, observations: 0))
  }

  /// A round at or after the expiry is complete, or none has come for a minute of real time.
  private func isFinal(_ key: FeedKey) -> Bool {
    guard let index = tables.feeds[FeedKey(key.underlying)] else { return false }
    if index.marketTime >= key.expiry { return true }
    return marketTime(at: totals.timestamp - Limits.haltAfter) >= key.expiry
  }

  // MARK: Price

  struct Mean: Equatable, Sendable {
    var price: Price
    var observations: Int
  }

  /// SETTLE-1: the rounds that the mean takes at least, which are those of 30 seconds of market time.
  var settlementRounds: Int {
    guard rules.settlesWithinWindow, !Mutant.has(.settlementReachesBack) else { return Limits.settlementRounds }
    // SEAL-9: a batch executes on the marks of its close, also on a node that restarts after the activation.
    if let lock = tables.seals.lock,
      let first = activations.first(where: { ProtocolRules(version: $0.version).settlesWithinWindow }),
      first.record.height > lock.height
    {
      return Limits.settlementRounds
    }
    return (Limits.settlementRounds - 1) / Int(genesis.clockRate) + 1
  }

  /// Rule 27: the time-weighted mean of the index over the last 30 minutes of market time, or over the last
  /// `settlementRounds` where fewer fall into that window, or over what there is. Rounded down to 0.001 USD.
  func settlementPrice(_ key: FeedKey) -> Mean? {
    var found: [HistoryRecord] = []
    var next: Round?
    let roundsMin = settlementRounds
    let window = key.expiry - Limits.settlementWindow
    for round in live.history[key.underlying, default: []].reversed() {
      guard let record = tables.history[HistoryKey(key.underlying, round)], record.marketTime < key.expiry else {
        continue
      }
      // Else a price from before a long stop would weigh more than all that was seen since.
      if let next, next > round.saturatingAdding(Limits.settlementGap) { break }
      next = round
      found.append(record)
      // The first one at or before the window's beginning tells the price that it begins with.
      if record.marketTime <= window, found.count >= roundsMin { break }
    }
    guard let last = found.first else {
      // Every price is younger than the expiry: the index of now is the nearest there is.
      guard let index = tables.feeds[FeedKey(key.underlying)] else { return nil }
      // DOUBT-5
      let trusted = live.history[key.underlying, default: []].last.flatMap {
        tables.history[HistoryKey(key.underlying, $0)]
      }
      let price = index.isInDoubt && rules.refusesDoubt ? trusted?.price : index.price
      return price.map { Mean(price: $0, observations: 1) }
    }
    var sum: Int128 = 0
    var weight: Int128 = 0
    var until = key.expiry
    let start =
      found.count > roundsMin ? min(window, found[roundsMin - 1].marketTime) : .min
    var used = 0
    for record in found where until > start {
      let share = Int128(until) - Int128(max(record.marketTime, start))
      sum += share * Int128(record.price)
      weight += share
      until = record.marketTime
      used += 1
    }
    let mean = weight == 0 ? last.price : Int64(sum / weight)
    let price = Mutant.has(.settlementUnrounded) ? mean : mean / Limits.pricePerLot * Limits.pricePerLot
    return Mean(price: price, observations: used)
  }

  // MARK: Payment

  private struct Payment {
    var account: AccountIndex
    var instrument: InstrumentIndex
    var quantity: Quantity
    var amount: Amount
  }

  /// Rule 28, INV-16: what the longs receive the shorts pay, to the unit, because the price is a whole number for each lot.
  private mutating func payAtOnce(_ instruments: [InstrumentIndex], at price: Price) -> Int? {
    let payments = self.payments(instruments, price)
    // A sum that does not fit can only come from prices beyond all reason: the expiry waits for the rulebook's people.
    guard fits(payments) else { return nil }
    for payment in payments {
      let account = portfolios[payment.account].id
      portfolios.move(payment.amount, from: .variation, to: payment.account)
      portfolios.setPosition(payment.account, payment.instrument, lots: 0, entry: 0)
      emit(
        .settled(
          account: account, instrument: marks[payment.instrument].id, quantity: payment.quantity,
          amount: payment.amount))
    }
    return payments.count
  }

  private mutating func settle(_ key: FeedKey, _ instruments: [InstrumentIndex], _ mean: Mean) {
    guard let positions = spreadPayments(key, instruments, at: mean.price) ?? payAtOnce(instruments, at: mean.price)
    else { return }
    for number in instruments {
      tables.instruments.update(slot: marks[number].slot) {
        $0.state = .settled
        $0.settlementPrice = mean.price
        $0.openInterest = 0
      }
      totals.settledInstruments &+= 1
    }
    dropFeed(key)
    emit(
      .expirySettled(
        underlying: key.underlying, expiry: key.expiry, price: mean.price,
        observations: UInt32(truncatingIfNeeded: mean.observations),
        positions: UInt32(truncatingIfNeeded: positions)))
  }

  /// Everybody's payoff, in order of account and instrument.
  private func payments(_ instruments: [InstrumentIndex], _ price: Price) -> [Payment] {
    var payments: [Payment] = []
    for holding in portfolios.positions(in: instruments) {
      let instrument = marks[holding.instrument]
      let value = holding.quantity &* instrument.kind.payoff(strike: instrument.id.strike, price: price)
      payments.append(
        Payment(
          account: holding.account, instrument: holding.instrument, quantity: holding.quantity,
          amount: instrument.kind == .future ? value &- holding.entry : value))
    }
    return payments.sorted { ($0.account, marks[$0.instrument].id.raw) < ($1.account, marks[$1.instrument].id.raw) }
  }

  /// Whether every balance on the way stays within its limit.
  private func fits(_ payments: [Payment]) -> Bool {
    var variation = Int128(portfolios.cash(.variation))
    var account: AccountIndex?
    var balance: Int128 = 0
    let limit = Int128(Limits.maxCash)
    for payment in payments {
      if payment.account != account {
        account = payment.account
        balance = Int128(portfolios.cash(payment.account))
      }
      balance += Int128(payment.amount)
      variation -= Int128(payment.amount)
      if balance.magnitude > limit.magnitude || variation.magnitude > limit.magnitude { return false }
    }
    return true
  }

  // MARK: Afterwards

  private mutating func dropFeed(_ key: FeedKey) {
    tables.feeds.remove(key)
    tables.surfaces.remove(key)
    tables.smiles.remove(key)
    tables.expiryHolds.remove(key)
    for validator in validators.indices {
      tables.observations.remove(ObservationKey(key, ValidatorIndex(truncatingIfNeeded: validator)))
    }
  }

  /// Rule 28: settled instruments go when they have been visible for long enough, and so do those of an underlying that never
  /// had a price: nobody can hold them.
  mutating func pruneInstruments() {
    let limit = marketTime(at: totals.timestamp) - Limits.pruneAfter
    guard marks.groups.contains(where: { $0.key.expiry <= limit }) else { return }
    for group in marks.groups where group.key.expiry <= limit {
      let isPriced = tables.feeds.contains(FeedKey(group.key.underlying))
      if !isPriced { dropFeed(group.key) }
      for number in group.instruments where !isPriced || record(of: number).state == .settled {
        if !portfolios.isUnpaid(number) { delist(number) }
      }
    }
  }
}
