// Risk between expiries (Z1, Z2): what the scenarios, in which all forwards move together and all volatilities too, let one
// expiry cover for another.
//
// Each cell has a chain of its expiries and the sums over them, so that an order or a fill touches one expiry only. As in the
// scenarios, the worst case over every subset of the open orders is exact for losses: each of them is in one expiry.

import Pricing
import Primitives

/// What one lot of an instrument does in its expiry, or a combo's legs in one of theirs.
struct TermPart: Sendable {
  var expiry: Timestamp = 0
  /// Changes of value when the forward alone falls and rises by a quarter of the price range, weighed by Z1.
  var down: Amount = 0
  var up: Amount = 0
  /// Change of value with one more point of volatility, weighed by Z2.
  var vega: Amount = 0

  /// `ratio` of it.
  mutating func add(_ other: TermPart, times ratio: Int64) {
    down &+= ratio &* other.down
    up &+= ratio &* other.up
    vega &+= ratio &* other.vega
  }
}

/// An account's positions and open orders in one expiry.
struct ExpiryRisk: Sendable {
  /// 0: free.
  var expiry: Timestamp
  /// The next one of the cell; -1: none.
  var next: Int32 = -1
  private var down: Amount = 0
  private var up: Amount = 0
  private var vega: Amount = 0
  /// Worst cases of the orders where the forward stays, falls and rises.
  private var ordersStill: Amount = 0
  private var ordersDown: Amount = 0
  private var ordersUp: Amount = 0
  /// Vega that orders can add and take away.
  private var vegaUp: Amount = 0
  private var vegaDown: Amount = 0

  init(expiry: Timestamp, next: Int32 = -1) { (self.expiry, self.next) = (expiry, next) }

  var loss: Amount { 0 &- min(0, min(down, up)) }
  var lossWithOrders: Amount { 0 &- min(ordersStill, min(down &+ ordersDown, up &+ ordersUp)) }
  /// The most vega that it can have in either direction.
  var long: Amount { max(0, vega &+ vegaUp) }
  var short: Amount { max(0, 0 &- vega &- vegaDown) }

  var hasVega: Bool { long | short != 0 }

  /// Adds `lots` (signed) to the positions.
  mutating func hold(_ lots: Quantity, _ part: TermPart) {
    down &+= lots &* part.down
    up &+= lots &* part.up
    vega &+= lots &* part.vega
  }

  /// Adds (`sign` 1) or takes away (-1) an open order; a lot is worth `edge` more than its price.
  mutating func order(_ lots: Quantity, _ part: TermPart, edge: Amount, sign: Int64) {
    ordersStill &+= sign &* min(0, lots &* edge)
    ordersDown &+= sign &* min(0, lots &* (part.down &+ edge))
    ordersUp &+= sign &* min(0, lots &* (part.up &+ edge))
    let change = lots &* part.vega
    if change > 0 { vegaUp &+= sign &* change } else { vegaDown &+= sign &* change }
  }
}

/// Sums over the expiries of a cell.
struct TermRisk: Equatable, Sendable {
  var loss: Amount = 0
  var lossWithOrders: Amount = 0
  var long: Amount = 0
  var short: Amount = 0
  /// Expiries that have vega.
  var expiries = 0

  mutating func replace(_ old: ExpiryRisk, by new: ExpiryRisk) {
    loss &+= new.loss &- old.loss
    lossWithOrders &+= new.lossWithOrders &- old.lossWithOrders
    long &+= new.long &- old.long
    short &+= new.short &- old.short
    expiries &+= (new.hasVega ? 1 : 0) &- (old.hasVega ? 1 : 0)
  }

  /// Z2: vega of one expiry that another one's covers; none within one expiry.
  var offsetVega: Amount { expiries > 1 ? min(long, short) : 0 }
}

extension ClearingHouse {
  /// Forgets what the cell has in its expiries; their places are used again. Free ones are always the last.
  mutating func clearExpiries(_ cell: Int) {
    var place = live.cells[cell].firstExpiry
    while place >= 0, live.expiryRisks[Int(place)].expiry != 0 {
      let next = live.expiryRisks[Int(place)].next
      live.expiryRisks[Int(place)] = ExpiryRisk(expiry: 0, next: next)
      place = next
    }
    live.cells[cell].term = TermRisk()
  }

