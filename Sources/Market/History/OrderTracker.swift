// Follows every order from block to block. Book events name no account, so the owner of each open order is kept here.

import ClearingModel
import Primitives

struct OrderTracker {
  /// The open orders and waiting triggers after the latest finished block.
  private(set) var open: [OrderID: OrderEntry]
  private var drafts: [OrderID: OrderDraft] = [:]

  init(open: [OrderID: OrderEntry]) { self.open = open }

  /// An order that is open or that the current block has touched.
  subscript(id: OrderID) -> OrderEntry? { drafts[id]?.entry ?? open[id] }

  /// Reads the block's receipts, which introduce its new orders, and then its events.
  mutating func read(_ block: HistoryBlock, transactions: [Digest: Transaction]) {
    var senders: [Digest: AccountID] = [:]
    for event in block.events {
      if case .sealResolved(let hash, let account, _, _, _) = event.kind { senders[hash] = account }
    }
    for outcome in block.outcomes where !outcome.orders.isEmpty {
      let transaction: Transaction? = transactions[outcome.hash]
      read(outcome, of: transaction, account: senders[outcome.hash] ?? transaction?.account, time: block.time)
    }
    for trade in Self.forcedTrades(in: block.events) where self[trade.takerOrder] == nil {
      addOrder(of: trade, .forced, time: block.time)
    }
    for event in block.events { read(event.kind, time: block.time) }
  }

  /// For each of the anchor's messages that succeeded, the last trade of its account before it, unless something came between the
  /// two that no order causes.
  private static func forcedTrades(in events: [Event]) -> [TradeEvent] {
    var found: [TradeEvent] = []
    var last: TradeEvent?
    for event in events {
      switch event.kind {
      case .trade(let trade): last = trade
      case .interchain(let message):
        if let last, message.kind == .shardMessageExecuted, message.reason == nil, message.account == last.taker {
          found.append(last)
        }
        last = nil
      case .transfer, .deposit, .price, .liquidation, .liquidationEnded, .positionMoved, .waterfall: last = nil
      default: break
      }
    }
    return found
  }

  /// Ends the block, and returns its changed orders ascending by id.
  mutating func finish(_ block: HistoryBlock) -> [OrderUpdate] {
    for draft in drafts.values.filter({ !$0.entry.linked.isEmpty }) {
      let parent: OrderEntry = draft.finish(height: block.height, time: block.time)?.order ?? draft.entry
      for trigger in parent.linked { change(trigger) { $0.follow(parent) } }
    }
    let updates: [OrderUpdate] = drafts.keys.sorted().compactMap {
      drafts[$0]?.finish(height: block.height, time: block.time)
    }
    for update in updates { open[update.order.id] = update.order.state.isClosed ? nil : update.order }
    drafts = [:]
    return updates
  }

  private mutating func change(_ id: OrderID, _ body: (inout OrderDraft) -> Void) {
    if let index = drafts.index(forKey: id) { return body(&drafts.values[index]) }
    guard let entry = open[id] else { return }
    var draft: OrderDraft = OrderDraft(entry, isNew: false)
    body(&draft)
    drafts[id] = draft
  }

  // MARK: Receipts

  private mutating func read(
    _ receipt: TransactionOutcome, of transaction: Transaction?, account: AccountID?, time: Timestamp
  ) {
    var requests: RequestedOrders = RequestedOrders(transaction)
    // The first outcome of the current action.
    var first: OrderOutcome?
    for outcome in receipt.orders {
      let request: RequestedOrders.Request? = requests.next(outcome)
      if first?.action != outcome.action { first = outcome }
      guard outcome.id != 0, outcome.state != .rejected else { continue }
      if self[outcome.id] == nil, let account {
        let entry: OrderEntry = Self.entry(outcome, request, of: account, isSealed: receipt.sealed != nil, time: time)
        drafts[outcome.id] = OrderDraft(entry, isNew: true)
      }
      change(outcome.id) { $0.note(outcome, request: request) }
      if outcome.state == .waiting, let parent = first, parent.state == .open {
        let kind: LinkKind = linkKind(of: outcome, request?.order?.side, to: parent)
        change(parent.id) { $0.link(outcome.id, kind) }
      }
    }
  }

