// What the engine derives from its tables to be fast: books, holdings, risk arrays, sets of used nonces. It can be
// rebuilt from the tables at any time, and no outcome depends on how it came about.

import Ledger
import Primitives

/// An account in memory; its place in the array is the account's number.
struct LiveAccount: Sendable {
  /// Slot of its record.
  var slot: Int32
  /// Number of the account whose sub-account it is; -1 for a main account.
  var owner: Int32 = -1
  var openOrders = 0
  /// Lots held and lots in open orders, over all instruments.
  var grossLots: Quantity = 0
  var holdings = HoldingPlaces()
  /// The risk epoch in which equity was last found to cover the initial margin (0: unknown).
  var coveredEpoch: UInt64 = 0
  var id: AccountID
  /// The block in which the prices of all its holdings were found to permit `freshUse` (`.max`: none), and the holding whose
  /// price did not the last time (-1: none).
  var freshAt = Height.max
  var staleHolding: Int32 = -1
  var freshUse: PriceUse = .trade
  /// Place of the record of its commands while those of a block are gathered; -1: none.
  var commandPlace: Int32 = -1
  /// The block in which none of its holdings was found to stand on a degraded surface (`.max`: none).
  var soundAt = Height.max

  init(id: AccountID, slot: Int32) {
    self.id = id
    self.slot = slot
  }
}

/// Places of an account's holdings in `LiveState.holdings`, ascending by instrument number.
struct HoldingPlaces: RandomAccessCollection, Sendable {
  private struct Entry: Sendable {
    var instrument: Int32
    var place: Int32
  }
  private var entries: [Entry] = []

  var startIndex: Int { 0 }
  var endIndex: Int { entries.count }
  subscript(index: Int) -> Int32 { entries[index].place }

  /// The first entry whose instrument is not lower.
  private func position(of instrument: Int32) -> Int {
    var (first, count) = (0, entries.count)
    while count > 0 {
      let half = count / 2
      let isLower = entries[first + half].instrument < instrument
      (first, count) = isLower ? (first + half + 1, count - half - 1) : (first, half)
    }
    return first
  }

  func place(in instrument: Int32) -> Int32? {
    let index = position(of: instrument)
    return index < entries.count && entries[index].instrument == instrument ? entries[index].place : nil
  }

  /// The account must have no holding in the instrument.
  mutating func insert(_ place: Int32, in instrument: Int32) {
    entries.insert(Entry(instrument: instrument, place: place), at: position(of: instrument))
  }

  mutating func remove(in instrument: Int32) {
    let index = position(of: instrument)
    if index < entries.count, entries[index].instrument == instrument { entries.remove(at: index) }
  }
}

/// What an account has in one instrument: position and open orders. There are millions of them, so they are kept small.
struct Holding: Sendable {
  var account: Int32
  var instrument: Int32
  /// Slot of its position record; -1: none.
  var positionSlot: Int32 = -1
  /// Places of its quotes among the orders, from 1 on; 0 for none. An account has at most `Limits.maxOpenOrders`.
  private var bidPlace: UInt16 = 0
  private var askPlace: UInt16 = 0
  var quantity: Quantity = 0
  var entry: Amount = 0
  var buyLots: Quantity = 0
  var sellLots: Quantity = 0
  /// In no particular order.
  private(set) var orders: [OrderID] = []

  init(account: Int32, instrument: Int32) { (self.account, self.instrument) = (account, instrument) }

  /// Its quotes; 0 for none.
  var bidQuote: OrderID { bidPlace == 0 ? 0 : orders[Int(bidPlace) - 1] }
  var askQuote: OrderID { askPlace == 0 ? 0 : orders[Int(askPlace) - 1] }

  var lots: HeldLots { HeldLots(quantity: quantity, buys: buyLots, sells: sellLots) }
  var isEmpty: Bool { quantity == 0 && orders.isEmpty }
  func openLots(_ side: Side) -> Quantity { side == .buy ? buyLots : sellLots }

  /// `spare`: memory of lists that are empty, for the first order here.
  mutating func add(_ id: OrderID, _ order: OrderRecord, _ spare: inout [[OrderID]]) {
    if orders.isEmpty, let memory = spare.popLast() { orders = memory }
    orders.append(id)
    if order.quote { setQuote(order.side, orders.count) }
  }

  mutating func remove(_ id: OrderID, _ order: OrderRecord, _ spare: inout [[OrderID]]) {
    if order.quote { setQuote(order.side, 0) }
    // Most are cancelled young.
    guard let place = orders.lastIndex(of: id) else { return }
    let last = UInt16(truncatingIfNeeded: orders.count)
    if bidPlace == last { bidPlace = UInt16(truncatingIfNeeded: place + 1) }
    if askPlace == last { askPlace = UInt16(truncatingIfNeeded: place + 1) }
    orders.swapAt(place, orders.count - 1)
    orders.removeLast()
    guard orders.isEmpty else { return }
    if spare.count < 1_024, orders.capacity <= 1_024 { spare.append(orders) }
    orders = []
  }

