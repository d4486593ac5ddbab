// The quantities in which a liquidation closes a position.

import Primitives
import Trading

extension Trading {
  /// The lots of which every trade in an instrument is a multiple.
  func lotSize(of number: InstrumentIndex, in market: MarketState) -> Quantity {
    max(1, record(of: number, in: market).lot)
  }

  /// Rounds `lots` up to the instrument's lot size, but not beyond the position `held`, whose sign does not matter.
  func wholeLots(_ lots: Int128, of number: InstrumentIndex, held: Quantity, in market: MarketState) -> Quantity {
    let size = Int128(lotSize(of: number, in: market))
    let rounded = (lots + size - 1) / size * size
    return Quantity(clamping: min(Int128(held.magnitude), rounded))
  }

  /// The lots that one turn offers to the book. By default that is a fifth of the position, or 100,000 USD of the index if
  /// that is more, so that a small position goes at once (STOP-5).
  func sliceLots(of number: InstrumentIndex, held: Quantity, in market: MarketState) -> Quantity {
    let terms = market.terms.liquidation
    let indexPerLot = max(1, market.marks.index(under: number) / Limits.lotsPerContract)
    let byShare = Int128(held.magnitude) * Int128(terms.sliceShare) / Ppm.million
    let byAmount = Int128(terms.sliceAmount / indexPerLot)
    let slice = min(Int128(held.magnitude), max(1, byShare, byAmount))
    return wholeLots(slice, of: number, held: held, in: market)
  }
}
