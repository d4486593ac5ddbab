// DEFAULT-1 and DEFAULT-2: what the house may pay to close out one account, beyond the debt itself.
//
// The budget follows the debt, so a small debt unlocks little. Any part of the positions gets its share of the budget, so
// splitting an account or a bid gains nothing.

public import Ledger
public import Primitives
public import Wire

/// The costs of one close-out. It lasts as long as the account's liquidation.
public struct CloseOutRecord: TableRecord {
  /// The largest maintenance margin at the start of a turn, and that of the latest turn.
  public private(set) var peakMargin: Amount = 0
  public private(set) var lastMargin: Amount = 0
  /// What slices and their trading fees have added to the debt.
  public private(set) var slippage: Amount = 0
  /// What the insurance fund has paid to bidders and backstop providers.
  public private(set) var rewards: Amount = 0
  /// Whether the latest turn found that other liquidations had used the book first.
  public private(set) var isQueued: Bool = false

  init() {}

  /// The range of the budget for positions with this maintenance margin.
  static func leastBudget(for margin: Amount) -> Amount { margin / 100 }
  public static func largestBudget(for margin: Amount) -> Amount { margin / 10 }

  mutating func beginTurn(margin: Amount, isQueued: Bool) {
    (peakMargin, lastMargin, self.isQueued) = (max(peakMargin, margin), margin, isQueued)
  }

  mutating func spend(slippage: Amount = 0, reward: Amount = 0) {
    self.slippage = self.slippage.saturatingAdding(max(0, slippage))
    rewards = rewards.saturatingAdding(max(0, reward))
  }

  public var spent: Amount { slippage.saturatingAdding(rewards) }

  /// DEFAULT-4: whether the account waits behind others, or its margin has fallen by more than 1 % since the latest turn began.
  func isProgressing(margin: Amount) -> Bool { isQueued || margin < lastMargin - lastMargin / 100 }

  /// The most that closing all remaining positions may cost. Beyond the least budget, `funds` have to cover the debt first.
  func limit(debt: Amount, margin: Amount, funds: Amount) -> Amount {
    guard peakMargin > 0 else { return 0 }
    let wanted = Mutant.has(.budgetIgnoresDebt) ? peakMargin : debt - slippage
    let budget = min(max(wanted, Self.leastBudget(for: peakMargin)), Self.largestBudget(for: peakMargin))
    let share = Amount(clamping: Int128(budget) * Int128(margin) / Int128(peakMargin))
    return max(0, min(share, budget - spent, max(funds - debt, Self.leastBudget(for: margin))))
  }

  public func encode(to writer: inout WireWriter) {
    for amount in [peakMargin, lastMargin, slippage, rewards] { writer.write(amount) }
    writer.write(isQueued)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    peakMargin = max(0, try reader.read())
    lastMargin = max(0, try reader.read())
    slippage = max(0, try reader.read())
    rewards = max(0, try reader.read())
    isQueued = try reader.readBool()
  }
}
