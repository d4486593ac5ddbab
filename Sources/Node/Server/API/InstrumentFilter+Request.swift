// The query parameters that narrow a list of instruments, orders or positions.

import APIModel
import Clearing
import Hummingbird

extension InstrumentFilter {
  init(
    _ request: Request, underlyings: [UnderlyingTerms], parameters: [Parameter] = Parameter.allCases
  ) throws(APIError) {
    do {
      try self.init(underlyings: underlyings) {
        parameters.contains($0) ? request.uri.queryParameters[$0.rawValue[...]].map { String($0) } : nil
      }
    } catch {
      throw .malformed(error.description, hint: "Correct or omit the filter.")
    }
  }
}

extension AccountView {
  /// Removes the positions, orders and triggers in other instruments. Balances and margin still cover the whole account.
  mutating func keep(where isWanted: (InstrumentID) -> Bool) {
    positions.removeAll { !isWanted($0.instrument) }
    orders.removeAll { !isWanted($0.instrument) }
    triggers.removeAll { !isWanted($0.order.instrument) }
  }
}
