// What is left of a proposal once its block is final (STORE-1 and STORE-8 of docs/spec/protocol/blocks.md).

import Primitives

extension Header {
  /// Whether the leader planned a group signature for this block.
  public var hasPlan: Bool { frostPlanHash != .zero }

  /// STORE-8. The header itself decides, because the receiver of a checkpoint does not know the rules of its block. So an
  /// elected block, which states version 2, keeps its plan.
  fileprivate var outlastsItsPlan: Bool {
    guard let extensionSlot else { return false }
    let stated: ProtocolVersion = UInt32(truncatingIfNeeded: extensionSlot.words.0 >> 32).byteSwapped
    return ProtocolRules(version: stated).omitsSpentData
  }
}

extension Proposal {
  /// The form that a ledger keeps: without the certificates that justified it, and without its signing plan.
  public var asStored: Proposal {
    Proposal(header: header, signature: signature, cut: cut, frostPlan: header.outlastsItsPlan ? [] : frostPlan)
  }

  /// As `cutMatchesHeader`, for a final block, which may come from a ledger.
  public var matchesFinalHeader: Bool {
    Self.hash(ofCut: cut) == header.cutHash && (planMatchesHeader || frostPlan.isEmpty && header.outlastsItsPlan)
  }
}
