// What a run counts about private books.

import Clearing

public enum BookMark: CaseIterable {
  case trades, batchesCommitted, realProofsAccepted, realProofsRefused
  case seatsWithNothingToSpare, sharesWithNothingToSpare, termsRolled, withdrawals, seatsOpened, noticesHonoured
  case depositsWhilePending, restartsWhilePending, deadlinesPassedInQueue
  case closedForSilence, closedForNotice, closedForThinShare, closedForLiquidation
  case poolsSold, poolsTornUp, poolsRunToExpiry, claims, lateClaims, clientsPaidInFull, clientsPaidInPart
  case remaindersPaid

  /// With the cheats and the refusals, so that a campaign that never reaches one of them shows it.
  public static let names: [String] =
    allCases.map { name("", $0) } + Cheat.allCases.map { name("caught", $0) } + refusals.map { name("refusedAs", $0) }

  private static let refusals: [RejectionCode] = [
    .notAuthorized, .stalePrice, .insufficientMargin, .outOfSequence, .bookClosed, .bookOpen, .unknownSeat,
    .batchPending, .noSheet, .sheetTooOld, .batchTooLarge, .batchVoided, .forwardMoved, .foreignSeries, .shareUncovered,
    .badOpening,
  ]

  /// "closedForThinShare"
  static func name(_ prefix: String, _ value: Any) -> String {
    let name: String = "\(value)"
    return prefix.isEmpty ? name : prefix + name.prefix(1).uppercased() + name.dropFirst()
  }
}
