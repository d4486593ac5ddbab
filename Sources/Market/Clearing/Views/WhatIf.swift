// What the margin of an account would be: after trades, with more orders, after a move of the market. By the engine itself, on
// a small copy of the account's part of the state, so that no rule exists twice.

import Governance
import Ledger
import Outage
import Pricing
public import Primitives

extension ClearingHouse {
  /// Answers from this state, which stays as it is.
  public func whatIf(_ id: AccountID, _ question: WhatIf) throws(WhatIfFault) -> WhatIfView {
    guard question.trades.count + question.orders.count <= WhatIf.itemsMax,
      question.moves.count <= terms.underlyings.count
    else { throw .tooManyItems }
    guard let number = portfolios.find(id), !id.isReserved || id.isPool else { throw .noAccount }
    var scratch = part(of: number, for: question)
    guard var before = scratch.account(id), let mine = scratch.portfolios.find(id) else { throw .noAccount }
    guard question.cash.magnitude <= Limits.maxTransfer.magnitude, scratch.portfolios.hasRoom(mine) else {
      throw .badCash
    }
    scratch.portfolios.move(question.cash, from: .external, to: mine)
    var fees: Amount = 0
    for trade in question.trades { fees += try scratch.suppose(trade, of: mine) }
    for order in question.orders { try scratch.suppose(order, of: id) }
    for move in question.moves { try scratch.suppose(move) }
    scratch.refreshMarks()
    guard var after = scratch.account(id) else { throw .noAccount }
    // The copy has no parameters.
    (before.margin.noticeEnd, after.margin.noticeEnd) = (marginNoticeEnd, marginNoticeEnd)
    return WhatIfView(before: before, after: after, fees: fees)
  }

  /// The house's accounts and this one, what it holds, and the instruments and prices in question.
  func part(of number: AccountIndex, for question: WhatIf) -> ClearingHouse {
    var scratch = ClearingHouse(checked: genesis, chain: chain)
    scratch.portfolios = portfolios.excerpt(of: number)
    if let past = tables.turnovers[portfolios[portfolios[number].owner].key] {
      scratch.tables.turnovers.load(past, for: portfolios[number].key)
    }
    var totals = totals
    totals.nextAccount = UInt32(scratch.tables.accounts.count)
    scratch.tables.totals.load(totals, for: SingletonKey())
    if let version = tables.governance.protocolState.versionRecord { scratch.tables.governance.load(version) }
    if let record = tables.amendments[SingletonKey()] { scratch.tables.amendments.load(record, for: SingletonKey()) }
    if let record = tables.controls[SingletonKey()] { scratch.tables.controls.load(record, for: SingletonKey()) }
    if let notice = tables.marginNotice[SingletonKey()] {
      scratch.tables.marginNotice.load(notice, for: SingletonKey())
    }
    if let notice = tables.stopNotice[SingletonKey()] { scratch.tables.stopNotice.load(notice, for: SingletonKey()) }
    let holdings = portfolios.holdings(of: number)
    scratch.tables.instruments.reserveCapacity(holdings.count + question.trades.count + question.orders.count)
    for holding in holdings { scratch.take(marks[holding.instrument].id, from: tables) }
    for order in portfolios.orders(of: number).flatMap(\.ids) {
      if let record = tables.orders[OrderKey(order)] { scratch.tables.orders.load(record, for: OrderKey(order)) }
    }
    for trade in question.trades { scratch.take(trade.instrument, from: tables) }
    for order in question.orders { scratch.take(order.instrument, from: tables) }
    for underlying in Set(question.moves.map(\.underlying)) {
      scratch.takeHistory(of: underlying, for: question, from: self)
    }
    scratch.rebuildIndices(reusing: marks)
    return scratch
  }

  /// MARK-1: copies the index history, if the moves can end inside the settlement window of an instrument that is here.
  private mutating func takeHistory(of underlying: UnderlyingID, for question: WhatIf, from other: ClearingHouse) {
    guard other.rules.marksFollowSettlementMean, let index = tables.feeds[FeedKey(underlying)] else { return }
    var reach: Timestamp = index.marketTime + Limits.settlementWindow
    for move in question.moves where move.underlying == underlying { reach = reach.saturatingAdding(move.time) }
    guard tables.instruments.sortedKeys().contains(where: { $0.underlying == underlying && $0.expiry < reach }) else {
      return
    }
    for round in other.live.history[underlying, default: []] {
      let key: HistoryKey = HistoryKey(underlying, round)
      if let record = other.tables.history[key] { tables.history.load(record, for: key) }
    }
  }

  /// Copies an instrument, its legs and the prices of all of them; nothing if it is not listed, or here already.
  private mutating func take(_ id: InstrumentID, from other: ClearingTables) {
    guard !tables.instruments.contains(id), let record = other.instruments[id] else { return }
    tables.instruments.load(record, for: id)
    if let combo = other.combos[id] {
      tables.combos.load(combo, for: id)
      for leg in combo.legs { take(leg.instrument, from: other) }
      return
    }
    takeFeed(FeedKey(id.underlying), from: other)
    takeFeed(FeedKey(id.underlying, id.expiry), from: other)
  }

  private mutating func takeFeed(_ key: FeedKey, from other: ClearingTables) {
    // With it came all that belongs to it.
    guard !tables.feeds.contains(key) else { return }
    if let record = other.feeds[key] { tables.feeds.load(record, for: key) }
    if let record = other.surfaces[key], !tables.surfaces.contains(key) { tables.surfaces.load(record, for: key) }
    if let record = other.smiles[key], !tables.smiles.contains(key) { tables.smiles.load(record, for: key) }
    if let record = other.ranges[key], !tables.ranges.contains(key) { tables.ranges.load(record, for: key) }
    if let record = other.anchorHistories[key] { tables.anchorHistories.load(record, for: key) }
    if key.expiry == 0, tables.outages.addOn(of: key.underlying) == nil,
      let record = other.outages.addOn(of: key.underlying)
    {
      tables.outages.load(record, of: key.underlying)
    }
  }

