// A funding rate in words, as the commands and the pages show it.

import Platform
import Primitives

public enum FundingText {
  /// The decimals of a rate in the API.
  static let scale: Int = 9

  /// Such as "0.0046% in 8 h, longs pay", for a rate of "0.000045662".
  public static func describe(_ rate: String) -> String {
    Decimal.parse(rate, scale: scale).map(describe(ppb:)) ?? printable(rate)
  }

  public static func describe(ppb: Int64) -> String {
    // A ten-thousandth of a percent is 1,000 ppb.
    let steps = Int64(clamping: (ppb.magnitude + 500) / 1_000)
    let payer = steps == 0 ? "" : ppb > 0 ? ", longs pay" : ", shorts pay"
    return "\(Decimal.format(steps, scale: 4))% in 8 h\(payer)"
  }
}
