// Turns a block's events into fills and into changes of the P&L records. It holds only the records changed since the last save.

import ClearingModel
import Governance
import Ledger
import Primitives
import SealQueue

struct ProfitTracker {
  private(set) var positions: [PositionKey: PositionProfit] = [:]
  private(set) var accounts: [AccountID: AccountProfit] = [:]
  /// What the latest block has changed, as it was before.
  private(set) var replaced: ReplacedProfits = ReplacedProfits()
  private let saved: HistoryReader
  /// Of the current block.
  private var fills: [(account: AccountID, fill: Fill)] = []
  /// Of the current block: for each liquidated account, those that took its positions.
  private var takers: [AccountID: Set<AccountID>] = [:]

  /// At the current event.
  private var totals: FundingTotals = FundingTotals()

  /// What the default fund has paid since it last charged a share. One share can pay several debtors (CHARGE-3).
  private var fundPayments: Amount = 0

  init(saved: HistoryReader) { self.saved = saved }

  /// `orders` has read the same block. `funding` is given each event, and then the fills that it causes.
  mutating func read(_ block: HistoryBlock, orders: OrderTracker, funding: inout FundingTracker) throws(StoreError)
    -> [(account: AccountID, fill: Fill)]
  {
    let events: [Event] = block.events
    defer { (fills, takers) = ([], [:]) }
    replaced = ReplacedProfits()
    let transferred: Set<UInt64> = Self.transferMoves(in: events)
    var liquidated: Set<AccountID> = []
    for event in events {
      if case .liquidation(let turn) = event.kind { liquidated.insert(turn.account) }
      if case .liquidationEnded(let account) = event.kind { liquidated.insert(account) }
    }
    for (place, event) in events.enumerated() {
      funding.follow(event.kind, at: block.time)
      totals = funding.totals
      let earlierFills = fills.count
      switch event.kind {
      // GOV-6: a gift. A liquidation's payments have its event in the same block.
      case .transfer(let payer, to: SystemAccount.insurance.id, let amount)
      where !payer.isReserved && !liquidated.contains(payer):
        try move(amount, from: payer, to: SystemAccount.insurance.id, as: \.transfers)
      // A link's or shard's fee passes straight through the escrow.
      case .transfer(from: .escrow, to: SystemAccount.insurance.id, let fee) where place > 0:
        guard case .transfer(let payer, to: .escrow, _) = events[place - 1].kind else { break }
        try add(fee, to: \.transfers, of: payer)
        try add(fee, to: \.fees, of: payer)
      case .trade(let trade): try add(trade, .trade, orders)
      case .comboTrade(let trade): for leg in trade.legs { try add(leg, .trade, orders) }
      case .negotiatedTrade(let trade): for leg in trade.trades { try add(leg, .negotiated, orders) }
      case .positionMoved(let from, let to, let instrument, let lots, let price, let entry):
        let kind: Fill.Kind = transferred.contains(event.sequence) ? .transfer : .liquidation
        if kind == .liquidation { takers[from, default: []].insert(to) }
        try move(Fill(kind: kind, instrument: instrument, lots: lots, price: price), entry: entry, from: from, to: to)
      case .settled(let account, let instrument, let lots, let amount):
        try settle(lots, of: instrument, for: amount, account: account)
      default: try moveCash(event.kind)
      }
      for (account, fill) in fills[earlierFills...] { try funding.add(fill, of: account, in: block) }
    }
    return fills
  }

  /// The moves of a position transfer come directly before its event.
  private static func transferMoves(in events: [Event]) -> Set<UInt64> {
    var found: Set<UInt64> = []
    var left: UInt32 = 0
    for event in events.reversed() {
      if case .positionsTransferred(let transfer) = event.kind { left = transfer.positions }
      guard left > 0, case .positionMoved = event.kind else { continue }
      found.insert(event.sequence)
      left -= 1
    }
    return found
  }

  // MARK: Positions

  private mutating func add(_ trade: TradeEvent, _ kind: Fill.Kind, _ orders: OrderTracker) throws(StoreError) {
    for role in [Fill.Role.taker, .maker] {
      let isTaker: Bool = role == .taker
      let order: OrderEntry? = orders[isTaker ? trade.takerOrder : trade.makerOrder]
      var fill: Fill = Fill(
        kind: kind, instrument: trade.instrument,
        lots: (isTaker ? trade.takerSide : trade.takerSide.opposite).sign &* trade.quantity, price: trade.price,
        fee: isTaker ? trade.takerFee : trade.makerFee, role: role, trade: trade.trade, order: order?.id,
        clientID: order?.clientID)
      if let order, order.instrument.isCombo { (fill.kind, fill.combo) = (.comboLeg, order.instrument) }
      if order?.origin == .liquidation { fill.kind = .liquidation }
      try add(fill, cost: worth(of: fill), to: isTaker ? trade.taker : trade.maker)
    }
  }

  /// Between accounts of one owner a position keeps its cost but is paid for at the mark. The difference is a transfer.
  private mutating func move(_ received: Fill, entry: Amount, from giver: AccountID, to receiver: AccountID)
    throws(StoreError)
  {
    let worth = worth(of: received)
    var cost = FillCost(booked: entry, plain: entry)
    if received.instrument.isPerpetual {
      let held = try position(PositionKey(giver, received.instrument))
      cost.plain = entry == worth.booked ? worth.plain : held.plainCost(of: received.lots)
    }
    var given = received
    given.lots = 0 &- received.lots
    try add(given, cost: cost.negated, to: giver)
    try add(received, cost: cost, to: receiver)
    try move(cost.plain &- worth.plain, from: giver, to: receiver, as: \.transfers)
  }

