// Text for a seat's amounts, which can exceed 64 bits.

import Platform
import Primitives

public enum WideAmount {
  /// With all six decimals, as in JSON documents: "-1234.500000".
  public static func plain(_ amount: some BinaryInteger) -> String {
    let digits: String = String(amount.magnitude)
    let padded: String = String(repeating: "0", count: max(0, Decimal.moneyScale + 1 - digits.count)) + digits
    return "\(amount < 0 ? "-" : "")\(padded.dropLast(Decimal.moneyScale)).\(padded.suffix(Decimal.moneyScale))"
  }

  /// For people: "-1234.5 USD".
  public static func text(_ amount: some BinaryInteger) -> String { HumanText.decimal(plain(amount)) + " USD" }
}

func usd(_ amount: some BinaryInteger) -> String { WideAmount.text(amount) }
