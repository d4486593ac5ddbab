// What the house may pay to close out one account, beyond the debt itself (DEFAULT-1, DEFAULT-2).
//
// The budget follows the debt, so a small debt unlocks little. Any part of the positions gets its share of the budget, so
// splitting an account or a bid gains nothing.

public import Ledger
public import Primitives
public import Wire

/// The costs of one close-out. It lasts as long as the account's liquidation.
public struct CloseOutRecord: TableRecord {
  /// The budget lies between a hundredth and a tenth of the maintenance margin.
  private static let leastBudgetDivisor: Amount = 100
  private static let largestBudgetDivisor: Amount = 10
  /// A sale counts as progress if it closes more than a hundredth (DEFAULT-4).
  static let progressDivisor: Amount = 100

  /// The largest maintenance margin at the start of a turn.
  public private(set) var peakMargin: Amount = 0
  /// The maintenance margin at the start of the latest turn.
  public private(set) var lastMargin: Amount = 0
  /// What slices and their trading fees have added to the debt.
  public private(set) var slippage: Amount = 0
  /// What the insurance fund has paid to bidders and backstop providers.
  public private(set) var rewards: Amount = 0
  /// Whether the latest turn found that other liquidations had used the book first.
  public private(set) var isQueued: Bool = false

  init() {}

  /// The range of the budget for positions with this maintenance margin.
  static func leastBudget(for margin: Amount) -> Amount { margin / leastBudgetDivisor }
  public static func largestBudget(for margin: Amount) -> Amount { margin / largestBudgetDivisor }

  mutating func beginTurn(margin: Amount, isQueued: Bool) {
    peakMargin = max(peakMargin, margin)
    lastMargin = margin
    self.isQueued = isQueued
  }

  mutating func spend(slippage: Amount = 0, reward: Amount = 0) {
    self.slippage = self.slippage.saturatingAdding(max(0, slippage))
    rewards = rewards.saturatingAdding(max(0, reward))
  }

  public var spent: Amount { slippage.saturatingAdding(rewards) }

  /// Whether the account waits behind others, or its margin has fallen by more than 1 % since the latest turn began (DEFAULT-4).
  func isProgressing(margin: Amount) -> Bool { isQueued || margin < lastMargin - lastMargin / Self.progressDivisor }

  /// The most that closing all remaining positions may cost. Beyond the least budget, `funds` have to cover the debt first.
  func limit(debt: Amount, margin: Amount, funds: Amount) -> Amount {
    guard peakMargin > 0 else { return 0 }
    // Slippage is left out of the debt, or spending the budget would raise it.
    let wanted = debt - slippage
    let budget = min(max(wanted, Self.leastBudget(for: peakMargin)), Self.largestBudget(for: peakMargin))
    let shareOfRemaining = Amount(clamping: Int128(budget) * Int128(margin) / Int128(peakMargin))
    let unspent = budget - spent
    let affordable = max(funds - debt, Self.leastBudget(for: margin))
    return max(0, min(shareOfRemaining, unspent, affordable))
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
