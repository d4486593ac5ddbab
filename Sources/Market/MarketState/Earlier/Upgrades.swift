// How an upgrade outdates the marks, although no price has moved.

import Governance
import Primitives

/// The part of an era that marks depend on. The margin floor and the protection of bystanders change no mark.
struct MarkingEra: Equatable, Sendable {
  private let rules: ProtocolRules
  private let checksSolvency: Bool
  /// It changes what a lot loses in a gap (GAP-1), and can begin in a block that has neither a round nor a new version.
  private let keepsOutcomes: Bool

  init(_ era: Era) {
    rules = era.rules
    checksSolvency = era.checksSolvency
    keepsOutcomes = era.keepsOutcomes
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
