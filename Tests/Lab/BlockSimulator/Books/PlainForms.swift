// The model's forms of real requests and of the engine's state.

import Books
import Clearing
import Consensus
import Execution
import Interchain
import Ledger
import Primitives
import Reference
import SealQueue
import Shards
import Sodium
import Threshold
import ZeroKnowledge

typealias SentRequest = (request: PlainRequest, book: UInt8, sender: AccountID)

extension PlainPosition {
  init(_ position: SeatPosition) { self.init(cash: position.cash, long: position.long, short: position.short) }
}

extension PlainTransfer {
  init(_ transfer: PoolTransfer) { self.init(positions: transfer.positions, cash: transfer.cash) }
}

extension PlainRequest {
  init(_ action: BookAction, batch: PlainBatch?) {
    switch action {
    case .create(_, let member, let series, let terms):
      let plain: PlainTerms = PlainTerms(
        sheetAge: terms.sheetAge, silence: terms.silence, notice: terms.notice, claimPeriod: terms.claimPeriod,
        spacing: terms.spacing, reserve: terms.reserve)
      self = .create(member: member, series: series, terms: plain)
    case .admit(_, let client): self = .admit(client: AccountID(client))
    case .deposit(_, let seat, let amount): self = .deposit(seat: seat, amount: amount)
    case .fund(_, let amount): self = .fund(amount)
    case .hedge(_, let transfer): self = .hedge(PlainTransfer(transfer))
    case .sheet(_, let nextSeries): self = .sheet(nextSeries: nextSeries)
    case .submit(_, let part):
      self = .submit(batch ?? PlainBatch(states: []), sheet: part.sheet, index: Int(part.index), count: Int(part.count))
    case .open(_, let seat, let opening, let transfer):
      self = .open(seat: seat, PlainPosition(opening.position), PlainTransfer(transfer))
    case .notice(_, let seat): self = .notice(seat: seat)
    case .claim(_, let seat, let opening): self = .claim(seat: seat, PlainPosition(opening.position))
    }
  }
}

extension PlainMarket {
  init(_ house: ClearingHouse, listed: [InstrumentID]) {
    self.init()
    (time, rules, risk) = (house.timestamp, house.rules, house.terms.risk)
    curesAtStopLevel = house.curesAtStopLevel
    if curesAtStopLevel { comingRisk = house.amendments.announcedTerms(after: house.terms).risk }
    hasStopLevel = house.market.rulebook.tables.stopNotice[SingletonKey()]?.isOver == true
    if let feed = house.oracle().feeds.first { (index, priceRange) = (feed.price, feed.priceRange) }
    for (expiry, series) in Dictionary(grouping: listed, by: \.expiry) {
      prices[expiry] = try? house.prices(of: series)
      if expiry - house.marketTime(at: time) > Limits.settlementWindow { forwards[expiry] = prices[expiry]?.forward }
    }
    if house.market.rulebook.tables.smileNotice[SingletonKey()]?.isOver == true {
      for id in listed { knotGains[id] = house.market.marks.numbers[id].map(house.market.marks.lots.knotGains) }
    }
    hasFreshTerm = prices.values.contains(where: \.isUsable) || Self.isAnyUsable(in: house)
    accounts = Self.accounts(of: house)
    for (pool, account) in accounts where pool.isPool && account.isInLiquidation {
      var house = house
      accounts[pool]?.isShortfallCertain = house.state(ofPool: pool).isInLiquidation
    }
    guard house.marginNoticeEnd != nil else { return }
    announcedInitial = { [accounts] pool, lots in
      var question = WhatIf()
      question.trades = lots.merging((accounts[pool]?.lots ?? [:]).mapValues(-), uniquingKeysWith: +)
        .filter { $0.value != 0 }.map { WhatIf.Trade(instrument: $0.key, lots: $0.value) }
      return (try? house.whatIf(pool, question)).map { Int128($0.after.margin.initial - $0.after.margin.raise) }
    }
  }