  /// The cell's place for an expiry; -1 if there is none.
  private func expiryPlace(_ cell: Int, _ expiry: Timestamp) -> Int {
    var place = live.cells[cell].firstExpiry
    while place >= 0, live.expiryRisks[Int(place)].expiry != expiry { place = live.expiryRisks[Int(place)].next }
    return Int(place)
  }

  /// The same, made if absent.
  mutating func placeOfExpiry(_ cell: Int, _ expiry: Timestamp) -> Int {
    let known = expiryPlace(cell, expiry)
    if known >= 0 { return known }
    let free = expiryPlace(cell, 0)
    if free >= 0 {
      live.expiryRisks[free].expiry = expiry
      return free
    }
    live.expiryRisks.append(ExpiryRisk(expiry: expiry, next: live.cells[cell].firstExpiry))
    live.cells[cell].firstExpiry = Int32(truncatingIfNeeded: live.expiryRisks.count - 1)
    return live.expiryRisks.count - 1
  }

  /// Sums over the expiries when all positions are in them.
  mutating func sumExpiries(_ cell: Int) {
    var term = TermRisk()
    var place = Int(live.cells[cell].firstExpiry)
    while place >= 0, live.expiryRisks[place].expiry != 0 {
      let risk = live.expiryRisks[place]
      term.replace(ExpiryRisk(expiry: risk.expiry), by: risk)
      place = Int(risk.next)
    }
    live.cells[cell].term = term
  }

  mutating func holdInTerm(_ cell: Int, instrument: Int, lots: Quantity) {
    let part = live.instruments[instrument].term
    change(cell, placeOfExpiry(cell, part.expiry)) { $0.hold(lots, part) }
  }

  mutating func orderInTerm(_ cell: Int, instrument: Int, lots: Quantity, edge: Amount, sign: Int64) {
    if live.instruments[instrument].id.isCombo {
      live.cells[cell].term.lossWithOrders &-= sign &* min(0, lots &* edge)
      for part in live.instruments[instrument].combo?.parts ?? [] { order(cell, part, lots, edge: 0, sign) }
    } else {
      order(cell, live.instruments[instrument].term, lots, edge: edge, sign)
    }
  }

  private mutating func order(_ cell: Int, _ part: TermPart, _ lots: Quantity, edge: Amount, _ sign: Int64) {
    change(cell, placeOfExpiry(cell, part.expiry)) { $0.order(lots, part, edge: edge, sign: sign) }
  }

  @inline(__always)
  private mutating func change(_ cell: Int, _ place: Int, _ body: (inout ExpiryRisk) -> Void) {
    let before = live.expiryRisks[place]
    var after = before
    body(&after)
    live.expiryRisks[place] = after
    live.cells[cell].term.replace(before, by: after)
  }

  /// The sums as they would be. The price of a combo counts for itself, its legs in each expiry at their marks.
  func term(_ cell: Int, with hypothesis: Hypothesis, edge: Amount) -> TermRisk {
    var term = live.cells[cell].term
    let instrument = hypothesis.instrument
    guard live.instruments[instrument].id.isCombo else {
      suppose(hypothesis, live.instruments[instrument].term, edge: edge, cell, &term)
      return term
    }
    let openings: Int64 = hypothesis.fills ? (hypothesis.wasResting ? -1 : 0) : 1
    term.lossWithOrders &-= openings &* min(0, hypothesis.lots &* edge)
    for part in live.instruments[instrument].combo?.parts ?? [] { suppose(hypothesis, part, edge: 0, cell, &term) }
    return term
  }

  private func suppose(
    _ hypothesis: Hypothesis, _ part: TermPart, edge: Amount, _ cell: Int, _ term: inout TermRisk
  ) {
    let place = expiryPlace(cell, part.expiry)
    let before = place >= 0 ? live.expiryRisks[place] : ExpiryRisk(expiry: part.expiry)
    var risk = before
    if hypothesis.fills { risk.hold(hypothesis.lots, part) }
    if !hypothesis.fills || hypothesis.wasResting {
      risk.order(hypothesis.lots, part, edge: edge, sign: hypothesis.fills ? -1 : 1)
    }
    term.replace(before, by: risk)
  }
}
