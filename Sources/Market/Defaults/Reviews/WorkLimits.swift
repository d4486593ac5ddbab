// How many accounts a block reviews (WATCH-3) and cures (STOP-8), and what it needs to know to choose them.

import Primitives

/// The limits that tests make small, so that a market of a few accounts reaches them. They are rules, and are not stored: every
/// node of a network has to keep the standard ones.
public struct WorkLimits: Sendable {
  /// A block reviews one account for each such time since its parent, so the work per second is even.
  private static let timePerReview: Timestamp = Duration64.millisecond / 10

  private let reviewsPerBlock: ClosedRange<Int>
  /// The units of work that a block has for cures.
  let cureWork: Int

  public init(reviewsPerBlock: ClosedRange<Int> = 64...512, cureWork: Int = 16_384) {
    precondition(cureWork > 0, "a block has to begin at least one cure")
    self.cureWork = cureWork
    precondition(reviewsPerBlock.lowerBound > 0, "a block has to review at least one account")
    self.reviewsPerBlock = reviewsPerBlock
  }

  func reviews(after elapsed: Timestamp) -> Int {
    let share = Int(clamping: elapsed / Self.timePerReview)
    return min(max(share, reviewsPerBlock.lowerBound), reviewsPerBlock.upperBound)
  }
}

/// What the house tells the margin check about the open block.
public struct ReviewScope {
  /// The transactions with a valid signature. Their senders do not wait for the end of a margin call.
  let transactions: [Transaction]
  /// Whether to check each account exactly. The outcome must be the same as with the bounds.
  let everyAccount: Bool

  public init(transactions: [Transaction], everyAccount: Bool) {
    self.transactions = transactions
    self.everyAccount = everyAccount
  }
}
