// A fraction so large that it may be a percentage without its sign. Orders refuse it, and calculations warn.

import Platform
import Primitives

package enum BareFraction {
  package static func warning(_ name: String, _ text: String, millionths: Int64) -> String {
    func number(_ scale: Int) -> String { HumanText.decimal(Decimal.format(millionths, scale: scale)) }
    return "\(name) \(printable(text)) is read as \(number(4))%; write \(number(6))% if you meant a percentage"
  }
}
