// What must hold after every block, checked from the tables by other ways than the engine's own (section 3.5). For tests
// and audits: it walks everything.

import Ledger
import Primitives

/// A broken invariant: which one, and where.
public struct Violation: Hashable, Sendable {
  /// The number in "INV-n".
  public var invariant: Int
  public var detail: String
}

extension ClearingHouse {
  /// Every broken invariant of the state; none in a state that this engine made. Mutating because it may bring the risk
  /// arrays up to date.
  public mutating func checkInvariants() -> [Violation] {
    checkSums() + checkOrders() + checkBooks() + portfolios.faults().map(Violation.init) + checkDebtors()
      + checkTriggers() + checkBonds()
      + checkOwners() + checkSolvency() + checkCustody()
  }

  /// Those of them that are sums over accounts and positions (INV-1 to 3, 5, 15 to 17 and 26): cheap enough for every node to look at
  /// now and then.
  public func checkSums() -> [Violation] {
    checkMoney() + checkPositionTotals() + checkWithdrawals() + checkFunds() + checkSeals()
  }

  /// INV-1: all cash, the outside included, is zero; what is inside is what came in less what went out.
  private func checkMoney() -> [Violation] {
    var sum: Int128 = 0
    var found: [Violation] = []
    tables.accounts.forEach { _, _, record in sum += Int128(record.cash) }
    if sum != 0 { found.append(Violation(invariant: 1, detail: "all cash sums to \(sum)")) }
    let inside = -Int128(portfolios.cash(.external))
    let expected = Int128(totals.deposits) - Int128(totals.withdrawals)
    if inside != expected { found.append(Violation(invariant: 1, detail: "\(inside) inside, \(expected) came in")) }
    return found
  }

  /// INV-3, and INV-2 for all instruments together, each with a weight of its own. Only a failure needs the sums by instrument.
  private func checkPositionTotals() -> [Violation] {
    func weight(_ id: InstrumentID) -> Int64 { Int64(truncatingIfNeeded: WordHash.hash(id.raw) | 1) }
    var (entries, net, long, unpaid, isSound): (Int128, Int64, Int64, Int, Bool) = (0, 0, 0, 0, true)
    let spread = marks.groups.filter { $0.instruments.contains(where: portfolios.isUnpaid) }.map(\.key)
    tables.positions.forEach { key, _, record in
      guard spread.isEmpty || !spread.contains(FeedKey(key.instrument.underlying, key.instrument.expiry)) else {
        return unpaid += 1
      }
      if key.instrument.kind == .future { entries += Int128(record.entry) }
      net &+= weight(key.instrument) &* record.quantity
      long &+= weight(key.instrument) &* max(0, record.quantity)
      if record.quantity == 0 { isSound = false }
    }
    tables.instruments.forEach { id, _, record in
      long &-= weight(id) &* record.openInterest
      if record.state == .settled, record.openInterest != 0 { isSound = false }
    }
    var found: [Violation] = []
    if Int128(portfolios.cash(.variation)) != -entries {
      found.append(
        Violation(invariant: 3, detail: "variation \(portfolios.cash(.variation)) against entries \(entries)"))
    }
    if unpaid != portfolios.unpaidCount {
      found.append(
        Violation(invariant: 16, detail: "\(unpaid) expired positions, and \(portfolios.unpaidCount) to pay"))
    }
    return isSound && net | long == 0 ? found : found + checkPositions(but: spread)
  }

  /// INV-2: positions of an instrument sum to zero, longs are the open interest.
  private func checkPositions(but spread: [FeedKey]) -> [Violation] {
    var sums: [InstrumentID: (net: Int128, long: Int128)] = [:]
    var found: [Violation] = []
    tables.positions.forEach { key, _, record in
      guard !spread.contains(FeedKey(key.instrument.underlying, key.instrument.expiry)) else { return }
      sums[key.instrument, default: (0, 0)].net += Int128(record.quantity)
      sums[key.instrument, default: (0, 0)].long += Int128(max(0, record.quantity))
      if record.quantity == 0 { found.append(Violation(invariant: 2, detail: "an empty position is kept")) }
      if !tables.instruments.contains(key.instrument) {
        found.append(Violation(invariant: 16, detail: "a position in no instrument"))
      }
    }
    tables.instruments.forEach { id, _, record in
      let sum = sums[id] ?? (0, 0)
      if sum.net != 0 { found.append(Violation(invariant: 2, detail: "\(id.raw) nets to \(sum.net)")) }
      if sum.long != Int128(record.openInterest) {
        found.append(Violation(invariant: 2, detail: "\(id.raw) long \(sum.long), interest \(record.openInterest)"))
      }
      if record.state == .settled, sum.long != 0 {
        found.append(Violation(invariant: 16, detail: "\(id.raw) is settled and held"))
      }
    }
    return found
  }

