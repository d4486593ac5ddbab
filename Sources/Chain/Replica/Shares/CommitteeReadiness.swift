// A snapshot of who votes and who holds a share, as one node sees it, and what follows from it (SHARE-6, SHARE-7).

public enum ShareState: String, Sendable {
  case held, missing
  /// The validator is not connected or does not report, or this node is in no position to tell.
  case unknown
}

public struct CommitteeReadiness: Sendable {
  /// The holders of one sharing of the group key.
  public struct Holders: Sendable {
    public let threshold: Int
    /// In the order of the committee.
    public let states: [ShareState]

    public var count: Int { states.count { $0 == .held } }
  }

  /// SHARE-7: why this validator must not stop now. `lacking` lists the other validators that do not count.
  public enum Obstacle: Hashable, Sendable {
    /// This node's view of the committee may be outdated.
    case notInSync
    case tooFewVoters(needed: Int, lacking: [Int])
    case firstKeyPending
    /// Shares made for another committee cannot be repaired before it takes over.
    case committeeChanging
    case tooFewHolders(needed: Int, lacking: [Int], ofNextEpoch: Bool)
  }

  /// This node's index; nil for an observer.
  public let own: Int?
  /// This node has heard how far the others are, and is not behind them.
  public let isInSync: Bool
  public let quorum: Int
  /// Who is in sync and votes, in the order of the committee.
  public let voting: [Bool]
  /// Of the sharing that signs; nil without a group key, and while a committee hands over.
  public let active: Holders?
  /// Of the sharing that signs from the next epoch on, once it is known.
  public let next: Holders?
  let awaitsFirstKey: Bool
  let isChanging: Bool

  /// This validator's share of the active sharing; nil where it needs none.
  public var ownShare: ShareState? { own.flatMap { active?.states[$0] } }

  /// Holders beyond the threshold, negative if there are too few. Nil where this node cannot tell.
  public var spareHolders: Int? {
    guard own != nil, isInSync, let active else { return nil }
    return active.count - active.threshold
  }

  /// SHARE-7: nil if the others keep the voting quorum and the signing threshold without this node.
  public var obstacleToStopping: Obstacle? {
    guard let own else { return nil }
    guard isInSync else { return .notInSync }
    let others: [Int] = voting.indices.filter { $0 != own }
    let silent: [Int] = others.filter { !voting[$0] }
    guard others.count - silent.count >= quorum else { return .tooFewVoters(needed: quorum, lacking: silent) }
    guard !awaitsFirstKey else { return .firstKeyPending }
    guard !isChanging else { return .committeeChanging }
    for (holders, isNext) in [(active, false), (next, true)] {
      guard let holders else { continue }
      // Signature shares travel with votes.
      let lacking: [Int] = others.filter { !voting[$0] || holders.states[$0] != .held }
      guard others.count - lacking.count >= holders.threshold else {
        return .tooFewHolders(needed: holders.threshold, lacking: lacking, ofNextEpoch: isNext)
      }
    }
    return nil
  }
}
