// SCRUB-5: notices when something keeps a pruned ledger from forgetting its blocks for too long.

public import Primitives

public struct PruningWatch: Sendable {
  /// How every warning about a stuck hold begins.
  public static let prefix: String = "pruning is held back: "

  /// Services are watched by `DutyBoard`, since their holds outlast a restart.
  public enum Holder: CaseIterable, Sendable {
    case accountHistory, certificate, checkpoint

    fileprivate var patience: Instant { self == .checkpoint ? 10 * Duration64.minute : 30 * Duration64.second }

    fileprivate var text: String {
      switch self {
      case .accountHistory:
        "the account history, which makes no progress; run `novation doctor`, or set api.account_history = \"off\""
      case .certificate: "lack of a later group certificate; see `novation validator status`, and start all validators"
      case .checkpoint: "a peer's state sync; check that peer with `novation status`, or stop it"
      }
    }
  }

  private var holds: [Holder: (from: Height, since: Instant)] = [:]

  public init() {}

  /// `from` is the oldest block that the holder needs, or nil for none. Blocks that are kept anyway do not count.
  public mutating func note(_ holder: Holder, from: Height?, head: Height, at now: Instant) {
    guard let from, from < RetentionPolicy.protectedHeight(head: head) else { return holds[holder] = nil }
    if holds[holder]?.from != from { holds[holder] = (from, now) }
  }

  /// About the holds that pruning has reached, in a ledger that begins at `first`.
  public func warnings(first: Height, at now: Instant) -> [String] {
    Holder.allCases.compactMap { holder in
      guard let hold = holds[holder], hold.from <= first, now - hold.since >= holder.patience else { return nil }
      return "\(Self.prefix)blocks from \(hold.from) are kept for \(holder.text)"
    }
  }
}