  /// INV-6, INV-7: an open order has something left, stands on tick and lot, and rests where orders may rest.
  private func checkOrders() -> [Violation] {
    var found: [Violation] = []
    tables.orders.forEach { key, _, record in
      guard let instrument = tables.instruments[record.instrument], tables.accounts.contains(AccountKey(record.account))
      else { return found.append(Violation(invariant: 6, detail: "order \(key.id) of nobody or nothing")) }
      if record.remaining <= 0 || record.remaining > record.quantity {
        found.append(Violation(invariant: 6, detail: "order \(key.id) has \(record.remaining) left"))
      }
      if !record.price.isMultiple(of: instrument.tick) || record.price <= 0 && !record.instrument.isCombo {
        found.append(Violation(invariant: 7, detail: "order \(key.id) is off the tick"))
      }
      if !record.remaining.isMultiple(of: instrument.lot) {
        found.append(Violation(invariant: 7, detail: "order \(key.id) is not in whole lots"))
      }
      if instrument.state.hasExpired || isOver(record.timeInForce, record.goodTill, at: tradingHeight)
        || record.timeInForce == .auctionOnly && !instrument.state.mayCross
      {
        found.append(Violation(invariant: 6, detail: "order \(key.id) outlived its end"))
      }
    }
    return found + checkAuctions()
  }

  /// INV-19: an auction ends, so nothing stays crossed for ever.
  private func checkAuctions() -> [Violation] {
    var found: [Violation] = []
    tables.instruments.forEach { id, _, record in
      if record.state == .auction, !tables.auctions.contains(id) {
        found.append(Violation(invariant: 19, detail: "the auction of \(id.raw) has no end"))
      }
    }
    tables.auctions.forEach { id, _, _ in
      if let state = tables.instruments[id]?.state, state != .auction, state != .pending {
        found.append(Violation(invariant: 19, detail: "an auction of \(id.raw), which is \(state)"))
      }
    }
    return found
  }

  /// INV-6, INV-19: the books hold exactly the orders of the table, each level adds up, and no book is crossed.
  private func checkBooks() -> [Violation] {
    var found: [Violation] = []
    var resting = 0
    for number in marks.numbers.values {
      let instrument = marks[number]
      let state = tables.instruments[instrument.id]?.state ?? .settled
      if let bid = orderBooks[number, .buy].best, let ask = orderBooks[number, .sell].best, bid >= ask, !state.mayCross
      {
        found.append(Violation(invariant: 19, detail: "\(instrument.id.raw) is crossed"))
      }
      for side in [orderBooks[number, .buy], orderBooks[number, .sell]] {
        for level in side.levels {
          resting += level.queue.count
          if let wrong = fault(level, side.side, instrument.id) {
            found.append(Violation(invariant: 6, detail: wrong))
          }
        }
      }
    }
    var (quotes, indexed, reserved) = (0, 0, 0)
    tables.orders.forEach { key, _, record in
      quotes += record.quote ? 1 : 0
      if numbers(of: record).map({ portfolios.orders($0, $1).agrees(with: record, key.id) }) != true {
        found.append(Violation(invariant: 12, detail: "order \(key.id) differs between portfolio and table"))
      }
    }
    for orders in portfolios.all.flatMap({ portfolios.orders(of: $0) }) {
      reserved += orders.count
      for (id, side) in [(orders.quote(.buy), Side.buy), (orders.quote(.sell), .sell)] where id != 0 {
        guard let record = tables.orders[OrderKey(id)], record.quote, record.side == side else {
          found.append(Violation(invariant: 6, detail: "quote \(id) is not an open order"))
          continue
        }
        indexed += 1
      }
    }
    if reserved != resting {
      found.append(Violation(invariant: 6, detail: "\(reserved) of \(resting) orders reserved"))
    }
    if quotes != indexed { found.append(Violation(invariant: 6, detail: "\(quotes) quotes, \(indexed) known")) }
    if resting != tables.orders.count {
      found.append(Violation(invariant: 6, detail: "\(resting) orders in books, \(tables.orders.count) in the table"))
    }
    return found
  }

