// Warnings about a gap allowance that permits no leverage (GAP-2). Traders then need equity for a move of a third, which
// is about twice the initial margin that they are shown.

public import ClearingModel
import Platform
import Primitives

public enum AllowanceWarnings {
  /// Less than 1,000 USD counts as none. It would not carry a tenth of one future at 100,000 USD on initial margin.
  static let usefulAllowanceMin: Amount = 1_000_000_000

  /// A sentence for the underlyings whose allowance is too small, and one for those whose allowance is full.
  ///
  /// - Parameter gaps: By underlying, as the engine gives them.
  public static func sentences(_ gaps: [GapView], underlyings: [UnderlyingTerms]) -> [String] {
    var small: [String] = []
    var full: [String] = []
    for (gap, underlying) in zip(gaps, underlyings) {
      if gap.allowance < usefulAllowanceMin {
        small.append(underlying.symbol)
      } else if max(gap.fall, gap.rise) >= gap.allowance {
        full.append(underlying.symbol)
      }
    }
    var sentences: [String] = []
    if !small.isEmpty {
      sentences.append(
        "the gap allowance of \(small.joined(separator: ", ")) is below \(usd(usefulAllowanceMin)) and permits no "
          + "leverage: equity must cover a move of a third; pay into the funds, or propose risk.gapAllowance.SYMBOL")
    }
    if !full.isEmpty {
      sentences.append(
        "the gap allowance of \(full.joined(separator: ", ")) is full and permits no further leverage; "
          + "`novation risk stress` shows the exposure")
    }
    return sentences
  }

  static func usd(_ amount: Amount) -> String { HumanText.decimal(money(amount)) + " USD" }
}

extension GenesisFile {
  /// Nil unless the funds, which are each underlying's first allowance, permit no leverage. A test network starts with a
  /// fixed allowance, and a shard or a resumed chain takes its allowances from elsewhere.
  public var allowanceWarning: String? {
    guard network != "test", resume == nil, anchor == nil, protocolVersion ?? 1 >= 4, liquidation?.enabled != false
    else { return nil }
    var funds: Amount = 0
    for text in [liquidation?.insurance, liquidation?.houseCapital] {
      funds = funds.saturatingAdding(text.flatMap { try? TypedDecimal.money($0) } ?? 0)
    }
    guard funds < AllowanceWarnings.usefulAllowanceMin else { return nil }
    return "the gap allowance starts at the funds of \(AllowanceWarnings.usd(funds)) and permits no leverage: equity "
      + "must cover a move of a third; `novation genesis create --insurance USD --house-capital USD` sets the funds"
  }
}
