// How an upgrade outdates the marks, although no price has moved.

import Governance
import Primitives

/// The part of an era that marks depend on. The margin floor and the rules that begin late in versions 5 and 6
/// change no mark. A lot's gains at the knots of its smile are computed under every version, whether they count or not.
struct MarkingEra: Equatable, Sendable {
  private let rules: ProtocolRules
  private let checksSolvency: Bool

  init(_ era: Era) {
    rules = era.rules
    checksSolvency = era.checksSolvency
  }
}

extension MarketState {
  /// False from the activation of a version until that block's prices: so long the marks follow the version before.
  public var areMarksUnderPresentRules: Bool {
    guard let markedAt else { return false }
    return markedAt.era == MarkingEra(era) && markedAt.settlementRounds == settlementRounds
  }

  /// Whether this block activates a version that moves marks without a new round (MARK-1, SURF-6).
  public var isRemarkedByUpgrade: Bool {
    guard rulebook.governance.protocolState.versionRecord?.since == height else { return false }
    return marks.groups.contains { $0.source?.forecast != nil || era.rules.repairsSurfaces && feed($0.key) != nil }
  }
}
