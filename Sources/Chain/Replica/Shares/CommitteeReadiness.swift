// A snapshot of who votes, who holds a share and who reaches whom, and what follows from it (SHARE-6 to SHARE-8).

import Primitives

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
    var holding: [Int] { states.indices.filter { states[$0] == .held } }
  }

  /// SHARE-7: why this validator must not stop now. `lacking` lists the other validators that do not count.
  public enum Obstacle: Hashable, Sendable {
    /// This node's view of the committee may be outdated.
    case notInSync
    case tooFewVoters(needed: Int, lacking: [Int])
    case firstKeyPending
    /// The next committee may need this validator, and its own quorum is not judged here.
    case committeeChanging
    case tooFewHolders(needed: Int, lacking: [Int], ofNextEpoch: Bool)
    /// The others would suffice, but these have not said lately whom they reach.
    case linksUnknown(lacking: [Int])
    /// The others would suffice if these links worked.
    case brokenLinks([ValidatorLink])
  }

  /// This node's index; nil for an observer.
  public let own: Int?
  /// This node has heard how far the others are, and is not behind them.
  public let isInSync: Bool
  public let quorum: Int
  /// Who is in sync and votes, in the order of the committee.
  public let voting: [Bool]
  /// The validators whose last word was that they withhold their votes, because they may have forgotten some (CONS-10).
  public let withoutJournal: [Int]
  /// Of the sharing that signs; nil without a group key, and while a committee hands over.
  public let active: Holders?
  /// Of the sharing that signs from the next epoch on, once it is known.
  public let next: Holders?
  let awaitsFirstKey: Bool
  let isChanging: Bool
  /// Nil where validators send no echoes, as in simulations without a group key. All links then count as working.
  let reach: PeerReach?
  let now: Instant

  /// This validator's share of the active sharing; nil where it needs none.
  public var ownShare: ShareState? { own.flatMap { active?.states[$0] } }

  /// Whether so many lack their share that the rest cannot repair one (SHARE-1). Only voters count, because a validator that
  /// catches up reports no share of a sharing that it has not reached.
  public var isKeyBeyondRepair: Bool {
    guard isInSync, let active else { return false }
    return voting.indices.count { !voting[$0] || active.states[$0] != .missing } < active.threshold
  }

  /// Holders beyond the threshold, negative if there are too few. Nil where this node cannot tell.
  public var spareHolders: Int? {
    guard own != nil, isInSync, let active else { return nil }
    return active.count - active.threshold
  }

  /// SHARE-8: the links between other validators of which both ends have said for seconds that they do not work.
  public var cutLinks: [ValidatorLink] {
    guard isInSync else { return [] }
    return links(among: voting.indices.filter { $0 != own }) { $0 == .cut && $1 == .cut }
  }

  /// How many validators have to be left out so that no link between the rest is cut.
  public var validatorsCutOff: Int {
    voting.count - LinkGraph(validators: voting.count, broken: cutLinks).largestGroup(among: Array(voting.indices))
  }

  /// As `spareHolders`, but of the most holders between whom no link is cut.
  public var connectedSpareHolders: Int? {
    guard spareHolders != nil, let active else { return nil }
    return LinkGraph(validators: voting.count, broken: cutLinks).largestGroup(among: active.holding) - active.threshold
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
    return obstacleInLinks(among: others.filter { voting[$0] })
  }

  /// SHARE-7: the voters must contain a quorum, with enough holders, whose links all work according to both their ends.
  private func obstacleInLinks(among voters: [Int]) -> Obstacle? {
    guard let reach else { return nil }
    let broken: [ValidatorLink] = links(among: voters) { $0 != .working || $1 != .working }
    let graph: LinkGraph = LinkGraph(validators: voting.count, broken: broken)
    let signers: [LinkGraph.Requirement] = [active, next].compactMap { $0 }.map {
      LinkGraph.Requirement(validators: $0.holding, count: $0.threshold)
    }
    let untold: [Int] = voters.filter { reach.states(of: $0, at: now) == nil }
    if graph.largestGroup(among: voters.filter { !untold.contains($0) }, meeting: signers) >= quorum { return nil }
    return broken.isEmpty ? .linksUnknown(lacking: untold) : .brokenLinks(broken)
  }

  /// The links, in ascending order, for which both ends have said lately what `isWanted` looks for.
  private func links(among validators: [Int], where isWanted: (PeerReach.State, PeerReach.State) -> Bool)
    -> [ValidatorLink]
  {
    let told: [(index: Int, states: [PeerReach.State])] = validators.compactMap { index in
      reach?.states(of: index, at: now).map { (index, $0) }
    }
    var found: [ValidatorLink] = []
    for (place, one) in told.enumerated() {
      for other in told[(place + 1)...] where isWanted(one.states[other.index], other.states[one.index]) {
        found.append(ValidatorLink(one.index, other.index))
      }
    }
    return found
  }
}