  /// Its orders are these from now on: some of those that it had.
  mutating func keep(_ left: [OrderID]) {
    let (bid, ask) = (bidQuote, askQuote)
    orders = left
    setQuote(.buy, bid == 0 ? 0 : (left.firstIndex(of: bid) ?? -1) + 1)
    setQuote(.sell, ask == 0 ? 0 : (left.firstIndex(of: ask) ?? -1) + 1)
  }

  private mutating func setQuote(_ side: Side, _ place: Int) {
    let place = UInt16(truncatingIfNeeded: place)
    if side == .buy { bidPlace = place } else { askPlace = place }
  }

  /// So many more lots are in open orders.
  mutating func open(_ lots: Quantity, _ side: Side) { if side == .buy { buyLots &+= lots } else { sellLots &+= lots } }
}

struct LiveInstrument: Sendable {
  var id: InstrumentID
  var slot: Int32
  var kind: InstrumentKind
  var underlying: Int
  var bids = BookSide(.buy)
  var asks = BookSide(.sell)
  /// Mark price per lot; nil before the first.
  var mark: Amount?
  /// Change of a contract's value for a change of the underlying, in 1e-6.
  var delta: Int64 = 0
  /// Change of value per lot with one more point of volatility.
  var vega: Amount = 0
  var priced = KnownStanding()
  /// MARK-1: what its mark stands on; nil for a combo, and outside the settlement window.
  var forecast: SettlementForecast?
  /// Y4, of an option or of a leg.
  var isDegraded = false
  var trades: [TradeView] = []
  /// Nil for what can be held.
  var combo: LiveCombo?
  /// Contracts in one of it: more than one for a combo.
  var weight: Int64 = 1

  init(id: InstrumentID, kind: InstrumentKind, slot: Int32) {
    self.id = id
    self.kind = kind
    self.slot = slot
    underlying = Int(id.underlying)
  }
}

/// All series of one expiry of one underlying.
struct ExpiryGroup: Sendable {
  var key: FeedKey
  var instruments: [Int32] = []
  /// The prices and the range that marks and scenarios were computed from.
  var source: FeedRecord?
  var range: Int64 = 0
  /// SURF-1: whether they were computed under the rule for smooth smiles.
  var isSmooth: Bool = false
  /// MARK-1: the forecast that they were computed from, and the index record that it was derived for.
  var forecast: SettlementForecast?
  var forecastIndex: FeedRecord?
}

struct AccountNumberAndLabel: WordHashable, Sendable {
  var account: Int32
  var label: UInt32
  var wordHash: UInt64 { WordHash.hash(UInt64(label), UInt64(UInt32(bitPattern: account))) }
}

struct AccountNumberAndClient: WordHashable, Sendable {
  var account: Int32
  var client: UInt64
  var wordHash: UInt64 { WordHash.hash(client, UInt64(UInt32(bitPattern: account))) }
}

/// A change of the derived state that a transaction made and may have to take back.
enum LiveUndo: Sendable {
  case added(OrderID, OrderRecord)
  case removed(OrderID, OrderRecord)
  case resized(OrderID, OrderRecord, now: Quantity)
  case position(account: Int32, instrument: Int32, quantity: Quantity, entry: Amount)
  case client(AccountNumberAndClient)
  case nonce(AccountNumberAndClient)
  /// The last of an instrument's kept trades.
  case traded(instrument: Int32)
  case listed(InstrumentID)
  /// A combo is gone; its orders went before.
  case retired(InstrumentID)
  case triggerAdded(OrderID, TriggerRecord)
  case triggerRemoved(OrderID, TriggerRecord)
  /// An owner has so many more orders that follow volatilities.
  case followed(owner: Int32, change: Int)
  /// It became a sub-account.
  case owned(account: Int32)
  /// Its equity was found to cover its initial margin.
  case covered(account: Int32)
}

/// While many orders are cancelled: each leaves a gap in the list of its holding and in its book, and all are closed together.
struct Gaps: Sendable {
  /// Holdings with fewer orders leave none.
  var least: Int
  var holdings: [Int32] = []
}

struct LiveState: Sendable {
  static let slots = 40

  var accounts: [LiveAccount] = []
  var instruments: [LiveInstrument] = []
  var instrumentNumbers: [InstrumentID: Int32] = [:]
  var holdings: [Holding] = []
  var freeHoldings: [Int32] = []
  /// Memory of lists of orders.
  var spareOrders: [[OrderID]] = []
  var gaps: Gaps?
  /// Place of the holding that was changed last: mostly the next question is about it.
  var recentHolding = 0
  /// Instrument numbers that are free, and those of the combos.
  private var freeInstruments: [Int32] = []
  var combos: [Int32] = []
  /// Rule 30: places of combos, of orders that follow volatilities and of triggers, by owner.
  var comboPlaces = Places()
  var followerPlaces = Places()
  var triggerPlaces = Places()
  /// Ascending by key.
  var groups: [ExpiryGroup] = []

