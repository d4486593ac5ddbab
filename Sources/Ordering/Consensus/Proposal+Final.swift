// What is left of a proposal once its block is final (STORE-1 and STORE-8 of docs/spec/protocol/blocks.md).

public import Primitives

extension Header {
  /// Whether the leader planned a group signature for this block.
  public var hasPlan: Bool { frostPlanHash != .zero }

  /// The rules of the version that the header states (VER-4), for a reader that does not know its committee. An elected block
  /// states version 2 under later versions too.
  public var statedRules: ProtocolRules {
    ProtocolRules(version: extensionSlot.map { UInt32(truncatingIfNeeded: $0.words.0 >> 32).byteSwapped } ?? 1)
  }

  /// STORE-8. The header itself decides, because the receiver of a checkpoint does not know the rules of its block.
  fileprivate var outlastsItsPlan: Bool { statedRules.omitsSpentData }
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
