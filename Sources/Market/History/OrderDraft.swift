// One order while a block is read. Receipts and events each tell a part of what happened to it, and `finish` combines them.

import ClearingModel
import Primitives

struct OrderDraft {
  private(set) var entry: OrderEntry
  private let before: (price: Price?, quantity: Quantity)
  private var changes: OrderChanges
  private var isResting: Bool
  private var hasRested: Bool
  /// What the book showed at its latest event in this block.
  private var shown: Quantity?
  private var firstOutcome: OrderOutcome?
  private var lastOutcome: OrderOutcome?
  /// The limit of an amendment that did not come to rest.
  private var lastLimit: Price?
  private var lotsInBlock: Quantity = 0
  /// Each fill of a resting order follows one book event, so a second one means that the order was placed or amended.
  private var bookEventsSinceFill: Int = 0
  private var lotsSinceAmendment: Quantity = 0
  /// Whether an event of this block has given a trigger's terms.
  private var hasStatedTerms: Bool = false

  init(_ entry: OrderEntry, isNew: Bool) {
    self.entry = entry
    before = (entry.price, entry.quantity)
    changes = isNew ? .placed : []
    isResting = !isNew && entry.state == .open
    hasRested = isResting
  }

  // MARK: Receipts

  mutating func note(_ outcome: OrderOutcome, request: RequestedOrders.Request?) {
    if firstOutcome == nil { firstOutcome = outcome }
    if outcome.state == .open || outcome.remaining == 0 { lastOutcome = outcome }
    if case .amendment(let amendment) = request, outcome.state != .open { lastLimit = amendment.price }
  }

  mutating func link(_ trigger: OrderID, _ kind: LinkKind) {
    entry.linked.append(trigger)
    entry.linkKind = kind
  }

  // MARK: Events

  mutating func note(_ book: BookEvent) {
    if !hasRested, changes.contains(.placed), let placed = firstOutcome, placed.state == .open {
      entry.isIceberg = book.shown < placed.remaining
    }
    (entry.side, entry.price, shown) = (book.side, book.price, book.shown)
    isResting = book.shown > 0
    hasRested = true
    bookEventsSinceFill += 1
  }

  mutating func fill(_ lots: Quantity, at price: Price, side: Side, fee: Amount) {
    entry.side = side
    entry.filled = entry.filled.saturatingAdding(lots)
    entry.turnover &+= Int128(price) * Int128(lots)
    entry.fee = entry.fee.saturatingAdding(fee)
    lotsInBlock &+= lots
    lotsSinceAmendment = (bookEventsSinceFill > 1 ? 0 : lotsSinceAmendment) &+ lots
    bookEventsSinceFill = 0
    // An open order that trades without a book event is a fired stop. It stays open only if an event says so.
    if shown == nil { isResting = false }
    changes.insert(.filled)
  }

  mutating func fire() {
    entry.state = .open
    changes.insert(.triggered)
  }

  /// REDUCE-3: a stop that has fired is open like a resting order, although it is in no book.
  mutating func keepTrying(for remaining: Quantity) {
    entry.state = .open
    entry.remaining = remaining
    isResting = true
  }

  /// A take-profit that waits again after its attempt has not been amended. Any other trigger with new terms has.
  mutating func wait(with terms: TriggerTerms) {
    entry.state = .waiting
    entry.remaining = terms.remaining
    entry.price = terms.price
    hasStatedTerms = true
    if changes.isDisjoint(with: [.placed, .triggered]) { changes.insert(.amended) }
  }

  /// `remaining` is nil for a trigger, whose event does not give it.
  mutating func cancel(_ reason: CancelReason, remaining: Quantity?) {
    let hasLasted: Bool = hasRested || entry.state == .waiting
    entry.state = reason == .expiry || reason == .timeInForce && hasLasted ? .expired : .cancelled
    entry.cancelReason = reason
    entry.remaining = remaining ?? entry.remaining
  }

  mutating func reject(_ code: RejectionCode) {
    entry.state = .rejected
    entry.rejection = code
  }

  /// TRIG-6, TRIG-7: before protocol version 7, the quantity of a waiting trigger followed its order without an event.
  mutating func follow(_ parent: OrderEntry) {
    guard entry.state == .waiting, !hasStatedTerms else { return }
    entry.remaining = parent.linkKind == .oneCancelsOther ? parent.remaining : parent.filled
  }

  // MARK: Result

  /// Nil if the block left the order as it was.
  func finish(height: Height, time: Timestamp) -> OrderUpdate? {
    var order: OrderEntry = entry
    var changes: OrderChanges = changes
    if order.state == .open, isResting {
      order.remaining = restingLots
    } else if order.state == .open {
      // Self-trade prevention by decrement can use up an arriving order without a cancel event.
      let isPrevented: Bool = lotsInBlock == 0 || lastOutcome?.state == .cancelled
      (order.state, order.remaining) = (isPrevented ? .cancelled : .filled, 0)
      order.cancelReason = isPrevented ? .selfTrade : nil
    }
    // An amendment to a total that was filled already is a cancel, and its price never applied (AMEND-1).
    if order.cancelReason != .requested { order.price = lastLimit ?? order.price }
    if !changes.contains(.placed),
      before.price != nil && order.price != before.price || order.quantity != before.quantity
    {
      changes.insert(.amended)
    }
    if order.state.isClosed { changes.insert(.closed) }
    guard !changes.isEmpty else { return nil }
    (order.height, order.time) = (height, time)
    return OrderUpdate(order: order, changes: changes)
  }

  private var restingLots: Quantity {
    guard let shown else { return entry.remaining }
    guard entry.isIceberg else { return shown }
    guard let lastOutcome else { return max(shown, entry.remaining &- lotsInBlock) }
    return max(shown, lastOutcome.remaining &- (bookEventsSinceFill > 0 ? 0 : lotsSinceAmendment))
  }
}