  /// The house itself sells or buys, so that premium, entry value and fees come about as in any trade. Returns the fee.
  private mutating func suppose(_ trade: WhatIf.Trade, of account: AccountIndex) throws(WhatIfFault) -> Amount {
    let id = trade.instrument
    guard !id.isCombo, let number = marks.numbers[id], tables.instruments[id]?.state.hasExpired == false else {
      throw .noInstrument(id)
    }
    guard let mark = marks[number].mark else { throw .noPrice(id) }
    let price = trade.price ?? mark * Limits.pricePerLot
    guard (0...Limits.maxPrice).contains(price), price % Limits.pricePerLot == 0 else { throw .badPrice(id) }
    guard trade.lots != 0, trade.lots.magnitude <= Limits.maxOrderQuantity.magnitude,
      portfolios[account].grossLots + Int64(trade.lots.magnitude) <= Limits.maxAccountLots, portfolios.hasRoom(account)
    else { throw .badQuantity(id) }
    let deal = Deal(
      instrument: number, price: price, lots: Int64(trade.lots.magnitude), takerSide: trade.lots > 0 ? .buy : .sell,
      taker: account, takerOrder: 0, maker: .external, makerOrder: 0, isAuction: false)
    return novate(deal).takerFee
  }

  private mutating func suppose(_ order: WhatIf.Order, of account: AccountID) throws(WhatIfFault) {
    let id = order.instrument
    guard let number = marks.numbers[id], tables.instruments[id]?.state.hasExpired == false else {
      throw .noInstrument(id)
    }
    guard marks[number].mark != nil else { throw .noPrice(id) }
    if id.isCombo, let mine = portfolios.find(account), portfolios.isCollateralised(mine) { throw .noInstrument(id) }
    let weight = marks[number].weight
    guard (1...Limits.maxOrderQuantity).contains(order.lots), let mine = portfolios.find(account),
      portfolios[mine].grossLots + order.lots * weight <= Limits.maxAccountLots
    else { throw .badQuantity(id) }
    guard order.price.magnitude <= Limits.maxPrice.magnitude, order.price % Limits.pricePerLot == 0,
      id.isCombo || order.price > 0
    else { throw .badPrice(id) }
    let next = totals.nextOrder
    totals.nextOrder &+= 1
    let place = PlaceOrder(instrument: id, side: order.side, quantity: order.lots, price: order.price)
    let record = OrderRecord(place, account: account, priority: next, placed: totals.timestamp)
    tables.orders.put(record, for: OrderKey(next))
    indexOrder(next, record)
  }

  /// MARK-1: the present index counts towards the settlement price until the move. Adds as many of the rounds in between as rule 27
  /// can tell apart, without a gap that it would cut at. Returns the round of the move.
  private mutating func supposeRounds(repeating index: FeedRecord, of underlying: UnderlyingID, for time: Int64)
    -> Round
  {
    let span: Timestamp = roundSpan
    let passed: Round = min(Limits.settlementGap, Round((time + span - 1) / span))
    guard rules.marksFollowSettlementMean, passed > 1 else { return index.round + passed }
    for before in (1...min(passed - 1, Round(Limits.settlementRounds))).reversed() {
      let round: Round = index.round + passed - before
      let marketTime: Timestamp = index.marketTime + time - Int64(before) * span
      tables.history.put(HistoryRecord(marketTime: marketTime, price: index.price), for: HistoryKey(underlying, round))
      live.history[underlying, default: []].append(round)
    }
    return index.round + passed
  }

  private mutating func suppose(_ move: WhatIf.Move) throws(WhatIfFault) {
    guard Int(move.underlying) < terms.underlyings.count, WhatIf.spotRange.contains(move.spot),
      move.volatility.magnitude <= WhatIf.volatilityMax.magnitude, (0...WhatIf.timeMax).contains(move.time)
    else { throw .badMove(move.underlying) }
    for key in tables.feeds.sortedKeys() where key.underlying == move.underlying {
      guard var record = tables.feeds[key] else { continue }
      if key.expiry == 0 { record.round = supposeRounds(repeating: record, of: key.underlying, for: move.time) }
      record.movePrice(by: move.spot, isIndex: key.expiry == 0)
      // A repair may depend on an earlier expiry that was not copied, so the move starts from its result.
      let checked: SmileRecord? = tables.smiles[key]
      if let checked { record.volatilities = (checked.pending ?? checked.smile).volatilities }
      record.volatilities = record.volatilities.map { min(20_000_000, max(10_000, $0 + move.volatility)) }
      record.marketTime = record.marketTime.saturatingAdding(move.time)
      tables.feeds.put(record, for: key)
      // As if it had been so for long.
      if checked != nil || tables.surfaces.contains(key) {
        tables.surfaces.remove(key)
        tables.smiles.remove(key)
        fitSurface(key, record)
        if let checked { tables.smiles.update(key) { $0.keepDegradation(of: checked) } }
      }
    }
  }
}

extension FeedRecord {
  /// By a share in 1e-6 that is within `WhatIf.spotRange`.
  mutating func movePrice(by spot: Int64, isIndex: Bool) {
    let moved: Int128 = Int128(price) * Int128(1_000_000 + spot) / 1_000_000
    price = min(Limits.maxPrice, max(Limits.pricePerLot, Int64(clamping: moved)))
    if isIndex { price = price / Limits.pricePerLot * Limits.pricePerLot }
  }
}
