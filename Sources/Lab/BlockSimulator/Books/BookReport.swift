// What a simulated history of private books found, and how much it covered.

import Clearing
public import Primitives

public struct BookViolation: Hashable, Sendable, CustomStringConvertible {
  /// The number of a rule, or "model" for a difference from the reference model, or "engine" for the house's own audit.
  public let rule: String
  public let step: Int
  public let detail: String

  public var description: String { "\(rule) at step \(step): \(detail)" }
}

enum Mark: CaseIterable {
  case blocks, restarts, rollbacks, halts, outages, trades, batchesCommitted, realProofsAccepted, realProofsRefused
  case seatsWithNothingToSpare, sharesWithNothingToSpare, termsRolled, withdrawals, seatsOpened, noticesHonoured
  case depositsWhilePending, restartsWhilePending, deadlinesPassedInQueue
  case closedForSilence, closedForNotice, closedForThinShare, closedForLiquidation
  case poolsSold, poolsTornUp, poolsRunToExpiry, claims, lateClaims, clientsPaidInFull, clientsPaidInPart
  case remaindersPaid
}

public struct BookReport: Hashable, Sendable {
  /// All that a run counts, so that a campaign that never reaches one of them shows it.
  public static let marks: [String] =
    Mark.allCases.map { name("", $0) } + Cheat.allCases.map { name("caught", $0) }
    + refusals.map { name("refusedAs", $0) }

  private static let refusals: [RejectionCode] = [
    .notAuthorized, .stalePrice, .insufficientMargin, .outOfSequence, .bookClosed, .bookOpen, .unknownSeat,
    .batchPending, .noSheet, .sheetTooOld, .batchTooLarge, .batchVoided, .forwardMoved, .foreignSeries, .shareUncovered,
    .badOpening,
  ]

  public let seed: UInt64
  /// Those of the first block that had any. The run ends there.
  public let violations: [BookViolation]
  /// By the names in `marks`, and by those of other refusals.
  public let counts: [String: Int]
  public let root: Digest

  /// "closedForThinShare"
  static func name(_ prefix: String, _ value: Any) -> String {
    let name: String = "\(value)"
    return prefix.isEmpty ? name : prefix + name.prefix(1).uppercased() + name.dropFirst()
  }
}
