// Commands that need fresh prices, which a stall of three seconds takes away (rule 19).

import Foundation

extension Program {
  /// Repeats a command with `--json` while the network refuses it as `stalePrice`, and returns its last result.
  static func atFreshPrices(_ command: () -> Result) -> Result {
    var result = command()
    _ = Moment.wait {
      guard result.code == 1, (result.output + result.error).contains("stalePrice") else { return true }
      result = command()
      return false
    }
    return result
  }
}
