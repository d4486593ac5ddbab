// What the option chain reads off the node's marks and Greeks of one expiry.

import APIModel
import Pricing
import Primitives

extension ExpiryGreeksDocument {
  /// By instrument name.
  var contracts: [String: Mark] { Dictionary(instruments.map { ($0.instrument, $0) }) { first, _ in first } }

  /// How much of a move of the index reaches the settlement price, in the units of a delta. It is 1 until the settlement
  /// window, and then falls. That is the delta of the future, and by put-call parity that of a call less that of its put.
  /// Nil if the expiry lists neither.
  var openShare: Int64? {
    let deltas = contracts.compactMapValues { Decimal.parse($0.delta ?? "", scale: TheoreticalPrice.deltaScale) }
    for (name, delta) in deltas.sorted(by: { $0.key < $1.key }) where !name.hasSuffix("-P") {
      guard name.hasSuffix("-C") else { return delta }
      let putName = String(name.dropLast()) + "P"
      if let put = deltas.first(where: { $0.key == putName }) { return delta.subtracting(put.value) }
    }
    return nil
  }
}
