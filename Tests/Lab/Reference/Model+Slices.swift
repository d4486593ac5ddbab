// The sizes, orders and fees of forced sales: LIQ-4 and LIQ-5.

import Clearing
import Primitives

extension Model {
  func sliceLots(_ id: InstrumentID, _ held: Quantity) -> Quantity {
    let part = Int128(abs(held)) * Int128(inForce.liquidation.sliceShare) / Self.million
    let amount = inForce.liquidation.sliceAmount / max(1, index(underlying(id)) / 1_000)
    return wholeLots(max(1, part, Int128(amount)), id, held)
  }

  /// LIQ-5.
  func liquidationFee(_ id: InstrumentID, _ lots: Int128, premium: Int128) -> Int128 {
    let fee = openIndex(id) * lots * Int128(inForce.liquidation.fee) / (1_000 * Self.million)
    return id.kind == .future ? fee : min(fee, premium * Int128(inForce.liquidation.feeCap) / Self.million)
  }

  /// An immediate order at the mark.
  func closing(_ lots: Quantity, of id: InstrumentID, _ account: AccountID) -> Order {
    Order(
      id: 0, account: account, instrument: id, side: state.position(account, id).quantity > 0 ? .sell : .buy,
      price: (state.values[id]?.mark ?? 0) * 1_000, quantity: lots, remaining: lots, priority: 0,
      timeInForce: .ioc, placed: state.timestamp, reduceOnly: false, postOnly: false, slides: false,
      selfTrade: .cancelMaker, label: 0, isQuote: false)
  }

  /// MARK-1: the part of the index that can still move the instrument.
  private func openIndex(_ id: InstrumentID) -> Int128 {
    Int128(index(underlying(id))) * (state.sources[id]?.expectation?.open ?? 1_000_000) / 1_000_000
  }

  /// So many lots of a position, up to whole lots of the instrument.
  func wholeLots(_ lots: Int128, _ id: InstrumentID, _ held: Quantity) -> Quantity {
    let lot = Int128(state.instruments[id]?.lot ?? 1)
    return Int64(min(Int128(abs(held)), (lots + lot - 1) / lot * lot))
  }
}