  /// Runs the block again on a copy of the engine whose port leads to every system but the books. So the model gets prices,
  /// settlements, liquidations and what rule 3 allows the `parties` from the engine, but none of the books' own work.
  init(
    withoutBooksIn block: SimulatedBlock, after executor: BlockExecutor, of venue: BookVenue,
    asking parties: [AccountID],
    about sent: SentRequest?
  ) {
    var (house, others) = (executor.clearing, executor.system.tables.interchain)
    let (groupKey, scheme) = (venue.network.groupKey, venue.network.scheme)
    let input = BlockInput(
      height: block.header.height, timestamp: block.header.timestamp,
      transactions: executor.system.tables.barrier.heldTransactions + block.inputs,
      leader: executor.system.keys.holders.keys[Int(block.header.leader)], sealing: block.executed.sealing,
      detectsOutages: true)
    var limits: [AccountID: PlainLimits] = [:]
    var pools: [AccountID: PoolState] = [:]
    var unsold: [AccountID: (portfolio: NetPortfolio, cash: Amount)] = [:]
    var result = BlockResult()
    house.apply(input, into: &result) { step, port throws(Rejection) in
      switch step {
      case .request(let request, _) where request.system == .book: break
      case .begin, .request: try others.perform(step, &port, groupKey: groupKey, scheme: scheme, judge: .immediate)
      case .end:
        let context = InterchainContext(
          groupKey: groupKey, scheme: scheme, runningTime: others.runningTime(at: port.time))
        var (links, shards) = (others.links, others.shards)
        links.endBlock(in: context, house: &port)
        shards.endBlock(in: context, house: &port)
        for party in parties {
          let amount = party == sent?.sender ? sent?.request.payment : nil
          limits[party] = PlainLimits(of: party, paying: amount ?? 1, idle: venue.network.authority.account, in: &port)
        }
        guard venue.network.house.curesAtStopLevel else { return }
        for book in venue.model.books { pools[book.pool] = port.state(ofPool: book.pool) }
        guard pools.values.contains(where: \.isInLiquidation) else { return }
        for key in venue.network.house.market.portfolios.tables.accounts.sortedKeys() {
          unsold[key.id] = (port.portfolio(of: key.id), port.cash(of: key.id))
        }
      }
    }
    self.init(house, listed: venue.terms.near + venue.terms.far)
    for (party, found) in limits { accounts[party]?.limits = found }
    for (id, (portfolio, cash)) in unsold {
      accounts[id]?.netCash = Int128(portfolio.netCash)
      accounts[id]?.entries = Int128(cash - portfolio.netCash)
      accounts[id]?.lots = Dictionary(uniqueKeysWithValues: portfolio.positions.map { ($0.instrument, $0.quantity) })
    }
    for (id, pool) in pools {
      (self[id].openGain, self[id].isShortfallCertain) = (Int128(pool.openGain), pool.isInLiquidation)
      if pool.isInLiquidation { self[id].isInLiquidation = true }
    }
  }

  private static func isAnyUsable(in house: ClearingHouse) -> Bool {
    house.trading.tables.instruments.sortedKeys().contains { (try? house.prices(of: [$0]))?.isUsable == true }
  }

  static func accounts(of house: ClearingHouse) -> [AccountID: PlainAccount] {
    var all: [AccountID: PlainAccount] = [:]
    house.market.portfolios.tables.accounts.forEach { key, _, record in
      var account: PlainAccount = PlainAccount()
      (account.netCash, account.isInMarginCall) = (Int128(record.cash), record.marginCall)
      account.isInLiquidation = house.defaults.liquidations[key].map { $0.stage != .warned } ?? false
      all[key.id] = account
    }
    house.market.portfolios.tables.positions.forEach { key, _, record in
      if record.quantity != 0 { all[key.account]?.lots[key.instrument] = record.quantity }
      guard key.instrument.kind == .future else { return }
      all[key.account]?.netCash -= Int128(record.entry)
      all[key.account]?.entries += Int128(record.entry)
    }
    return all
  }
}

extension PlainRequest {
  fileprivate var payment: Amount? {
    switch self {
    case .deposit(_, let amount), .fund(let amount): amount
    default: nil
    }
  }
}

extension PlainLimits {
  /// Tries each step and takes it back. `idle` is an account without positions.
  fileprivate init(of party: AccountID, paying amount: Amount, idle: AccountID, in port: inout HousePort) {
    func refusal(_ step: (inout HousePort) throws(Rejection) -> Void) -> RejectionCode? {
      var isDone = false
      let code = port.attempt { port throws(Rejection) in
        try step(&port)
        isDone = true
        throw Rejection(.allOrNothing)
      }
      return isDone ? nil : code
    }
    self.init()
    payment = refusal { port throws(Rejection) in try port.pay(amount, from: party, toPool: .pool(0)) }
    fee = refusal { port throws(Rejection) in try port.payFee(BookLimits.fee, from: party) }
    trade = refusal { port throws(Rejection) in
      try port.transfer(NetPortfolio(positions: [], netCash: 0), from: idle, to: party)
    }
  }
}
