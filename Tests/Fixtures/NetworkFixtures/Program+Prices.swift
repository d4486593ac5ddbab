// Commands that need fresh prices, which a stall of three seconds takes away (rule 19).

import Foundation

extension Program {
  /// Repeats a command while the network refuses it as `stalePrice`, and returns its last result.
  static func atFreshPrices(_ command: () -> Result) -> Result {
    var result = command()
    _ = Moment.wait {
      guard result.hasStalePrice else { return true }
      result = command()
      return false
    }
    return result
  }
}
