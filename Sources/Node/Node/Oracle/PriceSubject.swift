// COIN-2: what a supplied price is for. Under an underlying's symbol it is for a contract, and under its coin's for one coin.

import APIModel
import Clearing
import Platform
import Primitives

struct PriceSubject {
  let underlying: UnderlyingID
  private let sizeExponent: Int

  /// Nil unless the name is an underlying, or the coin of exactly one.
  init?(_ name: String, underlyings: [UnderlyingTerms]) {
    if let exact = try? InstrumentName.resolve(underlying: name, underlyings: underlyings) {
      (underlying, sizeExponent) = (exact, 0)
      return
    }
    let places = underlyings.indices.filter { underlyings[$0].coin == name.uppercased() }
    guard places.count == 1 else { return nil }
    (underlying, sizeExponent) = (UnderlyingID(truncatingIfNeeded: places[0]), underlyings[places[0]].sizeExponent)
  }

  /// Of a contract. A coin's price is multiplied before it is rounded.
  func price(_ text: String) throws(TypedValueError) -> Price {
    guard sizeExponent > 0 else { return try TypedDecimal.money(text, rounding: .nearest) }
    return try TypedDecimal.parse(text, scale: Decimal.moneyScale + sizeExponent, rounding: .nearest)
  }
}