  /// A trigger on its order's side cancels it; one on the other side guards it. Sealed orders show only their quantities.
  private func linkKind(of trigger: OrderOutcome, _ side: Side?, to parent: OrderOutcome) -> LinkKind {
    let cancels: Bool = side.map { $0 == self[parent.id]?.side } ?? (trigger.remaining != parent.filled)
    return cancels ? .oneCancelsOther : .oneTriggersOther
  }

  private static func entry(
    _ outcome: OrderOutcome, _ request: RequestedOrders.Request?, of account: AccountID, isSealed: Bool, time: Timestamp
  ) -> OrderEntry {
    var entry: OrderEntry = OrderEntry(outcome.id, of: account, in: outcome.instrument, .order, placed: time)
    let order: PlaceOrder? = request?.order
    (entry.side, entry.price, entry.timeInForce) = (order?.side, order?.price, order?.timeInForce)
    (entry.clientID, entry.remaining) = (outcome.clientID, outcome.remaining)
    switch request {
    case .volatility: entry.price = nil
    case .quote: entry.origin = .quote
    case .trigger(let order): (entry.origin, entry.isIceberg) = (.trigger, order.display > 0)
    case .order, .amendment, nil: entry.origin = isSealed ? .sealed : .order
    }
    if outcome.state == .waiting { entry.state = .waiting }
    return entry
  }

  // MARK: Events

  private mutating func read(_ event: EventKind, time: Timestamp) {
    switch event {
    case .book(let book): change(book.order) { $0.note(book) }
    case .trade(let trade):
      if self[trade.takerOrder] == nil { addOrder(of: trade, .liquidation, time: time) }
      change(trade.takerOrder) { $0.fill(trade.quantity, at: trade.price, side: trade.takerSide, fee: trade.takerFee) }
      fillMaker(trade)
    case .comboTrade(let trade): read(trade)
    case .orderCancelled(let id, _, _, let remaining, let reason):
      change(id) { $0.cancel(reason, remaining: remaining) }
    case .triggerCancelled(let id, _, _, let reason): change(id) { $0.cancel(reason, remaining: nil) }
    case .triggerFired(let id, _, _, _): change(id) { $0.fire() }
    case .triggerRetrying(let id, _, _, let remaining): change(id) { $0.keepTrying(for: remaining) }
    case .triggerChanged(let id, _, _, let terms): change(id) { $0.wait(with: terms) }
    case .triggerRejected(let id, _, _, let code): change(id) { $0.reject(code) }
    default: break
    }
  }

  /// Only forced orders and those of a liquidation trade without having been in a receipt.
  private mutating func addOrder(of trade: TradeEvent, _ origin: OrderEntry.Origin, time: Timestamp) {
    var entry: OrderEntry = OrderEntry(trade.takerOrder, of: trade.taker, in: trade.instrument, origin, placed: time)
    entry.timeInForce = .ioc
    drafts[entry.id] = OrderDraft(entry, isNew: true)
  }

  private mutating func fillMaker(_ trade: TradeEvent) {
    change(trade.makerOrder) {
      $0.fill(trade.quantity, at: trade.price, side: trade.takerSide.opposite, fee: trade.makerFee)
    }
  }

  /// An order for a combo fills in contracts of the combo, at the net price.
  private mutating func read(_ trade: ComboTradeEvent) {
    guard let first = trade.legs.first else { return }
    let takerFee: Amount = trade.legs.reduce(0) { $0 &+ $1.takerFee }
    change(first.takerOrder) { $0.fill(trade.quantity, at: trade.price, side: trade.takerSide, fee: takerFee) }
    guard self[first.makerOrder]?.instrument == trade.combo else {
      for leg in trade.legs { fillMaker(leg) }
      return
    }
    let makerFee: Amount = trade.legs.reduce(0) { $0 &+ $1.makerFee }
    change(first.makerOrder) { $0.fill(trade.quantity, at: trade.price, side: trade.takerSide.opposite, fee: makerFee) }
  }
}
