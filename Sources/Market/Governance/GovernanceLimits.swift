public import Primitives

/// The bounds on validator changes and slashing. Those on health and standby are in `HealthRules`.
public enum GovernanceLimits {
  /// Changes of the committee: undecided ones of all proposers together, as long as each has one; the same number of
  /// decided ones; and undecided ones of one proposer (V4).
  public static let maxChanges: Int = 32
  public static let maxChangesOfOne: Int = 4
  /// Key generations for a change before it is given up (V6): each of f liars can spoil two.
  public static func changeAttempts(validators: Int) -> UInt32 {
    let f: Int = (validators - 1) / 3
    return UInt32(truncatingIfNeeded: max(3, 2 * f + 1))
  }
  /// CHANGE-6: the state keeps this many outcomes of approved changes, and as many of others.
  public static let maxOutcomes: Int = 16
  /// VOTE-1: how long a change, a nomination or a dismissal can gather approvals.
  public static let voteLifetime: Timestamp = 7 * Duration64.day
  /// UPGRADE-3: the blocks from the one in which an upgrade falls due to its activation. That is one more than a batch of
  /// sealed orders gets to open (SEAL-11).
  public static func activationNotice(faults: Int) -> Height { Height(clamping: faults) + 9 }
  /// UPGRADE-3: how long a declaration shows that its node still runs. A node repeats it several times within that.
  public static let declarationAgeMax: Timestamp = 15 * Duration64.second
  /// ATTEST-1: for one voting key.
  public static let maxAttestationKeysPerDay: UInt32 = 16
  /// No removal leaves fewer (V3).
  public static let minValidators: Int = 4
  /// Blocks after a committee was replaced in which evidence about it counts, and bonds of its keys are locked (J4, G3).
  public static let evidenceWindow: Height = 200_000
  /// PERIOD-1: the least time that the evidence window lasts.
  public static let evidenceTime: Timestamp = Duration64.day
  /// Offences of one kind, of one key in one committee, that are punished (J4).
  public static let maxOffences: Int = 16
  /// J7: parts per million of the median, rounds in a row, and blocks out of the validators.
  static let farPrice: Int64 = 200_000
  static let nearPrice: Int64 = 20_000
  static let farRounds: UInt32 = 300
  static let farJail: Height = 100_000
  /// PERIOD-1: the least time that such a term lasts.
  public static let farJailTime: Timestamp = 12 * Duration64.hour
}