  var margin: PortfolioMargin
  /// The risk epoch, which grows whenever prices change.
  var epoch: UInt64 { margin.epoch }
  /// By underlying; 0 before the first round.
  var index: [Price]
  /// DSR-7: whether any underlying has an outage add-on.
  var hasOutageAddOn: Bool = false

  /// Rounds of each index that are kept for settlement, ascending.
  var history: [[Round]]

  var nonces: Set<AccountNumberAndClient> = []
  var clients: [AccountNumberAndClient: OrderID] = [:]
  /// Open orders that have a label.
  var labels: [AccountNumberAndLabel: Set<OrderID>] = [:]
  var transactions: [AccountNumberAndClient: Digest] = [:]
  /// Slots of the records of commands, oldest first from `commandStart` on.
  var commandQueue: [Int32] = []
  var commandStart = 0
  /// Orders and triggers that end by themselves, by time and by height.
  var timed = TimedOrders()
  var heights = TimedOrders()
  /// Ends of leases by account number.
  var leases = TimedOrders()
  /// P4: ends of acceptances by account number.
  var acceptances = TimedOrders()
  /// CUSTODY-6: times from which withdrawals that wait may be authorised, by their numbers.
  var withdrawals = TimedOrders()
  var triggers = TriggerQueues()
  var undo: [LiveUndo] = []
  /// There is a savepoint, so changes are noted.
  var hasSavepoint = false
  /// Over the accounts as the last block left them; empty until a block is sealed or somebody asks.
  var balances = SumTree()

  init(_ terms: MarketTerms, epoch: UInt64 = 1) {
    let underlyings = terms.underlyings.count
    index = Array(repeating: 0, count: underlyings)
    margin = PortfolioMargin(underlyings: underlyings, risk: terms.risk, epoch: epoch)
    history = Array(repeating: [], count: underlyings)
  }

  mutating func addUnderlying(risk: RiskParameters) {
    index.append(0)
    history.append([])
    margin.addUnderlying(risk: risk)
  }

  /// Memory for what is about to be indexed, so that nothing has to grow and move.
  mutating func reserve(instruments: Int, holdings: Int) {
    self.instruments.reserveCapacity(instruments)
    instrumentNumbers.reserveCapacity(instruments)
    margin.lots.reserve(instruments)
    self.holdings.reserveCapacity(holdings)
  }

  /// Takes in an instrument, under a number that nothing has any more if there is one: instruments come and go every day.
  mutating func add(_ instrument: LiveInstrument) -> Int32 {
    let number = freeInstruments.popLast() ?? Int32(truncatingIfNeeded: instruments.count)
    if Int(number) < instruments.count {
      instruments[Int(number)] = instrument
    } else {
      instruments.append(instrument)
    }
    margin.reset(instrument: Int(number), to: instrument.id)
    instrumentNumbers[instrument.id] = number
    return number
  }

  /// Gives a number free, and the memory of its books.
  mutating func drop(_ number: Int32) {
    let id = instruments[Int(number)].id
    instrumentNumbers[id] = nil
    instruments[Int(number)] = LiveInstrument(id: id, kind: .future, slot: -1)
    margin.reset(instrument: Int(number), to: id)
    freeInstruments.append(number)
  }

  /// Most changes are never taken back: they are noted only where they could be.
  mutating func note(_ change: @autoclosure () -> LiveUndo) { if hasSavepoint { undo.append(change()) } }

  /// No savepoint is used any more.
  mutating func forgetUndo() {
    undo.removeAll(keepingCapacity: true)
    hasSavepoint = false
  }
}

/// What ends at a time or height, earliest first: a binary heap. Orders that ended before stay in it until they come up.
struct TimedOrders: Sendable {
  struct Entry: Sendable {
    var time: Int64
    var order: OrderID
    func isBefore(_ other: Entry) -> Bool { time != other.time ? time < other.time : order < other.order }
  }
  var heap: [Entry] = []

  mutating func insert(_ order: OrderID, at time: Int64) {
    heap.append(Entry(time: time, order: order))
    var child = heap.count - 1
    while child > 0 {
      let parent = (child - 1) / 2
      guard heap[child].isBefore(heap[parent]) else { return }
      heap.swapAt(child, parent)
      child = parent
    }
  }

  /// The next order that ends at or before `time`.
  mutating func next(until time: Int64) -> Entry? {
    guard let first = heap.first, first.time <= time else { return nil }
    heap.swapAt(0, heap.count - 1)
    heap.removeLast()
    var parent = 0
    while true {
      var least = parent
      for child in [2 * parent + 1, 2 * parent + 2] where child < heap.count && heap[child].isBefore(heap[least]) {
        least = child
      }
      guard least != parent else { return first }
      heap.swapAt(parent, least)
      parent = least
    }
  }
}