  private func fault(_ level: BookLevel, _ side: Side, _ id: InstrumentID) -> String? {
    var (total, shown): (Quantity, Quantity) = (0, 0)
    var last: UInt64 = 0
    for order in level.queue {
      guard let record = tables.orders[OrderKey(order.id)], record.instrument == id, record.side == side,
        record.price == level.price, record.remaining == order.remaining, record.priority == order.priority,
        order.priority > last, order.shown == shownLots(order.id, of: record.remaining)
      else { return "order \(order.id) differs between book and table" }
      last = order.priority
      total += order.remaining
      shown += order.shown
    }
    return total == level.total && shown == level.shown && total > 0 ? nil : "level \(level.price) does not add up"
  }

  /// INV-17: what is requested is set aside.
  private func checkWithdrawals() -> [Violation] {
    var sum: Int128 = 0
    tables.withdrawals.forEach { _, _, record in sum += Int128(record.amount) }
    let held = Int128(portfolios.cash(.withdrawals))
    return held == sum ? [] : [Violation(invariant: 17, detail: "\(held) set aside for requests of \(sum)")]
  }

  /// INV-15: funds are what their members own and never negative. INV-5: claims add up.
  private func checkFunds() -> [Violation] {
    var found: [Violation] = []
    var (shares, claims) = (Int128(0), Int128(0))
    tables.fundShares.forEach { _, _, record in shares += Int128(record.amount) }
    tables.claims.forEach { _, _, record in claims += Int128(record.amount) }
    if shares != Int128(portfolios.cash(.defaultFund)) {
      found.append(
        Violation(invariant: 15, detail: "shares of \(shares) in a fund of \(portfolios.cash(.defaultFund))"))
    }
    for fund in [SystemAccount.insurance, .houseCapital, .defaultFund] where portfolios.cash(AccountIndex(fund)) < 0 {
      found.append(Violation(invariant: 15, detail: "\(fund) is \(portfolios.cash(AccountIndex(fund)))"))
    }
    if claims != Int128(totals.claims) {
      found.append(Violation(invariant: 5, detail: "claims of \(claims) booked as \(totals.claims)"))
    }
    return found
  }

  /// INV-4 from version 4: an account below its stop level on usable prices waits for a cure, or has time to hedge (STOP-9).
  private mutating func checkStops() -> [Violation] {
    var found: [Violation] = []
    for account in portfolios.traders where portfolios.sufficientRequirement(account).excess < 0 {
      let key = portfolios[account].key
      guard portfolios.cover(account).isBelowStop, portfolios.openGain(account) == 0,
        tables.liquidations[key]?.isUrgent != true,
        !portfolios.positions(of: account).contains(where: { isStepOpen($0.instrument) }), !tables.reliefs.contains(key)
      else { continue }
      found.append(Violation(invariant: 4, detail: "account \(account.offset) is below its stop level"))
    }
    return found
  }

  /// Turns after which a liquidation has ended, whatever is left of it: far more than all its stages take.
  private static let longestLiquidation: UInt64 = 10_000

  /// INV-4: who owes is in liquidation, and the house acts on it. INV-22: nobody is in it for ever, but who holds nothing any
  /// more and owes what nobody can pay (STAGE-9).
  private mutating func checkDebtors() -> [Violation] {
    guard terms.liquidation.isOn else { return [] }
    guard !checksSolvency else { return checkStops() }
    var found: [Violation] = []
    tables.liquidations.forEach { key, _, record in
      let turns = UInt64(record.turns) + UInt64(record.insolventTurns)
      if turns > Self.longestLiquidation, record.stage != .debt {
        found.append(Violation(invariant: 22, detail: "\(key.id) is in liquidation for \(turns) turns"))
      }
    }
    for account in portfolios.traders where portfolios.requirement(account).equity < 0 {
      if !tables.defaults.isInLiquidation(portfolios[account].key) {
        found.append(Violation(invariant: 4, detail: "account \(account.offset) owes and is not in liquidation"))
      }
    }
    return found
  }
}
