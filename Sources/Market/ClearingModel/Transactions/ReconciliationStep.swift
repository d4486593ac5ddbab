// RESUME-7: what the custodian books on a resumed chain before payouts go on.

public import Primitives

/// A step travels as the attestation of a deposit from a source that no genesis can name, which every other chain rejects.
public enum ReconciliationStep: Hashable, Sendable {
  /// A withdrawal that a dropped block created, and that was paid. `source` is below `CustodyTerms.maxSources`.
  case payout(source: SourceID, withdrawal: UInt64, account: AccountID, amount: Amount)
  /// Cash from the house's fee account to `account`, or back if negative. Each number counts once.
  case correction(number: UInt64, account: AccountID, amount: Amount)
  case finish

  private static let payouts: Range<SourceID> = 128..<128 + SourceID(CustodyTerms.maxSources)
  private static let corrections: SourceID = 252
  private static let end: SourceID = 253

  /// Nil for an ordinary attestation.
  public init?(_ word: Attestation) {
    guard case .deposit(let source, let number, let account, let amount) = word else { return nil }
    if Self.payouts.contains(source) {
      self = .payout(source: source - Self.payouts.lowerBound, withdrawal: number, account: account, amount: amount)
    } else if source == Self.corrections {
      self = .correction(number: number, account: account, amount: amount)
    } else if word == Self.finish.attestation {
      self = .finish
    } else {
      return nil
    }
  }

  public var attestation: Attestation {
    switch self {
    case .payout(let source, let number, let account, let amount):
      .deposit(source: Self.payouts.lowerBound &+ source, number: number, account: account, amount: amount)
    case .correction(let number, let account, let amount):
      .deposit(source: Self.corrections, number: number, account: account, amount: amount)
    case .finish: .deposit(source: Self.end, number: 1, account: .zero, amount: 0)
    }
  }
}
