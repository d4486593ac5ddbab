// The sums of a cell that are the same in every scenario, and the changes that an order or a fill makes to a cell.
//
// The charges of the margin are levied on these sums. As in Cells.swift, they are exact in 64 bits.

public import Primitives

/// An account's position and open orders in one instrument.
public struct HeldLots: Sendable {
  /// The lots of the position, which are negative if it is short.
  public var quantity: Quantity = 0
  /// The lots in its buy orders and in its sell orders, without a sign.
  public var buys: Quantity = 0
  public var sells: Quantity = 0

  /// The lots that would be long if every buy order filled.
  var worstLong: Quantity { max(0, buys &+ quantity) }
  /// The lots that would be short if every sell order filled.
  var worstShort: Quantity { max(0, sells &- quantity) }

  public func open(_ side: Side) -> Quantity { side == .buy ? buys : sells }

  /// The lots of the position that a new order of this side could still close, beside the orders that rest. It is
  /// negative if those are more than the position.
  public func closable(_ side: Side) -> Quantity { side == .buy ? -quantity - buys : quantity - sells }
}

/// An order that opens or closes, a position that changes, or both at once.
struct CellChange: Sendable {
  let instrument: InstrumentIndex
  /// The account's lots in the instrument before the change.
  let held: HeldLots
  /// The signed lots that the position gains, and the change of its entry value.
  var filled: Quantity = 0
  var paid: Amount = 0
  /// The lots of an order at `price`, negative for a sell order. They open if `sign` is 1, and close if it is -1.
  var ordered: Quantity = 0
  var price: Price = 0
  var sign: Int64 = 1
}

/// The sums of one account in one underlying that do not depend on the scenario.
struct CellSums: Equatable, Sendable {
  /// The value of the positions at their marks. Futures count less their entry values.
  var value: Amount = 0
  /// The value of the options alone.
  var optionValue: Amount = 0
  /// The short options, haircuts, sags and futures, each as if every order that adds to it had filled.
  var charges: LotCharge = LotCharge()
  /// The delta of the positions, in millionths of a lot of the underlying.
  var delta: Int64 = 0
  /// The delta of the open orders that would raise it, and the negative delta of those that would lower it.
  var deltaUp: Int64 = 0
  var deltaDown: Int64 = 0
  /// The lots in open orders, whose fees the initial margin includes. A combo counts with the lots of all its legs.
  var orderLots: Quantity = 0
  /// What the orders that pay a price would pay if they filled.
  var orderPremium: Amount = 0
  /// What the orders at better prices than the mark would gain. A fill pays that only once, so it must not lower a
  /// raise (RAISE-1).
  var orderGain: Amount = 0
  /// The risk between expiries.
  var term: TermRisk = TermRisk()

  /// The value of the options and the premiums of the orders. It is nil unless the cell can hold only long options,
  /// whichever of its orders fill.
  @inline(__always) var premiumsAtRisk: Int128? {
    charges.short | charges.futures == 0 ? Int128(optionValue) + Int128(orderPremium) : nil
  }

  /// Adds signed lots to the positions, but not to the charges. `paid` is their entry value.
  @inline(__always)
  mutating func hold(_ lots: Quantity, paid: Amount, _ lot: LotRisk) {
    value &+= lot.value(of: lots, paid: paid)
    if lot.isOption || lot.isCombo { optionValue &+= lots &* lot.mark }
    delta &+= lots &* lot.delta
  }

  /// Adds an order of signed lots if `sign` is 1, and takes it away if it is -1. The charges stay as they are.
  @inline(__always)
  mutating func order(_ lots: Quantity, at price: Price, sign: Int64, _ lot: LotRisk) {
    let change = lots &* lot.delta
    if change > 0 { deltaUp &+= sign &* change } else { deltaDown &+= sign &* change }
    orderLots &+= sign &* abs(lots) &* lot.weight
    orderPremium &+= sign &* max(0, lots &* (price / Limits.pricePerLot))
    if !Mutant.has(.raiseCreditsOrderPrice) { orderGain &+= sign &* max(0, lots &* lot.edge(over: price)) }
  }

  /// Applies a change to all sums except `term`, which needs the cell's list of expiries.
  mutating func apply(_ change: CellChange, _ lot: LotRisk) {
    hold(change.filled, paid: change.paid, lot)
    order(change.ordered, at: change.price, sign: change.sign, lot)
    var after = change.held
    after.quantity &+= change.filled
    let opened = change.sign &* abs(change.ordered)
    if change.ordered > 0 { after.buys &+= opened } else { after.sells &+= opened }
    charges.add(lot.bought, times: after.worstLong &- change.held.worstLong)
    charges.add(lot.sold, times: after.worstShort &- change.held.worstShort)
  }
}
