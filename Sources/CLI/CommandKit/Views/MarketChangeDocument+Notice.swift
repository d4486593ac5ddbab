// A decided change of the market, as the screens announce it.

package import APIModel
import Platform

extension MarketChangeDocument {
  /// One line for a change whose notice is running.
  package var notice: String { "from \(HumanText.time(from)): \(summary)" }
}