  /// A future's `amount` is its gain, and an option's is its payoff.
  private mutating func settle(
    _ lots: Quantity, of instrument: InstrumentID, for amount: Amount, account: AccountID
  ) throws(StoreError) {
    guard lots != 0 else { return }
    let cost: Amount = try position(PositionKey(account, instrument)).cost
    let booked: Amount = instrument.kind == .future ? amount &+ cost : amount
    let worth = FillCost(booked: booked, plain: booked &+ totals[instrument].perLot &* lots)
    let price: Price = Price(clamping: Int128(worth.plain) * Int128(Limits.pricePerLot) / Int128(lots))
    try add(
      Fill(kind: .settlement, instrument: instrument, lots: 0 &- lots, price: price), cost: worth.negated, to: account)
  }

  private mutating func add(_ fill: Fill, cost: FillCost, to account: AccountID) throws(StoreError) {
    let key: PositionKey = PositionKey(account, fill.instrument)
    var position: PositionProfit = try position(key)
    if replaced.positions[key] == nil { replaced.positions[key] = position }
    var fill: Fill = fill
    let result = position.add(fill.lots, for: cost, at: totals[fill.instrument])
    fill.realised = result.booked
    fill.position = position.quantity
    position.fees &+= fill.fee
    positions[key] = position
    try add(result.plain, to: \.realised, of: account)
    try add(result.funding, to: \.settledFunding, of: account)
    try add(fill.fee, to: \.fees, of: account)
    fills.append((account, fill))
  }

  private func position(_ key: PositionKey) throws(StoreError) -> PositionProfit {
    if let changed = positions[key] { return changed }
    return try saved.position(of: key.account, in: key.instrument)
  }

  private func worth(of fill: Fill) -> FillCost {
    FillCost(
      booked: totals.bookedValue(of: fill.lots, in: fill.instrument, at: fill.price),
      plain: fill.price / Limits.pricePerLot &* fill.lots)
  }

  // MARK: Cash

  private mutating func moveCash(_ event: EventKind) throws(StoreError) {
    switch event {
    case .deposit(let account, let amount, _): try add(amount, to: \.deposits, of: account)
    case .withdrawalRequested(_, let account, let amount): try add(0 &- amount, to: \.deposits, of: account)
    case .withdrawalClosed(_, let account, let amount, paid: false): try add(amount, to: \.deposits, of: account)
    // Cash that a shard sends home.
    case .transfer(let account, to: SystemAccount.external.id, let amount):
      try add(0 &- amount, to: \.deposits, of: account)
    // A private book's fee.
    case .transfer(let account, to: SystemAccount.fees.id, let fee): try add(fee, to: \.fees, of: account)
    case .interchain(let event) where event.kind == .shardBondSlashed:
      try add(event.amount, to: \.transfers, of: event.account)
      try add(0 &- event.amount, to: \.liquidation, of: event.account)
    case .transfer(let from, let to, let amount):
      let insurance: AccountID = SystemAccount.insurance.id
      let isLiquidation: Bool = from == insurance || to == insurance || takers[from]?.contains(to) == true
      try move(amount, from: from, to: to, as: isLiquidation ? \.liquidation : \.transfers)
    case .waterfall(let debtor, _, let payer, let amount):
      if payer == SystemAccount.defaultFund.id { fundPayments &+= amount }
      try move(amount, from: payer, to: debtor, as: \.liquidation)
    // A share that changes without a payment by its member has just paid for a default.
    case .fundShare(let account, change: 0, _):
      try forfeit(fundPayments, of: account)
      fundPayments = 0
    case .offence(let event): try forfeit(event.slashed, of: AccountID(event.offence.offender))
    case .claimPaid(let account, let amount): try add(amount, to: \.liquidation, of: account)
    case .fundShare(let account, let change, _), .bond(let account, let change, _):
      try add(0 &- change, to: \.collateral, of: account)
    case .positionsTransferred(let transfer):
      try move(transfer.cash, from: transfer.from, to: transfer.to, as: \.transfers)
      try add(transfer.fromFee, to: \.fees, of: transfer.from)
      try add(transfer.toFee, to: \.fees, of: transfer.to)
    case .sealQueued(_, let account, let fee): try add(fee, to: \.fees, of: account)
    // Only a refused envelope did not pay when it was queued.
    case .sealResolved(_, let account, let state, let fee, let refund):
      try add(state == .refused ? fee : 0 &- refund, to: \.fees, of: account)
    default: break
    }
  }

  /// Posted money that will not come back becomes a loss.
  private mutating func forfeit(_ amount: Amount, of account: AccountID) throws(StoreError) {
    try add(amount, to: \.collateral, of: account)
    try add(0 &- amount, to: \.liquidation, of: account)
  }

  private mutating func move(
    _ amount: Amount, from: AccountID, to: AccountID, as line: WritableKeyPath<AccountProfit, Amount>
  ) throws(StoreError) {
    try add(0 &- amount, to: line, of: from)
    try add(amount, to: line, of: to)
  }

  private mutating func add(
    _ amount: Amount, to line: WritableKeyPath<AccountProfit, Amount>, of account: AccountID
  ) throws(StoreError) {
    guard amount != 0, !SystemAccount.isReserved(account) else { return }
    if accounts[account] == nil { accounts[account] = try saved.profit(of: account) }
    if replaced.accounts[account] == nil { replaced.accounts[account] = accounts[account] }
    accounts[account]?[keyPath: line] &+= amount
  }
}
