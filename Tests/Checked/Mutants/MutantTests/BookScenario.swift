// The history of one private book in which each mutant of its rules shows.

import BlockSimulator
import Primitives

struct BookScenario: Sendable {
  /// What the violation must mention.
  let symptom: String
  var conduct: MemberConduct = .honest
  var cheat: Cheat?
  /// In per cent.
  var gap: Int64?
  var hasBuyer: Bool = true
  var expires: Bool = false

  /// With a mutant, only a violation with the symptom counts.
  func violation(seed: UInt64, isMutated: Bool) -> String? {
    var books = BookOptions(members: conduct == .floods ? [.floods, .honest] : [conduct], hasBuyer: hasBuyer)
    (books.cheat, books.expiring) = (cheat, expires ? 100 : 0)
    let report = WorldSimulation.run(WorldOptions(seed: seed, books: books, gap: gap.map { (16, $0) }))
    return report.violations.map(\.description).first { !isMutated || $0.contains(symptom) }
  }

  /// The chain accepts what the model refuses with this code.
  private static func accepts(_ code: String, _ cheat: Cheat? = nil, _ conduct: MemberConduct = .honest) -> Self {
    Self(symptom: "is none, but \(code)", conduct: conduct, cheat: cheat)
  }

  static let killers: [Mutant: BookScenario] = [
    .seatSignatureUnchecked: accepts("badSeatSignature", .forgedSignature),
    .seatTermUnchecked: accepts("wrongTerm", .otherTerm),
    .seatSequenceUnchecked: accepts("staleSeatState", .replayedState),
    .seatDeadlineUnchecked: accepts("seatStateExpired", .expiredState),
    .seatWithdrawalFalls: accepts("withdrawalReduced", .withdrawalTakenBack),
    .bookVerdictIgnored: accepts("badRangeProof", .oneUnitShort),
    .bookSheetAgeUnchecked: accepts("sheetTooOld"),
    .bookForwardUnchecked: accepts("forwardMoved", nil, .floods),
    .bookStalePricesAccepted: accepts("stalePrice"),
    // A covered share implies the pool's margin in these runs, so the batch is still refused, for that other reason.
    .bookPoolMarginUnchecked: Self(symptom: "but insufficientMargin", cheat: .emptiedPool),
    .bookShareUncovered: accepts("shareUncovered", .oneUnitTooMuch),
    .bookQueueUnspaced: Self(symptom: "the queue", conduct: .floods),
    .bookForeignSeriesAccepted: accepts("foreignSeries", .foreignSeries),
    .bookMemberUnchecked: accepts("notAuthorized"),
    .seatOpeningUnchecked: accepts("badOpening"),
    .openingLeavesShareUncovered: accepts("shareUncovered"),
    .openingKeepsBatch: Self(symptom: "but batchVoided", conduct: .floods),
    .bookPayoffIgnored: Self(symptom: "but none", expires: true),

    .bookSilenceIgnored: Self(symptom: "is none, but silence", conduct: .silent),
    .bookNoticeIgnored: Self(symptom: "is none, but notice", conduct: .ignoresNotices),
    .bookThinShareIgnored: Self(symptom: "is none, but thinShare", conduct: .gambles, gap: -15),
    .bookLiquidationIgnored: Self(symptom: "but liquidation", conduct: .leveraged, gap: -60),
    .claimPaidTwice: Self(symptom: "the seats", conduct: .silent),
    .unopenedSeatsUnreserved: Self(symptom: "sums", conduct: .gambles, gap: -30),
    .poolTornUpEarly: Self(symptom: "was torn up although", conduct: .silent, hasBuyer: false),
    .poolSaleUnbounded: Self(symptom: "is its clients'", conduct: .gambles, gap: -30),
  ]
}
